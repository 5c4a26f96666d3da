package io.levee.activemq.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.FaultCase;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.broker.util.InsertionCountList;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.util.ByteSequence;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Backlogs of several times the broker's memory. A send that finds the memory full fails, so every
 * send also checks that there is room.
 */
final class MemoryBudgetTest extends FaultCase {

  private static final int MEMORY_BYTES = 2 << 20;

  /** With the broker's overhead, 1 % of the memory. */
  private static final int BODY_BYTES = 19 << 10;

  private static final ActiveMQQueue DEAD_LETTERS = new ActiveMQQueue("ActiveMQ.DLQ");

  private final PolicyEntry policy = new PolicyEntry();
  private final List<Connection> connections = new ArrayList<>();
  private Session sender;

  MemoryBudgetTest() {
    policy.setExpireMessagesPeriod(0); // the scan would hide a missing wake-up
  }

  @Test
  void abandonedQueuesLeaveRoomForProducersAndOtherQueues() throws Exception {
    startBroker();
    List<ActiveMQQueue> queues = queues(10);

    for (ActiveMQQueue queue : queues) {
      publish(queue, 0, 40);
    }

    assertThat(memoryPercent()).isBetween(68, 72);
    assertFlows();
    for (ActiveMQQueue queue : queues) {
      assertDelivers(queue, 0, 40);
    }
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aQueueStillDispatchesWhileStalledConsumersFillTheMemory(boolean optimizedDispatch)
      throws Exception {
    policy.setOptimizedDispatch(optimizedDispatch);
    startBroker();
    List<ActiveMQQueue> queues = queues(10);
    List<MessageConsumer> consumers = new ArrayList<>();
    Session stalled = connect("stalled").createSession(Session.AUTO_ACKNOWLEDGE);
    for (ActiveMQQueue queue : queues) {
      publish(queue, 0, 30);
    }
    for (ActiveMQQueue queue : queues) {
      consumers.add(stalled.createConsumer(queue));
      await(() -> region(queue).getDestinationStatistics().getInflight().getCount() > 0);
    }
    await(() -> memoryPercent() >= 100);

    for (int i = consumers.size() - 1; i >= 0; i--) { // those that hold least first
      expect(consumers.get(i), 0, 30);
    }

    assertFlows();
    assertNothingIsLeft();
  }

  /** KahaDB would have cached the batch. */
  @Test
  void aBatchThatWasNotCachedIsDispatchedWhileTheMemoryIsFull() throws Exception {
    startBroker();
    reachTheMark();
    ActiveMQQueue backlog = new ActiveMQQueue("backlog");
    publish(QUEUE, 0, 8);
    publish(backlog, 0, 30);
    MessageConsumer stalled =
        connect("stalled").createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(backlog);
    await(() -> memoryPercent() >= 100);

    acknowledgeBatch(
        connect("batches").createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE), 0, 8);

    expect(stalled, 0, 30);
  }

  @Test
  void aBatchGoesOnWhenAnotherQueueFreesTheMemory() throws Exception {
    startBroker();
    List<MessageConsumer> stalled = stallConsumers();
    publish(QUEUE, 0, 40);
    Session batches = connect("batches").createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = batches.createConsumer(QUEUE);
    await(() -> memoryPercent() >= 100);

    expect(stalled.get(0), 0, 42);

    expect(consumer, 0, 40);
    batches.commit();
    expect(stalled.get(1), 0, 42);
    assertNothingIsLeft();
  }

  @Test
  void aStalledConsumerDoesNotStarveAnotherOfItsQueue() throws Exception {
    startBroker();
    stallConsumers();
    publish(QUEUE, 0, 60);
    connect("hung")
        .createSession(Session.AUTO_ACKNOWLEDGE)
        .createConsumer(new ActiveMQQueue(QUEUE.getQueueName() + "?consumer.prefetchSize=4"));
    await(() -> region(QUEUE).getDestinationStatistics().getInflight().getCount() == 4);

    assertDelivers(QUEUE, 4, 60);
  }

  @ParameterizedTest
  @CsvSource({"0, 6", "8, 4"})
  void aTransactionMayUseTheMemoryThatStalledConsumersLeave(int uncommitted, int batch)
      throws Exception {
    startBroker();
    stallConsumers();
    publish(QUEUE, 0, 12);
    for (int number = 0; number < uncommitted; number++) {
      send(new ActiveMQQueue("q0"), number, 0);
    }
    Session batches = connect("batches").createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = batches.createConsumer(QUEUE);

    for (int first = 0; first < 12; first += batch) {
      expect(consumer, first, first + batch);
      batches.commit();
    }

    await(() -> region(QUEUE).getMessageStore().getMessageCount() == 0);
  }

