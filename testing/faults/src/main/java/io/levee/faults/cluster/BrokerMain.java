package io.levee.faults.cluster;

import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.util.IntrospectionSupport;
import org.slf4j.LoggerFactory;

/**
 * The process of one broker. It prints a line whenever the broker becomes active or stops.
 *
 * <p>Arguments: broker name, directory, client URL, and adapter properties as {@code name=value}.
 */
final class BrokerMain {

  static final String CUSTOMIZER_PROPERTY = "levee.faults.customizer";
  static final String ACTIVE = "broker-state: active";
  static final String INACTIVE = "broker-state: inactive";

  private BrokerMain() {}

  public static void main(String[] arguments) throws Exception {
    Thread.currentThread().setUncaughtExceptionHandler(BrokerMain::fail);
    startDaemon("parent-watcher", BrokerMain::haltWithParent);
    BrokerSupervisor supervisor = BrokerSupervisor.start(() -> create(List.of(arguments)));
    Runtime.getRuntime().addShutdownHook(new Thread(supervisor::close));
    startDaemon("state-reporter", () -> reportStates(supervisor));
    supervisor.awaitTermination();
    System.exit(0);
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

  private static BrokerService create(List<String> arguments) throws Exception {
    Path directory = Path.of(arguments.get(1));
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(directory.resolve(BrokerProcess.ADAPTER_DIRECTORY).toFile());
    configure(adapter, arguments.subList(3, arguments.size()));

    BrokerService broker = new BrokerService();
    broker.setBrokerName(arguments.get(0));
    broker.setDataDirectoryFile(directory.resolve("broker").toFile());
    broker.setPersistenceAdapter(adapter);
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
    broker.getSystemUsage().getMemoryUsage().setPercentOfJvmHeap(50);
    // A connector added by URL would listen while the broker is still a standby.
    TransportConnector connector = new TransportConnector();
    connector.setName("clients");
    connector.setUri(URI.create(arguments.get(2)));
    broker.setTransportConnectors(List.of(connector));

    String customizer = System.getProperty(CUSTOMIZER_PROPERTY);
    if (customizer != null) {
      Class.forName(customizer)
          .asSubclass(BrokerCustomizer.class)
          .getConstructor()
          .newInstance()
          .customize(broker);
    }
    return broker;
  }

  private static void configure(LeveePersistenceAdapter adapter, List<String> settings) {
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      if (!IntrospectionSupport.setProperty(adapter, parts[0], parts[1])) {
        throw new IllegalArgumentException(
            "The adapter has no property " + parts[0] + ", or refuses the value " + parts[1]);
      }
    }
  }

  /** Standard input ends when the parent process dies. */
  private static Void haltWithParent() throws IOException {
    System.in.transferTo(OutputStream.nullOutputStream());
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
