package io.levee.load;

import io.levee.system.BrokerJvm;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Setup;
import io.levee.system.TestBroker.Store;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.rmi.server.RMIServerSocketFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXConnectorServer;
import javax.management.remote.JMXConnectorServerFactory;
import javax.management.remote.JMXServiceURL;
import javax.management.remote.rmi.RMIConnectorServer;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.policy.ConstantPendingMessageLimitStrategy;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A forked broker with a small heap and the settings of ActiveMQ's {@code conf/activemq.xml}. */
final class StockBroker implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(StockBroker.class);
  private static final String JMX_ADDRESS = "jmx-address";
  private static final String SIMPLE_LOG = "-Dorg.apache.logging.log4j.simplelog.";

  /** A store, and the options that give its JVM a class path. */
  record Build(Store store, List<String> jvmOptions) {}

  private final TestBroker broker;
  private final Path data;
  final Store store;
  private final Queue<ActiveMQConnection> connections = new ConcurrentLinkedQueue<>();
  private volatile BrokerJvm process;
  private volatile long launched;
  private int starts;

  /** The logs are written beside {@code data}. */
  StockBroker(Build build, Scenario scenario, Path data) {
    this.data = data;
    store = build.store();
    broker =
        new TestBroker(build.store(), data)
            .with(
                new Settings(
                    scenario.scanMillis(),
                    scenario.all(Scenario.Manage.class).findAny().isPresent()))
            .forked(
                "-da",
                "-Xms" + Scenario.HEAP_MB + "m",
                "-Xmx" + Scenario.HEAP_MB + "m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:CompileThresholdScaling=5", // compiles less of the start
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-Djava.rmi.server.hostname=127.0.0.1",
                // Log4j's core takes a third of a broker's start.
                "-Dlog4j2.loggerContextFactory="
                    + "org.apache.logging.log4j.simple.SimpleLoggerContextFactory",
                SIMPLE_LOG + "level=INFO",
                SIMPLE_LOG + "showdatetime=true")
            .forked(build.jvmOptions().toArray(String[]::new));
  }

  void start() throws IOException {
    broker.forked(SIMPLE_LOG + "logFile=" + data + "-" + starts++ + ".log").launch();
    process = broker.process();
    launched = System.nanoTime();
    try {
      broker.awaitStarted();
    } catch (AssertionError e) {
      throw new IOException("The broker does not start: " + e.getMessage(), e);
    }
  }

  void stop() throws Exception {
    connections.forEach(this::disconnect);
    broker.stop();
  }

  Duration uptime() {
    return Duration.ofNanos(System.nanoTime() - launched);
  }

  boolean isAlive() {
    return ProcessHandle.of(process.pid()).filter(ProcessHandle::isAlive).isPresent();
  }

  /** Returns the last output of a dead broker. */
  String lastOutput() throws IOException {
    List<String> lines = process.readAll();
    return lines.isEmpty() ? "" : lines.getLast();
  }

  /** Returns a started connection on which redeliveries never end in the dead-letter queue. */
  ActiveMQConnection connect(String clientId) throws JMSException {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(broker.url());
    factory.setWatchTopicAdvisories(false);
    factory.setClientID(clientId);
    factory.setCloseTimeout(0);
    factory.getRedeliveryPolicy().setMaximumRedeliveries(-1);
    ActiveMQConnection connection = (ActiveMQConnection) factory.createConnection();
    connections.add(connection);
    connection.start();
    return connection;
  }

  /** Closes the socket first, which also ends a blocked call. */
  void disconnect(ActiveMQConnection connection) {
    connections.remove(connection);
    try (connection) {
      Socket socket = connection.getTransport().narrow(Socket.class);
      if (socket != null) {
        socket.close();
      }
    } catch (IOException | JMSException e) {
      log.debug("The close of a broken connection has failed", e);
    }
  }

  @SuppressWarnings("BanJNDI") // the address is the stub that this broker has written
  JMXConnector jmx() throws IOException {
    return JMXConnectorFactory.connect(
        new JMXServiceURL(Files.readString(data.resolve(JMX_ADDRESS))));
  }

  @Override
  public void close() {
    if (process != null) {
      process.kill(); // also if a stop hangs
    }
    broker.close();
    connections.forEach(this::disconnect);
  }

  /** Differs from the stock file in the scan period, and in priorities for some destinations. */
  private record Settings(int scanMillis, boolean remoteJmx) implements Setup<BrokerService> {

    @Override
    public void apply(BrokerService broker) throws IOException {
      broker.setUseJmx(true);
      broker.getManagementContext().setCreateConnector(false);
      broker.getSystemUsage().getMemoryUsage().setPercentOfJvmHeap(70);
      List<PolicyEntry> entries = new ArrayList<>();
      for (String pattern : List.of(">", "prioritized.>")) {
        for (var destination : List.of(new ActiveMQQueue(pattern), new ActiveMQTopic(pattern))) {
          PolicyEntry entry = new PolicyEntry();
          entry.setDestination(destination);
          entry.setPrioritizedMessages(!pattern.equals(">"));
          entry.setExpireMessagesPeriod(scanMillis);
          if (destination.isTopic()) {
            var pending = new ConstantPendingMessageLimitStrategy();
            pending.setLimit(1000);
            entry.setPendingMessageLimitStrategy(pending);
          }
          entries.add(entry);
        }
      }
      PolicyMap policies = new PolicyMap();
      policies.setPolicyEntries(entries);
      broker.setDestinationPolicy(policies);
      if (remoteJmx) {
        serveJmx(Files.createDirectories(broker.getDataDirectoryFile().toPath()));
      }
    }

    private static void serveJmx(Path data) throws IOException {
      RMIServerSocketFactory loopback =
          port -> new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
      JMXConnectorServer server =
          JMXConnectorServerFactory.newJMXConnectorServer(
              new JMXServiceURL("service:jmx:rmi://127.0.0.1"),
              Map.of(RMIConnectorServer.RMI_SERVER_SOCKET_FACTORY_ATTRIBUTE, loopback),
              ManagementFactory.getPlatformMBeanServer());
      server.start();
      Files.writeString(data.resolve(JMX_ADDRESS), server.getAddress().toString());
    }
  }
}
