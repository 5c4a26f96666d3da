package io.levee.activemq.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.FaultCase;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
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
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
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

    assertThat(memoryPercent()).isLessThan(27);
    assertFlows();
    for (ActiveMQQueue queue : queues) {
      assertDelivers(queue, 0, 40);
    }
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stalledConsumersLeaveRoomAndResume(boolean optimizedDispatch) throws Exception {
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

    for (ActiveMQQueue queue : queues) {
      publish(queue, 30, 40);
    }

    await(() -> memoryPercent() >= 85);
    await(() -> log.has("queues read only their share"));
    assertFlows();
    for (int i = consumers.size() - 1; i >= 0; i--) { // those with the smallest share first
      expect(consumers.get(i), 0, 40);
    }
    assertNothingIsLeft();
  }

  @Test
  void aStalledConsumerDoesNotStarveAnotherOfItsQueue() throws Exception {
    startBroker();
    Session stalled = connect("stalled").createSession(Session.AUTO_ACKNOWLEDGE);
    for (ActiveMQQueue queue : queues(2)) {
      publish(queue, 0, 60);
      stalled.createConsumer(new ActiveMQQueue(queue.getQueueName() + "?consumer.prefetchSize=44"));
      await(() -> region(queue).getDestinationStatistics().getInflight().getCount() > 0);
    }
    await(() -> memoryPercent() >= 85);
    ActiveMQQueue last = queues(2).get(1);
    int held = (int) (region(last).getMemoryUsage().getUsage() / BODY_BYTES);
    assertThat(held).isLessThan(44);

    inSession(session -> assertThat(receive(session.createConsumer(last))).isBetween(1, 59));

    assertThat(memoryPercent()).isLessThan(100);
  }

  @ParameterizedTest
  @CsvSource({"0, 6", "8, 4"})
  void aTransactionMayConsumeMoreThanItsQueuesShare(int uncommitted, int batch) throws Exception {
    startBroker();
    stallConsumers();
    publish(QUEUE, 0, 12);
    for (int number = 0; number < uncommitted; number++) {
      send(new ActiveMQQueue("q0"), number, 0);
    }
    Session batches = connect("batches").createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = batches.createConsumer(QUEUE);

    for (int first = 0; first < 12; first += batch) { // more than the share
      expect(consumer, first, first + batch);
      batches.commit();
    }

    assertThat(memoryPercent()).isBetween(80 + uncommitted, 86 + uncommitted);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClientKeepsAcknowledgingBatchesAboveItsQueuesShare(boolean replaced) throws Exception {
    startBroker();
    Session batches = connect("batches").createSession(Session.CLIENT_ACKNOWLEDGE);
    MessageConsumer consumer = batches.createConsumer(QUEUE);
    publish(QUEUE, 0, 8);
    acknowledgeBatch(consumer, 0, 8);
    await(() -> region(QUEUE).getMemoryUsage().getUsage() == 0);
    List<MessageConsumer> stalled = stallConsumers();
    if (replaced) {
      consumer.close();
      consumer = batches.createConsumer(QUEUE);
    }

    publish(QUEUE, 8, 32);

    for (int first = 8; first < 32; first += 8) {
      acknowledgeBatch(consumer, first, first + 8);
    }
    assertResume(stalled);
  }

  @Test
  void optimizedAcknowledgementsNeedNotFitTheQueuesShare() throws Exception {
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
  void aStalledBatchConsumerLeavesRoomForATransaction() throws Exception {
    startBroker();
    List<MessageConsumer> stalled = stallConsumers();
    ActiveMQQueue backlog = new ActiveMQQueue("backlog");
    publish(backlog, 0, 30);
    publish(QUEUE, 0, 3);
    ActiveMQConnection connection = (ActiveMQConnection) connect("optimized");
    connection.setOptimizeAcknowledge(true);
    connection.createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(backlog);
    await(() -> log.has("queues read only their share"));
    assertThat(memoryPercent()).isBetween(90, 92);

    Session batches = connect("batches").createSession(Session.SESSION_TRANSACTED);
    expect(batches.createConsumer(QUEUE), 0, 3);
    batches.commit();

    connection.close();
    assertDelivers(backlog, 0, 30);
    assertResume(stalled);
  }

  @Test
  void aRaisedHighWaterMarkServesAFirstBatchAboveTheShare() throws Exception {
    startBroker();
    PolicyEntry exempt = new PolicyEntry();
    exempt.setCursorMemoryHighWaterMark(71);
    broker.getDestinationPolicy().put(QUEUE, exempt);
    List<MessageConsumer> stalled = stallConsumers();
    publish(QUEUE, 0, 16);

    acknowledgeBatch(
        connect("batches").createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE), 0, 16);

    assertResume(stalled);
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

  @Test
  void aPrioritizedQueueCachesAsMuchAsOnKahaDb() throws Exception {
    policy.setPrioritizedMessages(true);
    startBroker();
    publish(QUEUE, 1, 60);

    sender.createProducer(QUEUE).send(message(sender, 0), DeliveryMode.PERSISTENT, 9, 0);
    sender.commit();

    assertDelivers(QUEUE, 0, 60);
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
    publish(topic, 90, 130);

    MessageConsumer consumer = subscriber.createDurableSubscriber(topic, "s");
    expect(consumer, 0, 130);
    subscriber.commit();

    assertNothingIsLeft();
  }

  @Test
  void theExpiryScanExpiresWithoutFillingTheMemory() throws Exception {
    startBroker();
    List<ActiveMQQueue> queues = queues(10);
    for (ActiveMQQueue queue : queues) {
      publish(queue, 0, 30);
    }
    policy.setExpireMessagesPeriod(20);
    policy.setUseCache(false);
    restart();

    ActiveMQQueue expiring = new ActiveMQQueue("expiring");
    int sent = 0;
    // On a slow machine a message expires on arrival, without the scan.
    while (region(expiring).getDestinationStatistics().getEnqueues().getCount() < 2) {
      int expired = ++sent;
      send(expiring, sent, 100L * sent);
      sender.commit();
      await(() -> region(DEAD_LETTERS).getPendingMessageCount() == expired);
    }

    for (ActiveMQQueue queue : queues) {
      assertThat(region(queue).getMemoryUsage().getUsage()).isZero();
    }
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
    publish(new ActiveMQQueue("abandoned"), 0, 30);
    publish(QUEUE, 0, 30);
    assertThat(region(QUEUE).getMemoryUsage().getUsage()).isZero();

    assertThat(region(QUEUE).browse()).hasSize(30);
    publish(QUEUE, 30, 100);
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

    assertThat(memoryPercent()).isLessThan(27);
    assertFlows();
    for (ActiveMQTopic topic : topics) {
      expect(subscriber.createDurableSubscriber(topic, topic.getTopicName()), 0, 40);
    }
    assertNothingIsLeft();
  }

  /** The broker counts a message once, however many subscriptions refer to it. */
  @Test
  void manySubscriptionsCacheFewMessages() {
    MemoryBudget budget = new MemoryBudget();
    long alone = budget.referencesPerSubscription(700 << 20);

    budget.addSubscriptions(1000);

    assertThat(alone).isGreaterThan(500_000);
    assertThat(budget.referencesPerSubscription(700 << 20)).isEqualTo(alone / 1000);
  }

  @Test
  void aSubscriptionStopsCachingAtItsShareOfReferences() throws Exception {
    startBroker();
    ActiveMQTopic topic = new ActiveMQTopic("events");
    Session subscriber = connect("subscriber").createSession(Session.AUTO_ACKNOWLEDGE);
    for (int i = 0; i < 200; i++) { // 8 references each
      subscriber.createDurableSubscriber(topic, "s" + i).close();
    }

    publish(topic, 0, 30);

    assertThat(memoryPercent()).isBetween(7, 15);
    expect(subscriber.createDurableSubscriber(topic, "s0"), 0, 30);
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

  /** Leaves the memory just below the level at which queues get shares. */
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
