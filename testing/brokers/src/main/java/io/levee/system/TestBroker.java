package io.levee.system;

import static java.util.stream.Collectors.joining;

import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.testkit.ForkedJvm;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;

/**
 * A broker on Levee or KahaDB, in this JVM or forked. It has ActiveMQ's defaults, except that JMX
 * is off. It keeps its directories and its loopback port over restarts, and each start applies all
 * setups so far.
 */
public final class TestBroker implements AutoCloseable {

  /** The limit for anything that must happen eventually. */
  public static final Duration LIMIT = Duration.ofMinutes(2);

  /** The persistence adapters. */
  public enum Store {
    KAHADB,
    LEVEE
  }

  /** Changes a broker or adapter before its start. For a forked broker, it runs in that JVM. */
  public interface Setup<T> extends Serializable {
    void apply(T target) throws Exception;
  }

  private final BrokerSpec spec;
  private final List<String> jvmOptions = new ArrayList<>();
  private final List<Connection> connections = new CopyOnWriteArrayList<>();
  private boolean forked;
  private volatile BrokerService service;
  private volatile BrokerSupervisor supervisor;
  private volatile ForkedJvm process; // null unless it runs

  /** The store is in the subdirectory {@code levee} or {@code kahadb} of {@code data}. */
  public TestBroker(Store store, Path data) {
    spec = new BrokerSpec(store, data);
  }

  public static TestBroker levee(Path data) {
    return new TestBroker(Store.LEVEE, data);
  }

  /** Moves the adapter's directory. */
  public TestBroker storeIn(Path directory) {
    spec.storeDirectory = directory.toFile();
    return this;
  }

  public TestBroker with(Setup<BrokerService> setup) {
    spec.brokerSetups.add(setup);
    return this;
  }

  /** Has no effect on KahaDB. */
  public TestBroker withLevee(Setup<LeveePersistenceAdapter> setup) {
    spec.leveeSetups.add(setup);
    return this;
  }

  /** Restarts the broker when it asks for that, as a node of a cluster does at each step-down. */
  TestBroker supervised() {
    spec.supervised = true;
    return this;
  }

  boolean isForked() {
    return forked;
  }

  /** Runs the broker in a JVM of its own. */
  public TestBroker forked(String... options) {
    forked = true;
    jvmOptions.addAll(List.of(options));
    return this;
  }

