package io.levee.perf;

import io.levee.faults.cluster.BrokerCluster;
import io.levee.faults.cluster.BrokerProcess;
import io.levee.faults.cluster.ClusterBuilder;
import io.levee.faults.cluster.fault.Network;
import io.levee.faults.system.Prerequisites;
import io.levee.perf.TakeoverLog.Phases;
import io.levee.perf.process.PeakHeap;
import io.levee.perf.process.Processes;
import io.levee.perf.result.Spread;
import io.levee.perf.sample.SampleStore;
import io.levee.perf.work.GapProbe;
import io.levee.perf.work.StoredFiles;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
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
final class FailoverScenario extends Scenario {

  private static final double LIMIT_SECONDS = 6;
  private static final String IN_NAMESPACE = "--in-namespace";
  private static final String QUEUE = "orders.0";
  private static final double CUT_OFF_LIMIT_SECONDS = 15;

  /** The period of a client's inactivity check. The cuts are spread over it. */
  private static final long CHECK_MILLIS = 2_000;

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
              + " the clients. Needs root, for network namespaces.")
  private boolean cutOff;

  @Option(names = IN_NAMESPACE, hidden = true)
  private boolean inNamespace;

  @Mixin private BrokerOptions brokers;

  private final Network network = new Network();

  /** The machines' network is built in a new namespace, so this machine's own is never changed. */
  @Override
  public Integer call() throws Exception {
    require(
        rounds >= 1 && bodyBytes >= 0 && backlogs.stream().allMatch(backlog -> backlog >= 0),
        "--rounds must be at least 1, and --backlog and --bytes at least 0.");
    if (cutOff && !inNamespace) {
      Prerequisites.requireRoot("ip", "unshare", "nsenter");
      Launcher java = Launcher.java(List.of(), Main.class).wrapper(List.of("unshare", "--net"));
      try (ChildProcess child =
          java.arguments(commandLine()).arguments(IN_NAMESPACE).inheritIo().start()) {
        return child.waitFor();
      }
    }
    try (network) {
      if (cutOff) {
        network.create(ClusterBuilder.NODE_IDS);
      }
      return super.call();
    }
  }

  @Override
  void measure(Workplace workplace) throws Exception {
    for (long backlog : backlogs) {
      Path directory = workplace.fresh("cluster").toAbsolutePath();
      ClusterBuilder nodes = brokers.replicated(directory);
      if (cutOff) {
        nodes.hosts(network::host).wrappers(network::enter).adapter("allowPlaintext", true);
      }
      try (BrokerCluster cluster =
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
      StoredFiles.delete(directory);
    }
  }

  private void measure(BrokerCluster cluster, long backlog) throws Exception {
    print(
        "%s the leader of three brokers with %,d messages waiting:",
        cutOff ? "Cutting off" : "Killing", backlog);
    if (backlog > 0) {
      SampleStore.Shape shape = new SampleStore.Shape(backlog, bodyBytes, 4, 0, 1_000);
      SampleStore.write(cluster.nodes().get(0).directory(), shape, written -> {});
    }
    cluster.start();
    List<Round> kills = new ArrayList<>();
    long peakResidentBytes = 0;
    String url = "failover:(" + cluster.urls() + ")";
    try (GapProbe stock = new GapProbe(url, QUEUE, bodyBytes);
        GapProbe tuned = new GapProbe(tunedUrl(cluster.urls()), QUEUE, bodyBytes)) {
      for (int round = 1; round <= rounds; round++) {
        cluster.awaitCaughtUp();
        Thread.sleep(SETTLE_MILLIS + (cutOff ? CHECK_MILLIS * round / rounds : 0));
        awaitSends(cluster, stock, tuned);
        BrokerProcess leader = cluster.awaitActive();
        peakResidentBytes = Math.max(peakResidentBytes, peakResidentBytes(List.of(leader)));

        setLink(leader, "down");
        Instant killed = Instant.now();
        leader.kill();
        awaitSends(cluster, stock, tuned);
        TakeoverLog takeover = TakeoverLog.parse(Files.readAllLines(cluster.awaitActive().log()));
        Round kill =
            new Round(stock.longestGapAfter(killed), tuned.longestGapAfter(killed), takeover);
        kill.print();
        kills.add(kill);

        peakResidentBytes = Math.max(peakResidentBytes, peakResidentBytes(cluster.others(leader)));
        setLink(leader, "up");
        if (round < rounds) {
          leader.start();
        }
      }
    }
    if (cutOff) {
      reportCutOff(prefix(backlog), kills);
    } else {
      report(prefix(backlog), kills);
    }
    metric(prefix(backlog) + "peak_rss", peakResidentBytes / 0x1p20, "MiB");
  }

  /** Builds the URL that replication.md recommends, from comma-separated addresses. */
  static String tunedUrl(String addresses) {
    return "failover:(%s)?maxReconnectDelay=100"
        .formatted(addresses.replaceAll("[^,]+", "$0?connectionTimeout=1000"));
  }

  private void setLink(BrokerProcess node, String state) throws IOException {
    if (cutOff) {
      Launcher.of("ip", "link", "set", "eth0", state).wrapper(network.enter(node.id())).run();
    }
  }

  private static void awaitSends(BrokerCluster cluster, GapProbe stock, GapProbe tuned)
      throws InterruptedException {
    Instant now = Instant.now();
    cluster.await("confirmed sends", () -> stock.hasSentAfter(now) && tuned.hasSentAfter(now));
  }

  private static long peakResidentBytes(List<BrokerProcess> nodes) throws IOException {
    return Processes.peakResidentBytes(nodes.stream().map(BrokerProcess::handle).toList());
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

  /** The limit is for the manual's URL: a stock client may wait 30 s for the silent address. */
  void reportCutOff(String prefix, List<Round> rounds) {
    Spread tuned = Spread.over(rounds, Round::tuned);
    metric(prefix + "tuned_gap", tuned.median(), "s");
    atMost(prefix + "tuned_gap_max", tuned.max(), CUT_OFF_LIMIT_SECONDS, "s");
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
