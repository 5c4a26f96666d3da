package io.levee.activemq.destination;

import static io.levee.BrokerSetups.logPolicy;
import static io.levee.BrokerSetups.logTopics;
import static io.levee.Tasks.until;
import static io.levee.system.Setups.addPlugin;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.Pages;
import io.levee.activemq.PowerCutCase;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoredMessage;
import io.levee.store.topic.Seek;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.policy.DeadLetterStrategy;
import org.apache.activemq.broker.region.policy.DiscardingDeadLetterStrategy;
import org.apache.activemq.broker.region.policy.IndividualDeadLetterStrategy;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.SharedDeadLetterStrategy;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.management.CountStatisticImpl;
import org.apache.activemq.plugin.DiscardingDLQBrokerPlugin;
import org.apache.activemq.util.ByteSequenceData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each copy of a message is in its source or is a dead letter, after a crash at any write. */
final class DeadLetterCopiesTest extends PowerCutCase {

  private static final ActiveMQQueue DLQ = new ActiveMQQueue("ActiveMQ.DLQ");
  private static final ActiveMQTopic EVENTS = new ActiveMQTopic("events");
  private static final ActiveMQTopic VIRTUAL = new ActiveMQTopic("VirtualTopic.orders");
  private static final ActiveMQQueue A = new ActiveMQQueue("Consumer.a.VirtualTopic.orders");
  private static final ActiveMQQueue B = new ActiveMQQueue("Consumer.b.VirtualTopic.orders");
  private static final long SHORT_MILLIS = 400;

  enum Fate {
    REJECTED,
    EXPIRED_IN_SCAN,
    EXPIRED_AT_DISPATCH,
    EXPIRED_IN_CLIENT
  }

  private final List<PolicyEntry> policies =
      List.of(policy(new ActiveMQQueue(">")), policy(new ActiveMQTopic(">")));
  private volatile boolean refusing;
  private volatile Callable<?> beforeDeadLetter = () -> null;
  private Session session;
  private int firstWrite;

  @BeforeEach
  void configure() {
    recordWrites();
    policies.forEach(each -> each.setExpireMessagesPeriod(0));
  }

  @ParameterizedTest
  @EnumSource(Fate.class)
  void everyCopyInQueuesAndSubscriptionsBecomesOneDeadLetter(Fate fate) throws Exception {
    if (fate == Fate.EXPIRED_IN_SCAN) {
      policies.forEach(each -> each.setExpireMessagesPeriod(50));
    }
    begin();
    List<MessageConsumer> consumers = consumers();
    if (fate != Fate.EXPIRED_IN_CLIENT) {
      close(consumers);
    }
    long timeToLive = fate == Fate.REJECTED ? 0 : SHORT_MILLIS;
    sendAll(new ActiveMQTopic("VirtualTopic.orders,events,queue://orders"), 3, timeToLive);
    awaitExpiry(timeToLive);

    switch (fate) {
      case REJECTED -> {
        for (MessageConsumer consumer : consumers()) {
          reject(consumer, 3);
        }
      }
      case EXPIRED_AT_DISPATCH, EXPIRED_IN_CLIENT -> {
        List<MessageConsumer> late = fate == Fate.EXPIRED_IN_CLIENT ? consumers : consumers();
        until(() -> {
          for (MessageConsumer consumer : late) {
            assertThat(consumer.receiveNoWait()).isNull();
          }
          return size(DLQ) == 15;
        });
      }
      case EXPIRED_IN_SCAN -> {}
    }

    until(() -> size(DLQ) == 15);
    assertEachWriteKeeps(texts(3, 5));
    assertThat(drain(broker, DLQ)).containsExactlyInAnyOrderElementsOf(texts(3, 5));
  }

  @Test
  void subscriptionsThatShareAnIndividualQueueEachGetADeadLetter() throws Exception {
    begin(new IndividualDeadLetterStrategy());
    List<MessageConsumer> subscribers = consumers().subList(3, 5);
    sendAll(EVENTS, 2, 0);
    for (MessageConsumer subscriber : subscribers) {
      reject(subscriber, 2);
    }

    ActiveMQQueue own = new ActiveMQQueue("ActiveMQ.DLQ.Topic.events");
    until(() -> size(own) == 4);
    assertEachWriteKeeps(texts(2, 2));
    assertThat(drain(broker, own)).containsExactlyInAnyOrderElementsOf(texts(2, 2));
  }

