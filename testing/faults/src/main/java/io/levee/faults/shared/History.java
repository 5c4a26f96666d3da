package io.levee.faults.shared;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Everything that one owner has reported. Thread-safe. */
final class History {

  private final Map<Report, List<String>> details = new EnumMap<>(Report.class);

  /** Records {@code line} if it is a report. */
  synchronized void add(String line) {
    for (Report report : Report.values()) {
      report
          .parse(line)
          .ifPresent(
              detail -> details.computeIfAbsent(report, first -> new ArrayList<>()).add(detail));
    }
  }

  synchronized List<String> all(Report report) {
    return List.copyOf(details.getOrDefault(report, List.of()));
  }

  synchronized int count(Report report) {
    return details.getOrDefault(report, List.of()).size();
  }
}
