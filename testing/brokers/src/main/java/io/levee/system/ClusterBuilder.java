package io.levee.system;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.store.cluster.Peer;
import io.levee.system.TestBroker.Setup;
import io.levee.system.TestBroker.Store;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;

/**
 * The settings of a {@link TestCluster} of forked nodes with log files. By default it has three
 * nodes on loopback.
 */
public final class ClusterBuilder {

  /** The ids of the nodes. */
  public static final List<String> NODE_IDS = List.of("a", "b", "c");

  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx512m",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:-UsePerfData",
          "-XX:-CreateCoredumpOnCrash",
          "-Dorg.slf4j.simpleLogger.showDateTime=true",
          "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
          "-Dorg.slf4j.simpleLogger.log.org.apache.ratis=error");

  private final Path directory;
  private final Map<String, String> adapter = new LinkedHashMap<>(Map.of("diskReserve", "0"));
  private final List<String> jvmOptions = new ArrayList<>();
  private final List<String> schemes = new ArrayList<>(List.of("tcp"));
  private final List<Setup<BrokerService>> setups = new ArrayList<>();
  private List<String> users = List.of();
  private Class<? extends PersistenceAdapter> adapterType = LeveePersistenceAdapter.class;
  private List<String> ids = NODE_IDS;
  private boolean replicated = true;
  private boolean quickStart = true;
  private String brokerName = "levee";
  private String classPath = System.getProperty("java.class.path");
  private Function<String, String> hosts = id -> "127.0.0.1";
  private Function<String, List<String>> wrappers = id -> List.of();
  private UnaryOperator<Launcher> launchers = UnaryOperator.identity();
  private Function<String, Path> directories;

  ClusterBuilder(Path directory) {
    this.directory = directory.toAbsolutePath();
    this.directories = this.directory::resolve;
  }

  /** Runs one broker on a single store instead, as a baseline. */
  public ClusterBuilder unreplicated() {
    ids = List.of("a");
    replicated = false;
    return this;
  }

  /** Runs an active and a standby broker on one shared store instead. */
  public ClusterBuilder sharedDirectory() {
    ids = List.of("a", "b");
    replicated = false;
    return directories(id -> directory.resolve("shared"));
  }

  /** Runs a replicated store of one node, which starts faster. */
  public ClusterBuilder singleNode() {
    ids = List.of("a");
    return this;
  }

  /** Sets the name that all brokers of the cluster have. */
  public ClusterBuilder brokerName(String name) {
    brokerName = name;
    return this;
  }

  /** Runs the brokers from another class path, which must include this module. */
  public ClusterBuilder classPath(String path) {
    classPath = path;
    return this;
  }

  /** Runs the brokers on a store other than Levee. It cannot be replicated. */
  public ClusterBuilder otherAdapter(Class<? extends PersistenceAdapter> type) {
    adapter.remove("diskReserve");
    adapterType = type;
    return this;
  }

  /** Adds connectors for other protocols, such as {@code amqp}, whose jars the brokers need. */
  public ClusterBuilder connectors(String... more) {
    schemes.addAll(List.of(more));
    return this;
  }

  /** Sets a bean property of the adapter. An unknown property ends the broker's process. */
  public ClusterBuilder adapter(String property, Object value) {
    adapter.put(property, value.toString());
    return this;
  }

  /** Adds JVM options, which override the defaults. */
  public ClusterBuilder jvmOptions(String... options) {
    jvmOptions.addAll(List.of(options));
    return this;
  }

  /** Uses the JVM's default compiler and collector, for benchmarks, instead of a quick start. */
  public ClusterBuilder defaultJvm() {
    quickStart = false;
    return this;
  }

  /** Adds a change to each broker before each of its starts. It runs in the broker's process. */
  public ClusterBuilder with(Setup<BrokerService> setup) {
    setups.add(setup);
    return this;
  }

  /** Admits only these users, with their {@link Logins}. An empty list admits every client. */
  public ClusterBuilder users(List<String> names) {
    users = List.copyOf(names);
    return this;
  }

  /** Sets each node's address, by node id. */
  public ClusterBuilder hosts(Function<String, String> byId) {
    hosts = byId;
    return this;
  }

  /** Sets the words before each node's command. The wrapper must replace itself with the JVM. */
  public ClusterBuilder wrappers(Function<String, List<String>> byId) {
    wrappers = byId;
    return this;
  }

  /** Changes each node's command, such as its environment. */
  public ClusterBuilder launchers(UnaryOperator<Launcher> change) {
    launchers = change;
    return this;
  }

  /** Sets each node's data directory, by node id. */
  public ClusterBuilder directories(Function<String, Path> byId) {
    directories = byId;
    return this;
  }

  /** Chooses the ports. No process is started yet. */
  public TestCluster build() throws IOException {
    Files.createDirectories(directory);
    List<Peer> peers = new ArrayList<>();
    for (String id : ids) {
      peers.add(new Peer(id, hosts.apply(id), Ports.free()));
    }
    return new TestCluster(peers.stream().map(peer -> node(peer, peers)).toList(), peers);
  }

  private TestBroker node(Peer peer, List<Peer> peers) {
    String id = peer.id();
    Path data = directories.apply(id);
    BrokerSpec spec = new BrokerSpec(Store.LEVEE, data.resolve("broker"));
    spec.adapterClass = adapterType.getName();
    spec.supervised =
        adapterType == LeveePersistenceAdapter.class; // the supervisor accepts no other
    spec.bindsAtStart = true;
    schemes.forEach(
        scheme -> spec.urls.put(scheme, scheme + "://" + peer.host() + ":" + Ports.free()));
    if (replicated) {
      spec.adapterProperties.put("nodeId", id);
      spec.adapterProperties.put("peers", TestCluster.join(peers));
    }
    spec.adapterProperties.putAll(adapter);
    spec.brokerSetups.add(Setups.campaignNode(brokerName, spec.supervised));
    spec.brokerSetups.addAll(setups);
    if (!users.isEmpty()) {
      spec.brokerSetups.add(Logins.require(users));
    }
    // Copied, so that a later change to this builder does not reach the node.
    String path = classPath;
    List<String> wrapper = wrappers.apply(id);
    UnaryOperator<Launcher> change = launchers;
    return new TestBroker(id, spec)
        .storeIn(data.resolve("levee"))
        .forked(allJvmOptions())
        .forkedBy(
            options ->
                change.apply(Launcher.java(path, options, ForkedBroker.class).wrapper(wrapper)),
            directory.resolve(id + ".log"));
  }

  private String[] allJvmOptions() {
    List<String> options = new ArrayList<>(JVM_OPTIONS);
    if (quickStart) {
      options.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    }
    options.add("-XX:ErrorFile=" + directory.resolve("hs_err_%p.log"));
    // A killed JVM leaves its temporary files behind.
    options.add("-Djava.io.tmpdir=" + directory);
    options.addAll(jvmOptions);
    return options.toArray(String[]::new);
  }
}