  @Test
  void aMessageThatArrivesExpiredIsADeadLetterOfEachQueueAndItsResendIsNone() throws Exception {
    begin();
    close(consumers());
    ActiveMQMessage late = (ActiveMQMessage) session.createTextMessage("late");
    session.createProducer(null).send(new ActiveMQTopic("nowhere"), late);
    session.commit();
    late.setTransactionId(null);
    late.setProducerId(late.getMessageId().getProducerId());
    late.setDestination(VIRTUAL);
    late.setExpiration(1);

    late.getConnection().syncSendPacket(late);
    late.getConnection().syncSendPacket(late);

    assertThat(drain(broker, DLQ)).containsExactly("late", "late");
  }

  @Test
  void aMessageThatArrivesExpiredIsADeadLetterOnlyIfItsTransactionCommits() throws Exception {
    addPlugin(
        broker,
        new BrokerPluginSupport() {
          @Override
          public void send(
              ProducerBrokerExchange producer, org.apache.activemq.command.Message message)
              throws Exception {
            if (VIRTUAL.equals(message.getDestination())) {
              message.setExpiration(1);
            }
            super.send(producer, message);
          }
        });
    begin();
    close(consumers());
    MessageProducer producer = session.createProducer(VIRTUAL);
    producer.send(session.createTextMessage("rolled back"));
    session.rollback();
    producer.send(session.createTextMessage("committed"));
    session.commit();

    assertThat(size(DLQ)).isEqualTo(2);
    afterEachWrite(
        1, store -> assertThat(copies(store)).isIn(List.of(), List.of("committed", "committed")));
    assertThat(cutPower()).containsEntry(DLQ.getQueueName(), 2L);
  }

  @Test
  void aMessageThatFailsAgainAfterARetryIsADeadLetterAgain() throws Exception {
    begin();
    sendAll(QUEUE, 1, 0);
    MessageConsumer consumer = session.createConsumer(QUEUE);
    reject(consumer, 1);
    until(() -> size(DLQ) == 1);
    consumer.close();
    Queue dead = (Queue) broker.getDestination(DLQ);
    assertThat(dead.retryMessages(broker.getAdminConnectionContext(), 1)).isEqualTo(1);

    restartSession();
    reject(session.createConsumer(QUEUE), 1);

    until(() -> size(DLQ) == 1);
    assertThat(drain(broker, DLQ)).containsExactly("m0");
  }

