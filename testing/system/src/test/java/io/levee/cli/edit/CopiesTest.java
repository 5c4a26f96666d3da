package io.levee.cli.edit;

import static io.levee.BrokerSetups.compositeQueue;
import static io.levee.BrokerSetups.setVirtual;
import static io.levee.Jms.nextMessage;
import static io.levee.Jms.started;
import static io.levee.Tasks.until;
import static io.levee.system.LoginBrokerService.PASSWORD;
import static io.levee.system.LoginBrokerService.USER;
import static io.levee.system.Setups.defaultPolicy;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.BrokerSetups;
import io.levee.Stomp;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.schema.Origin;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.store.Bytes;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Setup;
import io.levee.system.TestBroker.Store;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.TopicSubscription;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.util.BrokerSupport;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Copies that share an id each keep their own fate, and a retry reaches only what failed. */
final class CopiesTest {

  private static final ActiveMQQueue BILLING = new ActiveMQQueue("Consumer.billing.VirtualTopic.o");
  private static final ActiveMQQueue SHIPPING = new ActiveMQQueue("Consumer.ship.VirtualTopic.o");
  private static final ActiveMQTopic VIRTUAL = new ActiveMQTopic("VirtualTopic.o");
  private static final ActiveMQQueue FORWARDING = new ActiveMQQueue("forwarding");
  private static final ActiveMQQueue PARKED = new ActiveMQQueue("parked");
  private static final ActiveMQQueue DLQ = new ActiveMQQueue("ActiveMQ.DLQ");
  private static final ActiveMQTopic EVENTS = new ActiveMQTopic("events");
  private static final String GIVES_UP = "jms.redeliveryPolicy.maximumRedeliveries=0";
  private static final long WAIT_MILLIS = 60_000;

  enum Tool {
    STOPPED,
    ONLINE,
    JMX
  }

  @TempDir private Path directory;
  private final List<Setup<BrokerService>> setUps = new ArrayList<>();
  // The default dead-letter strategy remembers ids for the whole JVM.
  private final String fixedId = "ID:" + UUID.randomUUID() + ":1:1:1";
  private TestBroker broker;
  private Session session;

  private void start() throws Exception {
    stop();
    CompositeQueue forwarding =
        compositeQueue(FORWARDING.getPhysicalName(), List.of(BILLING, SHIPPING));
    broker =
        BrokerSetups.forCommands(Store.LEVEE, directory)
            .with(it -> setVirtual(it, forwarding, allVirtualTopics()))
            .with(it -> it.setDestinations(new ActiveMQDestination[] {BILLING, SHIPPING}));
    setUps.forEach(broker::with);
    broker.start();
    session = broker.connect("jms.clientID=app&" + GIVES_UP).createSession(true, 0);
  }

  private static VirtualTopic allVirtualTopics() {
    VirtualTopic topics = new VirtualTopic();
    topics.setName("VirtualTopic.>");
    return topics;
  }

  @AfterEach
  void stop() {
    if (broker != null) {
      broker.close();
      broker = null;
    }
  }

  @Test
  void aConsumerQueueNamesTheJobsOfItsVirtualTopicAndLeavesThem() throws Exception {
    setUps.add(Setups.SCHEDULER);
    start();
    Message delayed = session.createMessage();
    delayed.setLongProperty("AMQ_SCHEDULED_DELAY", 3_600_000);
    session.createProducer(VIRTUAL).send(delayed);
    session.commit();
    String hint = "leaves out the jobs of topic://VirtualTopic.o,";

    assertThat(Levee.run("browse", directory, BILLING, "--delayed").text()).contains(hint);
    assertThat(Levee.run("purge", directory, BILLING, "--delayed", "--online", "--yes").text())
        .contains("0 messages");

    assertThat(Levee.run("browse", directory, VIRTUAL, "--delayed").text())
        .contains("1 message shown");
  }

