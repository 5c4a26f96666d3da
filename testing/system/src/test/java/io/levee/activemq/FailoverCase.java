package io.levee.activemq;

import static io.levee.BrokerSetups.setVirtual;
import static io.levee.Jms.delayed;
import static io.levee.Jms.send;
import static io.levee.Tasks.until;

import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import io.levee.testkit.process.Ports;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.transport.failover.FailoverTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** A broker on KahaDB or Levee, and failover clients whose connections a test can cut. */
@Tag("slow")
public abstract class FailoverCase {

  public static final ActiveMQQueue A = new ActiveMQQueue("orders.a");
  public static final ActiveMQQueue B = new ActiveMQQueue("orders.b");
  public static final ActiveMQQueue DEAD_LETTERS = new ActiveMQQueue("ActiveMQ.DLQ");
  public static final ActiveMQTopic TOPIC = new ActiveMQTopic("prices");

  @TempDir Path directory;
  final PolicyEntry policy = new PolicyEntry();
  public final VirtualTopic virtualTopic = new VirtualTopic();
  public BrokerService broker;
  private TestBroker server;
  private final int replicationPort = Ports.free();
  private final List<Connection> clients = new ArrayList<>();

  @BeforeEach
  final void createServer() {
    server = TestBroker.levee(directory.resolve("data")).with(this::configure);
  }

  private void configure(BrokerService starting) {
    PolicyMap policies = new PolicyMap();
    policies.setDefaultEntry(policy);
    starting.setSchedulerSupport(true);
    starting.setDestinationPolicy(policies);
    virtualTopic.setName("VirtualTopic.>");
    setVirtual(starting, virtualTopic);
  }

  final PersistenceAdapter adapter(Store store) {
    PersistenceAdapter adapter = store == Store.LEVEE ? levee() : new KahaDBPersistenceAdapter();
    adapter.setDirectory(directory.resolve(store.name()).toFile());
    return adapter;
  }

  private static LeveePersistenceAdapter levee() {
    LeveePersistenceAdapter levee = new LeveePersistenceAdapter();
    levee.setDiskReserve("0");
    return levee;
  }

  /** Starts a broker, after stopping the one that is running. */
  public final void start(Store store) throws Exception {
    start(adapter(store));
  }

  /** As {@link #start(Store)}, with so little free space that only consuming works. */
  public final void startDeepInTheDiskReserve() throws Exception {
    LeveePersistenceAdapter levee = (LeveePersistenceAdapter) adapter(Store.LEVEE);
    levee.setDiskReserve(String.valueOf(directory.toFile().getUsableSpace() / 3 * 5));
    start(levee);
  }

  /** As {@link #start(Store)}, on a replicated store of one node. */
  public final void startReplicated() throws Exception {
    LeveePersistenceAdapter node = levee();
    node.setDirectory(directory.resolve("replica").toFile());
    node.setCreateIfMissing(true); // also beside the single broker's store
    node.setNodeId("a");
    node.setPeers("a=127.0.0.1:" + replicationPort);
    start(node);
  }

  final void start(PersistenceAdapter adapter) throws Exception {
    server.stop();
    broker = TestBroker.bareService();
    server.storeIn(adapter.getDirectory().toPath()).start(broker, adapter);
  }

  @AfterEach
  final void stop() throws Exception {
    try {
      for (Connection client : clients) {
        client.close();
      }
    } finally {
      server.stop();
    }
  }

  public final String url() {
    return "failover:("
        + server.url()
        + ")?maxReconnectDelay=10&jms.watchTopicAdvisories=false"
        + "&jms.redeliveryPolicy.initialRedeliveryDelay=0";
  }

  public final Connection connect() throws JMSException {
    return connect(new ActiveMQConnectionFactory(url()));
  }

  public final Connection connect(ActiveMQConnectionFactory factory) throws JMSException {
    Connection client = factory.createConnection();
    clients.add(client);
    client.setClientID("client-" + clients.size());
    client.start();
    return client;
  }

  /** Cuts the connection and waits until the broker has processed what the client replays. */
  public static void reconnect(Connection client) throws Exception {
    cut(client);
    roundTrip(client);
  }

  public static void cut(Connection client) throws InterruptedException {
    ((ActiveMQConnection) client)
        .getTransport()
        .narrow(FailoverTransport.class)
        .handleTransportFailure(new IOException("cut by the test"));
  }

  public static void roundTrip(Connection client) throws JMSException {
    try (Session session = client.createSession(Session.AUTO_ACKNOWLEDGE)) {
      session.createProducer(null).close();
    }
  }

  public final void put(Destination destination, String text) throws JMSException {
    try (Connection client = connect()) {
      send(client.createSession(Session.AUTO_ACKNOWLEDGE), destination, text);
    }
  }

  public final int stored(ActiveMQQueue queue) throws Exception {
    return broker.getDestination(queue).getMessageStore().getMessageCount();
  }

  public static void awaitPrefetched(MessageConsumer consumer, int count) {
    until(() -> ((ActiveMQMessageConsumer) consumer).getMessageSize() == count);
  }

  /** Sends a message with the shortest delay. Its producer stays open, so a replay has no gap. */
  public static void schedule(Session session, Destination to, String text) throws JMSException {
    session.createProducer(to).send(delayed(session, text, 1));
  }
}
