package io.levee.perf.result;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of one peer in one round.
 *
 * @param figures the metrics by name, which ends with the unit: {@code per_second}, {@code p99_ms}
 * @param latencies an encoded HdrHistogram of the operations, in nanoseconds; empty if they were
 *     not timed
 * @param stalls the periods without progress
 * @param series time series by name, as pairs of a second and a value
 */
public record Turn(
    Map<String, Double> figures,
    String latencies,
    List<Stall> stalls,
    Map<String, List<double[]>> series) {

  /** The throughput metric, which most comparisons use. */
  public static final String PER_SECOND = "per_second";

  /** The metric that is 1 if the warm-up ended with a quiet JIT, and 0 if it ended at its cap. */
  public static final String WARMED_UP = "warmed_up";

  public Turn {
    figures = Collections.unmodifiableMap(new LinkedHashMap<>(figures));
    stalls = List.copyOf(stalls);
    series = Collections.unmodifiableMap(new LinkedHashMap<>(series));
  }

  /** Returns it with more metrics. */
  public Turn with(Map<String, Double> more) {
    Map<String, Double> all = new LinkedHashMap<>(figures);
    all.putAll(new TreeMap<>(more));
    return new Turn(all, latencies, stalls, series);
  }
}
