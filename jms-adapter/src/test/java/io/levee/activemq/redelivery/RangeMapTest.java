package io.levee.activemq.redelivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.redelivery.RangeMap.Range;
import java.util.Objects;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RangeMapTest {

  @Test
  void agreesWithAnArrayAndJoinsEqualNeighbours() {
    Random random = new Random(1);
    RangeMap<Integer> map = new RangeMap<>();
    Integer[] model = new Integer[100];
    for (int step = 0; step < 2_000; step++) {
      int from = 1 + random.nextInt(85);
      int to = from + random.nextInt(12);
      UnaryOperator<Integer> change =
          switch (random.nextInt(3)) {
            case 0 -> _ -> null;
            case 1 -> _ -> 1;
            default -> old -> old == null ? 0 : (old + 1) % 3;
          };
      map.update(from, to, change);
      IntStream.range(from, to).forEach(i -> model[i] = change.apply(model[i]));

      assertThat(IntStream.range(0, 100).mapToObj(map::get).toArray()).isEqualTo(model);
      assertThat(map.size())
          .isEqualTo(
              IntStream.range(1, 100).filter(i -> !Objects.equals(model[i], model[i - 1])).count());
    }
  }

  @Test
  void coarseningFillsTheNarrowestGapsBetweenEqualValues() {
    RangeMap<String> map = new RangeMap<>();
    map.put(1, 2, "a");
    map.put(10, 11, "a");
    map.put(12, 13, "a");
    map.put(14, 15, "b");

    map.coarsen(6);

    assertThat(map.ranges())
        .containsExactly(
            new Range<>(1, 2, "a"), new Range<>(10, 13, "a"), new Range<>(14, 15, "b"));
  }
}
