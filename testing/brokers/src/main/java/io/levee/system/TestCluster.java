package io.levee.system;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.partitioningBy;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.cluster.Cluster;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;

/**
 * Brokers that replicate one store, with an election timeout of 3 s. Each node is a {@link
 * TestBroker}, so it runs in this JVM or forked, and can be set up, stopped and started alone.
 */
public final class TestCluster implements AutoCloseable {

  private final List<String> ids;
  private final List<String> peers;
  private final List<TestBroker> nodes;
  private ClusterAdmin admin;

  /**
   * Starts nothing. Node {@code id} is named {@code node-id}, and its data is in {@code root/id}.
   */
  public TestCluster(Path root, String... ids) {
    this.ids = List.of(ids);
    this.peers = this.ids.stream().map(id -> id + "=127.0.0.1:" + Ports.free()).toList();
    String all = String.join(",", peers);
    this.nodes = this.ids.stream().map(id -> newNode(root, id, all)).toList();
  }

  private static TestBroker newNode(Path root, String id, String peers) {
    return TestBroker.levee(root.resolve(id))
        .supervised()
        .with(
            broker -> {
              broker.setBrokerName("node-" + id);
              broker.setUseShutdownHook(false);
            })
        .withLevee(
            adapter -> {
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
    return nodes.get(ids.indexOf(id));
  }

  public String id(TestBroker node) {
    return ids.get(nodes.indexOf(node));
  }

  /** Returns {@code id=host:port} of each node. */
  public List<String> peers() {
    return peers;
  }

  /** Returns a {@code failover:} URL of all nodes, without options. */
  public String url() {
    return nodes.stream().map(TestBroker::url).collect(joining(",", "failover:(", ")"));
  }

  /** The result is closed with the cluster. */
  public synchronized ClusterAdmin admin() {
    if (admin == null) {
      admin = Cluster.admin(ClusterOptions.of(String.join(",", peers)));
    }
    return admin;
  }

  /** Waits until a node leads and its broker has started. */
  public TestBroker awaitLeader() {
    return await("a leader among " + peers)
        .atMost(TestBroker.LIMIT)
        .pollDelay(Duration.ZERO)
        .until(() -> nodes.stream().filter(TestCluster::isActive).findFirst(), Optional::isPresent)
        .orElseThrow();
  }

  /** Waits for a leader, and returns the other nodes. */
  public List<TestBroker> standbys() {
    TestBroker leader = awaitLeader();
    return nodes.stream().filter(node -> !node.equals(leader)).toList();
  }

  private static boolean isActive(TestBroker node) {
    try {
      return node.isActive();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void close() {
    if (admin != null) {
      admin.close();
    }
    // The standbys first, so that the leader has no role to hand over.
    Map<Boolean, List<TestBroker>> leads =
        nodes.stream().collect(partitioningBy(node -> !node.isForked() && isActive(node)));
    Assertions.assertAll(
        Stream.concat(leads.get(false).stream(), leads.get(true).stream())
            .map(node -> node::close));
  }
}
