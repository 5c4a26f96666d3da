package io.levee.perf;

import io.levee.faults.cluster.BrokerCluster;
import io.levee.faults.cluster.BrokerProcess;
import io.levee.perf.MessageCosts.Counters;
import io.levee.perf.process.DiskCounters;
import io.levee.perf.process.Processes;
import io.levee.perf.process.TcpTraffic;
import io.levee.perf.result.Spread;
import io.levee.perf.work.Done;
import io.levee.perf.work.RemoteLoad;
import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares three replicated brokers on this machine with one broker on a single store. */
@Command(
    name = "replication",
    description = "Measures three nodes against one, and the cost of a message.")
final class ReplicationScenario extends Scenario {

  /** What the clients do. */
  enum Load {
    /** Producers and consumers, without transactions. */
    FLOW,
    /** Producers and consumers, in transactions. */
    BATCH,
    /** Producers alone. It comes last, because it leaves a backlog. */
    SEND
  }

  private static final double MIN_RATIO = 0.2;
  private static final int CONSUMERS = 8;
  private static final int BATCH_CLIENTS = 8;
  private static final int BATCH_SIZE = 100;
  private static final long IDLE_POLL_MILLIS = 200;
  private static final long IDLE_CPU_NANOS = 40_000_000;
  private static final int MAX_IDLE_POLLS = 10;

  @Option(
      names = "--loads",
      split = ",",
      paramLabel = "LOAD",
      description =
          "flow: with 8 consumers. batch: 8 producers and 8 consumers, in transactions of 100."
              + " send: without consumers.",
      defaultValue = "flow,batch,send")
  private List<Load> loads;

  @Option(names = "--producers", description = "Producers of flow and send.", defaultValue = "64")
  private int producers;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "1024")
  private int bodyBytes;

  @Option(names = "--rounds", description = "Rounds for each load.", defaultValue = "5")
  private int rounds;

  @Option(names = "--seconds", description = "Length of a round.", defaultValue = "3")
  private double seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description =
          "Warm-up of the single node for the first load; a quarter of it for later loads. The"
              + " three nodes share the processors, and get three times as long.",
      defaultValue = "24")
  private double warmUpSeconds;

  @Mixin private BrokerOptions brokers;

  @Override
  void measure(Workplace workplace) throws Exception {
    require(
        producers >= 1 && rounds >= 1 && seconds > 0 && warmUpSeconds > 0 && bodyBytes >= 0,
        "--producers, --rounds, --seconds and --warm-up must be positive, and --bytes at least 0.");
    try (BrokerCluster single = brokers.single(workplace.fresh("single")).build();
        BrokerCluster replicated = brokers.replicated(workplace.fresh("replicated")).build()) {
      try {
        Side one = new Side(single, single.start());
        Side three = new Side(replicated, replicated.start());
        replicated.awaitCaughtUp();
        double warmUp = warmUpSeconds;
        for (Load load : loads) {
          compare(load, one, three, warmUp);
          warmUp = warmUpSeconds / 4;
        }
        metric("replicated_peak_rss", three.peakResidentBytes() / 0x1p20, "MiB");
      } catch (Exception e) {
        BrokerOptions.printLogs(single);
        BrokerOptions.printLogs(replicated);
        throw e;
      }
    }
  }

  private void compare(Load load, Side one, Side three, double warmUp) throws Exception {
    RemoteLoad.Shape shape = shape(load);
    String name = shape.queue();
    print(
        "%s: %d producers and %d consumers, on one node and on three:",
        name, shape.producers(), shape.consumers());
    MessageCosts single = new MessageCosts(0);
    MessageCosts replicated = new MessageCosts(three.followers().size());
    List<Double> ratio = new ArrayList<>();
    try (RemoteLoad onOne = new RemoteLoad(one.leader().url(), shape);
        RemoteLoad onThree = new RemoteLoad(three.leader().url(), shape)) {
      one.run(onOne, warmUp);
      three.run(onThree, 3 * warmUp);
      for (int round = 0; round < rounds; round++) {
        one.measure(onOne, seconds, single);
        three.measure(onThree, seconds, replicated);
        ratio.add(replicated.lastRate() / single.lastRate());
        print(
            "  %,.0f and %,.0f messages/s: %.2f times",
            single.lastRate(), replicated.lastRate(), ratio.get(round));
      }
    }
    single.report(name + "_single_", this);
    replicated.report(name + "_replicated_", this);
    if (load == Load.BATCH) {
      metric(name + "_replicated_to_single", Spread.over(ratio).median(), "times");
    } else {
      atLeast(name + "_replicated_to_single", Spread.over(ratio).median(), MIN_RATIO, "times");
    }
  }

  private RemoteLoad.Shape shape(Load load) {
    String queue = load.name().toLowerCase(Locale.ROOT);
    return switch (load) {
      case FLOW -> new RemoteLoad.Shape(queue, producers, CONSUMERS, 0, bodyBytes);
      case BATCH ->
          new RemoteLoad.Shape(queue, BATCH_CLIENTS, BATCH_CLIENTS, BATCH_SIZE, bodyBytes);
      case SEND -> new RemoteLoad.Shape(queue, producers, 0, 0, bodyBytes);
    };
  }

  /** One of the two clusters. The clients use no failover, so a change of leader fails the run. */
  private record Side(BrokerCluster cluster, BrokerProcess leader) {

    List<BrokerProcess> followers() {
      return cluster.others(leader);
    }

    void measure(RemoteLoad load, double seconds, MessageCosts costs) throws Exception {
      Counters before = counters();
      Done done = run(load, seconds);
      costs.add(done, before, counters());
    }

    /** Also waits for work that outlasts the clients, so that it is charged to this round. */
    Done run(RemoteLoad load, double seconds) throws Exception {
      Done done = load.run(seconds);
      for (int poll = 0; poll < MAX_IDLE_POLLS; poll++) {
        long before = cpuNanos(cluster.nodes());
        Thread.sleep(IDLE_POLL_MILLIS);
        if (cpuNanos(cluster.nodes()) - before < IDLE_CPU_NANOS) {
          break;
        }
      }
      return done;
    }

    private Counters counters() throws IOException, InterruptedException {
      Path directory = leader.directory();
      return new Counters(
          cpuNanos(List.of(leader)),
          cpuNanos(followers()),
          Processes.cpuNanos(List.of(ProcessHandle.current())),
          DiskCounters.writtenBytesAfterSync(directory),
          DiskCounters.flushes(directory),
          TcpTraffic.bytes(cluster.peers().stream().map(Peer::port).toList()),
          TcpTraffic.bytes(List.of(URI.create(leader.url()).getPort())));
    }

    long peakResidentBytes() throws IOException {
      return Processes.peakResidentBytes(
          cluster.nodes().stream().map(BrokerProcess::handle).toList());
    }

    private static long cpuNanos(List<BrokerProcess> nodes) throws IOException {
      return Processes.cpuNanos(nodes.stream().map(BrokerProcess::handle).toList());
    }
  }
}
