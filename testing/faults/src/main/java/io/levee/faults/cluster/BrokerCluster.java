package io.levee.faults.cluster;

import io.levee.faults.system.Signals;
import io.levee.leveldb.cluster.Cluster;
import io.levee.store.StoreException;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.store.cluster.Verification;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Brokers on one replicated store, each in a process of its own. A wait throws {@link
 * CampaignFailure} after {@link #TIMEOUT}, or as soon as a process has ended by itself.
 */
public final class BrokerCluster implements AutoCloseable {

  /** The limit of each wait. It allows for an overloaded machine. */
  public static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** The default of {@code levee cluster verify}: each node hashes its whole store. */
  private static final Duration VERIFY_TIMEOUT = Duration.ofMinutes(10);

  private static final long POLL_MILLIS = 20;
  private static final long STATUS_POLL_MILLIS = 200;

  private final List<BrokerProcess> nodes;
  private final List<Peer> peers;
  private ClusterAdmin admin;
  private Consumer<BrokerProcess> exitHandler = BrokerCluster::failOnExit;

  BrokerCluster(List<BrokerProcess> nodes, List<Peer> peers) {
    this.nodes = List.copyOf(nodes);
    this.peers = List.copyOf(peers);
  }

  /** Describes a cluster whose data and logs go to {@code directory}. The caller deletes it. */
  public static ClusterBuilder in(Path directory) {
    return new ClusterBuilder(directory);
  }

  /** Returns the nodes a, b and c. */
  public List<BrokerProcess> nodes() {
    return nodes;
  }

  /** Returns all nodes but {@code node}. */
  public List<BrokerProcess> others(BrokerProcess node) {
    return nodes.stream().filter(other -> !other.equals(node)).toList();
  }

  /** Returns the replication addresses. */
  public List<Peer> peers() {
    return peers;
  }

  /** Returns the client URLs, separated by commas. */
  public String urls() {
    return nodes.stream().map(BrokerProcess::url).collect(Collectors.joining(","));
  }

  /** Returns a {@code failover:} URL of all nodes. Append further options with {@code &}. */
  public String failoverUrl() {
    return "failover:(" + urls() + ")?maxReconnectDelay=100";
  }

  /** Starts all nodes, and returns the first active broker. */
  public BrokerProcess start() throws IOException, InterruptedException {
    for (BrokerProcess node : nodes) {
      node.start();
    }
    return awaitActive();
  }

  /** Sends SIGSTOP to all nodes at the same moment, and waits until they have stopped. */
  public void pause() throws IOException, InterruptedException {
    Signals.suspend(nodes.stream().map(BrokerProcess::handle).toList());
    for (BrokerProcess node : nodes) {
      node.pause();
    }
  }

  /** Sends SIGKILL to all nodes at the same moment, and waits for their end. */
  public void kill() {
    nodes.stream().map(BrokerProcess::handle).forEach(ProcessHandle::destroyForcibly);
    nodes.forEach(BrokerProcess::kill);
  }

  /** Waits for an active broker. If a deposed one has not noticed yet, returns its successor. */
  public BrokerProcess awaitActive() throws InterruptedException {
    return awaitActiveAmong(nodes);
  }

  /** Waits until one of {@code candidates} is active. */
  public BrokerProcess awaitActiveAmong(List<BrokerProcess> candidates)
      throws InterruptedException {
    return poll(
        () -> "an active broker among " + candidates,
        POLL_MILLIS,
        () ->
            candidates.stream()
                .filter(BrokerProcess::isActive)
                .max(Comparator.comparingLong(BrokerProcess::activation)));
  }

  /** Waits until all nodes follow one leader and have applied what it had committed before. */
  public void awaitCaughtUp() throws InterruptedException {
    long committed =
        poll(() -> "a leader", STATUS_POLL_MILLIS, () -> status().flatMap(ClusterStatus::leader))
            .commitIndex();
    poll(
        () -> "all nodes at index " + committed + " in " + status(),
        STATUS_POLL_MILLIS,
        () -> status().filter(status -> hasCaughtUp(status, committed)));
  }

  static boolean hasCaughtUp(ClusterStatus status, long index) {
    Optional<ReplicaStatus> leader = status.leader();
    return leader.isPresent()
        && status.nodes().stream()
            .allMatch(
                node ->
                    node.status()
                        .filter(own -> own.term() == leader.get().term())
                        .filter(own -> own.appliedIndex() >= index)
                        .filter(
                            own -> own.role() == ReplicaRole.FOLLOWER || own.equals(leader.get()))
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
      throw new CampaignFailure("The replicas are not equal: " + verification);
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
    poll(() -> what, POLL_MILLIS, () -> Optional.of(true).filter(x -> condition.getAsBoolean()));
  }

  /** Has each wait pass a node that has ended by itself to {@code handler}, instead of failing. */
  public void onExit(Consumer<BrokerProcess> handler) {
    exitHandler = handler;
  }

  private static void failOnExit(BrokerProcess node) {
    throw new CampaignFailure("Node " + node + " ended by itself. See " + node.log());
  }

  /** Throws if a node has ended by itself, unless {@link #onExit} has set a handler. */
  public void checkNotCrashed() {
    for (BrokerProcess node : nodes) {
      if (node.hasCrashed()) {
        exitHandler.accept(node);
      }
    }
  }

  private <T> T poll(Supplier<String> what, long intervalMillis, Supplier<Optional<T>> attempt)
      throws InterruptedException {
    long start = System.nanoTime();
    while (true) {
      checkNotCrashed();
      Optional<T> result = attempt.get();
      if (result.isPresent()) {
        return result.get();
      }
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new CampaignFailure("Waited " + TIMEOUT.toSeconds() + " s for " + what.get());
      }
      Thread.sleep(intervalMillis);
    }
  }

  /** Kills all nodes. Their data and logs stay. */
  @Override
  public synchronized void close() {
    nodes.forEach(BrokerProcess::kill);
    if (admin != null) {
      admin.close();
      admin = null;
    }
  }
}
