package io.levee.perf.result;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The range and median of several values. Reports use the median, because a busy machine has
 * outliers.
 */
public record Spread(double min, double median, double max) {

  /** Returns the spread of these values; empty if there are none. */
  public static Optional<Spread> of(double... values) {
    if (values.length == 0) {
      return Optional.empty();
    }
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    int middle = sorted.length / 2;
    double median =
        sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    return Optional.of(new Spread(sorted[0], median, sorted[sorted.length - 1]));
  }

  /** Returns the spread of one value per round. */
  public static Spread over(List<Double> rounds) {
    return over(rounds, Double::doubleValue);
  }

  /** Returns the spread of one metric of the rounds. */
  public static <T> Spread over(List<T> rounds, ToDoubleFunction<T> metric) {
    return of(rounds.stream().mapToDouble(metric).toArray())
        .orElseThrow(() -> new IllegalArgumentException("no round was measured; run at least one"));
  }
}
