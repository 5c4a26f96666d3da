package io.levee.system;

import static java.util.stream.Collectors.joining;

import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Ports;
import io.levee.testkit.process.Signals;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.store.PersistenceAdapter;

/**
 * A broker on Levee or KahaDB, in this JVM or forked. It has ActiveMQ's defaults, except that JMX
 * is off. It keeps its directories and its loopback port over restarts, and each start applies all
 * setups so far. Any thread may inject a fault into a forked one.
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

  private final String id;
  private final BrokerSpec spec;
  private final List<String> jvmOptions = new ArrayList<>();
  private final List<Connection> connections = new CopyOnWriteArrayList<>();
  private Function<List<String>, Launcher> launchers =
      options -> Launcher.testJvm(options, ForkedBroker.class);
  private Path log;
  private boolean forked;
  private boolean paused;
  private volatile BrokerService service;
  private volatile BrokerSupervisor supervisor;
  private volatile BrokerJvm process; // null unless it runs

  /** The store is in the subdirectory {@code levee} or {@code kahadb} of {@code data}. */
  public TestBroker(Store store, Path data) {
    this(String.valueOf(data.getFileName()), new BrokerSpec(store, data));
    spec.urls.put("tcp", "tcp://127.0.0.1:" + Ports.free());
  }

  TestBroker(String id, BrokerSpec spec) {
    this.id = id;
    this.spec = spec;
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

  /** Forks the broker with a command of the caller's, and appends its output to {@code file}. */
  TestBroker forkedBy(Function<List<String>, Launcher> byOptions, Path file) {
    launchers = byOptions.andThen(launcher -> launcher.errorsTo(file));
    log = file;
    return forked();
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
  public synchronized TestBroker launch() throws IOException {
    if (process != null) {
      throw new IllegalStateException("The broker at " + url() + " is running. Stop or kill it.");
    }
    note("start");
    process =
        new BrokerJvm(launchers.apply(jvmOptions).arguments(spec.encode()).start(), this::note);
    return this;
  }

  /** Waits for a launched broker. If its process ends first, the error has its output. */
  public void awaitStarted() throws IOException {
    process().awaitLine(0, ForkedBroker.STARTED);
  }

  /** Returns a broker without directories, adapter and connector. */
  public static BrokerService bareService() {
    return BrokerSpec.bareService();
  }

  /** Returns what {@link #start()} would start, for a test of the start itself. */
  public BrokerService newBroker() throws Exception {
    return spec.newBroker();
  }

  public PersistenceAdapter newAdapter() throws Exception {
    return spec.newAdapter();
  }

  /** Returns the id of a cluster's node. */
  public String id() {
    return id;
  }

  public String url() {
    return url("tcp");
  }

  /** Returns the URL of a connector that {@link ClusterBuilder#connectors} has added. */
  public String url(String scheme) {
    return Objects.requireNonNull(spec.urls.get(scheme), scheme);
  }

  /** Returns the adapter's directory. */
  public Path directory() {
    return spec.storeDirectory.toPath();
  }

  /** Returns the log of all starts and faults of a node that a {@link ClusterBuilder} has built. */
  public Path log() {
    return require(log);
  }

  /** Appends a line to the {@link #log}, if the broker has one. */
  public void note(String text) {
    if (log == null) {
      return;
    }
    String line = LocalTime.now(ZoneId.systemDefault()) + " [campaign] " + text + "\n";
    try {
      Files.writeString(log, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + log, e);
    }
  }

  /** Returns the broker in this JVM. For a node of a cluster, waits until it is active. */
  public BrokerService service() throws InterruptedException {
    return spec.supervised ? supervisor().awaitActive(LIMIT).orElseThrow() : require(service);
  }

  public LeveePersistenceAdapter adapter() throws IOException, InterruptedException {
    return (LeveePersistenceAdapter) service().getPersistenceAdapter();
  }

  /** Returns the number of messages that the broker in this JVM counts in a destination. */
  public long size(ActiveMQDestination destination) throws Exception {
    return service()
        .getDestination(destination)
        .getDestinationStatistics()
        .getMessages()
        .getCount();
  }

  /** Returns the port of a connector that a setup has added and named. */
  public int port(String connector) throws Exception {
    return service().getConnectorByName(connector).getConnectUri().getPort();
  }

  public BrokerSupervisor supervisor() {
    return require(supervisor);
  }

  /** Returns the status of a cluster's node in this JVM, also after its stop. */
  public ReplicaStatus status() {
    return supervisor().replicaStatus().orElseThrow();
  }

  public BrokerJvm process() {
    return require(process);
  }

  public ProcessHandle handle() {
    return process().child.handle();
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
   * Returns whether the broker has started and, in a cluster, leads. A forked one is active as far
   * as it has reported, unless it is paused.
   */
  public boolean isActive() {
    return activation() > 0;
  }

  /** Is higher for a forked broker that became active later, and 0 if this one is not active. */
  synchronized long activation() {
    if (process != null) {
      return paused ? 0 : process.activation();
    }
    boolean active =
        supervisor != null
            ? supervisor.activeBroker().isPresent() && status().role() == ReplicaRole.LEADER
            : service != null && service.isStarted();
    return active ? 1 : 0;
  }

  /** Returns whether a forked broker was launched, and not killed or stopped since. */
  public synchronized boolean isStarted() {
    return process != null;
  }

  /** Returns whether the process of a forked broker has ended by itself. */
  public synchronized boolean hasCrashed() {
    return process != null && !process.child.isAlive();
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

  /** Sends SIGSTOP and waits until all threads have stopped. */
  public synchronized void pause() throws IOException, InterruptedException {
    Signals.suspend(List.of(handle()));
    paused = true;
    note("SIGSTOP");
  }

  /** Sends SIGCONT. */
  public synchronized void resume() throws IOException {
    note("SIGCONT");
    Signals.resume(handle());
    paused = false;
  }

  /** Has a forked broker reset the sockets of all clients, and waits until that is done. */
  public synchronized void dropConnections() throws IOException {
    process().dropConnections();
  }

  /** Sends SIGKILL and waits for the end. Does nothing if a forked broker is not started. */
  public synchronized void kill() {
    if (process != null || !forked) {
      process().kill();
      release();
      note("SIGKILL");
    }
  }

  /** Sends SIGTERM and waits for the end. */
  public synchronized void terminate() throws InterruptedException {
    note("SIGTERM");
    handle().destroy();
    if (!process.child.endsWithin(TestCluster.TIMEOUT)) {
      throw new ClusterFailure("Node " + id + " did not stop after SIGTERM." + seeLog());
    }
    release().readAll();
  }

  String seeLog() {
    return log == null ? "" : " See " + log;
  }

  private synchronized BrokerJvm release() {
    BrokerJvm ending = process;
    process = null;
    paused = false;
    connections.clear(); // they fail by themselves, and closing them would throw
    return ending;
  }

  /** Stops the broker in order, if it runs, and waits for that. */
  public void stop() throws Exception {
    try {
      for (Connection connection : connections) {
        connection.close();
      }
    } finally {
      stopBroker();
    }
  }

  private void stopBroker() throws Exception {
    BrokerJvm ending = release();
    if (ending != null) {
      try {
        note("stop");
        if (ending.child.isAlive()) {
          ending.child.sendLine(ForkedBroker.STOP);
        }
        List<String> output = ending.readAll();
        if (ending.exitCode() != 0) {
          throw new IllegalStateException(
              "The broker's stop failed: " + String.join("\n", output) + seeLog());
        }
      } finally {
        ending.kill();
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

  @Override
  public String toString() {
    return id;
  }
}