  @ParameterizedTest
  @CsvSource({"ONLINE", "JMX"})
  void aRetryCanBeMovedRightAfterItsExpiry(Tool tool) throws Exception {
    start();
    session.createProducer(PARKED).send(session.createMessage(), 2, 4, 1_000);
    session.commit();
    until(() -> ids(PARKED).isEmpty()); // a browse expires it
    until(() -> ids(DLQ).size() == 1);
    retry(tool, DLQ);
    until(() -> ids(PARKED).size() == 1);

    move(tool, PARKED, BILLING);

    assertThat(receive(session.createConsumer(BILLING), 1)).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void parkedDeadLettersReturnToTheirOwnQueuesUnderTheirOwnIds(Tool tool) throws Exception {
    start();
    List<String> sent =
        List.of(
            send(VIRTUAL),
            send(FORWARDING),
            send(new ActiveMQQueue(BILLING.getPhysicalName() + "," + SHIPPING.getPhysicalName())));
    String plain = send(BILLING);
    List<List<String>> deadIds = new ArrayList<>();

    for (int round = 0; round < 2; round++) {
      fail(session.createConsumer(BILLING), 4);
      fail(session.createConsumer(SHIPPING), 3);
      until(() -> ids(DLQ).size() == 7);
      deadIds.add(ids(DLQ));
      move(tool, DLQ, PARKED);
      retry(tool, PARKED);

      assertThat(ids(SHIPPING)).isEqualTo(sent);
      assertThat(ids(BILLING)).startsWith(sent.toArray(String[]::new)).endsWith(plain).hasSize(4);
      assertThat(ids(PARKED)).isEmpty();
    }
    assertThat(deadIds.get(0)).doesNotHaveDuplicates().contains(plain).isEqualTo(deadIds.get(1));
  }

  @ParameterizedTest
  @EnumSource
  void queuesThatAreParkedTogetherComeApartAgain(Tool tool) throws Exception {
    start();
    List<String> sent = List.of(send(VIRTUAL), send(FORWARDING));

    move(tool, BILLING, PARKED);
    move(tool, SHIPPING, PARKED);
    assertThat(ids(PARKED)).hasSize(4).doesNotHaveDuplicates();
    retry(tool, PARKED);

    assertThat(receive(session.createConsumer(BILLING), 2)).isEqualTo(sent);
    assertThat(receive(session.createConsumer(SHIPPING), 2)).isEqualTo(sent);
  }

  /** Nothing in their headers shows that they share an id, as after an import. */
  @ParameterizedTest
  @EnumSource
  void unrelatedMessagesWithOneIdAreNotMerged(Tool tool) throws Exception {
    start();
    store(BILLING, message(BILLING));
    store(PARKED, message(PARKED));
    start();

    move(tool, BILLING, PARKED);

    assertThat(ids(PARKED)).hasSize(2).doesNotHaveDuplicates();
    assertThat(receive(session.createConsumer(PARKED), 2)).containsOnly(fixedId);
  }

  @ParameterizedTest
  @CsvSource({
    "STOPPED,true,false", "STOPPED,false,true",
    "ONLINE,true,true", "ONLINE,false,false",
    "JMX,true,false", "JMX,false,true"
  })
  void aRetryReachesOnlyTheSubscriptionThatFailed(Tool tool, boolean keepActive, boolean logged)
      throws Exception {
    setUps.add(service -> service.setKeepDurableSubsActive(keepActive));
    if (logged) {
      setUps.add(BrokerSetups.logTopic("events"));
    }
    start();
    List<String> names = List.of("failing", "alsoFailing", "done", "away");
    for (String name : names) {
      subscriber(name).close();
    }
    String id = send(EVENTS);
    receive(subscriber("done"), 1);
    fail(subscriber("failing"), 1);
    fail(subscriber("alsoFailing"), 1);
    until(() -> ids(DLQ).size() == 2);
    move(tool, DLQ, PARKED);
    MessageConsumer live = session.createConsumer(EVENTS);
    MessageConsumer failing = subscriber("failing");

    retry(tool, PARKED);

    assertThat(pending("done")).isZero();
    assertThat(pending("away")).isEqualTo(1);
    assertThat(fail(tool == Tool.STOPPED ? subscriber("failing") : failing, 1)).containsExactly(id);
    until(() -> ids(DLQ).size() == 1);
    retry(tool, DLQ);
    String end = send(EVENTS);
    if (tool != Tool.STOPPED) {
      assertThat(receive(live, 1)).containsExactly(end);
    }
    start();
    assertThat(receive(subscriber("done"), 1)).containsExactly(end);
    for (String name : List.of("failing", "alsoFailing", "away")) {
      assertThat(receive(subscriber(name), 2)).as(name).containsExactly(id, end);
    }
    if (logged) {
      assertThat(receive(session.createConsumer(EVENTS, "levee_from = 'beginning'"), 2))
          .containsExactly(id, end);
    }
    until(() -> region(EVENTS).getMessageStore().getMessageCount() == 0);
  }

  /** The other subscriptions acknowledge a retry after its commit, which a crash can prevent. */
  @Test
  void aRetryThatOthersHaveNotAcknowledgedIsStillNotTheirs() throws Exception {
    start();
    subscriber("failing").close();
    subscriber("other").close();
    ActiveMQMessage retry = message(EVENTS);
    MessageCopies.retryLater(
        retry, new Origin(EVENTS, Optional.of(JmsSubscriptions.name("app", "failing"))));
    store(EVENTS, retry);
    start();
    String end = send(EVENTS);

    assertThat(receive(subscriber("other"), 1)).containsExactly(end);
    assertThat(receive(subscriber("failing"), 2)).containsExactly(fixedId, end);
    until(() -> region(EVENTS).getMessageStore().getMessageCount() == 0);
  }

  @Test
  void suchARetryExpiresOnlyForItsSubscription() throws Exception {
    start();
    subscriber("failing").close();
    subscriber("other").close();
    ActiveMQMessage retry = message(EVENTS);
    retry.setExpiration(1);
    Bytes failing = JmsSubscriptions.name("app", "failing");
    MessageCopies.retryLater(retry, new Origin(EVENTS, Optional.of(failing)));
    store(EVENTS, retry);
    setUps.add(service -> defaultPolicy(service).setExpireMessagesPeriod(50));
    start();

    until(() -> pending("failing") == 0);
    String end = send(EVENTS);

    assertThat(receive(subscriber("other"), 1)).containsExactly(end);
    until(() -> region(EVENTS).getMessageStore().getMessageCount() == 1);
    assertThat(ids(DLQ)).hasSize(1);
  }

  @Test
  void aCopyThatIsGivenUpTwiceIsOneDeadLetter() throws Exception {
    start();
    for (ActiveMQQueue queue : List.of(BILLING, SHIPPING, BILLING, SHIPPING)) {
      ActiveMQMessage copy = message(queue);
      copy.setOriginalDestination(VIRTUAL);
      MessageCopies copies =
          new MessageCopies(((DestinationStore) region(queue).getMessageStore()).gate());
      if (copies.deadLetter(copy, Origin.of(queue), DLQ)) {
        store(DLQ, copy);
      }
    }
    start();

    assertThat(Stream.of(region(DLQ).browse()).map(each -> each.getOriginalDestination()))
        .containsExactly(BILLING, SHIPPING);
  }

  @ParameterizedTest
  @EnumSource
  void aDeadLetterStaysIfARetryCannotReachOnlyWhatFailed(Tool tool) throws Exception {
    start();
    subscriber("gone").close();
    send(EVENTS);
    discardForNonDurableSubscriber();
    fail(subscriber("gone"), 1);
    until(() -> ids(DLQ).size() == 2);
    session.unsubscribe("gone");
    subscriber("one").close();
    subscriber("two").close();
    deadLetterAsKahaDb(EVENTS, DLQ);

    String report = retry(tool, DLQ);

    assertThat(ids(DLQ)).hasSize(3);
    assertThat(pending("one") + pending("two")).isZero();
    if (tool != Tool.JMX) {
      assertThat(report)
          .contains("the subscription app:gone no longer exists")
          .contains("a subscriber that is not durable")
          .contains("does not record which subscription failed")
          .contains("levee move --to topic://events");
      levee(tool, List.of("move"), DLQ, "--to", "topic://events");
      assertThat(ids(DLQ)).hasSize(1);
      assertThat(List.of(pending("one"), pending("two"))).containsExactly(2, 2);
    }
  }

  @ParameterizedTest
  @EnumSource
  void deadLettersThatKahaDbStoredReturnUnderTheirIds(Tool tool) throws Exception {
    ActiveMQQueue custom = new ActiveMQQueue("failures");
    start();
    subscriber("only").close();
    deadLetterAsKahaDb(BILLING, DLQ);
    deadLetterAsKahaDb(SHIPPING, custom);
    deadLetterAsKahaDb(EVENTS, PARKED);

    move(tool, DLQ, PARKED);
    retry(tool, PARKED);
    retry(tool, custom);

    assertThat(ids(BILLING)).containsExactly(fixedId);
    assertThat(ids(SHIPPING)).containsExactly(fixedId);
    assertThat(receive(subscriber("only"), 1)).containsExactly(fixedId);
  }

  /** The client remembers the first copy for longer than the broker does. */
  @Test
  void aFailoverClientGetsCopiesOneAfterAnotherAcrossARestart() throws Exception {
    start();
    String url = broker.url();
    setUps.add(service -> service.addConnector(url));
    String id = send(VIRTUAL);
    try (Connection client = failover(url)) {
      MessageConsumer letters = client.createSession().createConsumer(DLQ);
      fail(session.createConsumer(BILLING), 1);
      assertThat(letters.receive(WAIT_MILLIS).getJMSMessageID()).isEqualTo(id);
      until(() -> region(DLQ).getMessageStore().getMessageCount() == 0);
      start();

      fail(session.createConsumer(SHIPPING), 1);

      ActiveMQMessage second = (ActiveMQMessage) letters.receive(WAIT_MILLIS);
      assertThat(second.getJMSMessageID()).isEqualTo(id);
      assertThat(second.getOriginalDestination()).isEqualTo(SHIPPING);
      until(() -> region(DLQ).getMessageStore().getMessageCount() == 0);
    }
  }

  @Test
  void aFailoverClientGetsTheRetryOfAMessageThatExpiredInItsBuffer() throws Exception {
    start();
    try (Connection client = failover(broker.url())) {
      MessageConsumer worker = client.createSession().createConsumer(BILLING);
      Message sent = session.createMessage();
      session.createProducer(BILLING).send(sent, DeliveryMode.PERSISTENT, 4, 1000);
      session.commit();
      until(() -> System.currentTimeMillis() > sent.getJMSExpiration());
      until(() -> worker.receiveNoWait() == null && ids(DLQ).size() == 1);

      retry(Tool.ONLINE, DLQ);

      assertThat(worker.receive(WAIT_MILLIS).getJMSMessageID()).isEqualTo(sent.getJMSMessageID());
    }
  }

  @Test
  void everyProtocolAndJmxCanTakeOneCopy() throws Exception {
    setUps.add(service -> service.addConnector("stomp://127.0.0.1:0").setName("stomp"));
    setUps.add(service -> service.addConnector("amqp://127.0.0.1:0").setName("amqp"));
    start();
    List<String> sent = List.of(send(VIRTUAL), send(VIRTUAL), send(VIRTUAL));
    move(Tool.JMX, BILLING, DLQ);
    move(Tool.JMX, SHIPPING, DLQ);
    start();
    List<String> copies = ids(DLQ);

    assertThat(queue(DLQ).removeMessage(copies.get(5))).isTrue();
    levee(Tool.ONLINE, List.of("delete"), DLQ, "--id", copies.get(4));
    assertThat(ids(DLQ)).isEqualTo(copies.subList(0, 4));

    try (Stomp stomp = new Stomp(broker.port("stomp"))) {
      stomp.subscribe("/queue/ActiveMQ.DLQ", "client-individual");
      var frame = stomp.receive(WAIT_MILLIS);
      assertThat(frame.getHeaders()).containsEntry("levee_copy_of", sent.get(0));
      stomp.ack(frame);
      until(() -> ids(DLQ).size() == 3);
    }
    until(() -> region(DLQ).getConsumers().isEmpty());
    try (Connection amqp =
        new JmsConnectionFactory("amqp://127.0.0.1:" + broker.port("amqp"))
            .createConnection(USER, PASSWORD)) {
      amqp.start();
      Session own = amqp.createSession(true, 0);
      MessageConsumer consumer = own.createConsumer(own.createQueue("ActiveMQ.DLQ"));
      for (int index : List.of(1, 2, 0)) {
        assertThat(consumer.receive(WAIT_MILLIS).getJMSMessageID()).isEqualTo(sent.get(index));
      }
      own.commit();
    }
    assertThat(region(DLQ).getMessageStore().getMessageCount()).isZero();
  }

  /** The store remembers a limited number of producers, and each tag counts as one. */
  @Test
  void aDeadLetterThatIsRejectedAgainAndAgainUsesFewIds() throws Exception {
    start();
    String id = send(VIRTUAL);
    fail(session.createConsumer(BILLING), 1);
    Set<String> used = new HashSet<>();
    for (int round = 0; round < 20; round++) {
      assertThat(fail(session.createConsumer(DLQ), 1)).containsExactly(id);
      until(() -> ids(DLQ).size() == 1);
      used.addAll(ids(DLQ));
    }
    assertThat(used).hasSizeLessThanOrEqualTo(16);

    retry(Tool.JMX, DLQ);

    assertThat(ids(BILLING)).containsExactly(id);
  }

  /** An application that resends a dead letter passes on its headers and properties. */
  @Test
  void aResentDeadLetterStartsAnew() throws Exception {
    start();
    subscriber("failing").close();
    send(EVENTS);
    fail(subscriber("failing"), 1);
    Message letter = session.createConsumer(DLQ).receive(WAIT_MILLIS);
    session.createProducer(VIRTUAL).send(letter);
    session.commit();

    move(Tool.ONLINE, BILLING, PARKED);
    move(Tool.ONLINE, SHIPPING, PARKED);
    retry(Tool.ONLINE, PARKED);

    assertThat(ids(BILLING)).containsExactly(letter.getJMSMessageID()).isEqualTo(ids(SHIPPING));
    assertThat(pending("failing")).isZero();
  }

  private static Connection failover(String url) throws JMSException {
    return started("failover:(" + url + ")?maxReconnectDelay=100");
  }

  private String send(ActiveMQDestination destination) throws JMSException {
    Message message = session.createTextMessage("order");
    try (MessageProducer producer = session.createProducer(destination)) {
      producer.send(message);
    }
    session.commit();
    return message.getJMSMessageID();
  }

  private MessageConsumer subscriber(String name) throws JMSException {
    return session.createDurableSubscriber(
        EVENTS, name, name.equals("failing") ? "JMSDestination = 'topic://events'" : null, false);
  }

  private List<String> receive(MessageConsumer consumer, int count) throws JMSException {
    return take(consumer, count, true);
  }

  private List<String> fail(MessageConsumer consumer, int count) throws JMSException {
    return take(consumer, count, false);
  }

  private List<String> take(MessageConsumer consumer, int count, boolean commit)
      throws JMSException {
    List<String> ids = new ArrayList<>();
    try (consumer) {
      while (ids.size() < count) {
        Message message = nextMessage(consumer);
        ids.add(message.getJMSMessageID());
        if (commit) {
          session.commit();
        } else {
          session.rollback();
        }
      }
    }
    session.createProducer(null).close(); // a round trip, because a consumer closes without one
    return ids;
  }

  private ActiveMQMessage message(ActiveMQDestination destination) {
    ActiveMQMessage message = new ActiveMQMessage();
    message.setMessageId(new MessageId(fixedId));
    message.setDestination(destination);
    message.setPersistent(true);
    return message;
  }

  /** Bypasses the broker, which finds the message at its next start. */
  private void store(ActiveMQDestination destination, ActiveMQMessage message) throws Exception {
    region(destination).getMessageStore().addMessage(admin(), message);
  }

  /** As the broker does when a slow subscriber has too many pending messages. */
  private void discardForNonDurableSubscriber() throws Exception {
    MessageConsumer consumer = session.createConsumer(EVENTS);
    Subscription subscriber =
        region(EVENTS).getConsumers().stream()
            .filter(TopicSubscription.class::isInstance)
            .findAny()
            .orElseThrow();
    ActiveMQMessage message = message(EVENTS);
    message.setRegionDestination(region(EVENTS));
    broker
        .service()
        .getBroker()
        .sendToDeadLetterQueue(admin(), message, subscriber, new Throwable("TopicSubDiscard"));
    consumer.close();
  }

  private void deadLetterAsKahaDb(ActiveMQDestination origin, ActiveMQQueue to) throws Exception {
    ActiveMQMessage message = message(origin);
    message.setProperty(ActiveMQMessage.DLQ_DELIVERY_FAILURE_CAUSE_PROPERTY, "Delivery[7] exceeds");
    BrokerSupport.resend(admin(), message, to);
  }

  private void move(Tool tool, ActiveMQQueue from, ActiveMQQueue to) throws Exception {
    if (tool == Tool.JMX) {
      queue(from).moveMatchingMessagesTo(admin(), "", to);
    } else {
      assertThat(levee(tool, List.of("move"), from, "--to", to.getPhysicalName()).status())
          .isEqualTo(Exit.DONE);
    }
  }

  private String retry(Tool tool, ActiveMQQueue from) throws Exception {
    if (tool != Tool.JMX) {
      return levee(tool, List.of("dlq", "retry"), from).text();
    }
    queue(from).getActiveMQDestination().setDLQ(true);
    return Integer.toString(queue(from).retryMessages(admin(), Integer.MAX_VALUE));
  }

  private Levee.Result levee(Tool tool, List<String> command, ActiveMQQueue from, String... more)
      throws Exception {
    List<Object> words = new ArrayList<>(command);
    words.addAll(List.of(directory, from.getPhysicalName(), "--yes"));
    words.addAll(List.of(more));
    if (!words.contains("--id")) {
      words.add("--all");
    }
    if (tool == Tool.ONLINE) {
      words.add("--online");
      return Levee.run(words.toArray());
    }
    stop();
    Levee.Result result = Levee.run(words.toArray());
    start();
    return result;
  }

  /** The ids that tools and consoles show. */
  private List<String> ids(ActiveMQQueue queue) throws Exception {
    return Stream.of(region(queue).browse()).map(each -> each.getMessageId().toString()).toList();
  }

  private int pending(String subscription) throws Exception {
    return ((TopicMessageStore) region(EVENTS).getMessageStore())
        .getMessageCount("app", subscription);
  }

  private Queue queue(ActiveMQQueue name) throws Exception {
    return (Queue) region(name);
  }

  private Destination region(ActiveMQDestination name) throws Exception {
    Destination destination = broker.service().getDestination(name);
    while (destination instanceof DestinationFilter filter) {
      destination = filter.getNext();
    }
    return destination;
  }

  private ConnectionContext admin() throws Exception {
    return broker.service().getAdminConnectionContext();
  }
}
