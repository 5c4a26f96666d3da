package io.levee.activemq.redelivery;

import static io.levee.Branches.prepareBranch;
import static io.levee.Branches.xid;
import static io.levee.Jms.nextMessage;
import static io.levee.Jms.receiveMessages;
import static io.levee.activemq.AdapterInternals.handle;
import static io.levee.system.Setups.defaultPolicy;
import static java.util.stream.IntStream.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.Jms;
import io.levee.activemq.FailoverCase;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.store.CollectionInfo;
import io.levee.store.ItemRequest;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.function.IntUnaryOperator;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.util.ByteSequence;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a restart, exactly the messages that may have been delivered have JMSRedelivered. */
@Tag("slow")
final class RedeliveryMarkTest {

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");
  private static final ActiveMQQueue OTHER = new ActiveMQQueue("other");
  private static final ActiveMQTopic TOPIC = new ActiveMQTopic("news");

  @TempDir Path directory;
  private TestBroker broker;
  private final List<ActiveMQConnection> clients = new ArrayList<>();

  @BeforeEach
  void createBroker() {
    broker = TestBroker.levee(directory).with(RedeliveryMarkTest::usePriorities);
  }

  private static void usePriorities(BrokerService service) {
    PolicyEntry policy = defaultPolicy(service);
    policy.setPrioritizedMessages(true);
    policy.setMaxPageSize(1_000);
  }

  @AfterEach
  void stop() {
    broker.close();
    abandonClients();
  }

  private void abandonClients() {
    for (ActiveMQConnection client : clients) {
      await().pollDelay(Duration.ZERO).until(() -> client.isClosed() || client.isTransportFailed());
    }
    clients.clear();
  }

  /** The clients are still connected at the stop. */
  private void restart() throws Exception {
    broker.close();
    abandonClients();
    broker.start();
  }

  private Connection connect(ActiveMQConnectionFactory factory, String id) throws JMSException {
    factory.setWatchTopicAdvisories(false);
    factory.setClientID(id);
    factory.getRedeliveryPolicy().setMaximumRedeliveries(0);
    ActiveMQConnection client = (ActiveMQConnection) factory.createConnection();
    clients.add(client);
    client.start();
    return client;
  }

  private Connection connect(String id, int prefetch) throws JMSException {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(broker.url());
    factory.getPrefetchPolicy().setAll(prefetch);
    return connect(factory, id);
  }

  private static Message numbered(Session session, int number) throws JMSException {
    Message message = session.createMessage();
    message.setIntProperty("n", number);
    return message;
  }

  private void send(ActiveMQDestination to, int from, int until) throws JMSException {
    send(to, from, until, number -> 4);
  }

  private void send(ActiveMQDestination to, int from, int until, IntUnaryOperator priority)
      throws JMSException {
    try (Connection client = connect(null, 1)) {
      Session session = client.createSession(Session.SESSION_TRANSACTED);
      MessageProducer producer = session.createProducer(to);
      for (int n = from; n < until; n++) {
        producer.send(numbered(session, n), DeliveryMode.PERSISTENT, priority.applyAsInt(n), 0);
      }
      session.commit();
    }
  }

  private static MessageConsumer consumer(Session session, ActiveMQDestination from)
      throws JMSException {
    return from instanceof ActiveMQTopic topic
        ? session.createDurableSubscriber(topic, "durable")
        : session.createConsumer(from);
  }

  private MessageConsumer open(String id, ActiveMQDestination from, int prefetch)
      throws JMSException {
    return consumer(connect(id, prefetch).createSession(Session.CLIENT_ACKNOWLEDGE), from);
  }

  private void subscribe(String id) throws JMSException {
    try (Connection client = connect(id, 1)) {
      consumer(client.createSession(), TOPIC);
    }
  }

  /**
   * Consumes with a client that allows no redelivery, and so fails if a mark makes it dead-letter a
   * message. Returns the numbers of the marked ones.
   */
  private List<Integer> drainMarked(String id, ActiveMQDestination from, int count)
      throws JMSException {
    return drainMarked(id, from, count, 2);
  }

  private List<Integer> drainMarked(
      String id, ActiveMQDestination from, int count, int countOfFirst) throws JMSException {
    List<Integer> marked = new ArrayList<>();
    try (Connection client = connect(id, 1_000)) {
      Session session = client.createSession(Session.SESSION_TRANSACTED);
      for (Message message : receiveMessages(consumer(session, from), count)) {
        if (message.getJMSRedelivered()) {
          assertThat(message.getIntProperty("JMSXDeliveryCount"))
              .isEqualTo(marked.isEmpty() ? countOfFirst : 2);
          marked.add(message.getIntProperty("n"));
        }
      }
      session.commit();
    }
    return marked;
  }

