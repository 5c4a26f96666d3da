package io.levee.perf;

import io.levee.perf.MessageCosts.Counters;
import io.levee.perf.contest.SyncDelayLibrary;
import io.levee.perf.process.Build;
import io.levee.perf.process.DiskCounters;
import io.levee.perf.process.Processes;
import io.levee.perf.process.TcpTraffic;
import io.levee.perf.result.Spread;
import io.levee.perf.result.SyncDelay;
import io.levee.perf.work.Done;
import io.levee.perf.work.RemoteLoad;
import io.levee.store.cluster.Peer;
import io.levee.system.ClusterBuilder;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * Compares three replicated brokers on this machine with one broker on a single store, or with
 * three of another build.
 */
@Command(
    name = "replication",
    description = "Measures three nodes against one or another build, and the cost of a message.")
final class ReplicationScenario extends Scenario {

  /** What the clients do. */
  enum Load {
    /** One producer and one consumer, with a transaction for each message. */
    ONE,
    /** A few producers and one consumer, without transactions. */
    FEW,
    /** Producers and consumers, without transactions. */
    FLOW,
    /** Producers and consumers, in transactions. */
    BATCH,
    /** Producers alone. It comes last, because it leaves a backlog. */
    SEND
  }

  private static final double MIN_RATIO = 0.2;
  private static final int MAX_NETWORK_DELAY_MILLIS = 100;
  private static final int FEW_PRODUCERS = 4;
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
              + " send: without consumers. one: 1 producer and 1 consumer, in transactions of 1."
              + " few: 4 producers and 1 consumer.",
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

  @Option(
      names = "--sync-delay",
      paramLabel = "DELAY",
      description = "Added to each sync of the brokers, as in overlap-2ms. Needs a C compiler.",
      converter = SyncDelayConverter.class,
      defaultValue = "none")
  private SyncDelay syncDelay;

  @Option(
      names = "--network-delay",
      paramLabel = "MILLIS",
      description =
          "Added between the nodes, in each direction. The relay's CPU time counts as the"
              + " clients'.",
      defaultValue = "0")
  private double networkDelayMillis;

  @Option(
      names = "--baseline",
      paramLabel = "CHECKOUT",
      description = "Compares with three nodes of this built checkout, instead of with one node.",
      showDefaultValue = Visibility.NEVER)
  private Optional<Path> baseline = Optional.empty();

  @Mixin private BrokerOptions brokers;

  @Override
  void measure(Workplace workplace) throws Exception {
    require(
        producers >= 1 && rounds >= 1 && seconds > 0 && warmUpSeconds > 0 && bodyBytes >= 0,
        "--producers, --rounds, --seconds and --warm-up must be positive, and --bytes at least 0.");
    require(
        networkDelayMillis >= 0 && networkDelayMillis <= MAX_NETWORK_DELAY_MILLIS,
        "--network-delay must be from 0 to " + MAX_NETWORK_DELAY_MILLIS + " ms.");
    UnaryOperator<Launcher> disk =
        SyncDelayLibrary.preload(syncDelay, workplace.fresh("sync-delay"));
    try (DelayedNetwork network =
            new DelayedNetwork(Duration.ofNanos(Math.round(networkDelayMillis * 1e6)));
        TestCluster reference = reference(workplace).launchers(disk).build();
        TestCluster replicated = replicated(workplace, "replicated").launchers(disk).build()) {
      try {
        Side other = start(reference, network);
        Side three = start(replicated, network);
        double warmUp = warmUpSeconds;
        for (Load load : loads) {
          compare(load, other, three, warmUp);
          warmUp = warmUpSeconds / 4;
        }
        metric("replicated_peak_rss", three.peakResidentBytes() / 0x1p20, "MiB");
      } catch (Exception e) {
        BrokerOptions.printLogs(reference);
        BrokerOptions.printLogs(replicated);
        throw e;
      }
    }
  }

  private ClusterBuilder reference(Workplace workplace) throws IOException {
    if (baseline.isEmpty()) {
      return brokers.single(workplace.fresh("single"));
    }
    return replicated(workplace, "baseline")
        .classPath(Build.ofCheckout(baseline.get()).classPath());
  }

  private ClusterBuilder replicated(Workplace workplace, String name) {
    ClusterBuilder builder = brokers.replicated(workplace.fresh(name));
    return networkDelayMillis > 0
        ? builder.adapter("replicationBindAddress", DelayedNetwork.NODE_HOST)
        : builder;
  }

  private Side start(TestCluster cluster, DelayedNetwork network) throws Exception {
    boolean replicates = cluster.nodes().size() > 1;
    boolean relayed = replicates && networkDelayMillis > 0;
    if (relayed) {
      network.relay(cluster.peers());
    }
    Side side = new Side(cluster, cluster.launch(), relayed);
    if (replicates) {
      cluster.awaitCaughtUp();
    }
    return side;
  }

