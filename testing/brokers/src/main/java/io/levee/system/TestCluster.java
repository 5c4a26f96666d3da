package io.levee.system;

import io.levee.leveldb.cluster.Cluster;
import io.levee.store.StoreException;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.store.cluster.Verification;
import io.levee.testkit.process.Ports;
import io.levee.testkit.process.Signals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Brokers that replicate or share one store. Each node is a {@link TestBroker}, so it runs in this
 * JVM or forked, and can be set up, stopped and started alone.
 *
 * <p>A wait throws {@link ClusterFailure} after {@link #TIMEOUT}, or as soon as a process has ended
 * by itself.
 */
public final class TestCluster implements AutoCloseable {

  /** The limit of each wait. It allows for an overloaded machine. */
  public static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** The default of {@code levee cluster verify}: each node hashes its whole store. */
  private static final Duration VERIFY_TIMEOUT = Duration.ofMinutes(10);

  private static final long POLL_MILLIS = 20;
  private static final long STATUS_POLL_MILLIS = 200;

  private final List<TestBroker> nodes;
  private final List<Peer> peers;
  private ClusterAdmin admin;
  private Consumer<TestBroker> exitHandler = TestCluster::failOnExit;

  /**
   * Describes nodes with ActiveMQ's defaults and an election timeout of 3 s, and starts nothing.
   * Node {@code id} is named {@code node-id}, and its data is in {@code root/id}.
   */
  public TestCluster(Path root, String... ids) {
    this.peers = Stream.of(ids).map(id -> new Peer(id, "127.0.0.1", Ports.free())).toList();
    String all = join(peers);
    this.nodes = Stream.of(ids).map(id -> newNode(root, id, all)).toList();
  }

  TestCluster(List<TestBroker> nodes, List<Peer> peers) {
    this.nodes = List.copyOf(nodes);
    this.peers = List.copyOf(peers);
  }

  /** Describes forked nodes whose data and logs go to {@code directory}. The caller deletes it. */
  public static ClusterBuilder in(Path directory) {
    return new ClusterBuilder(directory);
  }

  static String join(List<Peer> peers) {
    return peers.stream().map(Peer::toString).collect(Collectors.joining(","));
  }

  private static TestBroker newNode(Path root, String id, String peers) {
    return TestBroker.levee(root.resolve(id))
        .supervised()
        .with(broker -> {
          broker.setBrokerName("node-" + id);
          broker.setUseShutdownHook(false);
        })
        .withLevee(adapter -> {
          adapter.setNodeId(id);
          adapter.setPeers(peers);
          adapter.setElectionTimeoutMillis(3_000);
        });
  }

  public TestCluster each(Consumer<TestBroker> change) {
    nodes.forEach(change);
    return this;
  }

  /** Starts all nodes, and does not wait for a leader. */
  public TestCluster start() throws Exception {
    for (TestBroker node : nodes) {
      node.start();
    }
    return this;
  }

  public List<TestBroker> nodes() {
    return nodes;
  }

  public TestBroker node(String id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
  }

  /** Returns all nodes but {@code node}. */
  public List<TestBroker> others(TestBroker node) {
    return nodes.stream().filter(other -> !other.equals(node)).toList();
  }

  /** Returns the replication addresses. */
  public List<Peer> peers() {
    return peers;
  }

  /** Returns the client URLs, separated by commas. */
  public String urls() {
    return nodes.stream().map(TestBroker::url).collect(Collectors.joining(","));
  }

  /** Returns a {@code failover:} URL of all nodes, without options. */
  public String url() {
    return "failover:(" + urls() + ")";
  }

  /** As {@link #url}, for clients that reconnect soon. Append further options with {@code &}. */
  public String failoverUrl() {
    return url() + "?maxReconnectDelay=100";
  }

  /** Launches all forked nodes at once, and returns the first active broker. */
  public TestBroker launch() throws IOException, InterruptedException {
    for (TestBroker node : nodes) {
      node.launch();
    }
    return awaitActive();
  }

  /** Sends SIGSTOP to all nodes at the same moment, and waits until they have stopped. */
  public void pause() throws IOException, InterruptedException {
    Signals.suspend(nodes.stream().map(TestBroker::handle).toList());
    for (TestBroker node : nodes) {
      node.pause();
    }
  }

  /** Sends SIGKILL to all nodes at the same moment, and waits for their end. */
  public void kill() {
    nodes.stream().map(TestBroker::handle).forEach(ProcessHandle::destroyForcibly);
    nodes.forEach(TestBroker::kill);
  }

  /** Waits for an active broker. If a deposed one has not noticed yet, returns its successor. */
  public TestBroker awaitActive() throws InterruptedException {
    return awaitActiveAmong(nodes);
  }

  /** Waits until one of {@code candidates} is active. */
  public TestBroker awaitActiveAmong(List<TestBroker> candidates) throws InterruptedException {
    return poll(
        () -> "an active broker among " + candidates,
        POLL_MILLIS,
        TIMEOUT,
        () -> active(candidates));
  }

  private static Optional<TestBroker> active(List<TestBroker> candidates) {
    return candidates.stream()
        .filter(TestBroker::isActive)
        .max(Comparator.comparingLong(TestBroker::activation));
  }

  /** As {@link #awaitActive}, within a test's {@link TestBroker#LIMIT}. */
  public TestBroker awaitLeader() {
    try {
      return poll(
          () -> "a leader among " + peers, POLL_MILLIS, TestBroker.LIMIT, () -> active(nodes));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClusterFailure("Interrupted while waiting for a leader among " + peers, e);
    }
  }

  /** Waits for a leader, and returns the other nodes. */
  public List<TestBroker> standbys() {
    return others(awaitLeader());
  }

  /** Waits until all nodes follow one leader and have applied what it had committed before. */
  public void awaitCaughtUp() throws InterruptedException {
    long committed =
        poll(
                () -> "a leader",
                STATUS_POLL_MILLIS,
                TIMEOUT,
                () -> status().flatMap(ClusterStatus::leader))
            .commitIndex();
    poll(
        () -> "all nodes at index " + committed + " in " + status(),
        STATUS_POLL_MILLIS,
        TIMEOUT,
        () -> status().filter(status -> hasCaughtUp(status, committed)));
  }

  /** Returns whether all nodes follow one leader and have applied {@code index}. */
  public static boolean hasCaughtUp(ClusterStatus status, long index) {
    Optional<ReplicaStatus> leader = status.leader();
    return leader.isPresent()
        && status.nodes().stream()
            .allMatch(node ->
                node.status()
                    .filter(own -> own.term() == leader.get().term())
                    .filter(own -> own.appliedIndex() >= index)
                    .filter(own -> own.role() == ReplicaRole.FOLLOWER || own.equals(leader.get()))
                    .isPresent());
  }

  /** Returns what the nodes report, or nothing if none answers. */
  public Optional<ClusterStatus> status() {
    try {
      return Optional.of(admin().status());
    } catch (StoreException e) {
      if (e.code() != StoreException.Code.CLUSTER_UNAVAILABLE) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Compares the replicas as {@code levee cluster verify} does, and fails unless they are equal.
   */
  public Verification verify() throws InterruptedException {
    awaitCaughtUp();
    Verification verification = admin().verify(VERIFY_TIMEOUT);
    if (!verification.equal() || verification.nodes().size() != nodes.size()) {
      throw new ClusterFailure("The replicas are not equal: " + verification);
    }
    return verification;
  }

  /** Returns the cluster's admin client, which {@link #close} closes. */
  public synchronized ClusterAdmin admin() {
    if (admin == null) {
      admin = Cluster.admin(ClusterOptions.of(peers).withPlaintextAllowed(true));
    }
    return admin;
  }

  /** Waits for {@code condition}. {@code what} completes the sentence "Waited for ...". */
  public void await(String what, BooleanSupplier condition) throws InterruptedException {
    poll(
        () -> what,
        POLL_MILLIS,
        TIMEOUT,
        () -> Optional.of(true).filter(x -> condition.getAsBoolean()));
  }

  /** Has each wait pass a node that has ended by itself to {@code handler}, instead of failing. */
  public void onExit(Consumer<TestBroker> handler) {
    exitHandler = handler;
  }

  private static void failOnExit(TestBroker node) {
    throw new ClusterFailure("Node " + node + " ended by itself." + node.seeLog());
  }

  /** Throws if a node has ended by itself, unless {@link #onExit} has set a handler. */
  public void checkNotCrashed() {
    for (TestBroker node : nodes) {
      if (node.hasCrashed()) {
        exitHandler.accept(node);
      }
    }
  }

  /** Repeats {@code attempt} until it has a result, and watches the processes meanwhile. */
  public <T> T poll(
      Supplier<String> what, long intervalMillis, Duration limit, Supplier<Optional<T>> attempt)
      throws InterruptedException {
    long start = System.nanoTime();
    while (true) {
      checkNotCrashed();
      Optional<T> result = attempt.get();
      if (result.isPresent()) {
        return result.get();
      }
      if (System.nanoTime() - start > limit.toNanos()) {
        String message = "Waited " + limit.toSeconds() + " s for " + what.get();
        throw new ClusterFailure(message, new TimeoutException());
      }
      Thread.sleep(intervalMillis);
    }
  }

  /** Closes all nodes. Their data and logs stay. */
  @Override
  public synchronized void close() {
    // The standbys first, so that the leader has no role to hand over.
    Map<Boolean, List<TestBroker>> leads =
        nodes.stream()
            .collect(Collectors.partitioningBy(node -> !node.isForked() && node.isActive()));
    List<AutoCloseable> parts = new ArrayList<>();
    if (admin != null) {
      parts.add(admin);
      admin = null;
    }
    parts.addAll(leads.get(false));
    parts.addAll(leads.get(true));
    List<Exception> failures = new ArrayList<>();
    for (AutoCloseable part : parts) {
      try {
        part.close();
      } catch (Exception e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      ClusterFailure failure = new ClusterFailure("The cluster does not stop: " + failures);
      failures.forEach(failure::addSuppressed);
      throw failure;
    }
  }
}
