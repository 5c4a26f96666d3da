package io.levee.perf.contest;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.perf.peer.BrokerPeers;
import io.levee.perf.peer.BrokerStatus;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import io.levee.perf.work.FlowProbe;
import io.levee.perf.work.InterleavedBacklog;
import io.levee.perf.work.StoredFiles;
import io.levee.perf.work.Works;
import jakarta.jms.ConnectionFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * A consumer outage on one stock broker: fills an {@link InterleavedBacklog}, kills the broker,
 * starts it in a new JVM and drains the backlog. With the setting {@code cold} of 1, the store's
 * files leave the page cache after the kill.
 */
public final class BacklogRun {

  /** The metric for the rate of the fill. */
  public static final String FILL = "filled_per_second";

  /** The metric for the rate of the drain. */
  public static final String DRAIN = "drained_per_second";

  /** The metric for the restart, without the start of the JVM. */
  public static final String RESTART = "first_delivery_ms";

  /** The metric for the longest gap in another queue's flow, during the fill and the drain. */
  public static final String GAP = "gap_ms";

  /** The metric for the sends that the broker's flow control stopped. */
  public static final String BLOCKED = "blocked_sends";

  /** The metric that is 1 if every message came back in order, and otherwise 0. */
  public static final String COMPLETED = "completed";

  private static final double PROGRESS_SECONDS = 10;

  /** Without evidence of blocked sends, a pause may be the store's background work. */
  private static final int PATIENCE_WITHOUT_EVIDENCE = 12;

  private final String peer;
  private final Setting setting;
  private final Path directory;
  private final PeerJvms jvms;
  private final double patienceSeconds;
  private final InterleavedBacklog backlog;
  private final Map<String, Double> metrics = new LinkedHashMap<>();
  private WorkerProcess broker;

  /**
   * Starts nothing yet.
   *
   * @param directory for the store; deleted at the end
   * @param patienceSeconds how long blocked producers are waited for
   */
  public BacklogRun(
      String peer, Setting setting, Path directory, PeerJvms jvms, double patienceSeconds) {
    BrokerPeers.requireActiveMq(Trial.implementation(peer), "a deep backlog");
    this.peer = peer;
    this.setting = setting;
    this.directory = directory;
    this.jvms = jvms;
    this.patienceSeconds = patienceSeconds;
    backlog = new InterleavedBacklog(setting);
  }

  /**
   * Runs it and prints its progress. A broker that blocks, dies or loses messages gives the metrics
   * up to then.
   *
   * @throws IOException if the first broker does not start
   */
  public Turn run() throws IOException, InterruptedException {
    startJvm();
    try {
      ConnectionFactory clients = serve();
      metrics.put(COMPLETED, 0.0);
      try {
        metrics.put(FILL, watch("fill", clients, backlog::fill, backlog::sent));
        metrics.put(DRAIN, watch("drain", restart(), backlog::drain, backlog::consumed));
        backlog.requireSizes(broker.status().queueSizes());
        broker.close(); // normally, so that a profiler can write its file
        metrics.put(COMPLETED, 1.0);
      } catch (IOException | IllegalStateException e) {
        print("FAILED: %s%nThe broker's last output:%n%s", e.getMessage(), broker.tail());
      }
    } finally {
      broker.kill();
      DurableFiles.deleteTree(directory);
    }
    return new Turn(metrics, "", List.of(), Map.of());
  }

  private void startJvm() throws IOException {
    Path log = directory.resolveSibling(directory.getFileName() + ".log");
    broker = new WorkerProcess(Works.INTERLEAVED, peer, directory, setting, jvms, log);
    print("the broker is process %d", broker.handle().pid());
  }

  private ConnectionFactory serve() throws IOException {
    return BrokerPeers.connect(Trial.implementation(peer), broker.serve()).clients();
  }