  private static List<Integer> numbers(int from, int until) {
    return range(from, until).boxed().toList();
  }

  private long records() throws Exception {
    return handle(broker.adapter())
        .call(store -> store.collections().find(BrokerCollections.DELIVERED))
        .map(CollectionInfo::count)
        .orElse(0L);
  }

  private long transactions() throws Exception {
    return handle(broker.adapter()).status().orElseThrow().transactions();
  }

  @Test
  void aClosedConsumerLeavesOnlyWhatItReceivedMarked() throws Exception {
    broker.start();
    subscribe("reader");
    subscribe("idle");
    for (ActiveMQDestination destination : List.of(QUEUE, TOPIC)) {
      send(destination, 0, 20, number -> number % 5 == 0 ? 9 : 4);
      try (Connection client = connect("reader", 100)) {
        MessageConsumer consumer =
            consumer(client.createSession(ActiveMQSession.INDIVIDUAL_ACKNOWLEDGE), destination);
        FailoverCase.awaitPrefetched(consumer, 20);
        receiveMessages(consumer, 6).get(5).acknowledge();
      }
      send(destination, 20, 30);
    }
    try (Connection client = connect(null, 100)) {
      assertThat(Collections.list(browse(client))).hasSize(29);
    }
    restart();

    assertThat(drainMarked("reader", QUEUE, 29)).containsExactly(0, 5, 10, 15, 1);
    assertThat(drainMarked("reader", TOPIC, 29)).containsExactly(0, 5, 10, 15, 1);
    assertThat(drainMarked("idle", TOPIC, 30)).isEmpty();
    restart();
    assertThat(records()).isZero();
  }

  @Test
  void aMarkKeepsTheBytesOfTheProperties() throws Exception {
    broker.start();
    Session session = connect(null, 1).createSession();
    ActiveMQMessage sent = (ActiveMQMessage) session.createMessage();
    sent.setStringProperty("mood", "\uD83D\uDE00");
    sent.beforeMarshall(null);
    ByteSequence properties = sent.getMarshalledProperties();
    session.createProducer(QUEUE).send(sent);
    nextMessage(open("first", QUEUE, 1));
    restart();

    ActiveMQMessage again = (ActiveMQMessage) nextMessage(open("second", QUEUE, 1));

    assertThat(again.getJMSRedelivered()).isTrue();
    assertThat(again.getMarshalledProperties().getData())
        .containsSequence(
            Arrays.copyOfRange(properties.getData(), Integer.BYTES, properties.getLength()));
  }

  private static Enumeration<?> browse(Connection client) throws JMSException {
    return client.createSession().createBrowser(QUEUE).getEnumeration();
  }

  @Test
  void restartsAddUpOnlyForTheOldestAndAMoveResetsTheMark() throws Exception {
    broker.start();
    send(QUEUE, 0, 10);
    for (int run = 0; run < 3; run++) {
      FailoverCase.awaitPrefetched(open(null, QUEUE, 4), 4);
      restart();
    }
    Queue queue = (Queue) broker.service().getDestination(QUEUE);
    queue.moveMatchingMessagesTo(broker.service().getAdminConnectionContext(), "n = 1", OTHER);

    assertThat(drainMarked(null, QUEUE, 9, 4)).containsExactly(0, 2, 3);
    assertThat(drainMarked(null, OTHER, 1)).isEmpty();
  }

  @Test
  void closesAndRollbacksAreCountedAcrossRestarts() throws Exception {
    broker.start();
    subscribe("reader");
    for (ActiveMQDestination destination : List.of(QUEUE, TOPIC)) {
      send(destination, 0, 3);
      for (int delivery = 1; delivery <= 3; delivery++) {
        try (Connection client = connect("reader", 10)) {
          Session session = client.createSession(Session.CLIENT_ACKNOWLEDGE);
          assertThat(counts(consumer(session, destination), 2)).containsOnly(delivery);
        }
      }
      restart();
      try (ActiveMQConnection client = (ActiveMQConnection) connect("reader", 10)) {
        client.getRedeliveryPolicy().setMaximumRedeliveries(9);
        client.getRedeliveryPolicy().setInitialRedeliveryDelay(0);
        client.getRedeliveryPolicy().setRedeliveryDelay(0);
        Session session = client.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = consumer(session, destination);
        for (int delivery = 4; delivery <= 6; delivery++) {
          assertThat(counts(consumer, 1)).containsExactly(delivery);
          session.rollback();
        }
      }
      restart();
      assertThat(counts(open("reader", destination, 10), 3)).containsExactly(7, 4, 1);
      restart();
    }
  }

