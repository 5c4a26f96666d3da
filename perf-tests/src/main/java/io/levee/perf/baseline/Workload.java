package io.levee.perf.baseline;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The work of one child JVM. */
enum Workload {
  PLAIN_FILE,
  FILL_1,
  OPEN_CLEAN,
  WRITE_UNTIL_KILLED,
  OPEN_KILLED,
  DRAIN,
  FILL_100,
  COLD_DRAIN,
  TRANSACTIONS,
  LARGE_BODIES,
  ONE_CLIENT,
  XA,
  TOPIC_APPEND,
  TOPIC_REPLAY,
  JSON_FILL,
  JSON_DRAIN,
  DISK_1_IN_100,
  DISK_1_IN_1000,
  BACKLOG_FILL,
  BACKLOG_SMALL,
  BACKLOG_LARGE;

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  String heap() {
    return switch (this) {
      case BACKLOG_FILL, BACKLOG_SMALL, BACKLOG_LARGE -> "256m";
      default -> "1g";
    };
  }

  static Workload ofLabel(String label) {
    return valueOf(label.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  static List<String> labels() {
    return Stream.of(values()).map(Workload::label).toList();
  }
}