  @Test
  void aFirstBatchMayUseTheMemoryThatStalledConsumersLeave() throws Exception {
    startBroker();
    List<MessageConsumer> stalled = stallConsumers();
    publish(QUEUE, 0, 42);
    MessageConsumer consumer =
        connect("batches").createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE);

    for (int first = 0; first < 42; first += 14) {
      acknowledgeBatch(consumer, first, first + 14);
    }

    assertResume(stalled);
  }

  @Test
  void optimizedAcknowledgementsWorkBesideStalledConsumers() throws Exception {
    startBroker();
    List<MessageConsumer> stalled = stallConsumers();
    publish(QUEUE, 0, 24);
    ActiveMQConnection connection = (ActiveMQConnection) connect("batches");
    connection.setOptimizeAcknowledge(true);
    connection.setOptimizeAcknowledgeTimeOut(0);
    connection.getPrefetchPolicy().setQueuePrefetch(12); // acknowledges 8 at a time

    expect(connection.createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(QUEUE), 0, 24);

    assertResume(stalled);
  }

  @Test
  void belowTheMarkAQueueWithoutConsumersCachesEverything() throws Exception {
    startBroker();

    publish(QUEUE, 0, 66);

    assertThat(region(QUEUE).getMessages().isCacheEnabled()).isTrue();
    assertThat(memoryPercent()).isBetween(64, 69);
  }

  /** The queue pages in 4 for a consumer, and only the expiry scan goes further. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSelectorReachesAsFarAsTheExpiryScan(boolean atTheMark) throws Exception {
    policy.setMaxPageSize(4);
    policy.setMaxExpirePageSize(12);
    startBroker();
    if (atTheMark) {
      reachTheMark();
    }
    publish(QUEUE, 0, 10);
    Message wanted = message(sender, 10);
    wanted.setJMSType("wanted");
    sender.createProducer(QUEUE).send(wanted);
    sender.commit();

    region(QUEUE).doBrowse(new InsertionCountList<>(), 12);

    assertThat(region(QUEUE).getMemoryUsage().getUsage() == 0).isEqualTo(atTheMark);
    inSession(session -> expect(session.createConsumer(QUEUE, "JMSType = 'wanted'"), 10, 11));
  }

  @Test
  void subscribersOfAWildcardGetTheirPrefetchInOrder() throws Exception {
    startBroker();
    ActiveMQTopic all = new ActiveMQTopic("events.>");
    Session subscriber = connect("subscriber").createSession(Session.SESSION_TRANSACTED);
    subscriber.createDurableSubscriber(all, "s").close();
    publish(new ActiveMQTopic("events.a"), 0, 35);
    publish(new ActiveMQTopic("events.b"), 100, 135);

    MessageConsumer consumer = subscriber.createDurableSubscriber(all, "s");
    int[] next = {0, 100};
    for (int i = 0; i < 70; i++) {
      int number = receive(consumer);
      assertThat(number).isEqualTo(next[number / 100]++);
    }
    subscriber.commit();

    assertNothingIsLeft();
  }

  @Test
  void aBrokerWithoutStatisticsLeavesRoomToo() throws Exception {
    broker.setEnableStatistics(false);
    startBroker();
    List<ActiveMQQueue> queues = queues(5);

    for (ActiveMQQueue queue : queues) {
      publish(queue, 0, 40);
    }

    assertFlows();
    for (ActiveMQQueue queue : queues) {
      assertDelivers(queue, 0, 40);
    }
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @CsvSource({"false, 66", "true, 16", "true, 26"})
  void aPrioritizedQueueOrdersAllPrioritiesAsOnKahaDb(boolean atTheMark, int count)
      throws Exception {
    startBroker();
    if (atTheMark) {
      reachTheMark();
    }
    policy.setPrioritizedMessages(true);
    policy.setMaxPageSize(2);
    MessageProducer producer = sender.createProducer(QUEUE);

    for (int number = 1; number <= count; number++) {
      producer.send(
          message(sender, number % count), DeliveryMode.PERSISTENT, 8 + number / count, 0);
      sender.commit();
    }

    assertThat(memoryPercent()).isLessThan(91);
    assertDelivers(QUEUE, 0, count);
    await(() -> region(QUEUE).getMemoryUsage().getUsage() == 0);
  }

  @Test
  void prioritizedBacklogsLeaveRoomToo() throws Exception {
    policy.setPrioritizedMessages(true);
    startBroker();

    for (ActiveMQQueue queue : queues(5)) {
      publish(queue, 0, 60);
    }

    assertFlows();
    assertDelivers(queues(5).get(4), 0, 60);
  }

  /** ActiveMQ's audit knows 64 producers, and the first page starts with what was cached. */
  @Test
  void aSubscriberGetsTheMessagesOfManyProducersOnceWhenItsCacheEnds() throws Exception {
    startBroker();
    ActiveMQTopic topic = new ActiveMQTopic("events");
    Session subscriber = connect("subscriber").createSession(Session.SESSION_TRANSACTED);
    subscriber.createDurableSubscriber(topic, "s").close();
    for (int number = 0; number < 90; number++) {
      BytesMessage small = sender.createBytesMessage();
      small.writeInt(number);
      sender.createProducer(topic).send(small);
    }
    sender.commit();
    publish(topic, 90, 160);

    assertThat(memoryPercent()).isBetween(68, 71);
    MessageConsumer consumer = subscriber.createDurableSubscriber(topic, "s");
    expect(consumer, 0, 160);
    subscriber.commit();

    assertNothingIsLeft();
  }

  /** The last broker starts with backlogs that would fill the memory. */
  @ParameterizedTest
  @CsvSource({"2, 57, 61", "3, 70, 72", "4, 0, 0"})
  void theExpiryScanLoadsUpToTheMarkUnlessItWouldFillTheMemory(int count, int least, int most)
      throws Exception {
    policy.setMaxPageSize(4);
    policy.setExpireMessagesPeriod(Duration.ofDays(1).toMillis());
    startBroker();
    for (ActiveMQQueue queue : queues(count)) {
      publish(queue, 0, 29);
      Message wanted = message(sender, 29);
      wanted.setJMSType("wanted");
      sender.createProducer(queue).send(wanted);
      sender.commit();
    }
    restart();

    for (ActiveMQQueue queue : queues(count)) {
      region(queue).doBrowse(new InsertionCountList<>(), 400);
    }

    assertThat(memoryPercent()).isBetween(least, most);
    for (ActiveMQQueue queue : queues(count)) {
      inSession(session -> expect(session.createConsumer(queue, "JMSType = 'wanted'"), 29, 30));
      assertDelivers(queue, 0, 29);
    }
    assertNothingIsLeft();
  }

  @Test
  void aBacklogThatTheScanDoesNotLoadStillExpires() throws Exception {
    startBroker();
    for (ActiveMQQueue queue : queues(4)) {
      publish(queue, 0, 30);
    }
    ActiveMQQueue first = queues(4).get(0);
    ActiveMQBytesMessage expired = storable(first, 30);
    expired.setExpiration(1);
    region(first).getMessageStore().addMessage(null, expired);
    policy.setExpireMessagesPeriod(20);
    restart();

    assertDelivers(DEAD_LETTERS, 30, 31);

    for (ActiveMQQueue queue : queues(4)) {
      assertDelivers(queue, 0, 30);
    }
    assertNothingIsLeft();
  }

  @Test
  void aLookupOnAFullBrokerPagesInOnlyOneMessage() throws Exception {
    startBroker();
    reachTheMark();
    ActiveMQQueue backlog = new ActiveMQQueue("backlog");
    publish(QUEUE, 0, 20);
    publish(backlog, 0, 30);
    MessageConsumer stalled =
        connect("stalled").createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(backlog);
    await(() -> memoryPercent() >= 100);

    assertThat(region(QUEUE).getMessage("ID:absent:1:1:1:1")).isNull();

    assertThat(region(QUEUE).getMemoryUsage().getUsage()).isLessThan(2L * BODY_BYTES);
    expect(stalled, 0, 30);
    assertDelivers(QUEUE, 0, 20);
  }

  @Test
  void theExpiryScanExpiresWithoutFillingTheMemory() throws Exception {
    policy.setExpireMessagesPeriod(20);
    policy.setUseCache(false);
    startBroker();
    List<ActiveMQQueue> queues = queues(10);
    for (ActiveMQQueue queue : queues) {
      publish(queue, 0, 30);
    }

    await(() -> memoryPercent() >= 70);
    ActiveMQQueue expiring = new ActiveMQQueue("expiring");
    int sent = 0;
    // On a slow machine a message expires on arrival, without the scan.
    while (region(expiring).getDestinationStatistics().getEnqueues().getCount() < 2) {
      int expired = ++sent;
      send(expiring, sent, 100L * sent);
      sender.commit();
      await(() -> region(DEAD_LETTERS).getPendingMessageCount() == expired);
    }

    assertThat(memoryPercent()).isLessThan(85); // each scan can add one message beyond the mark
    assertFlows();
    assertDelivers(DEAD_LETTERS, 1, sent + 1);
    for (ActiveMQQueue queue : queues) {
      assertDelivers(queue, 0, 30);
    }
    assertNothingIsLeft();
  }

  @Test
  void anOperatorStillBrowsesAndPurgesAQueueThatCachesNothing() throws Exception {
    startBroker();
    reachTheMark();
    publish(QUEUE, 0, 20);
    assertThat(region(QUEUE).getMemoryUsage().getUsage()).isZero();

    assertThat(region(QUEUE).browse()).hasSize(20);
    publish(QUEUE, 20, 100);
    region(QUEUE).purge();

    assertThat(region(QUEUE).getMessageStore().getMessageCount()).isZero();
  }

  @Test
  void aRaisedHighWaterMarkCachesAsActiveMqDoes() throws Exception {
    policy.setCursorMemoryHighWaterMark(85);
    startBroker();

    publish(QUEUE, 0, 100);

    assertThat(memoryPercent()).isBetween(80, 86);
    assertDelivers(QUEUE, 0, 100);
  }

  @Test
  void theMemoryLimitOfAQueueStillHolds() throws Exception {
    policy.setMemoryLimit(MEMORY_BYTES / 8);
    startBroker();

    publish(QUEUE, 0, 40);

    assertThat(region(QUEUE).getMemoryUsage().getLimit()).isEqualTo(MEMORY_BYTES / 8);
    assertThat(region(QUEUE).getMemoryUsage().getPercentUsage()).isLessThan(80);
    assertDelivers(QUEUE, 0, 40);
  }

  /** The cache goes off among sends that are dispatched before they are stored. */
  @Test
  void concurrentSendsArriveOnceAndInOrderWhenTheCacheGoesOff() throws Exception {
    startBroker();
    List<Future<Void>> producers = new ArrayList<>();
    for (int p = 0; p < 4; p++) {
      Session session = connect("producer" + p).createSession(Session.AUTO_ACKNOWLEDGE);
      int first = p * 100;
      FutureTask<Void> task =
          new FutureTask<>(
              () -> {
                MessageProducer producer = session.createProducer(QUEUE);
                for (int i = first; i < first + 50; i++) {
                  producer.send(message(session, i));
                }
                return null;
              });
      producers.add(task);
      new Thread(task).start();
    }
    for (Future<Void> producer : producers) {
      producer.get();
    }

    MessageConsumer consumer =
        connect("consumer").createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(QUEUE);
    int[] next = {0, 100, 200, 300};
    for (int i = 0; i < 200; i++) {
      int number = receive(consumer);
      assertThat(number).isEqualTo(next[number / 100]++);
    }
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void offlineSubscriptionsLeaveRoomAndGetEveryMessageOnce(boolean splitUsage) throws Exception {
    broker.setSplitSystemUsageForProducersConsumers(splitUsage);
    startBroker();
    Session subscriber = connect("subscriber").createSession(Session.AUTO_ACKNOWLEDGE);
    List<ActiveMQTopic> topics =
        IntStream.range(0, 5).mapToObj(i -> new ActiveMQTopic("events" + i)).toList();
    for (ActiveMQTopic topic : topics) {
      subscriber.createDurableSubscriber(topic, topic.getTopicName()).close();
    }

    for (ActiveMQTopic topic : topics) {
      publish(topic, 0, 40);
    }

    assertThat(memoryPercent())
        .isBetween(splitUsage ? 42 : 68, splitUsage ? 56 : 72); // producers get 60 %
    assertFlows();
    for (ActiveMQTopic topic : topics) {
      expect(subscriber.createDurableSubscriber(topic, topic.getTopicName()), 0, 40);
    }
    assertNothingIsLeft();
  }

  @Test
  void subscribersShareWhatTheyPageInAfterARestart() throws Exception {
    startBroker();
    ActiveMQTopic topic = new ActiveMQTopic("events");
    Session offline = connect("subscriber").createSession(Session.AUTO_ACKNOWLEDGE);
    for (int i = 0; i < 10; i++) {
      offline.createDurableSubscriber(topic, "s" + i).close();
    }
    publish(topic, 0, 40);
    restart();

    Session subscriber = connect("subscriber").createSession(Session.SESSION_TRANSACTED);
    for (int i = 0; i < 10; i++) {
      expect(subscriber.createDurableSubscriber(topic, "s" + i), 0, 40);
    }

    assertThat(memoryPercent()).isBetween(38, 42);
    subscriber.commit();
    assertNothingIsLeft();
  }

  /** A crash after a send's commit leaves its message pending for every selector. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSubscriberSkipsAndFreesWhatItsSelectorLeavesOut(boolean atTheMark) throws Exception {
    startBroker();
    ActiveMQTopic topic = new ActiveMQTopic("events");
    String selector = "JMSType = 'wanted' OR urgent";
    connect("subscriber").createSession().createDurableSubscriber(topic, "s", selector, false);
    for (int number = 1; number <= 30; number++) {
      ActiveMQBytesMessage message = storable(topic, number);
      message.setType(number % 20 == 0 ? "wanted" : "other");
      if (number == 10) { // the selector throws
        message.setMarshalledProperties(new ByteSequence(new byte[] {0, 0, 0, 1}));
      }
      broker.getDestination(topic).getMessageStore().addMessage(null, message);
    }
    restart();
    if (atTheMark) {
      reachTheMark();
    }

    expect(
        connect("subscriber").createSession().createDurableSubscriber(topic, "s", selector, false),
        20,
        21);

    var region = broker.getDestination(topic);
    await(() -> region.getMessageStore().getMessageCount() == 0);
    assertThat(region.getConsumers().get(0).getPendingQueueSize()).isZero();
  }

  @Test
  void aRedeliveryToOneSubscriberDoesNotMarkTheSharedCopy() throws Exception {
    startBroker();
    ActiveMQTopic topic = new ActiveMQTopic("events");
    Session offline = connect("subscriber").createSession(Session.AUTO_ACKNOWLEDGE);
    offline.createDurableSubscriber(topic, "a").close();
    offline.createDurableSubscriber(topic, "b").close();
    publish(topic, 0, 1);
    restart();
    Connection connection = connect("subscriber");
    try (Session failing = connection.createSession(Session.CLIENT_ACKNOWLEDGE)) {
      expect(failing.createDurableSubscriber(topic, "a"), 0, 1);
    }

    Session session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);

    assertThat(session.createDurableSubscriber(topic, "a").receive(60_000).getJMSRedelivered())
        .isTrue();
    assertThat(session.createDurableSubscriber(topic, "b").receive(60_000).getJMSRedelivered())
        .isFalse();
  }

  /** The broker counts a message once, however many subscriptions refer to it. */
  @Test
  void referencesCountTowardsTheMarkUntilSubscribersHaveCaughtUp() throws Exception {
    startBroker();
    ActiveMQTopic topic = new ActiveMQTopic("events");
    Session subscriber = connect("subscriber").createSession(Session.AUTO_ACKNOWLEDGE);
    for (int i = 0; i < 160; i++) { // their references to a message need as much heap as it does
      subscriber.createDurableSubscriber(topic, "s" + i).close();
    }

    publish(topic, 0, 50);

    assertThat(memoryPercent()).isBetween(34, 42);
    for (int i = 0; i < 160; i++) {
      try (MessageConsumer consumer = subscriber.createDurableSubscriber(topic, "s" + i)) {
        expect(consumer, 0, 50);
      }
    }
    publish(QUEUE, 0, 60);
    assertThat(region(QUEUE).getMessages().isCacheEnabled()).isTrue();
  }

  private void startBroker() throws Exception {
    broker.getSystemUsage().getMemoryUsage().setLimit(MEMORY_BYTES);
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    broker.setAdvisorySupport(false);
    broker.setDestinationPolicy(new PolicyMap());
    broker.getDestinationPolicy().setDefaultEntry(policy);
    start();
    sender = connect("sender").createSession(Session.SESSION_TRANSACTED);
  }

  private void reachTheMark() throws JMSException {
    ActiveMQQueue abandoned = new ActiveMQQueue("abandoned");
    ActiveMQQueue held = new ActiveMQQueue("held");
    publish(abandoned, 0, 80);
    connect("holder").createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(held);
    publish(held, 0, 3);
    assertThat(memoryPercent()).isBetween(70, 72);
  }

  /** Their prefetches hold 84 % of the memory. */
  private List<MessageConsumer> stallConsumers() throws Exception {
    Session stalled = connect("stalled").createSession(Session.AUTO_ACKNOWLEDGE);
    List<MessageConsumer> consumers = new ArrayList<>();
    for (ActiveMQQueue queue : queues(2)) {
      publish(queue, 0, 42);
      consumers.add(stalled.createConsumer(queue));
      await(() -> region(queue).getDestinationStatistics().getInflight().getCount() == 42);
    }
    return consumers;
  }

  private void assertResume(List<MessageConsumer> stalled) throws Exception {
    for (MessageConsumer consumer : stalled) {
      expect(consumer, 0, 42);
    }
    assertNothingIsLeft();
  }

  private static void acknowledgeBatch(MessageConsumer consumer, int from, int to)
      throws JMSException {
    expect(consumer, from, to - 1);
    BytesMessage last = (BytesMessage) consumer.receive(60_000);
    assertThat(last).isNotNull();
    assertThat(last.readInt()).isEqualTo(to - 1);
    last.acknowledge();
  }

  private void restart() throws Exception {
    disconnect();
    stop();
    startBroker();
  }

  @AfterEach
  void disconnect() throws JMSException {
    for (Connection connection : connections) {
      connection.close();
    }
    connections.clear();
  }

  private Connection connect(String name) throws JMSException {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(address());
    factory.setAlwaysSyncSend(true);
    factory.setWatchTopicAdvisories(false);
    Connection connection = factory.createConnection();
    connections.add(connection);
    connection.setClientID(name);
    connection.start();
    return connection;
  }

  private static List<ActiveMQQueue> queues(int count) {
    return IntStream.range(0, count).mapToObj(i -> new ActiveMQQueue("q" + i)).toList();
  }

  private void publish(Destination destination, int from, int to) throws JMSException {
    for (int number = from; number < to; number++) {
      send(destination, number, 0);
      if (number % 2 == 1 || number == to - 1) {
        sender.commit();
      }
    }
  }

  private void send(Destination destination, int number, long timeToLive) throws JMSException {
    try (MessageProducer producer = sender.createProducer(destination)) {
      producer.send(message(sender, number), DeliveryMode.PERSISTENT, 4, timeToLive);
    }
  }

  private static BytesMessage message(Session session, int number) throws JMSException {
    BytesMessage message = session.createBytesMessage();
    message.writeInt(number);
    message.writeBytes(new byte[BODY_BYTES]);
    return message;
  }

  /** A message that can be added to the store without the broker. */
  private ActiveMQBytesMessage storable(ActiveMQDestination destination, int number)
      throws JMSException {
    ActiveMQBytesMessage message = (ActiveMQBytesMessage) message(sender, number);
    message.setMessageId(new MessageId("ID:crashed:1:1:1", number));
    message.setProducerId(message.getMessageId().getProducerId());
    message.setDestination(destination);
    message.setPersistent(true);
    message.storeContent();
    return message;
  }

  private static int receive(MessageConsumer consumer) throws JMSException {
    BytesMessage message = (BytesMessage) consumer.receive(60_000);
    assertThat(message).isNotNull();
    return message.readInt();
  }

  private static void expect(MessageConsumer consumer, int from, int to) throws JMSException {
    for (int number = from; number < to; number++) {
      assertThat(receive(consumer)).isEqualTo(number);
    }
  }

  private void assertDelivers(ActiveMQQueue queue, int from, int to) throws Exception {
    inSession(session -> expect(session.createConsumer(queue), from, to));
  }

  private void assertFlows() throws Exception {
    inSession(
        session -> {
          MessageConsumer consumer = session.createConsumer(QUEUE);
          for (int number = 0; number < 10; number += 2) {
            publish(QUEUE, number, number + 2);
            expect(consumer, number, number + 2);
          }
        });
  }

  /** A duplicate or a dead letter would still be stored. */
  private void assertNothingIsLeft() throws Exception {
    for (var destination : broker.getBroker().getDestinationMap().values()) {
      await(() -> destination.getMessageStore().getMessageCount() == 0);
      assertThat(destination.getDestinationStatistics().getDuplicateFromStore().getCount())
          .isZero();
    }
    await(() -> broker.getSystemUsage().getMemoryUsage().getUsage() == 0);
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(10))
        .until(condition);
  }

  private int memoryPercent() {
    return broker.getSystemUsage().getMemoryUsage().getPercentUsage();
  }

  private Queue region(ActiveMQQueue queue) throws Exception {
    return (Queue) broker.getDestination(queue);
  }
}
