package io.levee.perf.report;

import io.levee.perf.result.Turn;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Display names and units of metrics and settings. */
final class Words {

  private static final Map<String, String> FIGURES =
      Map.ofEntries(
          Map.entry(Turn.PER_SECOND, "Throughput (ops/s)"),
          Map.entry("p50_ms", "p50 latency (ms)"),
          Map.entry("p99_ms", "p99 latency (ms)"),
          Map.entry("p999_ms", "p99.9 latency (ms)"),
          Map.entry("delivery_p50_ms", "p50 from send to delivery (ms)"),
          Map.entry("delivery_p99_ms", "p99 from send to delivery (ms)"),
          Map.entry("max_ms", "Maximum latency (ms)"),
          Map.entry("processor_us", "CPU time per operation (µs)"),
          Map.entry("jit_percent", "JIT compilation time (% of the round)"),
          Map.entry(Turn.WARMED_UP, "Warm-up ended with a quiet JIT (1 is yes)"),
          Map.entry("warm_up_seconds", "Warm-up (s)"),
          Map.entry("written_per_byte", "Write amplification (disk bytes per body byte)"),
          Map.entry("flushes_per_operation", "Fsyncs per operation"),
          Map.entry("settling_ms", "Background work after a round, up to 10 s (ms)"),
          Map.entry("settled_per_second", "Throughput including background work (ops/s)"),
          Map.entry("live_heap_mb", "Live heap (MB)"),
          Map.entry("native_mb", "Native memory, including the JVM's (MB)"),
          Map.entry("heap_mb", "Used heap (MB)"),
          Map.entry("resident_mb", "Resident memory (MB)"),
          Map.entry("disk_mb", "Disk use (MB)"),
          Map.entry("commits_per_write", "Commits per group commit"),
          Map.entry("disk_most_mb", "Peak disk use (MB)"),
          Map.entry("first_delivery_ms", "Time to first delivery (ms)"),
          Map.entry("open_ms", "Time to open the store (ms)"),
          Map.entry("gap_ms", "Longest stall (ms)"),
          Map.entry("caught_up_per_second", "Catch-up rate (msg/s)"),
          Map.entry("replayed_per_second", "Replay rate (msg/s)"));

  /** What a setting counts, where its name does not say it. */
  private static final Map<String, String> COUNTED =
      Map.of(
          "bytes", "Message size",
          "waiting", "Backlog",
          "together", "Messages per transaction");

  /** Settings that are not shown as a number followed by their name. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "backlogAtMost", "a backlog of at most %s",
          "writeBufferBytes", "a write buffer of %s",
          "inlineBytes", "an inline limit of %s",
          "chunkBytes", "chunks of %s",
          "bytes", "%s messages",
          "waiting", "a backlog of %s",
          "together", "%s per transaction",
          "refuseOneIn", "1 message in %s dead-lettered",
          "idleSeconds", "%s s idle afterwards");

  /** Labels for the keys of a result file's environment; other keys are shown as they are. */
  private static final Map<String, String> FACTS =
      Map.of(
          "seed of the bodies", "payload seed",
          "seconds of a turn", "seconds per round",
          "seconds to warm up", "seconds of warm-up",
          "seconds to warm up a reused JVM", "seconds of warm-up in a reused JVM");

  private static final Map<String, String> UNITS =
      Map.of("us", "µs", "ms", "ms", "seconds", "s", "s", "s", "mb", "MB", "bytes", "bytes");

  private static final Pattern SETTING = Pattern.compile(",? ([A-Za-z-]+)=(\\d+)");

  /** Matches {@link io.levee.perf.result.Verdict#about}. */
  private static final Pattern COMPARED =
      Pattern.compile(
          "(?<where>.+): (?<figure>\\w+) of (?<of>[\\w-]+)(?: to (?<to>[\\w-]+))?"
              + "(?: to \\{(?<against>.+)})?");

  private Words() {}

  /** Returns a metric's display name, with its unit in brackets if it has one. */
  static String figure(String name) {
    String known = FIGURES.get(name);
    if (known != null) {
      return known;
    }
    int end = name.lastIndexOf('_');
    String unit = end < 0 ? null : UNITS.get(name.substring(end + 1));
    String words = (unit == null ? name : name.substring(0, end)).replace('_', ' ');
    String title = words.substring(0, 1).toUpperCase(Locale.ROOT) + words.substring(1);
    return unit == null ? title : title + " (" + unit + ")";
  }

  /** The label of an entry in a run's environment. */
  static String fact(String key) {
    return FACTS.getOrDefault(key, key);
  }

  /** What a setting counts. */
  static String counted(String name) {
    return COUNTED.getOrDefault(name, figure(name));
  }

  /** A setting, such as {@code 16 threads} or {@code 64 KiB messages}. */
  static String setting(String name, long value) {
    String one = value == 1 && name.endsWith("s") ? name.substring(0, name.length() - 1) : name;
    return switch (name) {
      case "composite" -> value == 1 ? "a composite destination" : "a virtual topic";
      case "uncached" -> value == 1 ? "the queues' caches off" : "the queues' caches on";
      case "dedicated" -> value == 1 ? "one consumer per queue" : "all consumers on every queue";
      case "delayMillis" -> "a delay of %s ms".formatted(value(name, value));
      case "perSecond" -> value(name, value) + " per second";
      case "allAtOnce" ->
          value == 1 ? "all queues drained at once" : "one queue drained after the other";
      case "cold" -> value == 1 ? "a cold page cache" : "a warm page cache";
      case "syncSends" ->
          value == 1 ? "a backlog of synchronous sends" : "a backlog of asynchronous sends";
      default -> SETTINGS.getOrDefault(name, "%s " + one).formatted(value(name, value));
    };
  }

  /** The value of a setting alone, such as {@code 16} or {@code 64 KiB}. */
  static String value(String name, long value) {
    return name.equals("bytes") || name.endsWith("Bytes")
        ? bytes(value)
        : String.format(Locale.ROOT, "%,d", value);
  }

  /** All values of a setting in one line. */
  static String settings(Map<String, Long> values) {
    return values.entrySet().stream()
        .map(each -> setting(each.getKey(), each.getValue()))
        .collect(Collectors.joining(", "));
  }

  private static String bytes(long value) {
    if (value >= 1 << 20 && value % (1 << 20) == 0) {
      return (value >> 20) + " MiB";
    }
    return value >= 1 << 10 && value % (1 << 10) == 0 ? (value >> 10) + " KiB" : value + " B";
  }

  /**
   * Rewrites a verdict's subject with display names. Text of another form is returned unchanged.
   */
  static String verdict(String about, Map<String, Contestant> contestants) {
    Matcher compared = COMPARED.matcher(about);
    if (!compared.matches()) {
      return about;
    }
    String to = compared.group("to");
    String against = compared.group("against");
    return "%s, %s%s; %s%s"
        .formatted(
            figure(compared.group("figure")),
            title(compared.group("of"), contestants),
            to == null ? "" : " against " + title(to, contestants),
            settings(compared.group("where")),
            against == null ? "" : ", against" + settings(" " + against).substring(1));
  }

  private static String settings(String text) {
    return SETTING
        .matcher(text)
        .replaceAll(found -> ", " + setting(found.group(1), Long.parseLong(found.group(2))));
  }

  /** Lowers the first letter, for use inside a sentence. */
  static String lowerFirst(String text) {
    return text.substring(0, 1).toLowerCase(Locale.ROOT) + text.substring(1);
  }

  private static String title(String name, Map<String, Contestant> contestants) {
    return contestants.containsKey(name) ? contestants.get(name).title() : name;
  }
}
