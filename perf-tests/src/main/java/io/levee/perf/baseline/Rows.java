package io.levee.perf.baseline;

import java.util.List;
import java.util.Optional;

/** The rows of the table, with the figures that storage format 2 must reach. */
final class Rows {

  private static final Optional<Limit> NONE = Optional.empty();
  private static final Metric RATE = Metric.MESSAGES_PER_SECOND;

  private Rows() {}

  /** The named rows in table order, or all rows if there are no names. */
  static List<Row> select(List<String> names, Scale scale) {
    List<Row> all = all(scale);
    List<String> known = all.stream().map(Row::name).toList();
    for (String name : names) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException(
            "Unknown row '" + name + "'. The rows are: " + String.join(", ", known));
      }
    }
    return all.stream().filter(row -> names.isEmpty() || names.contains(row.name())).toList();
  }

  private static List<Row> all(Scale scale) {
    return List.of(
        speed(Workload.FILL_1, "fill 1 queue, 16 threads, 1 KiB", 1.3, NONE),
        plainFile(Workload.FILL_1),
        bytesWritten(Workload.FILL_1),
        speed(Workload.FILL_100, "fill 100 queues, 16 threads, 1 KiB", 1.3, NONE),
        plainFile(Workload.FILL_100),
        bytesWritten(Workload.FILL_100),
        speed(
            Workload.TRANSACTIONS,
            "send and consume in transactions of 100, 4 threads",
            1.6,
            Limit.minRatio(2.5)),
        speed(
            Workload.LARGE_BODIES, "send and consume 64 KiB, 16 threads", 1.8, Limit.minRatio(2.5)),
        noRegression(Workload.ONE_CLIENT, "send and consume, 1 thread", RATE),
        noRegression(Workload.DRAIN, "drain 200 at a time", RATE),
        noRegression(Workload.OPEN_CLEAN, "open a backlog after a clean close", Metric.MILLIS),
        noRegression(Workload.OPEN_KILLED, "open a backlog after a kill", Metric.MILLIS),
        noRegression(Workload.XA, "XA prepare and commit, 16 threads", RATE),
        noRegression(Workload.TOPIC_APPEND, "log topic append, 100 per commit", RATE),
        noRegression(Workload.TOPIC_REPLAY, "log topic replay", RATE),
        speed(
            Workload.COLD_DRAIN,
            "open and drain 1 of 100 queues, cold page cache",
            0.25,
            Limit.minRatio(1)),
        disk(Workload.DISK_1_IN_100, new DiskReclaim(100, scale)),
        disk(Workload.DISK_1_IN_1000, new DiskReclaim(1_000, scale)),
        new Row(
            "backlog-heap",
            "fill a backlog in -Xmx256m, reopen it, send and consume",
            Optional.empty(),
            new Series(Side.CURRENT, Workload.BACKLOG_FILL, Metric.MESSAGES),
            Limit.completes(),
            NONE),
        new Row(
            "backlog-cost",
            "transactions of 100 with that backlog; reference: 1,000 waiting",
            Optional.of(
                new Series(Side.CURRENT, Workload.BACKLOG_SMALL, Metric.MICROS_PER_MESSAGE)),
            new Series(Side.CURRENT, Workload.BACKLOG_LARGE, Metric.MICROS_PER_MESSAGE),
            NONE,
            Limit.maxRatio(1.2)),
        compare("json-fill", "fill 1 queue with JSON", Workload.JSON_FILL, RATE, NONE, NONE),
        compare("json-drain", "drain JSON", Workload.JSON_DRAIN, RATE, NONE, NONE),
        compare(
            "json-disk",
            "disk use after the JSON fill",
            Workload.JSON_FILL,
            Metric.DISK_MEGABYTES,
            NONE,
            NONE));
  }

  private static Row speed(
      Workload workload, String description, double required, Optional<Limit> goal) {
    return compare(workload.label(), description, workload, RATE, Limit.minRatio(required), goal);
  }

  private static Row noRegression(Workload workload, String description, Metric metric) {
    return compare(
        workload.label(), description, workload, metric, Limit.minRatio(0.85), Limit.minRatio(1.2));
  }

  private static Row plainFile(Workload fill) {
    return new Row(
        fill.label() + "-file",
        "that fill; reference: a plain append-only file",
        Optional.of(new Series(Side.CURRENT, Workload.PLAIN_FILE, RATE)),
        new Series(Side.CURRENT, fill, RATE),
        NONE,
        Limit.minRatio(0.85));
  }

  private static Row bytesWritten(Workload fill) {
    return compare(
        fill.label() + "-bytes",
        "bytes written per body byte in that fill",
        fill,
        Metric.WRITE_AMPLIFICATION,
        Limit.maxValue(3.5),
        Limit.maxValue(2.6));
  }

  private static Row disk(Workload workload, DiskReclaim reclaim) {
    double live = reclaim.liveMegabytes();
    return compare(
        workload.label(),
        "idle disk use after a drain, " + Metric.DISK_MEGABYTES.format(live) + " live",
        workload,
        Metric.DISK_MEGABYTES,
        Limit.maxValue(3 * live + 96),
        Limit.maxValue(2 * live + 64));
  }

  private static Row compare(
      String name,
      String description,
      Workload workload,
      Metric metric,
      Optional<Limit> required,
      Optional<Limit> goal) {
    return new Row(
        name,
        description,
        Optional.of(new Series(Side.BASELINE, workload, metric)),
        new Series(Side.CURRENT, workload, metric),
        required,
        goal);
  }
}
