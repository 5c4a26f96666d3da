package io.levee.faults.cluster;

import io.levee.activemq.LeveePersistenceAdapter;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.util.IntrospectionSupport;

/**
 * The process of one broker. Like ActiveMQ's launcher, it creates a new broker whenever the last
 * one has requested a restart.
 *
 * <p>Arguments: broker name, directory, client URL, and adapter properties as {@code name=value}.
 */
final class BrokerMain {

  static final String CUSTOMIZER_PROPERTY = "levee.faults.customizer";
  static final String ACTIVE = "broker-state: active";
  static final String INACTIVE = "broker-state: inactive";

  private BrokerMain() {}

  public static void main(String[] arguments) {
    haltWithParent();
    int status = 1;
    try {
      boolean restart;
      do {
        restart = runUntilStopped(create(List.of(arguments)));
      } while (restart);
      status = 0;
    } catch (Exception e) {
      e.printStackTrace();
    }
    System.exit(status);
  }

  /** Returns whether the broker has requested a restart. */
  private static boolean runUntilStopped(BrokerService broker) throws Exception {
    broker.start();
    if (broker.isStarted()) {
      System.out.println(ACTIVE);
    }
    broker.waitUntilStopped();
    System.out.println(INACTIVE);
    return broker.isRestartRequested();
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
  private static void haltWithParent() {
    Thread watcher =
        new Thread(
            () -> {
              try {
                System.in.transferTo(OutputStream.nullOutputStream());
              } catch (IOException e) {
                e.printStackTrace();
              }
              Runtime.getRuntime().halt(1);
            },
            "parent-watcher");
    watcher.setDaemon(true);
    watcher.start();
  }
}
