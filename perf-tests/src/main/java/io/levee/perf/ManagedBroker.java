package io.levee.perf;

import com.sun.tools.attach.VirtualMachine;
import io.levee.system.ClusterBuilder;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import javax.management.JMX;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.jmx.BrokerMBeanSupport;
import org.apache.activemq.broker.jmx.BrokerViewMBean;
import org.apache.activemq.broker.jmx.QueueViewMBean;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;

/** A stock broker or cluster in JVMs of its own, with all protocols, seen through JMS and JMX. */
final class ManagedBroker implements AutoCloseable {

  /** How long a row waits for anything before it fails. */
  static final Duration PATIENCE = Duration.ofMinutes(1);

  /** A queue with the default policy. */
  static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");

  // These three have no cache, so they are read from the store, as after a restart.
  static final ActiveMQQueue STORED = new ActiveMQQueue("stored");
  static final ActiveMQQueue PRIORITIZED = new ActiveMQQueue("prioritized");
  static final ActiveMQTopic TOPIC = new ActiveMQTopic("events");

  private static final String NAME = "org.apache.activemq:type=Broker,brokerName=levee";

  final TestCluster cluster;
  final TestBroker active;
  final Connection jms;
  private final JMXConnector jmx;

  @SuppressWarnings("BanJNDI") // the address is that of our own child process
  ManagedBroker(ClusterBuilder builder) throws Exception {
    cluster =
        builder
            .jvmOptions("-Xmx1g", "-Djava.rmi.server.hostname=127.0.0.1")
            .connectors("amqp", "stomp", "mqtt")
            .with(ManagedBroker::configure)
            .build();
    try {
      active = cluster.launch();
      jms = connect();
      VirtualMachine jvm = VirtualMachine.attach(Long.toString(active.handle().pid()));
      jmx = JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()));
      jvm.detach();
    } catch (Exception e) {
      cluster.close();
      BrokerOptions.printLogs(cluster);
      throw e;
    }
  }

  private static void configure(BrokerService broker) {
    broker.setUseJmx(true);
    broker.getManagementContext().setCreateConnector(false);
    broker.setSchedulerSupport(true);
    broker.getSystemUsage().getMemoryUsage().setPercentOfJvmHeap(70);
    Setups.defaultPolicy(broker);
    for (ActiveMQDestination destination : List.of(STORED, PRIORITIZED, TOPIC)) {
      PolicyEntry policy = new PolicyEntry();
      policy.setUseCache(false);
      policy.setExpireMessagesPeriod(0); // the scan pages messages in
      policy.setMaxBrowsePageSize(1_000_000);
      policy.setPrioritizedMessages(destination.equals(PRIORITIZED));
      broker.getDestinationPolicy().put(destination, policy);
    }
  }

  /** A rollback on this connection dead-letters its messages. */
  private Connection connect() throws JMSException {
    return active.connect("jms.clientID=perf&jms.redeliveryPolicy.maximumRedeliveries=0");
  }

  BrokerViewMBean view() throws Exception {
    return JMX.newMBeanProxy(
        jmx.getMBeanServerConnection(), new ObjectName(NAME), BrokerViewMBean.class);
  }

  QueueViewMBean view(ActiveMQQueue queue) throws Exception {
    return JMX.newMBeanProxy(jmx.getMBeanServerConnection(), name(queue), QueueViewMBean.class);
  }

  private static ObjectName name(ActiveMQQueue queue) throws Exception {
    return BrokerMBeanSupport.createDestinationName(NAME, queue);
  }

  long size(ActiveMQQueue queue) throws Exception {
    return jmx.getMBeanServerConnection().isRegistered(name(queue))
        ? view(queue).getQueueSize()
        : 0;
  }

  /** Waits until the queue has that size, and returns it. */
  long await(ActiveMQQueue queue, long size) throws Exception {
    long begin = System.nanoTime();
    for (long now = size(queue); now != size; now = size(queue)) {
      if (System.nanoTime() - begin > PATIENCE.toNanos()) {
        throw new TimeoutException("%s has %d messages instead of %d".formatted(queue, now, size));
      }
      Thread.sleep(2);
    }
    return size;
  }

  void removeQueues() throws Exception {
    for (ObjectName queue : view().getQueues()) {
      view().removeQueue(queue.getKeyProperty("destinationName"));
    }
  }

  @Override
  public void close() throws IOException, JMSException {
    try (cluster;
        jmx) {
      jms.close();
    }
  }
}
