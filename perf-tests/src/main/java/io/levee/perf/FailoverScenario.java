package io.levee.perf;

import io.levee.faults.cluster.BrokerCluster;
import io.levee.faults.cluster.BrokerProcess;
import io.levee.perf.process.PeakHeap;
import io.levee.perf.process.Processes;
import io.levee.perf.sample.SampleStore;
import io.levee.perf.work.GapProbe;
import io.levee.perf.work.StoredFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Kills the leader of three brokers, and measures how long a client's sends go unconfirmed. */
@Command(name = "failover", description = "Measures a client's gap when the leader is killed.")
final class FailoverScenario extends Scenario {

  private static final double LIMIT_SECONDS = 6;
  private static final String QUEUE = "orders.0";
  private static final String TUNED = "?maxReconnectDelay=100";

  /** Lets a restarted node's JIT compiler finish, as it has long before a real failure. */
  private static final long SETTLE_MILLIS = 2_000;

  @Option(names = "--rounds", description = "Kills for each backlog.", defaultValue = "5")
  private int rounds;

  @Option(
      names = "--backlog",
      split = ",",
      paramLabel = "MESSAGES",
      description = "Waiting messages. Each number gets a cluster of its own.",
      defaultValue = "0,1000000")
  private List<Long> backlogs;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "1024")
  private int bodyBytes;

  @Mixin private BrokerOptions brokers;

  @Override
  void measure(Workplace workplace, Report report) throws Exception {
    require(
        rounds >= 1 && bodyBytes >= 0 && backlogs.stream().allMatch(backlog -> backlog >= 0),
        "--rounds must be at least 1, and --backlog and --bytes at least 0.");
    for (long backlog : backlogs) {
      Path directory = workplace.fresh("cluster").toAbsolutePath();
      try (BrokerCluster cluster =
          brokers
              .replicated(directory)
              .jvmOptions(TakeoverLog.JVM_OPTIONS.toArray(String[]::new))
              .jvmOptions("-Xlog:gc:file=\"" + directory.resolve("gc-%p.log") + "\"::filecount=0")
              .build()) {
        try {
          measure(cluster, backlog, report);
        } catch (Exception e) {
          BrokerOptions.printLogs(cluster);
          throw e;
        }
      }
      reportHeap(directory, prefix(backlog), report);
      StoredFiles.delete(directory);
    }
  }

  private void measure(BrokerCluster cluster, long backlog, Report report) throws Exception {
    report.line("Killing the leader of three brokers with %,d messages waiting:", backlog);
    if (backlog > 0) {
      SampleStore.Shape shape = new SampleStore.Shape(backlog, bodyBytes, 4, 0, 1_000);
      SampleStore.write(cluster.nodes().get(0).directory(), shape, written -> {});
    }
    cluster.start();
    Gaps gaps = new Gaps();
    long peakResidentBytes = 0;
    String url = "failover:(" + cluster.urls() + ")";
    try (GapProbe stock = new GapProbe(url, QUEUE, bodyBytes);
        GapProbe tuned = new GapProbe(url + TUNED, QUEUE, bodyBytes)) {
      for (int round = 1; round <= rounds; round++) {
        cluster.awaitCaughtUp();
        Thread.sleep(SETTLE_MILLIS);
        awaitSends(cluster, stock, tuned);
        BrokerProcess leader = cluster.awaitActive();
        peakResidentBytes = Math.max(peakResidentBytes, peakResidentBytes(List.of(leader)));

        Instant killed = Instant.now();
        leader.kill();
        awaitSends(cluster, stock, tuned);
        TakeoverLog takeover = TakeoverLog.parse(Files.readAllLines(cluster.awaitActive().log()));
        gaps.add(stock.longestGapAfter(killed), tuned.longestGapAfter(killed), takeover, report);

        peakResidentBytes = Math.max(peakResidentBytes, peakResidentBytes(cluster.others(leader)));
        if (round < rounds) {
          leader.start();
        }
      }
    }
    gaps.report(prefix(backlog), report);
    report.figure(prefix(backlog) + "peak_rss", peakResidentBytes / 0x1p20, "MiB");
  }

  private static void awaitSends(BrokerCluster cluster, GapProbe stock, GapProbe tuned)
      throws InterruptedException {
    Instant now = Instant.now();
    cluster.await("confirmed sends", () -> stock.hasSentAfter(now) && tuned.hasSentAfter(now));
  }

  private static long peakResidentBytes(List<BrokerProcess> nodes) throws IOException {
    return Processes.peakResidentBytes(nodes.stream().map(BrokerProcess::handle).toList());
  }

  private static void reportHeap(Path directory, String prefix, Report report) throws IOException {
    StringBuilder logs = new StringBuilder();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "gc-*.log")) {
      for (Path file : files) {
        logs.append(Files.readString(file));
      }
    }
    PeakHeap heap = PeakHeap.of(logs.toString());
    report.figure(prefix + "peak_heap", (double) heap.beforeCollection(), "MiB");
    report.figure(prefix + "peak_heap_after_gc", (double) heap.afterCollection(), "MiB");
  }

  private static String prefix(long backlog) {
    return "backlog_" + backlog + "_";
  }

  /** The rounds of one cluster. */
  static final class Gaps {

    private final Samples stock = new Samples();
    private final Samples tuned = new Samples();
    private final Samples election = new Samples();
    private final Samples storeOpen = new Samples();
    private final Samples brokerStart = new Samples();
    private final Samples reconnect = new Samples();

    void add(GapProbe.Gap stockGap, GapProbe.Gap tunedGap, TakeoverLog takeover, Report report) {
      TakeoverLog.Phases phases = takeover.split(stockGap.begin(), stockGap.end());
      stock.add(stockGap.seconds());
      tuned.add(tunedGap.seconds());
      election.add(phases.election());
      storeOpen.add(phases.storeOpen());
      brokerStart.add(phases.brokerStart());
      reconnect.add(phases.reconnect());
      report.line(
          "  %.2f s = election %.2f + store open %.2f + broker start %.2f + reconnect %.2f;"
              + " %.2f s with %s",
          stock.last(),
          election.last(),
          storeOpen.last(),
          brokerStart.last(),
          reconnect.last(),
          tuned.last(),
          TUNED);
    }

    void report(String prefix, Report report) {
      report.atMost(prefix + "gap", stock.median(), LIMIT_SECONDS, "s");
      report.figure(prefix + "gap_max", stock.max(), "s");
      report.figure(prefix + "election", election.median(), "s");
      report.figure(prefix + "store_open", storeOpen.median(), "s");
      report.figure(prefix + "broker_start", brokerStart.median(), "s");
      report.figure(prefix + "reconnect", reconnect.median(), "s");
      report.figure(prefix + "tuned_gap", tuned.median(), "s");
      report.figure(prefix + "tuned_gap_max", tuned.max(), "s");
    }
  }
}