  private static List<Integer> counts(MessageConsumer consumer, int count) throws JMSException {
    return Jms.intsOf("JMSXDeliveryCount", receiveMessages(consumer, count));
  }

  @Test
  void aStalledConsumerKeepsTheRecordSmallAndItsBacklogUnmarked() throws Exception {
    broker.start();
    send(QUEUE, 0, 1_600);
    Session stalled = connect(null, 1).createSession(Session.AUTO_ACKNOWLEDGE);
    FailoverCase.awaitPrefetched(stalled.createConsumer(QUEUE, "n % 2 = 0"), 1);
    Session working = connect(null, 10).createSession(Session.AUTO_ACKNOWLEDGE);
    receiveMessages(working.createConsumer(QUEUE, "n % 2 = 1"), 800);

    var records =
        handle(broker.adapter())
            .call(store ->
                store.collections().browse(BrokerCollections.DELIVERED, ItemRequest.first(1)));
    assertThat(records.items().getFirst().value().toArray().length).isLessThan(3_000);
    FailoverCase.roundTrip(clients.getLast());
    restart();
    assertThat(drainMarked(null, QUEUE, 800)).containsExactly(0);
  }

  @Test
  void aSubscriptionToALoggedTopicIsMarkedToo() throws Exception {
    broker.with(BrokerSetups.logTopic(TOPIC.getPhysicalName()));
    broker.start();
    subscribe("reader");
    send(TOPIC, 0, 5);
    receiveMessages(open("reader", TOPIC, 0), 2);
    restart();

    assertThat(drainMarked("reader", TOPIC, 5)).containsExactly(0, 1);
  }

  @Test
  void aKillMarksWhatWasDeliveredAndOneBlock() throws Exception {
    broker.forked().start();
    ActiveMQQueue selected = new ActiveMQQueue("selected");
    ActiveMQQueue live = new ActiveMQQueue("live");
    subscribe("reader");
    send(QUEUE, 0, 500);
    send(TOPIC, 0, 500);
    send(selected, 0, 500);
    send(OTHER, 0, 10);
    receiveMessages(open(null, QUEUE, 0), 100);
    receiveMessages(open("reader", TOPIC, 10), 5);
    Session session = connect(null, 10).createSession(Session.CLIENT_ACKNOWLEDGE);
    receiveMessages(session.createConsumer(selected, "n = 3 OR n = 400"), 2);
    try (MessageConsumer leaving = session.createConsumer(OTHER)) {
      nextMessage(leaving);
    }
    MessageConsumer waiting = session.createConsumer(live);
    MessageProducer producer = session.createProducer(live);
    for (int n = 0; n < 100; n++) { // each is dispatched before it is stored
      producer.send(numbered(session, n));
      nextMessage(waiting);
    }
    send(OTHER, 10, 20);
    restart();
    send(live, 100, 110); // the first start has cut the block off
    restart();

    assertThat(drainMarked(null, QUEUE, 500)).containsAll(numbers(0, 100)).allMatch(n -> n < 132);
    assertThat(drainMarked("reader", TOPIC, 500)).containsAll(numbers(0, 5)).allMatch(n -> n < 47);
    assertThat(drainMarked(null, selected, 500))
        .contains(3, 400)
        .allMatch(n -> n == 3 || (n >= 400 && n < 432));
    assertThat(drainMarked(null, OTHER, 20)).containsExactly(0);
    assertThat(drainMarked(null, live, 110)).isEqualTo(numbers(0, 100));
  }

