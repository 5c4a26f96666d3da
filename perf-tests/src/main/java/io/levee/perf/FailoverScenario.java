package io.levee.perf;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.perf.TakeoverLog.Phases;
import io.levee.perf.process.PeakHeap;
import io.levee.perf.process.Processes;
import io.levee.perf.result.Spread;
import io.levee.perf.sample.SampleStore;
import io.levee.perf.work.GapProbe;
import io.levee.system.ClusterBuilder;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import io.levee.testkit.process.Launcher;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Ends the leader of three brokers, and measures how long a client's sends go unconfirmed. */
@Command(
    name = "failover",
    description = "Measures a client's gap when the leader is killed or cut off.")
final class FailoverScenario extends NetworkScenario {

  private static final double LIMIT_SECONDS = 6;
  private static final String QUEUE = "orders.0";
  private static final double CUT_OFF_LIMIT_SECONDS = 15;

  /** More than a socket's buffers hold, so the TLS client is blocked in a write at most cuts. */
  private static final int TLS_BODY_BYTES = 300 * 1024;

  private static final long TLS_PAUSE_MILLIS = 250;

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

  @Option(
      names = "--cut-off",
      description =
          "Takes the leader's machine off the network before the kill, so that no reset reaches"
              + " the clients, and adds a TLS client. Needs root, for network namespaces.")
  private boolean cutOff;

  @Mixin private BrokerOptions brokers;

  @Override
  public Integer call() throws Exception {
    require(
        rounds >= 1 && bodyBytes >= 0 && backlogs.stream().allMatch(backlog -> backlog >= 0),
        "--rounds must be at least 1, and --backlog and --bytes at least 0.");
    return cutOff ? callInNamespace() : super.call();
  }

  @Override
  void measure(Workplace workplace) throws Exception {
    for (long backlog : backlogs) {
      Path directory = workplace.fresh("cluster").toAbsolutePath();
      ClusterBuilder nodes = brokers.replicated(directory);
      if (cutOff) {
        onMachines(nodes, workplace).adapter("allowPlaintext", true);
      }
      try (TestCluster cluster =
          nodes
              .jvmOptions(TakeoverLog.JVM_OPTIONS.toArray(String[]::new))
              .jvmOptions("-Xlog:gc:file=\"" + directory.resolve("gc-%p.log") + "\"::filecount=0")
              .build()) {
        try {
          measure(cluster, backlog);
        } catch (Exception e) {
          BrokerOptions.printLogs(cluster);
          throw e;
        }
      }
      reportHeap(directory, prefix(backlog));
      DurableFiles.deleteTree(directory);
    }
  }

  private void measure(TestCluster cluster, long backlog) throws Exception {
    print(
        "%s the leader of three brokers with %,d messages waiting:",
        cutOff ? "Cutting off" : "Killing", backlog);
    if (backlog > 0) {
      SampleStore.Shape shape = new SampleStore.Shape(backlog, bodyBytes, 4, 0, 1_000);
      SampleStore.write(cluster.nodes().get(0).directory(), shape, written -> {});
    }
    cluster.launch();
    List<Round> kills = new ArrayList<>();
    List<GapProbe.Gap> tlsGaps = new ArrayList<>();
    long peakResidentBytes = 0;
    String url = "failover:(" + cluster.urls() + ")";
    try (GapProbe stock = new GapProbe(url, QUEUE, bodyBytes);
        GapProbe tuned = new GapProbe(RecommendedUrl.of(cluster, "tcp"), QUEUE, bodyBytes);
        GapProbe tls = cutOff ? tlsProbe(cluster) : null) {
      List<GapProbe> probes = cutOff ? List.of(stock, tuned, tls) : List.of(stock, tuned);
      for (int round = 1; round <= rounds; round++) {
        cluster.awaitCaughtUp();
        // The cuts are spread over the period of a client's inactivity check.
        Thread.sleep(SETTLE_MILLIS + (cutOff ? RecommendedUrl.TIMEOUT_MILLIS * round / rounds : 0));
        awaitSends(cluster, probes);
        TestBroker leader = cluster.awaitActive();
        peakResidentBytes = Math.max(peakResidentBytes, peakResidentBytes(List.of(leader)));

        setLink(leader, "down");
        Instant killed = Instant.now();
        leader.kill();
        awaitSends(cluster, probes);
        TakeoverLog takeover = TakeoverLog.parse(Files.readAllLines(cluster.awaitActive().log()));
        Round kill =
            new Round(stock.longestGapAfter(killed), tuned.longestGapAfter(killed), takeover);
        kill.print();
        kills.add(kill);
        if (cutOff) {
          tlsGaps.add(tls.longestGapAfter(killed));
        }

        peakResidentBytes = Math.max(peakResidentBytes, peakResidentBytes(cluster.others(leader)));
        setLink(leader, "up");
        if (round < rounds) {
          leader.launch();
        }
      }
    }
    if (cutOff) {
      reportCutOff(prefix(backlog), kills, tlsGaps);
    } else {
      report(prefix(backlog), kills);
    }
    metric(prefix(backlog) + "peak_rss", peakResidentBytes / 0x1p20, "MiB");
  }

