package io.levee.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Cluster;
import io.levee.leveldb.cluster.Leadership;
import io.levee.leveldb.cluster.Replica;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.store.cluster.TlsOptions;
import io.levee.store.cluster.Verification;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** Nodes in this JVM on loopback, run through the public API. Settings apply at the next start. */
public final class TestReplicas implements AutoCloseable {

  /** The limit for anything that must happen eventually. */
  public static final Duration LIMIT = Duration.ofMinutes(2);

  /** The node that leads, with its open store. */
  public record Leader(String id, Leadership leadership) {
    public LevelDbMessageStore store() {
      return leadership.store();
    }
  }

  private final Path root;
  private final List<Peer> peers = new ArrayList<>();
  private final Map<String, Replica> running = new ConcurrentSkipListMap<>();
  private Optional<TlsOptions> tls = Optional.empty();
  private UnaryOperator<ReplicaOptions> replicaOptions = UnaryOperator.identity();
  private Function<String, StoreOptions> storeOptions = id -> StoreOptions.DEFAULT;
  private Leader leader;

  /** Assigns ports to the nodes {@code ids} and starts none. */
  public TestReplicas(Path root, String... ids) {
    this.root = root;
    Stream.of(ids).forEach(this::addPeer);
  }

  /** Returns {@code id} on a free port of 127.0.0.1. */
  public static Peer freePeer(String id) {
    return new Peer(id, "127.0.0.1", Ports.free());
  }

  /** Polls every 5 ms, up to the {@link #LIMIT}. */
  public static ConditionFactory eventually() {
    return await().atMost(LIMIT).pollInterval(Duration.ofMillis(5));
  }

  /** Extends the peer list. This does not change the membership of a running cluster. */
  public Peer addPeer(String id) {
    Peer peer = freePeer(id);
    peers.add(peer);
    return peer;
  }

  /** Uses one certificate for all nodes and for {@link #admin}. */
  public TestReplicas withTls(TlsOptions options) {
    tls = Optional.of(options);
    return this;
  }

  /** Changes the options, whose election timeout is 3 s to begin with. */
  public TestReplicas withReplicaOptions(UnaryOperator<ReplicaOptions> change) {
    replicaOptions = change;
    return this;
  }

  public TestReplicas withStoreOptions(Function<String, StoreOptions> byNodeId) {
    storeOptions = byNodeId;
    return this;
  }

  public List<Peer> peers() {
    return List.copyOf(peers);
  }

  public Peer peer(String id) {
    return ReplicaOptions.of(id, options()).self();
  }

  public ClusterOptions options() {
    ClusterOptions plain = ClusterOptions.of(peers);
    return tls.map(plain::withTls).orElse(plain);
  }

  public Path directory(String id) {
    return root.resolve(id);
  }

  /** The caller closes the result. */
  public ClusterAdmin admin() {
    return Cluster.admin(options());
  }

  /** Starts every node that is not running. */
  public TestReplicas startAll() {
    peers.stream().map(Peer::id).filter(id -> !running.containsKey(id)).forEach(this::start);
    return this;
  }

  public Replica start(String id) {
    return start(id, options());
  }

  /** Starts a node with a peer list or TLS settings of its own. */
  public Replica start(String id, ClusterOptions cluster) {
    if (running.containsKey(id)) {
      throw new IllegalStateException("Node " + id + " is running.");
    }
    ReplicaOptions options =
        replicaOptions.apply(
            ReplicaOptions.of(id, cluster).withElectionTimeout(Duration.ofSeconds(3)));
    Replica replica = Replica.start(directory(id), options, storeOptions.apply(id));
    running.put(id, replica);
    return replica;
  }

  public void stop(String id) {
    node(id).close();
    running.remove(id);
  }

  public Replica restart(String id) {
    stop(id);
    return start(id);
  }

  /** Deletes the directory of a stopped node. */
  public void wipe(String id) throws IOException {
    DurableFiles.deleteTree(directory(id));
  }

  public Replica node(String id) {
    return Optional.ofNullable(running.get(id))
        .orElseThrow(() -> new IllegalStateException("Node " + id + " is not running."));
  }

  /** Returns the running nodes except {@code id}. */
  public List<String> others(String id) {
    return running.keySet().stream().filter(other -> !other.equals(id)).toList();
  }

  /** Returns the previous result while it is valid; otherwise closes it and waits for the next. */
  public Leader awaitLeader() {
    if (leader != null && leader.leadership().isValid()) {
      return leader;
    }
    if (leader != null) {
      leader.leadership().close();
    }
    leader = awaitValue("a leader", this::tryLead, Optional::isPresent).orElseThrow();
    return leader;
  }

  /** Asks only a node that has the role, because waiting on another attracts the role to it. */
  private Optional<Leader> tryLead() throws InterruptedException {
    for (Map.Entry<String, Replica> node : running.entrySet()) {
      if (node.getValue().status().role() == ReplicaRole.LEADER) {
        Optional<Leadership> leadership = node.getValue().awaitLeadership(Duration.ofMillis(200));
        if (leadership.isPresent()) {
          return Optional.of(new Leader(node.getKey(), leadership.get()));
        }
      }
    }
    return Optional.empty();
  }

  public ReplicaStatus awaitStatus(String id, Predicate<ReplicaStatus> condition) {
    return awaitValue("a status of node " + id, () -> node(id).status(), condition);
  }

  /** Waits until every running node has applied what the leader has committed by now. */
  public void awaitCaughtUp() {
    long index = node(awaitLeader().id()).status().commitIndex();
    for (String id : running.keySet()) {
      awaitStatus(
          id, status -> status.appliedIndex() >= index && status.role() != ReplicaRole.INSTALLING);
    }
  }

  /** Waits until every running node follows the leader, has caught up and knows of no damage. */
  public void awaitHealthy() {
    awaitLeader();
    for (String id : running.keySet()) {
      awaitStatus(
          id,
          status ->
              status.leaderId().isPresent() && status.health().orElseThrow().damage().isEmpty());
    }
    awaitCaughtUp();
  }

  /** Makes {@code id} the leader, and returns its store. */
  public Leader transferTo(String id) {
    awaitCaughtUp();
    if (!leader.id().equals(id)) {
      try (ClusterAdmin admin = admin()) {
        admin.transfer(id, LIMIT);
      }
      awaitValue("the end of a leadership", leader.leadership()::isValid, valid -> !valid);
    }
    return awaitLeader();
  }

  /** Fails unless all members have the same keys and values. */
  public void assertEqualStores() {
    awaitCaughtUp();
    try (ClusterAdmin admin = admin()) {
      Verification result = admin.verify(LIMIT);
      assertThat(result.equal()).as("%s", result).isTrue();
    }
  }

  private <T> T awaitValue(String what, Callable<T> value, Predicate<T> condition) {
    try {
      return eventually()
          .pollDelay(Duration.ZERO)
          .pollInSameThread()
          .dontCatchUncaughtExceptions()
          .until(value, condition);
    } catch (ConditionTimeoutException e) {
      List<ReplicaStatus> all = running.values().stream().map(Replica::status).toList();
      throw new AssertionError("Waited in vain for " + what + ": " + all, e);
    }
  }

  /** Stops the followers first, so that the leader has no role to hand over. */
  @Override
  public void close() {
    running.keySet().stream()
        .sorted(Comparator.comparing(id -> leader != null && leader.id().equals(id)))
        .toList()
        .forEach(this::stop);
  }
}
