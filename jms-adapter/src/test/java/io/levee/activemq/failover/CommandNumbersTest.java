package io.levee.activemq.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.testkit.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CommandNumbersTest {

  private static final int COUNT = 40;

  @ParameterizedTest
  @ValueSource(ints = {1, Integer.MAX_VALUE - COUNT / 2, -COUNT / 2})
  void findsEveryGapInAnyOrderAndAcrossAnOverflow(int base) {
    long seed = Seeds.next();
    Random random = new Random(seed);
    for (int round = 0; round < 50; round++) {
      List<Integer> arrived = new ArrayList<>();
      random.ints(3 * COUNT, 0, COUNT).forEach(arrived::add);
      Collections.shuffle(arrived, random);
      CommandNumbers numbers = new CommandNumbers();
      arrived.forEach(offset -> numbers.add(base + offset));
      for (int query = 0; query < 50; query++) {
        int first = random.nextInt(COUNT);
        int missing =
            IntStream.rangeClosed(first, COUNT)
                .filter(n -> !arrived.contains(n))
                .min()
                .orElseThrow();
        assertThat(numbers.firstMissing(base + first))
            .as("from %d with seed %d", first, seed)
            .isEqualTo(base + missing);
        int last = first + random.nextInt(COUNT);
        assertThat(numbers.countMissing(base + first, base + last))
            .as("from %d to %d with seed %d", first, last, seed)
            .isEqualTo(
                IntStream.rangeClosed(first, last).filter(n -> !arrived.contains(n)).count());
      }
    }
  }
}