  private ConnectionFactory restart() throws IOException, InterruptedException {
    broker.kill();
    metrics.put("disk_mb", StoredFiles.bytes(directory) / 1e6);
    if (setting.get("cold", 0) == 1) {
      StoredFiles.evict(directory);
    }
    startJvm();
    broker.jitTime(); // returns when the JVM is up
    long begin = System.nanoTime();
    ConnectionFactory clients = serve();
    long[] delivered = new long[1];
    await("restart", () -> delivered[0] = backlog.consumeFirst(clients), backlog::consumed);
    metrics.put(RESTART, (delivered[0] - begin) / 1e6);
    print("first delivery after %,.0f ms", metrics.get(RESTART));
    backlog.requireSizes(broker.status().queueSizes());
    return clients;
  }

  private interface Phase {
    void run(ConnectionFactory clients) throws Exception;
  }

  private interface Step {
    void run() throws Exception;
  }

  /** Runs a phase beside the flow in another queue, and returns its messages per second. */
  private double watch(String name, ConnectionFactory clients, Phase phase, LongSupplier done)
      throws IOException, InterruptedException {
    long before = done.getAsLong();
    long begin = System.nanoTime();
    try (FlowProbe flow = new FlowProbe(clients)) {
      await(name, () -> phase.run(clients), done);
      double rate = (done.getAsLong() - before) / secondsSince(begin);
      double gap = flow.longestGapMillis();
      metrics.merge(GAP, gap, Math::max);
      print("%s: %,.0f/s; the longest gap in the other queue was %,.0f ms", name, rate, gap);
      status();
      return rate;
    }
  }

  /** Runs a step in another thread, which ends at the latest when the broker is killed. */
  private void await(String name, Step step, LongSupplier done)
      throws IOException, InterruptedException {
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          step.run();
          return null;
        });
    Thread.ofPlatform().daemon().name("perf-" + name).start(task);
    long seen = done.getAsLong();
    long seenAt = System.nanoTime();
    long printed = seen;
    long printedAt = seenAt;
    while (!endsSoon(name, task)) {
      BrokerStatus status = status();
      long now = done.getAsLong();
      if (now != seen) {
        seen = now;
        seenAt = System.nanoTime();
      }
      boolean blocked = status.blockedSends() > 0;
      if (secondsSince(seenAt) > patienceSeconds * (blocked ? 1 : PATIENCE_WITHOUT_EVIDENCE)) {
        throw new IllegalStateException(
            String.format(
                Locale.ROOT,
                "the %s stopped at %,d messages, %.0f s ago; %s",
                name,
                now,
                secondsSince(seenAt),
                describe(status)));
      }
      if (secondsSince(printedAt) >= PROGRESS_SECONDS) {
        double rate = (now - printed) / secondsSince(printedAt);
        print("%s: %,d messages, %,.0f/s; %s", name, now, rate, describe(status));
        printed = now;
        printedAt = System.nanoTime();
      }
    }
  }

  private boolean endsSoon(String name, FutureTask<Void> task)
      throws IOException, InterruptedException {
    try {
      task.get((long) (Math.min(1, patienceSeconds) * 1e9), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException running) {
      return false;
    } catch (ExecutionException e) {
      throw new IOException("a client failed in the %s: %s".formatted(name, e.getCause()), e);
    }
  }

  private BrokerStatus status() throws IOException {
    BrokerStatus status = broker.status();
    metrics.merge(BLOCKED, (double) status.blockedSends(), Math::max);
    if (status.duplicates() > 0) {
      throw new IllegalStateException(
          "the broker has read %d messages from the store twice".formatted(status.duplicates()));
    }
    return status;
  }

  private static String describe(BrokerStatus status) {
    return "%d sends blocked, memoryUsage %d %%, storeUsage %d %%"
        .formatted(status.blockedSends(), status.memoryPercent(), status.storePercent());
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency
  private void print(String format, Object... values) {
    System.out.printf(
        Locale.ROOT,
        "%s with %,d messages: %s%n",
        peer,
        setting.get("messages"),
        String.format(Locale.ROOT, format, values));
  }
}
