package io.levee.activemq.fanout;

import static io.levee.activemq.PowerCutCase.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.FaultCase;
import io.levee.activemq.TransactedClient;
import io.levee.system.LoginBrokerService;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ScheduledMessage;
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
import org.apache.activemq.transport.stomp.StompConnection;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.fusesource.mqtt.client.BlockingConnection;
import org.fusesource.mqtt.client.MQTT;
import org.fusesource.mqtt.client.QoS;
import org.junit.jupiter.api.AfterEach;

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

  interface Action {
    void run() throws Exception;
  }

  static final ActiveMQTopic VIRTUAL = new ActiveMQTopic("VirtualTopic.events");
  static final ActiveMQQueue HEALTHY = new ActiveMQQueue("Consumer.healthy.VirtualTopic.events");
  static final ActiveMQQueue OTHER = new ActiveMQQueue("Consumer.other.VirtualTopic.events");

  final VirtualTopic virtualTopic = new VirtualTopic();
  final List<VirtualDestination> virtuals = new ArrayList<>(List.of(virtualTopic));
  final List<DestinationInterceptor> interceptors = new ArrayList<>();
  private final PolicyMap policies = new PolicyMap();
  private final List<AutoCloseable> clients = new ArrayList<>();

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

  @AfterEach
  final void closeClients() throws Exception {
    for (AutoCloseable client : clients) {
      client.close();
    }
  }

  final ActiveMQConnection connect() throws JMSException {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(address());
    factory.setWatchTopicAdvisories(false);
    factory.setClientID("client-" + clients.size());
    ActiveMQConnection connection = (ActiveMQConnection) factory.createConnection();
    clients.add(connection);
    connection.start();
    return connection;
  }

  final Session session() throws JMSException {
    return connect().createSession(Session.AUTO_ACKNOWLEDGE);
  }

  /** A client whose transaction has begun. */
  final TransactedClient begin(TransactedClient.Kind kind) throws Exception {
    TransactedClient client = new TransactedClient(address() + "?jms.clientID=transacted", kind);
    clients.add(client);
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
      Message message = session.createTextMessage("m");
      message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 1);
      session.createProducer(null).send(to, message);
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
    StompConnection client = new StompConnection();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port("stomp"))) {
      client.open(socket);
      client.connect(LoginBrokerService.USER, LoginBrokerService.PASSWORD);
      client.send(
          "/topic/" + VIRTUAL.getTopicName(),
          "m",
          null,
          new HashMap<>(Map.of("persistent", "true", "receipt", "1")));
      assertThat(client.receive(60_000).getAction()).isEqualTo("RECEIPT");
    }
  }

  static FutureTask<Void> task(Action action) {
    return new FutureTask<>(() -> {
      action.run();
      return null;
    });
  }

  static Future<Void> inBackground(Action action) {
    FutureTask<Void> task = task(action);
    new Thread(task).start();
    return task;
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

  final int stored(ActiveMQDestination name) throws Exception {
    return broker.getDestination(name).getMessageStore().getMessageCount();
  }

  final long enqueued(ActiveMQDestination name) throws Exception {
    return broker.getDestination(name).getDestinationStatistics().getEnqueues().getCount();
  }
}
