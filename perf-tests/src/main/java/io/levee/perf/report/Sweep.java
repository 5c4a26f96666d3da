package io.levee.perf.report;

import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The results of one trial: one for each combination of its settings. */
record Sweep(List<Result> results) {

  /** Returns the sweeps of a run, in order. */
  static List<Sweep> of(Run run) {
    return run.results().stream()
        .collect(Collectors.groupingBy(Result::trial, LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(Sweep::new)
        .toList();
  }

  /** The name of the trial, as a heading. */
  String title() {
    String name = results.get(0).trial().replace('-', ' ');
    return name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1);
  }

  /** Returns the settings that have several values, by name. */
  Map<String, Set<Long>> varied() {
    Map<String, Set<Long>> values = values();
    values.values().removeIf(each -> each.size() == 1);
    return values;
  }

  /** Returns the settings that have the same value in all results. */
  Map<String, Long> fixed() {
    Map<String, Long> fixed = new LinkedHashMap<>();
    values()
        .forEach((name, values) -> {
          if (values.size() == 1) {
            fixed.put(name, values.iterator().next());
          }
        });
    return fixed;
  }

  private Map<String, Set<Long>> values() {
    Map<String, Set<Long>> values = new LinkedHashMap<>();
    for (Result result : results) {
      result
          .setting()
          .values()
          .forEach((name, value) -> values.computeIfAbsent(name, n -> new TreeSet<>()).add(value));
    }
    return values;
  }

  /** Describes a result's varied settings; empty if there are none. */
  String varied(Result result) {
    return without(result, fixed().keySet());
  }

  /**
   * Groups the results so that only {@code name} varies within a group, sorted by its value. A
   * group's key describes the other varied settings.
   */
  Map<String, List<Result>> along(String name) {
    Set<String> left = new LinkedHashSet<>(fixed().keySet());
    left.add(name);
    List<Result> ordered = new ArrayList<>(results);
    ordered.sort(Comparator.comparing(result -> result.setting().values().getOrDefault(name, 0L)));
    Map<String, List<Result>> groups = new LinkedHashMap<>();
    results.forEach(result -> groups.put(without(result, left), new ArrayList<>()));
    ordered.forEach(result -> groups.get(without(result, left)).add(result));
    return groups;
  }

  private static String without(Result result, Set<String> names) {
    Map<String, Long> values = new LinkedHashMap<>(result.setting().values());
    values.keySet().removeAll(names);
    return Words.settings(values);
  }

  /** Returns the names of all peers. */
  Set<String> contestants() {
    return results.stream()
        .flatMap(result -> result.turns().keySet().stream())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns the names of all metrics. */
  Set<String> figures() {
    return results.stream()
        .flatMap(Sweep::figures)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private static Stream<String> figures(Result result) {
    return result.turns().values().stream()
        .flatMap(List::stream)
        .flatMap(turn -> turn.figures().keySet().stream());
  }
}