  private static GapProbe tlsProbe(TestCluster cluster) throws JMSException {
    return new GapProbe(
        RecommendedUrl.of(cluster, "ssl"), "large", TLS_BODY_BYTES, TLS_PAUSE_MILLIS);
  }

  private void setLink(TestBroker node, String state) throws IOException {
    if (cutOff) {
      Launcher.of("ip", "link", "set", "eth0", state).wrapper(network.enter(node.id())).run();
    }
  }

  private static void awaitSends(TestCluster cluster, List<GapProbe> probes)
      throws InterruptedException {
    Instant now = Instant.now();
    cluster.await(
        "confirmed sends", () -> probes.stream().allMatch(each -> each.hasSentAfter(now)));
  }

  private static long peakResidentBytes(List<TestBroker> nodes) throws IOException {
    return Processes.peakResidentBytes(nodes.stream().map(TestBroker::handle).toList());
  }

  private void reportHeap(Path directory, String prefix) throws IOException {
    StringBuilder logs = new StringBuilder();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "gc-*.log")) {
      for (Path file : files) {
        logs.append(Files.readString(file));
      }
    }
    PeakHeap heap = PeakHeap.of(logs.toString());
    metric(prefix + "peak_heap", (double) heap.beforeCollection(), "MiB");
    metric(prefix + "peak_heap_after_gc", (double) heap.afterCollection(), "MiB");
  }

  private String prefix(long backlog) {
    return (cutOff ? "cut_off_" : "") + "backlog_" + backlog + "_";
  }

  /** Reports the rounds of one cluster. */
  void report(String prefix, List<Round> rounds) {
    Spread stock = Spread.over(rounds, Round::stock);
    atMost(prefix + "gap", stock.median(), LIMIT_SECONDS, "s");
    metric(prefix + "gap_max", stock.max(), "s");
    List<Phases> phases = rounds.stream().map(Round::phases).toList();
    metric(prefix + "election", Spread.over(phases, Phases::election).median(), "s");
    metric(prefix + "store_open", Spread.over(phases, Phases::storeOpen).median(), "s");
    metric(prefix + "broker_start", Spread.over(phases, Phases::brokerStart).median(), "s");
    metric(prefix + "reconnect", Spread.over(phases, Phases::reconnect).median(), "s");
    Spread tuned = Spread.over(rounds, Round::tuned);
    metric(prefix + "tuned_gap", tuned.median(), "s");
    metric(prefix + "tuned_gap_max", tuned.max(), "s");
  }

  /** The limit is for the manual's URLs: a stock client may wait 30 s for the silent address. */
  void reportCutOff(String prefix, List<Round> rounds, List<GapProbe.Gap> tlsGaps) {
    Spread tuned = Spread.over(rounds, Round::tuned);
    metric(prefix + "tuned_gap", tuned.median(), "s");
    atMost(prefix + "tuned_gap_max", tuned.max(), CUT_OFF_LIMIT_SECONDS, "s");
    Spread tls = Spread.over(tlsGaps, GapProbe.Gap::seconds);
    metric(prefix + "tls_gap", tls.median(), "s");
    atMost(prefix + "tls_gap_max", tls.max(), CUT_OFF_LIMIT_SECONDS, "s");
    Spread stock = Spread.over(rounds, Round::stock);
    metric(prefix + "gap", stock.median(), "s");
    metric(prefix + "gap_max", stock.max(), "s");
  }

  /** One kill: each client's gap in seconds, and the phases of the stock client's. */
  record Round(double stock, double tuned, Phases phases) {
    Round(GapProbe.Gap stock, GapProbe.Gap tuned, TakeoverLog takeover) {
      this(stock.seconds(), tuned.seconds(), takeover.split(stock.begin(), stock.end()));
    }

    void print() {
      Scenario.print(
          "  %.2f s = election %.2f + store open %.2f + broker start %.2f + reconnect %.2f;"
              + " %.2f s with %s",
          stock,
          phases.election(),
          phases.storeOpen(),
          phases.brokerStart(),
          phases.reconnect(),
          tuned,
          "the recommended URL");
    }
  }
}
