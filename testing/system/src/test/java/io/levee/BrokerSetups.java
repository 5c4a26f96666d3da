package io.levee;

import static io.levee.system.Setups.addPlugin;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.TopicLogPlugin;
import io.levee.activemq.TopicLogPolicy;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Setup;
import io.levee.system.TestBroker.Store;
import io.levee.system.TestCluster;
import java.nio.file.Path;
import java.util.List;
import javax.management.ObjectName;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.broker.region.virtual.VirtualDestination;
import org.apache.activemq.broker.region.virtual.VirtualDestinationInterceptor;
import org.apache.activemq.command.ActiveMQDestination;

/** The broker configurations that several tests share. */
public final class BrokerSetups {

  /** The log topic of {@link #killable}. */
  public static final String LOG_TOPIC = "news";

  /** Makes a forked JVM log to its output, where a test can wait for a line. */
  public static final String LOG_TO_CONSOLE =
      "-Dlog4j2.configurationFile=classpath:log4j2-console.properties";

  private BrokerSetups() {}

  public static LeveePersistenceAdapter leveeIn(Path directory) {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(directory.toFile());
    return adapter;
  }

  /** Returns the name of the MBean of the broker's adapter. */
  public static ObjectName adapterView(BrokerService broker) throws Exception {
    ObjectName pattern =
        new ObjectName(broker.getBrokerObjectName() + ",service=PersistenceAdapter,instanceName=*");
    return broker.getManagementContext().queryNames(pattern, null).iterator().next();
  }

  /** Adds a policy for {@code destinations}, and returns it. */
  public static PolicyEntry policyOf(BrokerService broker, ActiveMQDestination... destinations) {
    if (broker.getDestinationPolicy() == null) {
      broker.setDestinationPolicy(new PolicyMap());
    }
    PolicyEntry policy = new PolicyEntry();
    for (ActiveMQDestination destination : destinations) {
      broker.getDestinationPolicy().put(destination, policy);
    }
    return policy;
  }

  /** Makes {@code destinations} the only virtual destinations of the broker. */
  public static void setVirtual(BrokerService broker, VirtualDestination... destinations) {
    VirtualDestinationInterceptor interceptor = new VirtualDestinationInterceptor();
    interceptor.setVirtualDestinations(destinations);
    broker.setDestinationInterceptors(new DestinationInterceptor[] {interceptor});
  }

  public static CompositeQueue compositeQueue(String name, List<?> targets) {
    CompositeQueue composite = new CompositeQueue();
    composite.setName(name);
    composite.setForwardTo(targets);
    return composite;
  }

  public static TopicLogPolicy logPolicy(String pattern) {
    TopicLogPolicy policy = new TopicLogPolicy();
    policy.setTopic(pattern);
    return policy;
  }

  /** Adds a plug-in with {@code policy}, and returns the plug-in. */
  public static TopicLogPlugin logTopics(BrokerService broker, TopicLogPolicy policy) {
    TopicLogPlugin plugin = new TopicLogPlugin();
    plugin.setPolicies(List.of(policy));
    addPlugin(broker, plugin);
    return plugin;
  }

  public static Setup<BrokerService> logTopic(String pattern) {
    return broker -> logTopics(broker, logPolicy(pattern));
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
