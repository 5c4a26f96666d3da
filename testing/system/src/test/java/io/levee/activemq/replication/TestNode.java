package io.levee.activemq.replication;

import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.TopicLogPlugin;
import io.levee.activemq.TopicLogPolicy;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.testkit.process.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;

/** The configuration of one replicated broker on loopback, and its supervisor while it runs. */
final class TestNode implements AutoCloseable {

  static final Duration PATIENCE = Duration.ofMinutes(2);

  final String id;
  final Path directory;
  private final Path data;
  private final int raftPort = Ports.free();
  private final int clientPort = Ports.free();
  private volatile Consumer<LeveePersistenceAdapter> settings = adapter -> {};
  private volatile List<BrokerPlugin> plugins = List.of();
  private volatile String peers;
  private BrokerSupervisor supervisor;

  /** A cluster of one node, until {@link #setPeers} is called. */
  TestNode(Path root, String id) {
    this.id = id;
    this.directory = root.resolve(id);
    this.data = root.resolve(id + "-data");
    this.peers = peer();
  }

  String peer() {
    return id + "=127.0.0.1:" + raftPort;
  }

  String url() {
    return "tcp://127.0.0.1:" + clientPort;
  }

  void setPeers(String peers) {
    this.peers = peers;
  }

  /** Changes the adapter of every later broker. */
  void configure(Consumer<LeveePersistenceAdapter> settings) {
    this.settings = settings;
  }

  void setPlugin(BrokerPlugin plugin) {
    plugins = List.of(plugin);
  }

  LeveePersistenceAdapter newAdapter() {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(directory.toFile());
    adapter.setNodeId(id);
    adapter.setPeers(peers);
    adapter.setElectionTimeoutMillis(3_000);
    settings.accept(adapter);
    return adapter;
  }

  BrokerService newBroker() throws Exception {
    BrokerService broker = new BrokerService();
    broker.setBrokerName("node-" + id);
    broker.setDataDirectoryFile(data.toFile());
    broker.setPersistenceAdapter(newAdapter());
    broker.setSchedulerSupport(true);
    broker.setUseShutdownHook(false);
    broker.addConnector(url());
    broker.setPlugins(
        Stream.concat(Stream.of(logTopics()), plugins.stream()).toArray(BrokerPlugin[]::new));
    return broker;
  }

  private static BrokerPlugin logTopics() {
    TopicLogPolicy policy = new TopicLogPolicy();
    policy.setTopic("log.>");
    TopicLogPlugin plugin = new TopicLogPlugin();
    plugin.setPolicies(List.of(policy));
    return plugin;
  }

  void start() throws Exception {
    supervisor = BrokerSupervisor.start(this::newBroker);
  }

  BrokerSupervisor supervisor() {
    return supervisor;
  }

  boolean isActive() {
    return supervisor.activeBroker().isPresent();
  }

  BrokerService awaitBroker() throws InterruptedException {
    return supervisor.awaitActive(PATIENCE).orElseThrow();
  }

  LeveePersistenceAdapter adapter() throws Exception {
    return (LeveePersistenceAdapter) awaitBroker().getPersistenceAdapter();
  }

  ReplicaStatus status() {
    return supervisor.replicaStatus().orElseThrow();
  }

  ObjectName mbean(String service) throws Exception {
    return new ObjectName(
        "org.apache.activemq:type=Broker,brokerName=node-" + id + ",service=" + service);
  }

  @Override
  public void close() {
    if (supervisor != null) {
      supervisor.close();
    }
  }
}