  private void compare(Load load, Side other, Side three, double warmUp) throws Exception {
    RemoteLoad.Shape shape = shape(load);
    String name = shape.queue();
    print(
        "%s: %d producers and %d consumers, on %s:",
        name,
        shape.producers(),
        shape.consumers(),
        baseline.isPresent() ? "the baseline and on this build" : "one node and on three");
    MessageCosts reference = new MessageCosts(other.followers().size());
    MessageCosts replicated = new MessageCosts(three.followers().size());
    List<Double> ratios = new ArrayList<>();
    try (RemoteLoad onOther = new RemoteLoad(other.leader().url(), shape);
        RemoteLoad onThree = new RemoteLoad(three.leader().url(), shape)) {
      if (baseline.isPresent()) {
        // Together, so that one cluster's compilers use the time in which the other waits.
        FutureTask<Done> second = new FutureTask<>(() -> other.run(onOther, 3 * warmUp));
        new Thread(second, "warm-up").start();
        three.run(onThree, 3 * warmUp);
        second.get();
      } else {
        other.run(onOther, warmUp);
        three.run(onThree, 3 * warmUp);
      }
      for (int round = 0; round < rounds; round++) {
        // The order alternates, so that a drift favours neither side.
        if (round % 2 == 0) {
          other.measure(onOther, seconds, reference);
        }
        three.measure(onThree, seconds, replicated);
        if (round % 2 == 1) {
          other.measure(onOther, seconds, reference);
        }
        ratios.add(replicated.lastRate() / reference.lastRate());
        print(
            "  %,.0f and %,.0f messages/s: %.2f times",
            reference.lastRate(), replicated.lastRate(), ratios.get(round));
      }
    }
    reference.report(name + (baseline.isPresent() ? "_baseline_" : "_single_"), this);
    replicated.report(name + "_replicated_", this);
    double median = Spread.over(ratios).median();
    if (baseline.isPresent()) {
      reportAgainstBaseline(name, ratios);
    } else if (load == Load.FLOW || load == Load.SEND) {
      atLeast(name + "_replicated_to_single", median, MIN_RATIO, "times");
    } else {
      metric(name + "_replicated_to_single", median, "times");
    }
  }

  /** Reports the geometric mean of the rounds' ratios. One round has no standard error. */
  void reportAgainstBaseline(String load, List<Double> ratios) {
    int count = ratios.size();
    double mean = ratios.stream().mapToDouble(Math::log).sum() / count;
    double squares = ratios.stream().mapToDouble(each -> Math.pow(Math.log(each) - mean, 2)).sum();
    double ratio = Math.exp(mean);
    metric(load + "_replicated_to_baseline", ratio, "times");
    metric(load + "_standard_error", ratio * Math.sqrt(squares / (count - 1) / count), "times");
  }

  private RemoteLoad.Shape shape(Load load) {
    String queue = load.name().toLowerCase(Locale.ROOT);
    return switch (load) {
      case ONE -> new RemoteLoad.Shape(queue, 1, 1, 1, bodyBytes);
      case FEW -> new RemoteLoad.Shape(queue, FEW_PRODUCERS, 1, 0, bodyBytes);
      case FLOW -> new RemoteLoad.Shape(queue, producers, CONSUMERS, 0, bodyBytes);
      case BATCH ->
          new RemoteLoad.Shape(queue, BATCH_CLIENTS, BATCH_CLIENTS, BATCH_SIZE, bodyBytes);
      case SEND -> new RemoteLoad.Shape(queue, producers, 0, 0, bodyBytes);
    };
  }

  static final class SyncDelayConverter implements ITypeConverter<SyncDelay> {
    @Override
    public SyncDelay convert(String name) {
      try {
        return SyncDelay.parse(name);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  /** One of the two clusters. The clients use no failover, so a change of leader fails the run. */
  private record Side(TestCluster cluster, TestBroker leader, boolean relayed) {

    List<TestBroker> followers() {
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
      long peerBytes = TcpTraffic.bytes(cluster.peers().stream().map(Peer::port).toList());
      return new Counters(
          cpuNanos(List.of(leader)),
          cpuNanos(followers()),
          Processes.cpuNanos(List.of(ProcessHandle.current())),
          DiskCounters.writtenBytesAfterSync(directory),
          DiskCounters.flushes(directory),
          relayed ? peerBytes / 2 : peerBytes, // the relay listens on the same ports
          TcpTraffic.bytes(List.of(URI.create(leader.url()).getPort())));
    }

    long peakResidentBytes() throws IOException {
      return Processes.peakResidentBytes(cluster.nodes().stream().map(TestBroker::handle).toList());
    }

    private static long cpuNanos(List<TestBroker> nodes) throws IOException {
      return Processes.cpuNanos(nodes.stream().map(TestBroker::handle).toList());
    }
  }
}
