package io.levee.cli.demo;

import static java.util.stream.Collectors.joining;

import io.levee.cli.console.Plural;
import io.levee.cli.console.Stopwatch;
import io.levee.leveldb.cluster.Cluster;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.Verification;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Brokers on a replicated store. A killed leader restarts after another node has taken over. */
final class ReplicatedBrokers implements Brokers {

  /** Above the default, because the nodes and their clients compete for one machine's CPUs. */
  private static final String ELECTION_TIMEOUT_MILLIS = "2000";

  private static final int POLL_MILLIS = 200;
  private static final int FIRST_PORT = 10_000;
  private static final int PORT_RANGE = 10_000;

  private final Path directory;
  private final ClusterOptions cluster;
  private final List<Integer> clientPorts;
  private final List<BrokerProcess> nodes = new ArrayList<>();
  private BrokerProcess killed;

  ReplicatedBrokers(Workspace workspace, int count, List<String> options) throws IOException {
    List<Integer> ports = freePorts(2 * count);
    List<Peer> peers = new ArrayList<>();
    for (int node = 0; node < count; node++) {
      peers.add(new Peer(Character.toString('a' + node), BrokerProcess.HOST, ports.get(node)));
    }
    directory = workspace.directory();
    cluster = ClusterOptions.of(peers);
    clientPorts = ports.subList(count, 2 * count);
    Cluster.admin(cluster).close(); // throws if replication is not installed

    String peerList = peers.stream().map(Peer::toString).collect(joining(","));
    for (Peer peer : peers) {
      List<String> all = new ArrayList<>(options);
      all.addAll(List.of("--node-id", peer.id(), "--peers", peerList));
      all.addAll(List.of("--election-timeout", ELECTION_TIMEOUT_MILLIS));
      nodes.add(new BrokerProcess(workspace, peer.id(), directory.resolve(peer.id()), all));
    }
  }

  @Override
  public void start(Consumer<String> log) throws IOException, InterruptedException {
    Stopwatch watch = new Stopwatch();
    for (BrokerProcess node : nodes) {
      start(node);
    }
    log.accept("started " + nodes.size() + " nodes, stores in " + directory);
    awaitLeader(nodes, watch, log);
  }

  private void start(BrokerProcess node) throws IOException {
    node.start(clientPorts.get(nodes.indexOf(node)));
  }

  private static void awaitLeader(List<BrokerProcess> among, Stopwatch watch, Consumer<String> log)
      throws IOException, InterruptedException {
    BrokerProcess leader = BrokerProcess.awaitActive(among);
    log.accept(
        String.format(
            Locale.ROOT,
            "leader %s ready on %s after %.1f s",
            leader.name(),
            BrokerProcess.address(leader.port()),
            watch.seconds()));
  }

  @Override
  public List<String> addresses() {
    return clientPorts.stream().map(BrokerProcess::address).toList();
  }

  @Override
  public String killActive() throws IOException, InterruptedException {
    killed = BrokerProcess.awaitActive(nodes);
    killed.kill();
    return "leader " + killed.name();
  }

  @Override
  public void recover(Consumer<String> log) throws IOException, InterruptedException {
    awaitLeader(nodes.stream().filter(node -> !node.equals(killed)).toList(), new Stopwatch(), log);
    start(killed);
    log.accept("restarting node " + killed.name());
  }

  @Override
  public void requireRunning() throws IOException {
    for (BrokerProcess node : nodes) {
      node.requireRunning();
    }
  }

  @Override
  public List<String> compareStores(Consumer<String> log) throws IOException, InterruptedException {
    try (ClusterAdmin admin = Cluster.admin(cluster)) {
      awaitAllNodes(admin);
      Verification result = admin.verify(Demo.PATIENCE);
      if (!result.equal()) {
        return List.of("The replicas were not found equal: " + result.nodes());
      }
      log.accept(
          Plural.of(result.nodes().size(), "replica") + " equal at log index " + result.index());
      return List.of();
    }
  }

  /** The killed node may still be starting, and {@code verify} does not wait for it. */
  private void awaitAllNodes(ClusterAdmin admin) throws IOException, InterruptedException {
    Stopwatch watch = new Stopwatch();
    while (watch.seconds() < Demo.PATIENCE.toSeconds()) {
      requireRunning();
      if (admin.status().nodes().stream().allMatch(ReplicatedBrokers::isCurrent)) {
        return;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private static boolean isCurrent(ClusterStatus.Node node) {
    return node.status()
        .filter(
            status -> status.role() == ReplicaRole.LEADER || status.role() == ReplicaRole.FOLLOWER)
        .filter(status -> status.leaderId().isPresent() && status.lag() == 0)
        .isPresent();
  }

  @Override
  public void stop() throws IOException, InterruptedException {
    for (BrokerProcess node : nodes) {
      node.requestStop();
    }
    for (BrokerProcess node : nodes) {
      node.awaitCleanExit();
    }
  }

  @Override
  public List<Path> directories() {
    return nodes.stream().map(BrokerProcess::directory).toList();
  }

  /**
   * Finds free loopback ports below the ephemeral range. A standby or a killed node leaves its port
   * unbound, and an outgoing connection could take an ephemeral one meanwhile.
   */
  private static List<Integer> freePorts(int count) throws IOException {
    List<Integer> ports = new ArrayList<>();
    int offset = ThreadLocalRandom.current().nextInt(PORT_RANGE);
    for (int tried = 0; tried < PORT_RANGE; tried++) {
      int port = FIRST_PORT + (offset + tried) % PORT_RANGE;
      if (isFree(port)) {
        ports.add(port);
      }
      if (ports.size() == count) {
        return ports;
      }
    }
    throw new IOException(
        "Cannot find %d free ports between %d and %d on %s."
            .formatted(count, FIRST_PORT, FIRST_PORT + PORT_RANGE - 1, BrokerProcess.HOST));
  }

  private static boolean isFree(int port) throws IOException {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (BindException inUse) {
      return false;
    }
  }
}
