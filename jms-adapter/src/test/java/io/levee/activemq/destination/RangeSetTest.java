package io.levee.activemq.destination;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RangeSetTest {

  private static int[] members(RangeSet set) {
    return IntStream.range(0, 120).filter(set::contains).toArray();
  }

  @Test
  void behavesAsABitSet() {
    Random random = new Random(1);
    RangeSet set = new RangeSet();
    BitSet model = new BitSet();
    for (int step = 0; step < 5_000; step++) {
      int from = random.nextInt(100);
      int to = from + random.nextInt(8);
      boolean member = random.nextBoolean();
      model.set(from, to, member);
      if (member) {
        set.add(from, to);
      } else {
        set.remove(from, to);
      }
      set = step % 50 == 0 ? RangeSet.fromBytes(set.toBytes()) : set;

      assertThat(members(set)).isEqualTo(model.stream().toArray());
      assertThat(set.countRanges())
          .isEqualTo(model.stream().filter(bit -> !model.get(bit + 1)).count());
      int next = model.nextSetBit(from);
      assertThat(set.ceiling(from)).isEqualTo(next < 0 ? Long.MAX_VALUE : next);
    }
  }

  @Test
  void coarseningFillsTheNarrowestGapsFromTheLowest() {
    RangeSet set = new RangeSet();
    IntStream.of(1, 10, 13, 16, 18, 100).forEach(number -> set.add(number, number + 1));

    set.coarsen(4);

    assertThat(members(set)).containsExactly(1, 10, 11, 12, 13, 16, 17, 18, 100);
  }
}
