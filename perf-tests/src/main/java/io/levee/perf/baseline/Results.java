package io.levee.perf.baseline;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The values measured so far. */
final class Results {

  private final Map<Series, List<Double>> values = new HashMap<>();
  private final Set<Series> failed = new HashSet<>();

  void add(Side side, Workload workload, Map<Metric, Double> metrics) {
    metrics.forEach(
        (metric, value) ->
            values
                .computeIfAbsent(new Series(side, workload, metric), key -> new ArrayList<>())
                .add(value));
  }

  /** A failure in one round invalidates the workload's other rounds too. */
  void fail(Side side, Workload workload) {
    for (Metric metric : Metric.values()) {
      failed.add(new Series(side, workload, metric));
    }
  }

  /** The values in round order; empty after a failure. */
  List<Double> of(Series series) {
    return failed.contains(series) ? List.of() : values.getOrDefault(series, List.of());
  }
}
