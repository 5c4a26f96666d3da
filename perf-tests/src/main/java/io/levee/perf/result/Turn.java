package io.levee.perf.result;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What one contestant did in one turn.
 *
 * @param figures each by its name, whose end is its unit: {@code per_second}, {@code p99_ms}
 * @param latencies how long each operation took, in nanoseconds, as HdrHistogram writes it; empty
 *     when single operations were not timed
 * @param stalls when nothing went on
 * @param series what changed during the turn, by name: pairs of a second and a value
 */
public record Turn(
    Map<String, Double> figures,
    String latencies,
    List<Stall> stalls,
    Map<String, List<double[]>> series) {

  /** The figure that most comparisons are about. */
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
