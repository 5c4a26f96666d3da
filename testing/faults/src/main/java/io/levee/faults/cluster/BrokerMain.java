package io.levee.faults.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.util.IntrospectionSupport;
import org.slf4j.LoggerFactory;

/**
 * The process of one broker. It prints a line whenever the broker becomes active or stops.
 *
 * <p>Arguments: broker name, directory, the connectors' URLs separated by commas, and adapter
 * properties as {@code name=value}.
 */
final class BrokerMain {

  static final String CUSTOMIZER_PROPERTY = "levee.faults.customizer";
  static final String ADAPTER_PROPERTY = "levee.faults.adapter";
  static final String USERS_PROPERTY = "levee.faults.users";
  static final String DROP_CONNECTIONS = "drop-connections";
  static final String DROPPED = "connections dropped: ";
  static final String ACTIVE = "broker-state: active";
  static final String INACTIVE = "broker-state: inactive";

  private static volatile BrokerService latest;

  private BrokerMain() {}

  public static void main(String[] arguments) throws Exception {
    Thread.currentThread().setUncaughtExceptionHandler(BrokerMain::fail);
    startDaemon("parent-watcher", BrokerMain::readCommands);
    String otherAdapter = System.getProperty(ADAPTER_PROPERTY);
    if (otherAdapter == null) {
      runSupervised(List.of(arguments));
    } else {
      runOnce(create(instantiate(otherAdapter, PersistenceAdapter.class), List.of(arguments)));
    }
    System.exit(0);
  }

  private static void runSupervised(List<String> arguments) throws Exception {
    BrokerSupervisor supervisor =
        BrokerSupervisor.start(() -> create(new LeveePersistenceAdapter(), arguments));
    Runtime.getRuntime().addShutdownHook(new Thread(supervisor::close));
    startDaemon("state-reporter", () -> reportStates(supervisor));
    supervisor.awaitTermination();
  }

  /** The supervisor accepts only Levee's adapter. A standby waits in {@code start}. */
  private static void runOnce(BrokerService broker) throws Exception {
    broker.setUseShutdownHook(true);
    broker.start();
    System.out.println(ACTIVE);
    broker.waitUntilStopped();
    System.out.println(INACTIVE);
  }

  private static Void reportStates(BrokerSupervisor supervisor) throws InterruptedException {
    while (true) {
      Optional<BrokerService> active = supervisor.awaitActive(Duration.ofMinutes(1));
      if (active.isPresent()) {
        System.out.println(ACTIVE);
        active.get().waitUntilStopped();
        System.out.println(INACTIVE);
      }
    }
  }

  private static BrokerService create(PersistenceAdapter adapter, List<String> arguments)
      throws Exception {
    Path directory = Path.of(arguments.get(1));
    adapter.setDirectory(directory.resolve(BrokerProcess.ADAPTER_DIRECTORY).toFile());
    configure(adapter, arguments.subList(3, arguments.size()));

    BrokerService broker = new BrokerService();
    broker.setBrokerName(arguments.get(0));
    broker.setDataDirectoryFile(directory.resolve("broker").toFile());
    broker.setPersistenceAdapter(adapter);
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
    broker.getSystemUsage().getMemoryUsage().setPercentOfJvmHeap(50);
    broker.setTransportConnectors(
        Stream.of(arguments.get(2).split(","))
            .map(URI::create)
            .map(BrokerMain::connector)
            .toList());

    String customizer = System.getProperty(CUSTOMIZER_PROPERTY);
    if (customizer != null) {
      instantiate(customizer, BrokerCustomizer.class).customize(broker);
    }
    String users = System.getProperty(USERS_PROPERTY, "");
    if (!users.isEmpty()) {
      Logins.require(broker, List.of(users.split(",")));
    }
    latest = broker;
    return broker;
  }

  /** A connector added by URL would listen while the broker is still a standby. */
  private static TransportConnector connector(URI uri) {
    TransportConnector connector = new TransportConnector();
    connector.setName(uri.getScheme().equals("tcp") ? "clients" : uri.getScheme());
    connector.setUri(uri);
    return connector;
  }

  private static <T> T instantiate(String name, Class<T> type) throws ReflectiveOperationException {
    return Class.forName(name).asSubclass(type).getConstructor().newInstance();
  }

  private static void configure(PersistenceAdapter adapter, List<String> settings) {
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      if (!IntrospectionSupport.setProperty(adapter, parts[0], parts[1])) {
        throw new IllegalArgumentException(
            "The adapter has no property " + parts[0] + ", or refuses the value " + parts[1]);
      }
    }
  }

  /** Standard input ends when the parent process dies. */
  private static Void readCommands() throws IOException {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      if (!line.equals(DROP_CONNECTIONS)) {
        throw new IOException("Unknown command: " + line);
      }
      System.out.println(DROPPED + ConnectionResets.resetAll(latest));
    }
    throw new EOFException("The parent process has ended");
  }

  private static void startDaemon(String name, Callable<Void> task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.call();
              } catch (Exception e) {
                fail(Thread.currentThread(), e);
              }
            },
            name);
    thread.setDaemon(true);
    thread.start();
  }

  private static void fail(Thread thread, Throwable error) {
    LoggerFactory.getLogger(BrokerMain.class).error("Thread {} failed", thread.getName(), error);
    Runtime.getRuntime().halt(1);
  }
}