  /** ActiveMQ takes a paged-in message with the same id for a duplicate. */
  @Test
  void aRetryThatOvertakesTheRemovalOfItsOriginalIsDelivered() throws Exception {
    begin();
    sendAll(QUEUE, 1, 0);
    MessageConsumer failing = session.createConsumer(QUEUE);
    assertThat(failing.receive(60_000)).isNotNull();
    MessageConsumer next =
        connect()
            .createSession()
            .createConsumer(new ActiveMQQueue(QUEUE.getQueueName() + "?consumer.priority=1"));
    // The queue counts a message after its removal from the store, and before it forgets it.
    broker
        .getDestination(QUEUE)
        .getDestinationStatistics()
        .getDequeues()
        .setParent(
            new CountStatisticImpl("slow", "") {
              @Override
              public void increment() {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300));
              }
            });
    session.rollback();
    until(() -> size(DLQ) == 1);
    Queue dead = (Queue) broker.getDestination(DLQ);

    until(() -> dead.retryMessages(broker.getAdminConnectionContext(), 1) == 1);

    assertThat(next.receive(20_000)).isNotNull();
  }

  @Test
  void whatTheDeadLetterQueuesConsumerRejectsGoesToItsEnd() throws Exception {
    begin();
    sendAll(QUEUE, 2, 0);
    reject(session.createConsumer(QUEUE), 2);
    until(() -> size(DLQ) == 2);

    restartSession();
    try (MessageConsumer consumer = session.createConsumer(DLQ)) {
      reject(consumer, 1);
      until(() -> enqueued(DLQ) == 3);
    }
    session.close();

    assertEachWriteKeeps(texts(2, 1));
    assertThat(broker.getDestination(DLQ).browse())
        .allMatch(letter -> QUEUE.equals(letter.getOriginalDestination()));
    assertThat(drain(broker, DLQ)).containsExactly("m1", "m0");
  }

  /** The close hands the other consumer's message to the one that is rejecting. */
  @Test
  void aConsumerOfTheDeadLetterQueueClosesWhileAnotherRejects() throws Exception {
    broker.setPlugins(new BrokerPlugin[] {new RefusingPlugin()});
    begin();
    sendAll(DLQ, 2, 0);
    Session other = connect().createSession(Session.CLIENT_ACKNOWLEDGE);
    MessageConsumer closing =
        other.createConsumer(new ActiveMQQueue("ActiveMQ.DLQ?consumer.prefetchSize=0"));
    assertThat(closing.receive(60_000).getBody(String.class)).isEqualTo("m0");
    beforeDeadLetter =
        () -> {
          closing.close();
          return other.createConsumer(QUEUE); // waits for the broker
        };
    MessageConsumer rejecting = session.createConsumer(DLQ);

    reject(rejecting, 1);

    assertThat(List.of(rejecting.receive(60_000), rejecting.receive(60_000)))
        .map(message -> message.getBody(String.class))
        .containsExactlyInAnyOrder("m0", "m1");
  }

  /** The sweep leaves the broker's shared context without its filters. */
  @Test
  void deadLettersAndRetriesWorkAfterAnInactiveQueueWasRemoved() throws Exception {
    ActiveMQQueue idle = new ActiveMQQueue("idle");
    policies.get(0).setGcInactiveDestinations(true);
    policies.get(0).setInactiveTimeoutBeforeGC(1);
    broker.setSchedulePeriodForDestinationPurge(10);
    begin();
    broker.getDestination(idle);
    policies.get(0).setGcInactiveDestinations(false);
    until(() -> !broker.getRegionBroker().getDestinationMap().containsKey(idle));
    sendAll(QUEUE, 1, 0);
    MessageConsumer consumer = session.createConsumer(QUEUE);
    MessageId sent = ((ActiveMQMessage) consumer.receive(60_000)).getMessageId();

    session.rollback();

    until(() -> size(DLQ) == 1);
    Queue dead = (Queue) broker.getDestination(DLQ);
    assertThat(dead.browse()[0].getMessageId().getProducerId()).isEqualTo(sent.getProducerId());
    assertThat(dead.retryMessages(broker.getAdminConnectionContext(), 1)).isEqualTo(1);
    assertThat(size(QUEUE)).isEqualTo(1);
    assertThat(consumer.receive(60_000).getBody(String.class)).isEqualTo("m0");
    assertEachWriteKeeps(texts(1, 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTopicGetsItsDeadLetterInTheSameCommit(boolean logged) throws Exception {
    ActiveMQTopic dead = new ActiveMQTopic("dead");
    SharedDeadLetterStrategy strategy = new SharedDeadLetterStrategy();
    strategy.setDeadLetterQueue(dead);
    if (logged) {
      logTopics(broker, logPolicy("dead"));
    }
    begin(strategy);
    List<MessageConsumer> queues = consumers().subList(0, 2);
    MessageConsumer reader =
        logged
            ? session().createConsumer(dead)
            : connect()
                .createSession(Session.CLIENT_ACKNOWLEDGE)
                .createDurableSubscriber(dead, "d");
    sendAll(VIRTUAL, 1, 0);

    for (MessageConsumer consumer : queues) {
      reject(consumer, 1);
      assertThat(reader.receive(60_000).getBody(String.class)).isEqualTo("m0");
    }

    assertEachWriteKeeps(texts(1, 2));
  }

  @Test
  void expiredMessagesShareCommits() throws Exception {
    begin();
    sendAll(QUEUE, 300, 0);
    Queue queue = (Queue) broker.getDestination(QUEUE);
    for (org.apache.activemq.command.Message cached : Pages.own(queue)) {
      cached.setExpiration(1);
    }

    assertThat(queue.browse()).isEmpty();

    assertThat(size(DLQ)).as("when the queue is empty").isEqualTo(300);
    assertThat(writes() - firstWrite).isLessThan(150);
    assertThat(drain(broker, DLQ)).isEqualTo(texts(300, 1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"plug-in", "disk", "destination limit"})
  void aRefusedDeadLetterLeavesItsOriginalAndFollowsLater(String refuser) throws Exception {
    broker.setPlugins(new BrokerPlugin[] {new RefusingPlugin()});
    begin();
    close(consumers());
    sendAll(VIRTUAL, 2, SHORT_MILLIS);
    awaitExpiry(SHORT_MILLIS);
    refusing = refuser.equals("plug-in");
    if (refuser.equals("disk")) {
      broker.getDestination(DLQ);
      setDiskFull(true);
    }
    policies.get(0).setMaxDestinations(refuser.equals("destination limit") ? 1 : -1);

    assertThat(broker.getDestination(A).browse()).isEmpty();
    assertThat(broker.getDestination(A).getMessageStore().getMessageCount()).isEqualTo(2);
    refusing = false;
    setDiskFull(false);
    policies.get(0).setMaxDestinations(-1);
    assertThat(broker.getDestination(B).browse()).isEmpty();

    until(() -> size(DLQ) == 4);
    assertEachWriteKeeps(texts(2, 2));
    assertThat(drain(broker, DLQ)).containsExactlyInAnyOrderElementsOf(texts(2, 2));
  }

  @Test
  void aRejectedMessageWhoseDeadLetterIsRefusedBlocksNoOther() throws Exception {
    broker.setPlugins(new BrokerPlugin[] {new RefusingPlugin()});
    begin();
    sendAll(QUEUE, 2, 0);
    refusing = true;
    MessageConsumer consumer =
        session.createConsumer(new ActiveMQQueue("orders?consumer.prefetchSize=1"));

    reject(consumer, 1);
    assertThat(consumer.receive(60_000).getBody(String.class)).isEqualTo("m1");
    until(() -> log.has("Caught an exception sending to DLQ"));
    refusing = false;

    until(() -> size(DLQ) == 1);
    assertEachWriteKeeps(texts(2, 1));
    assertThat(drain(broker, DLQ)).containsExactly("m0");
  }

  /** A queue reads its store again after a failed send, as on a full disk. */
  @Test
  void aMessageThatWaitsForItsDeadLetterIsNotPagedInAgain() throws Exception {
    broker.setPlugins(new BrokerPlugin[] {new RefusingPlugin()});
    begin();
    sendAll(QUEUE, 1, 0);
    refusing = true;
    MessageConsumer consumer = session.createConsumer(QUEUE);
    reject(consumer, 1);
    consumer.close();
    session.createProducer(QUEUE).send(session.createTextMessage("later"));
    session.commit();

    ((Queue) broker.getDestination(QUEUE)).getMessages().gc();

    assertThat(session.createConsumer(QUEUE).receive(60_000).getBody(String.class))
        .isEqualTo("later");
    session.commit();
    refusing = false;
    until(() -> size(DLQ) == 1);
    assertThat(size(QUEUE)).isZero();
    assertThat(drain(broker, DLQ)).containsExactly("m0");
  }

  @Test
  void aClientThatWaitsForItsRejectionHearsOfTheRefusal() throws Exception {
    broker.setPlugins(new BrokerPlugin[] {new RefusingPlugin()});
    begin();
    sendAll(QUEUE, 1, 0);
    refusing = true;

    try (Session waiting = connect().createSession(Session.CLIENT_ACKNOWLEDGE)) {
      var consumer = (ActiveMQMessageConsumer) waiting.createConsumer(QUEUE);
      ActiveMQMessage received = (ActiveMQMessage) consumer.receive(60_000);
      MessageAck ack = new MessageAck(received, MessageAck.POISON_ACK_TYPE, 1);
      ack.setConsumerId(consumer.getConsumerId());
      assertThatThrownBy(() -> received.getConnection().syncSendPacket(ack))
          .hasMessageContaining("its dead-letter queue refused it");
    }

    assertThat(drain()).containsExactly("m0");
  }

  /** As when two bridges or an import have brought one message into two queues. */
  @Test
  void unrelatedCopiesWithOneIdBothExpire() throws Exception {
    begin();
    ActiveMQMessage twin = (ActiveMQMessage) session.createTextMessage("m0");
    session.createProducer(null).send(A, twin, DeliveryMode.PERSISTENT, 4, SHORT_MILLIS);
    session.commit();
    twin.setTransactionId(null);
    twin.setProducerId(twin.getMessageId().getProducerId());
    twin.setDestination(B);
    twin.getConnection().syncSendPacket(twin);
    firstWrite = writes();
    awaitExpiry(SHORT_MILLIS);

    assertThat(broker.getDestination(A).browse()).isEmpty();
    assertThat(broker.getDestination(B).browse()).isEmpty();

    until(() -> size(DLQ) == 2);
    assertEachWriteKeeps(texts(1, 2));
    assertThat(drain(broker, DLQ)).containsExactly("m0", "m0");
  }

  @Test
  void aDeadLetterKeepsTheBytesOfItsProperties() throws Exception {
    begin();
    ActiveMQMessage sent = (ActiveMQMessage) session.createTextMessage("m0");
    sent.setStringProperty("mood", "\uD83D\uDE00");
    sent.beforeMarshall(null);
    byte[] mood = sent.getMarshalledProperties().getData();
    mood = Arrays.copyOfRange(mood, Integer.BYTES, sent.getMarshalledProperties().getLength());
    session.createProducer(QUEUE).send(sent);
    session.commit();

    reject(session.createConsumer(QUEUE), 1);

    ActiveMQMessage letter = (ActiveMQMessage) session().createConsumer(DLQ).receive(60_000);
    assertThat(letter.getMarshalledProperties().getData()).containsSequence(mood);
    assertThat(letter.getObjectProperty("originalExpiration")).isEqualTo(0L);
    assertThat(letter.getStringProperty("dlqDeliveryFailureCause")).contains("exceeds redelivery");
  }

  @Test
  void aMessageWithUnreadablePropertiesIsKeptAsADeadLetter() throws Exception {
    begin();
    ActiveMQMessage malformed = (ActiveMQMessage) session.createTextMessage("m0");
    malformed.setStringProperty("region", "eu");
    malformed.beforeMarshall(null);
    ByteSequenceData.writeIntBig(malformed.getMarshalledProperties(), 1 << 20);
    session.createProducer(QUEUE).send(malformed, DeliveryMode.PERSISTENT, 4, SHORT_MILLIS);
    session.commit();
    firstWrite = writes();

    session.createConsumer(QUEUE, "region = 'eu'"); // ActiveMQ 6.3 discards it here
    until(() -> broker.getDestination(QUEUE).browse().length == 0 && size(DLQ) == 1);

    assertEachWriteKeeps(texts(1, 1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"processExpired", "strategy", "plug-in"})
  void whatIsDiscardedOnPurposeIsRemoved(String way) throws Exception {
    SharedDeadLetterStrategy strategy =
        way.equals("strategy")
            ? new DiscardingDeadLetterStrategy()
            : new SharedDeadLetterStrategy();
    strategy.setProcessExpired(!way.equals("processExpired"));
    if (way.equals("plug-in")) {
      broker.setPlugins(new BrokerPlugin[] {new DiscardingDLQBrokerPlugin()});
    }
    begin(strategy);
    sendAll(QUEUE, 2, 0);
    for (org.apache.activemq.command.Message cached : Pages.own(broker.getDestination(QUEUE))) {
      cached.setExpiration(1);
    }

    assertThat(broker.getDestination(QUEUE).browse()).isEmpty();

    assertThat(broker.getDestination(QUEUE).getMessageStore().getMessageCount()).isZero();
    afterEachWrite(writes(), store -> assertThat(copies(store)).isEmpty());
  }

  private final class RefusingPlugin extends BrokerPluginSupport {
    @Override
    public void send(ProducerBrokerExchange producer, org.apache.activemq.command.Message message)
        throws Exception {
      if (DLQ.equals(message.getDestination())) {
        beforeDeadLetter.call();
      }
      if (refusing && DLQ.equals(message.getDestination())) {
        throw new SecurityException("Not authorized to write to " + DLQ);
      }
      super.send(producer, message);
    }
  }

  private void begin(DeadLetterStrategy strategy) throws Exception {
    policies.forEach(each -> each.setDeadLetterStrategy(strategy));
    begin();
  }

  private void begin() throws Exception {
    startOnSimulatedDisk();
    restartSession();
  }

  private void restartSession() throws JMSException {
    ActiveMQConnection connection = connect();
    connection.getRedeliveryPolicy().setMaximumRedeliveries(0);
    session = connection.createSession(Session.SESSION_TRANSACTED);
  }

  /** Three queues, and then two durable subscriptions. */
  private List<MessageConsumer> consumers() throws JMSException {
    return List.of(
        session.createConsumer(A),
        session.createConsumer(B),
        session.createConsumer(QUEUE),
        session.createDurableSubscriber(EVENTS, "one"),
        session.createDurableSubscriber(EVENTS, "two"));
  }

  private static void close(List<MessageConsumer> consumers) throws JMSException {
    for (MessageConsumer consumer : consumers) {
      consumer.close();
    }
  }

  /** Expiry can begin with the commit, so the checks begin with the first write that has all. */
  private void sendAll(ActiveMQDestination to, int count, long timeToLive) throws Exception {
    MessageProducer producer = session.createProducer(to);
    for (String text : texts(count, 1)) {
      producer.send(
          session.createTextMessage(text),
          DeliveryMode.PERSISTENT,
          Message.DEFAULT_PRIORITY,
          timeToLive);
    }
    session.commit();
    firstWrite = writes();
  }

  private static void awaitExpiry(long timeToLive) {
    long expiry = System.currentTimeMillis() + timeToLive;
    until(() -> System.currentTimeMillis() > expiry);
  }

  private void reject(MessageConsumer consumer, int count) throws JMSException {
    for (int i = 0; i < count; i++) {
      assertThat(consumer.receive(60_000)).isNotNull();
      session.rollback();
    }
  }

  private long size(ActiveMQQueue queue) throws Exception {
    var known = broker.getRegionBroker().getDestinationMap().get(queue);
    return known == null ? 0 : known.getDestinationStatistics().getMessages().getCount();
  }

  private static List<String> texts(int count, int copies) {
    return IntStream.range(0, count)
        .mapToObj(number -> Collections.nCopies(copies, "m" + number))
        .flatMap(List::stream)
        .toList();
  }

  private void assertEachWriteKeeps(List<String> expected) {
    afterEachWrite(
        firstWrite,
        store -> assertThat(copies(store)).containsExactlyInAnyOrderElementsOf(expected));
  }

  /** The text of each copy in any queue, subscription or log topic. */
  private static List<String> copies(MessageStore store) {
    List<StoredMessage> found = new ArrayList<>();
    PageRequest all = PageRequest.first(1_000);
    for (DestinationInfo info : store.destinations()) {
      Destination name = info.destination();
      if (name.equals(Destination.topic(name.name()))) {
        store
            .subscriptions()
            .list(name)
            .forEach(
                each -> found.addAll(store.subscriptions().browse(name, each.name(), all).items()));
      } else {
        for (int lane = 0; lane < info.options().lanes(); lane++) {
          found.addAll(store.browse(name, all.inLane(lane)).items());
        }
      }
    }
    List<String> texts = new ArrayList<>();
    found.forEach(message -> texts.add(text(message.body().orElseThrow())));
    store
        .topics()
        .list()
        .forEach(log ->
            store
                .topics()
                .get(log.name())
                .read(Seek.beginning(), 1_000)
                .messages()
                .forEach(each -> texts.add(text(each.message().value()))));
    return texts;
  }

  /** A text message's content starts with its length. */
  private static String text(Bytes content) {
    return new String(content.toArray(), 4, content.size() - 4, UTF_8);
  }
}