  @Test
  void theNextLeaderMarksWhatTheFormerDelivered() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, "a", "b", "c").each(TestBroker::forked)) {
      broker = cluster.start().awaitLeader();
      send(QUEUE, 0, 200);
      for (int delivery = 1; delivery <= 2; delivery++) {
        try (Connection leaving = connect(null, 0)) { // only this close waits for the broker
          nextMessage(leaving.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE));
        }
      }
      receiveMessages(open(null, QUEUE, 0), 50);
      broker.close();
      broker = cluster.awaitLeader();

      assertThat(drainMarked(null, QUEUE, 200, 4))
          .containsAll(numbers(0, 50))
          .allMatch(n -> n < 82);
    }
  }

  @Test
  void aBranchThatIsRolledBackAfterRestartsLeavesItsMessagesMarked() throws Exception {
    broker.start();
    send(QUEUE, 0, 5);
    Xid xid = xid(1);
    try (Connection client = connect(new ActiveMQXAConnectionFactory(broker.url()), null)) {
      XASession session = ((XAConnection) client).createXASession();
      prepareBranch(
          session.getXAResource(), xid, () -> receiveMessages(session.createConsumer(QUEUE), 2));
    }
    restart();
    restart();
    try (Connection client = connect(new ActiveMQXAConnectionFactory(broker.url()), null)) {
      ((XAConnection) client).createXASession().getXAResource().rollback(xid);
    }

    assertThat(drainMarked(null, QUEUE, 5)).containsExactlyInAnyOrder(0, 1);
  }

  @Test
  void aBridgeForwardsTheMark() throws Exception {
    // vm://localhost would connect the bridge to any running broker.
    TestBroker local = broker.with(it -> it.setBrokerName("local")).start();
    send(QUEUE, 0, 3);
    nextMessage(open(null, QUEUE, 0));
    try (TestBroker remote =
        TestBroker.levee(directory.resolve("remote")).with(it -> it.setBrokerName("remote"))) {
      String address = "static:(" + remote.start().url() + ")";
      local.with(it -> it.addNetworkConnector(address).addStaticallyIncludedDestination(QUEUE));
      restart();
      broker = remote;
      assertThat(drainMarked(null, QUEUE, 3)).containsExactly(0);
    } finally {
      broker = local;
    }
  }

  @Test
  void theMarkIsWrittenAtTheDiskReserve() throws Exception {
    broker.start();
    send(QUEUE, 0, 3);
    long free = directory.toFile().getUsableSpace();
    broker.withLevee(adapter -> adapter.setDiskReserve(String.valueOf(free + free / 8)));
    restart();
    receiveMessages(open(null, QUEUE, 0), 2);
    restart();

    assertThat(drainMarked(null, QUEUE, 3)).containsExactly(0, 1);
  }

  @Test
  void removedAndPurgedOwnersLeaveNoRecord() throws Exception {
    broker.start();
    subscribe("reader");
    for (ActiveMQDestination destination : List.of(QUEUE, OTHER, TOPIC)) {
      send(destination, 0, 2);
      try (Connection client = connect("reader", 10)) {
        nextMessage(consumer(client.createSession(Session.CLIENT_ACKNOWLEDGE), destination));
      }
    }
    restart();
    assertThat(records()).isEqualTo(3);

    broker.service().removeDestination(QUEUE);
    try (Connection client = connect("reader", 10)) {
      client.createSession().unsubscribe("durable");
    }
    await().until(this::records, count -> count == 1);
    ((Queue) broker.service().getDestination(OTHER)).purge();
    restart();
    await().until(this::records, count -> count == 0);
  }

  @Test
  void anAmqpReceiverThatClosesItsLinkLeavesItsMessagesMarked() throws Exception {
    broker.with(service -> service.addConnector("amqp://127.0.0.1:0").setName("amqp")).start();
    send(QUEUE, 0, 3);
    int port = broker.service().getConnectorByName("amqp").getConnectUri().getPort();
    try (Connection client =
        new JmsConnectionFactory("amqp://127.0.0.1:" + port).createConnection()) {
      client.start();
      try (MessageConsumer consumer =
          client.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE)) {
        receiveMessages(consumer, 3);
      }
    }
    restart();

    assertThat(drainMarked(null, QUEUE, 3)).containsExactly(0, 1, 2);
  }

  @Test
  void theSendsToOtherQueuesDoNotUseUpABlock() throws Exception {
    broker.start();
    Session session = connect(null, 1).createSession(Session.CLIENT_ACKNOWLEDGE);
    Session others = connect(null, 1).createSession();
    MessageProducer noise = others.createProducer(OTHER);
    noise.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
    MessageConsumer waiting = session.createConsumer(QUEUE);
    MessageProducer producer = others.createProducer(QUEUE);
    long before = transactions();
    for (int n = 0; n < 100; n++) {
      for (int i = 0; i < 30; i++) {
        noise.send(others.createMessage());
      }
      producer.send(numbered(others, n));
      nextMessage(waiting).acknowledge();
    }

    // Each message has a send and at most an acknowledgement.
    assertThat(transactions() - before).isBetween(100L, 230L);
  }

  @Test
  void oneCommitCoversManyDispatches() throws Exception {
    broker.start();
    send(QUEUE, 0, 3_000);
    long before = transactions();
    receiveMessages(open(null, QUEUE, 1_000), 3_000);
    assertThat(transactions() - before).isBetween(3L, 8L);

    Session session = connect(null, 1_000).createSession(Session.CLIENT_ACKNOWLEDGE);
    MessageConsumer waiting = session.createConsumer(OTHER);
    MessageProducer producer = session.createProducer(OTHER);
    before = transactions();
    for (int n = 0; n < 100; n++) {
      producer.send(numbered(session, n));
      nextMessage(waiting);
    }
    assertThat(transactions() - before).isBetween(100L, 104L);
  }
}
