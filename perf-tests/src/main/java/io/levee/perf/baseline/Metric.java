package io.levee.perf.baseline;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** A value that a child JVM reports. */
enum Metric {
  MESSAGES_PER_SECOND("msg/s", "%,.0f"),
  MICROS_PER_MESSAGE("us/msg", "%,.1f"),
  MILLIS("ms", "%,.1f"),
  WRITE_AMPLIFICATION("bytes/byte", "%.2f"),
  DISK_MEGABYTES("MB", "%,.1f"),
  MESSAGES("messages", "%,.0f");

  private static final String PREFIX = "metric ";

  private final String unit;
  private final String pattern;

  Metric(String unit, String pattern) {
    this.unit = unit;
    this.pattern = pattern;
  }

  String format(double value) {
    return String.format(Locale.ROOT, pattern, value) + " " + unit;
  }

  /** The line that passes a value to the parent process. */
  String encode(double value) {
    return PREFIX + name() + " " + value;
  }

  /** Empty for any other output, such as a JVM warning. */
  static Optional<Map.Entry<Metric, Double>> decode(String line) {
    if (!line.startsWith(PREFIX)) {
      return Optional.empty();
    }
    String[] words = line.split(" ", -1);
    return Optional.of(Map.entry(valueOf(words[1]), Double.parseDouble(words[2])));
  }
}
