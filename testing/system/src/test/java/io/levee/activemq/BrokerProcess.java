package io.levee.activemq;

import io.levee.testkit.ForkedJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;

/**
 * A broker with its messages in Levee that keeps the topic of the {@link ReplayCase}, in a process
 * of its own that can be killed.
 */
public final class BrokerProcess implements AutoCloseable {

  private static final String PORT = "port ";

  private final ForkedJvm process;
  private final String port;

  private BrokerProcess(ForkedJvm process, String port) {
    this.process = process;
    this.port = port;
  }

  /** Starts a broker on {@code directory} and waits until it takes connections. */
  public static BrokerProcess start(Path directory) throws IOException {
    return start(directory, 0);
  }

  /** The same at a port where clients look for it again; 0 for any. */
  public static BrokerProcess start(Path directory, int port) throws IOException {
    return start(directory, port, List.of());
  }

  /** Starts a broker with {@code -Xmx} set to {@code heap}; its memory limit is 70 % of that. */
  static BrokerProcess withHeap(Path directory, String heap) throws IOException {
    return start(directory, 0, List.of("-Xmx" + heap, "-XX:+ExitOnOutOfMemoryError"));
  }

  private static BrokerProcess start(Path directory, int port, List<String> jvmArgs)
      throws IOException {
    ForkedJvm process =
        ForkedJvm.start(jvmArgs, BrokerProcess.class, directory.toString(), Integer.toString(port));
    return new BrokerProcess(process, process.awaitLine(PORT));
  }

  /** Connections to it that fail as soon as it is gone, and whose sends and acks are answered. */
  public ActiveMQConnectionFactory connections() {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port);
    factory.setAlwaysSyncSend(true);
    factory.setSendAcksAsync(false);
    factory.setWatchTopicAdvisories(false);
    return factory;
  }

  /** Ends the process without a warning. */
  public void kill() {
    process.kill();
  }

  @Override
  public void close() {
    process.close();
  }

  /** The broker's side. */
  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    BrokerService broker = new BrokerService();
    broker.setUseJmx(false);
    broker.setSchedulerSupport(true);
    broker.setDataDirectoryFile(directory.resolve("data").toFile());
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(directory.resolve("levee").toFile());
    broker.setPersistenceAdapter(adapter);
    TopicLogPlugin plugin = new TopicLogPlugin();
    plugin.setPolicies(List.of(ReplayCase.policy(ReplayCase.TOPIC)));
    broker.setPlugins(new BrokerPlugin[] {plugin});
    TransportConnector connector = broker.addConnector("tcp://127.0.0.1:" + args[1]);
    broker.start();
    broker.waitUntilStarted();
    System.out.println(PORT + connector.getConnectUri().getPort());
    new CountDownLatch(1).await();
  }
}
