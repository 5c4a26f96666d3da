package io.levee.perf.baseline;

import io.levee.perf.work.StoredFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * The child JVM: {@code Worker WORKLOAD STORE_DIR [SCALE]}. It warms up on a separate store, runs
 * one workload and prints its metrics. It leaves the store for the next workload, and can be
 * started directly, for example under a profiler.
 */
final class Worker {

  /** Printed when the work is done and the child only waits. */
  static final String READY = "ready";

  private final Path directory;
  private final Path scratch;
  private final Scale scale;

  private Worker(Path directory, Scale scale) {
    this.directory = directory;
    this.scratch = directory.resolveSibling(directory.getFileName() + "-warm-up");
    this.scale = scale;
  }

  public static void main(String[] arguments) throws Exception {
    if (arguments.length < 2 || !Workload.labels().contains(arguments[0])) {
      System.err.println(
          "Usage: Worker WORKLOAD STORE_DIR [SCALE]\nWorkloads: " + Workload.labels());
      System.exit(2);
    }
    Scale scale = new Scale(arguments.length > 2 ? Double.parseDouble(arguments[2]) : 1);
    Worker worker = new Worker(Path.of(arguments[1]).toAbsolutePath(), scale);
    if (Files.exists(worker.scratch)) {
      throw new FileAlreadyExistsException(worker.scratch.toString());
    }
    try {
      worker
          .run(Workload.ofLabel(arguments[0]))
          .forEach((metric, value) -> System.out.println(metric.encode(value)));
    } finally {
      StoredFiles.delete(worker.scratch);
    }
  }

  private Map<Metric, Double> run(Workload workload) throws Exception {
    long backlog = scale.messages(300_000);
    long beforeKill = scale.messages(20_000);
    long topicMessages = scale.messages(200_000);
    return switch (workload) {
      case PLAIN_FILE -> {
        FillWorkloads.plainFile(scratch, warmUpMessages());
        yield rate(FillWorkloads.plainFile(directory, scale.messages(100_000)));
      }
      case FILL_1 -> fill(Bodies.small(), 1, backlog);
      case FILL_100 -> fill(Bodies.small(), 100, scale.messages(200_000));
      case JSON_FILL -> fill(Bodies.json(), 1, scale.messages(100_000));
      case OPEN_CLEAN -> open(backlog);
      case WRITE_UNTIL_KILLED -> {
        BacklogWorkloads.writeUntilKilled(directory, Bodies.small(), beforeKill, Worker::ready);
        yield Map.of();
      }
      case OPEN_KILLED -> open(backlog + beforeKill);
      case DRAIN -> rate(BacklogWorkloads.drain(directory, warmUpReads(Bodies.small())));
      case JSON_DRAIN -> rate(BacklogWorkloads.drain(directory, warmUpReads(Bodies.json())));
      case COLD_DRAIN -> rate(BacklogWorkloads.coldDrain(directory, warmUpReads(Bodies.small())));
      case TRANSACTIONS, BACKLOG_SMALL, BACKLOG_LARGE ->
          timed(SendAndConsume.TRANSACTIONS::run, Bodies.small());
      case LARGE_BODIES -> timed(SendAndConsume.LARGE_BODIES::run, Bodies.large());
      case ONE_CLIENT -> timed(SendAndConsume.ONE_CLIENT::run, Bodies.small());
      case XA -> timed(FillWorkloads::xa, Bodies.small());
      case TOPIC_APPEND -> {
        Bodies bodies = Bodies.small();
        TopicWorkloads.append(scratch, bodies, warmUpMessages());
        yield rate(TopicWorkloads.append(directory, bodies, topicMessages));
      }
      case TOPIC_REPLAY -> {
        Bodies bodies = Bodies.small();
        TopicWorkloads.append(scratch, bodies, warmUpMessages());
        TopicWorkloads.replay(scratch, bodies, warmUpMessages());
        yield rate(TopicWorkloads.replay(directory, bodies, topicMessages));
      }
      case DISK_1_IN_100 -> reclaim(100);
      case DISK_1_IN_1000 -> reclaim(1_000);
      case BACKLOG_FILL -> {
        long messages = scale.messages(10_000_000);
        BacklogWorkloads.fill(directory, Bodies.small(), messages);
        yield Map.of(Metric.MESSAGES, (double) messages);
      }
    };
  }

  private Map<Metric, Double> fill(Bodies bodies, int queues, long messages) throws Exception {
    try (QueueStore store = new QueueStore(scratch, bodies)) {
      FillWorkloads.send(store, queues, Math.min(messages / 2, scale.messages(80_000)));
    }
    ProcessActivity.settle(); // lets the JIT compilers finish
    return FillWorkloads.queues(directory, bodies, queues, messages);
  }

  private Map<Metric, Double> open(long expected) {
    return Map.of(
        Metric.MILLIS, BacklogWorkloads.open(directory, warmUpReads(Bodies.small()), expected));
  }

  private Map<Metric, Double> timed(TimedWorkload workload, Bodies bodies) throws Exception {
    // The JIT compilers would take one of two cores from the measurement, so they finish first.
    // The second pass recompiles what opening and closing a store has deoptimized.
    for (int pass = 0; pass < 2; pass++) {
      workload.run(scratch, bodies, scale.seconds(4));
      // Otherwise the kernel could write back the warm-up's dirty pages during the measurement.
      StoredFiles.delete(scratch);
      ProcessActivity.settle();
    }
    return rate(workload.run(directory, bodies, scale.seconds(4)));
  }

  private Map<Metric, Double> reclaim(int stride) throws IOException, InterruptedException {
    return Map.of(
        Metric.DISK_MEGABYTES, new DiskReclaim(stride, scale).run(directory, Worker::ready));
  }

  private Bodies warmUpReads(Bodies bodies) {
    BacklogWorkloads.warmUp(scratch, bodies, warmUpMessages());
    return bodies;
  }

  private long warmUpMessages() {
    return scale.messages(20_000);
  }

  private static Map<Metric, Double> rate(double perSecond) {
    return Map.of(
        Metric.MESSAGES_PER_SECOND, perSecond, Metric.MICROS_PER_MESSAGE, 1e6 / perSecond);
  }

  private static void ready() {
    System.out.println(READY);
  }

  @FunctionalInterface
  private interface TimedWorkload {
    double run(Path directory, Bodies bodies, Duration duration) throws Exception;
  }
}
