package io.levee.activemq.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SequenceSetTest {

  @ParameterizedTest
  @ValueSource(ints = {20, 300, 5_000, 30_000})
  void itAgreesWithABitSet(int span) {
    Random random = new Random(span);
    SequenceSet set = new SequenceSet();
    BitSet model = new BitSet();
    for (int step = 0; step < 20_000; step++) {
      int at = 1 + random.nextInt(span);
      int end = at + random.nextInt(span);
      int kind = random.nextInt(100);
      if (kind == 0) {
        set.addAll(at, end);
        model.set(at, end);
      } else if (kind < 3) {
        set.removeAll(at, end);
        model.clear(at, end);
      } else {
        boolean adds = kind % 2 == 0;
        assertThat(adds ? set.add(at) : set.remove(at)).isEqualTo(model.get(at) != adds);
        model.set(at, adds);
      }

      int after = random.nextInt(span);
      int next = model.nextSetBit(after + 1);
      assertThat(set.next(after)).isEqualTo(next < 0 ? SequenceSet.NONE : next);
      assertThat(set.isEmpty()).isEqualTo(model.isEmpty());
    }
  }

  @Test
  void smallGapsCostNoEntryEach() {
    SequenceSet set = new SequenceSet();
    set.addAll(1, 100_000);

    for (long gap = 2; gap < 100_000; gap += 3) {
      set.removeAll(gap, gap + 2);
    }

    assertThat(set).extracting("runs", MAP).hasSizeLessThan(60);
    assertThat(set.next(50_000)).isEqualTo(50_002);
  }

  @Test
  void aRangeMayBeLongerThanAnyBitSet() {
    long end = 1L << 50;
    SequenceSet set = new SequenceSet();
    set.addAll(1, end);

    assertThat(set.remove(end - 2)).isTrue();
    set.removeAll(2, end - 2);

    assertThat(set.next(0)).isEqualTo(1);
    assertThat(set.next(1)).isEqualTo(end - 1);
    assertThat(set.next(end - 1)).isEqualTo(SequenceSet.NONE);
  }
}
