package io.levee;

import io.levee.activemq.TopicLogPlugin;
import io.levee.activemq.TopicLogPolicy;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Setup;
import io.levee.system.TestBroker.Store;
import io.levee.system.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;

/** The broker configurations that several tests share. */
public final class BrokerSetups {

  /** The log topic of {@link #killable}. */
  public static final String LOG_TOPIC = "news";

  /** Makes a forked JVM log to its output, where a test can wait for a line. */
  public static final String LOG_TO_CONSOLE =
      "-Dlog4j2.configurationFile=classpath:log4j2-console.properties";

  private BrokerSetups() {}

  /** Adds a plug-in after those that the broker has. */
  public static void addPlugin(BrokerService broker, BrokerPlugin plugin) {
    BrokerPlugin[] earlier = Objects.requireNonNullElse(broker.getPlugins(), new BrokerPlugin[0]);
    broker.setPlugins(
        Stream.concat(Stream.of(earlier), Stream.of(plugin)).toArray(BrokerPlugin[]::new));
  }

  public static Setup<BrokerService> logTopic(String pattern) {
    return broker -> {
      TopicLogPolicy policy = new TopicLogPolicy();
      policy.setTopic(pattern);
      TopicLogPlugin plugin = new TopicLogPlugin();
      plugin.setPolicies(List.of(policy));
      addPlugin(broker, plugin);
    };
  }

  /** A forked broker with a scheduler and a log topic. Its memory limit is 70 % of its heap. */
  public static TestBroker killable(Path data, String... jvmOptions) {
    return TestBroker.levee(data)
        .with(broker -> broker.setSchedulerSupport(true))
        .with(logTopic(LOG_TOPIC))
        .forked(jvmOptions);
  }

  /** Connections that fail as soon as the broker is gone, and whose sends and acks are answered. */
  public static ActiveMQConnectionFactory syncClients(TestBroker broker) {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(broker.url());
    factory.setAlwaysSyncSend(true);
    factory.setSendAcksAsync(false);
    factory.setWatchTopicAdvisories(false);
    return factory;
  }

  /** A broker whose adapter has {@code directory}, which the {@code levee} command then reads. */
  public static TestBroker forCommands(Store store, Path directory) {
    return new TestBroker(store, directory.resolve("broker"))
        .storeIn(directory)
        .withLevee(adapter -> adapter.setDiskReserve("0"))
        .with(broker -> {
          broker.setBrokerName("test");
          broker.setUseShutdownHook(false);
          broker.setAdvisorySupport(false);
          broker.getSystemUsage().getStoreUsage().setLimit(0);
        });
  }

  /** Nodes with JMX, a scheduler and the log topics {@code log.>}. */
  public static TestCluster cluster(Path root, String... ids) {
    Setup<BrokerService> features =
        broker -> {
          broker.setUseJmx(true);
          broker.setSchedulerSupport(true);
        };
    return new TestCluster(root, ids).each(node -> node.with(features).with(logTopic("log.>")));
  }
}
