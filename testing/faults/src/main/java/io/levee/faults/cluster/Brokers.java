package io.levee.faults.cluster;

import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Network;
import io.levee.faults.system.ScratchFileSystem;
import io.levee.system.ClusterBuilder;
import io.levee.system.ClusterFailure;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The topology of brokers in processes of their own, with disks and a network if a fault needs
 * them.
 */
public class Brokers implements Topology {

  /** The ways to run a broker that survives a kill. */
  public enum Shape {
    /** One broker, which is restarted. */
    SINGLE,
    /** An active and a standby broker on a shared directory. */
    STANDBY,
    /** Three brokers on a replicated store. */
    CLUSTER
  }

  /** For {@link #chosen}. */
  public static final Option TOPOLOGY =
      Option.choice(
          "--topology",
          "with all, the series take them in turn",
          "all",
          Shape.SINGLE,
          Shape.STANDBY,
          Shape.CLUSTER);

  /** The images are sparse. */
  private static final long DISK_BYTES = 4L << 30;

  protected final Run run;
  private final Shape shape;
  private final ClusterBuilder settings;
  private final Network network = new Network();
  private final Map<String, ScratchFileSystem> disks = new HashMap<>();
  private TestCluster cluster;

  /** The data and logs go to {@code directory}. The timers have their defaults. */
  public Brokers(Run run, Shape shape, Path directory) {
    this.run = run;
    this.shape = shape;
    settings =
        TestCluster.in(directory)
            .classPath(run.build().classPath())
            .jvmOptions(run.classOptions().toArray(String[]::new))
            .with(Setups.DUPLICATES_TO_DEAD_LETTERS);
    run.options()
        .optional(Options.INDEX)
        .ifPresent(index -> settings.jvmOptions("-Dlevee.index=" + index));
    switch (shape) {
      case SINGLE -> settings.unreplicated();
      case STANDBY -> settings.sharedDirectory();
      // With a short log, the faults also meet snapshots and purges.
      case CLUSTER -> settings.adapter("raftLogRetention", "4mb");
    }
  }

  /** Three replicated brokers with their default timers. */
  public static Brokers replicated(Run run) {
    return new Brokers(run, Shape.CLUSTER, run.directory());
  }

  /** Brokers whose timers are half their defaults or less, to keep rounds short. */
  public static Brokers quick(Run run, Shape shape) {
    Brokers brokers = new Brokers(run, shape, run.directory());
    switch (shape) {
      case STANDBY -> brokers.settings.adapter("databaseLockedWaitDelay", 100);
      case CLUSTER -> brokers.settings.adapter("electionTimeoutMillis", 500);
      case SINGLE -> {}
    }
    return brokers;
  }

  /** As {@link #quick}, with the shape that {@link #TOPOLOGY} gives this series. */
  public static Brokers chosen(Run run) {
    Shape shape = run.variant(TOPOLOGY, List.of(Shape.values()));
    run.count("topology", Fault.label(shape));
    return quick(run, shape);
  }

  public final Shape shape() {
    return shape;
  }

  /** Returns the settings, which a workload can change until {@link #start}. */
  public final ClusterBuilder settings() {
    return settings;
  }

  /** Returns the processes. The first call fixes the settings and the ports. */
  public final TestCluster cluster() throws IOException {
    if (cluster == null) {
      if (run.needs(Need.NETWORK)) {
        network.create(ClusterBuilder.NODE_IDS);
        settings.hosts(network::host).wrappers(network::enter);
        if (shape == Shape.CLUSTER) {
          settings.adapter("allowPlaintext", true);
        }
      }

      if (run.needs(Need.DISKS)) {
        for (String id : shape == Shape.CLUSTER ? ClusterBuilder.NODE_IDS : List.of("a")) {
          Path home = Files.createDirectory(run.directory().resolve("disk-" + id));
          disks.put(id, ScratchFileSystem.create(fileSystem(disks.size()), DISK_BYTES, home));
        }
        settings.directories(id -> disk(id).resolve("node"));
      }
      cluster = settings.build();
    }
    return cluster;
  }

  /** Returns the type of a node's file system. */
  protected String fileSystem(int node) {
    return (run.number() + node) % 2 == 0 ? "ext4" : "xfs";
  }

  /** Returns a {@code failover:} URL of all nodes. Append further options with {@code &}. */
  public final String url() throws IOException {
    return cluster().failoverUrl();
  }

  /** Waits for the broker that serves clients. */
  public final TestBroker active() throws IOException, InterruptedException {
    return cluster().awaitActive();
  }

  public final Network network() {
    return network;
  }

  /** Returns the disk of a node. A standby has that of the active broker. */
  public final ScratchFileSystem disk(String id) {
    return disks.get(shape == Shape.CLUSTER ? id : "a");
  }

  @Override
  public void start() throws Exception {
    cluster().launch();
    run.watch(cluster::checkNotCrashed);
  }

  /** Starts the nodes that are down, and returns at once. */
  public final void startStopped() throws IOException {
    for (TestBroker node : cluster.nodes()) {
      if (!node.isStarted()) {
        node.launch();
      }
    }
  }

  /** Sends SIGSTOP. Returns false if the node has exited, as it may after a disk fault. */
  public static boolean pause(TestBroker node) throws IOException, InterruptedException {
    try {
      node.pause();
    } catch (IOException e) {
      if (!node.hasCrashed()) {
        throw e;
      }
    }
    return !node.hasCrashed();
  }

  /** Kills the nodes, and discards what they have not synced. */
  public final void cutPower(List<TestBroker> nodes) throws IOException, InterruptedException {
    for (TestBroker node : nodes) {
      pause(node);
      node.note("power cut");
    }
    List<ScratchFileSystem> cut = nodes.stream().map(node -> disk(node.id())).distinct().toList();
    for (ScratchFileSystem disk : cut) {
      disk.cutPower();
    }
    nodes.forEach(TestBroker::kill);
    for (ScratchFileSystem disk : cut) {
      disk.restorePower();
      disk.sync();
    }
  }

  @Override
  public void recover() throws Exception {
    startStopped();
    cluster.awaitActive();
    if (shape == Shape.CLUSTER) {
      cluster.awaitCaughtUp();
    }
  }

  /** Fails unless the replicas of a cluster are equal. */
  public final void verify() throws InterruptedException {
    if (shape == Shape.CLUSTER) {
      cluster.awaitCaughtUp();
      try {
        long keys = cluster.verify().nodes().get(0).digest().orElseThrow().keys();
        run.tally().max("replicas", "equal-keys", keys);
      } catch (ClusterFailure e) {
        throw Finding.INCONSISTENT.failure("Verify has failed", e);
      }
    }
  }

  @Override
  public final void close() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
    network.close();
    for (ScratchFileSystem disk : disks.values()) {
      disk.unmount();
    }
  }
}
