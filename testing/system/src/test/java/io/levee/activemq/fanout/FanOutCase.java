package io.levee.activemq.fanout;

import static io.levee.Jms.delayed;
import static io.levee.Tasks.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Stomp;
import io.levee.activemq.FaultCase;
import io.levee.activemq.TransactedClient;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.broker.region.virtual.VirtualDestination;
import org.apache.activemq.broker.region.virtual.VirtualDestinationInterceptor;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.fusesource.mqtt.client.BlockingConnection;
import org.fusesource.mqtt.client.MQTT;
import org.fusesource.mqtt.client.QoS;

/** A broker with a virtual topic, and every way to publish to it. */
abstract class FanOutCase extends FaultCase {

  enum Publisher {
    OPENWIRE,
    LOCAL,
    XA_ONE_PHASE,
    XA_TWO_PHASE,
    SCHEDULED,
    AMQP,
    AMQP_TRANSACTED,
    MQTT,
    STOMP
  }

  static final ActiveMQTopic VIRTUAL = new ActiveMQTopic("VirtualTopic.events");
  static final ActiveMQQueue HEALTHY = new ActiveMQQueue("Consumer.healthy.VirtualTopic.events");
  static final ActiveMQQueue OTHER = new ActiveMQQueue("Consumer.other.VirtualTopic.events");

  final VirtualTopic virtualTopic = new VirtualTopic();
  final List<VirtualDestination> virtuals = new ArrayList<>(List.of(virtualTopic));
  final List<DestinationInterceptor> interceptors = new ArrayList<>();
  private final PolicyMap policies = new PolicyMap();

  final PolicyEntry policy(ActiveMQDestination destination) {
    PolicyEntry policy = new PolicyEntry();
    policies.put(destination, policy);
    return policy;
  }

  final void startWithQueues() throws Exception {
    virtualTopic.setName("VirtualTopic.>");
    VirtualDestinationInterceptor virtual = new VirtualDestinationInterceptor();
    virtual.setVirtualDestinations(virtuals.toArray(VirtualDestination[]::new));
    interceptors.add(virtual);
    broker.setDestinationInterceptors(interceptors.toArray(DestinationInterceptor[]::new));
    broker.setDestinationPolicy(policies);
    broker.setSchedulerSupport(true);
    for (String protocol : List.of("amqp", "mqtt", "stomp")) {
      broker.addConnector(protocol + "://127.0.0.1:0").setName(protocol);
    }
    start();
    broker.getDestination(HEALTHY);
    broker.getDestination(OTHER);
  }

  /** A client whose transaction has begun. */
  final TransactedClient begin(TransactedClient.Kind kind) throws Exception {
    TransactedClient client = new TransactedClient(address() + "?jms.clientID=transacted", kind);
    connections.add(client.connection);
    client.begin();
    return client;
  }

  static void send(Session session, ActiveMQDestination to, String text) throws JMSException {
    session.createProducer(null).send(to, session.createTextMessage(text));
  }

  /** Sends one message to the virtual topic, and returns when the broker has confirmed it. */
  final void publish(Publisher publisher) throws Exception {
    switch (publisher) {
      case OPENWIRE -> inSession(session -> send(session, VIRTUAL, "m"));
      case LOCAL, XA_ONE_PHASE, XA_TWO_PHASE -> {
        try (TransactedClient client =
            new TransactedClient(address(), TransactedClient.Kind.valueOf(publisher.name()))) {
          client.connection.setAlwaysSyncSend(true);
          client.begin();
          send(client.session, VIRTUAL, "m");
          client.commit();
        }
      }
      case SCHEDULED -> schedule(VIRTUAL);
      case AMQP -> publishAmqp(Session.AUTO_ACKNOWLEDGE);
      case AMQP_TRANSACTED -> publishAmqp(Session.SESSION_TRANSACTED);
      case MQTT -> publishMqtt();
      case STOMP -> publishStomp();
    }
  }

  /** Returns when the job has been fired and is gone. */
  final void schedule(ActiveMQDestination to) throws Exception {
    inSession(session -> {
      session.createProducer(null).send(to, delayed(session, "m", 1));
    });
    awaitNoJobs();
  }

  final void awaitNoJobs() {
    until(() -> broker.getJobSchedulerStore().getJobScheduler("JMS").getAllJobs().isEmpty());
  }

  private int port(String protocol) throws Exception {
    return broker.getConnectorByName(protocol).getConnectUri().getPort();
  }

  private void publishAmqp(int mode) throws Exception {
    try (Connection client =
        new JmsConnectionFactory("amqp://127.0.0.1:" + port("amqp")).createConnection()) {
      Session session = client.createSession(mode);
      session
          .createProducer(session.createTopic(VIRTUAL.getTopicName()))
          .send(session.createTextMessage("m"));
      if (session.getTransacted()) {
        session.commit();
      }
    }
  }

  private void publishMqtt() throws Exception {
    MQTT settings = new MQTT();
    settings.setHost("127.0.0.1", port("mqtt"));
    settings.setReconnectAttemptsMax(0);
    settings.setKeepAlive((short) 0); // its timer can outlive the broker and throw in a later test
    BlockingConnection client = settings.blockingConnection();
    client.connect();
    client.publish("VirtualTopic/events", "m".getBytes(UTF_8), QoS.AT_LEAST_ONCE, false);
    client.disconnect();
  }

  private void publishStomp() throws Exception {
    try (Stomp client = new Stomp(port("stomp"))) {
      client.send(
          "/topic/" + VIRTUAL.getTopicName(),
          "m",
          null,
          new HashMap<>(Map.of("persistent", "true", "receipt", "1")));
      assertThat(client.receive(60_000).getAction()).isEqualTo("RECEIPT");
    }
  }

  /** Puts a destination at its memory limit, where a purge leaves it. */
  final Destination fill(ActiveMQDestination name) throws Exception {
    Destination destination = broker.getDestination(name);
    destination.getMemoryUsage().setLimit(100_000);
    destination.getMemoryUsage().increaseUsage(100_000);
    return destination;
  }

  static long blockedSends(Destination queue) {
    return queue.getDestinationStatistics().getBlockedSends().getCount();
  }
}