  /** Forks the broker, with {@code jars} instead of the ActiveMQ on this JVM's class path. */
  public TestBroker onActiveMq(List<Path> jars) {
    Stream<String> others =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> !new File(entry).getName().matches("activemq-(?!protobuf).*\\.jar"));
    return forked(
        "-cp",
        Stream.concat(jars.stream().map(Path::toString), others)
            .collect(joining(File.pathSeparator)));
  }

  /** Returns when the broker accepts connections, or when a node of a cluster is running. */
  public TestBroker start() throws Exception {
    if (forked) {
      launch().awaitStarted();
    } else if (spec.supervised) {
      supervisor = BrokerSupervisor.start(spec::newBroker);
    } else {
      start(bareService(), newAdapter());
    }
    return this;
  }

  /** Starts in this JVM on objects that the test has prepared. */
  public TestBroker start(BrokerService broker, PersistenceAdapter adapter) throws Exception {
    service = configure(broker, adapter);
    broker.start();
    return this;
  }

  /** Gives a broker its directories, adapter, connector and setups, and does not start it. */
  public BrokerService configure(BrokerService broker, PersistenceAdapter adapter)
      throws Exception {
    adapter.setDirectory(spec.storeDirectory);
    return spec.configure(broker, adapter);
  }

  /** Starts a forked broker and returns at once, as a standby needs. */
  public TestBroker launch() throws IOException {
    if (process != null) {
      throw new IllegalStateException("The broker at " + url() + " is running. Stop or kill it.");
    }
    process = ForkedBroker.launch(spec, jvmOptions);
    return this;
  }

  /** Waits for a launched broker. If its process ends first, the error has its output. */
  public void awaitStarted() throws IOException {
    ask(ForkedBroker.STARTED);
  }

  private String ask(String request) throws IOException {
    if (isAlive(process())) {
      process.sendLine(request);
    }
    return process.awaitLineWith(request);
  }

  private static boolean isAlive(ForkedJvm jvm) {
    return ProcessHandle.of(jvm.pid()).filter(ProcessHandle::isAlive).isPresent();
  }

  /** Returns a broker without directories, adapter and connector. */
  public static BrokerService bareService() {
    BrokerService broker = new LoginBrokerService();
    broker.setUseJmx(false);
    return broker;
  }

  /** Returns what {@link #start()} would start, for a test of the start itself. */
  public BrokerService newBroker() throws Exception {
    return spec.newBroker();
  }

  public PersistenceAdapter newAdapter() throws Exception {
    return spec.newAdapter();
  }

  public String url() {
    return spec.url;
  }

  public Path storeDirectory() {
    return spec.storeDirectory.toPath();
  }

  /** Returns the broker in this JVM. For a node of a cluster, waits until it is active. */
  public BrokerService service() throws InterruptedException {
    return spec.supervised ? supervisor().awaitActive(LIMIT).orElseThrow() : require(service);
  }

  public LeveePersistenceAdapter adapter() throws IOException, InterruptedException {
    return (LeveePersistenceAdapter) service().getPersistenceAdapter();
  }

  public BrokerSupervisor supervisor() {
    return require(supervisor);
  }

  /** Returns the status of a cluster's node in this JVM, also after its stop. */
  public ReplicaStatus status() {
    return supervisor().replicaStatus().orElseThrow();
  }

  public ForkedJvm process() {
    return require(process);
  }

  private <T> T require(T part) {
    if (part == null) {
      throw new IllegalStateException(
          "The broker at %s was not started in that way (forked: %s, node of a cluster: %s)."
              .formatted(url(), forked, spec.supervised));
    }
    return part;
  }

  /**
   * Returns whether the broker has started and, in a cluster, leads. Skips the output so far of a
   * forked one, and waits for a paused one.
   */
  public boolean isActive() throws IOException {
    if (process != null) {
      return isAlive(process) && ask(ForkedBroker.ACTIVE).endsWith("true");
    }
    return supervisor != null ? leads(supervisor) : service != null && service.isStarted();
  }

  static boolean leads(BrokerSupervisor node) {
    return node.activeBroker().isPresent()
        && node.replicaStatus().orElseThrow().role() == ReplicaRole.LEADER;
  }

  /** Returns a started connection, which {@link #stop} closes. {@code options} is a URL's query. */
  public Connection connect(String options) throws JMSException {
    Connection connection =
        new ActiveMQConnectionFactory(url() + "?jms.watchTopicAdvisories=false&" + options)
            .createConnection();
    connections.add(connection);
    connection.start();
    return connection;
  }

  /** Ends a forked broker with SIGKILL. */
  public void kill() {
    process().kill();
    process = null;
    connections.clear(); // they fail by themselves, and closing them would throw
  }

  /** Stops the broker in order, if it runs, and waits for that. */
  public void stop() throws Exception {
    try {
      for (Connection connection : connections) {
        connection.close();
      }
    } finally {
      connections.clear();
      stopBroker();
    }
  }

  private void stopBroker() throws Exception {
    if (process != null) {
      try (ForkedJvm ending = process) {
        process = null;
        if (isAlive(ending)) {
          ending.sendLine(ForkedBroker.STOP);
        }
        List<String> output = ending.readAll();
        if (ending.exitCode() != 0) {
          throw new IllegalStateException("The broker's stop failed: " + String.join("\n", output));
        }
      }
    } else if (supervisor != null) {
      supervisor.close();
    } else if (service != null) {
      service.stop();
      service.waitUntilStopped();
    }
  }

  /** Kills a forked broker, and stops any other. */
  @Override
  public void close() {
    if (process != null) {
      kill();
      return;
    }
    try {
      stop();
    } catch (Exception e) {
      throw new IllegalStateException("The broker at " + url() + " does not stop.", e);
    }
  }
}
