package io.levee.activemq.limit;

import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Pages;
import io.levee.activemq.host.PrivateMembers;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.util.InsertionCountList;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.usage.UsageListener;
import org.apache.activemq.util.ByteSequence;
import org.apache.activemq.util.SubscriptionKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pages stay below 120 % of the memory plus one message. Sizes are percentages of the memory. */
final class MemoryCeilingTest extends MemoryCase {

  private final BlockingQueue<Message> received = new LinkedBlockingQueue<>();
  private final AtomicInteger peak = new AtomicInteger();
  private Connection workers;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowConsumersOfManyDestinationsStayBelowTheCeilingAndDrain(boolean durable)
      throws Exception {
    startUncached();
    List<ActiveMQDestination> all = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      all.add(backlog(durable, "d" + i, 9));
    }

    for (ActiveMQDestination destination : all) {
      work(destination);
    }
    until(() -> received.size() >= 12);
    assertThat(received).as("of 9 %% each").hasSizeLessThanOrEqualTo(14);
    acknowledge(all.size());

    assertNothingIsLeft();
    assertThat(peak.get()).isLessThanOrEqualTo(129);
  }

  @Test
  void queuesThatPageAtOnceStayBelowTheCeiling() throws Exception {
    startUncached();
    List<Thread> pagers = new ArrayList<>();
    for (ActiveMQDestination name : backlogs(30, 26)) {
      var queue = broker.getDestination(name);
      pagers.add(new Thread(() -> Pages.pageIn(queue, 1)));
    }

    pagers.forEach(Thread::start);
    for (Thread pager : pagers) {
      pager.join();
    }

    until(() -> peak.get() >= 52);
    assertThat(peak.get()).isLessThanOrEqualTo(110);
  }

  @Test
  void stalledConsumersOfLargeMessagesLeaveRoomForSmallOnes() throws Exception {
    startUncached();
    publish(QUEUE, 0, 5);
    for (ActiveMQDestination queue : backlogs(20, 9)) {
      work(queue);
      broker.getDestination(queue).iterate();
    }

    assertDelivers(QUEUE, 0, 5);

    assertThat(peak.get()).isLessThanOrEqualTo(129);
  }

  @Test
  void selectorsThatMatchNothingStarveNoOtherConsumer() throws Exception {
    startUncached();
    ActiveMQDestination consumed = backlog(false, "consumed", 9, 9);
    for (ActiveMQDestination queue : backlogs(20, 9)) {
      workers.createSession().createConsumer(queue, "missing = 1");
      broker.getDestination(queue).iterate();
    }
    until(() -> memoryPercent() < 90);

    work(consumed);
    acknowledge(2);

    assertThat(peak.get()).isLessThanOrEqualTo(129);
  }

  @Test
  void browsedQueuesLeaveRoomForAConsumerAndAPurge() throws Exception {
    startUncached();
    ActiveMQDestination consumed = backlog(false, "consumed", 30, 30);
    ActiveMQDestination purged = backlog(false, "purged", 30, 30);
    for (ActiveMQDestination queue : backlogs(20, 9)) {
      try (Session session = workers.createSession()) {
        Enumeration<?> messages = session.createBrowser((ActiveMQQueue) queue).getEnumeration();
        while (messages.hasMoreElements()) {
          messages.nextElement();
        }
      }
    }
    assertThat(memoryPercent()).isZero();

    work(consumed);
    acknowledge(2);
    region((ActiveMQQueue) purged).purge();

    assertThat(broker.getDestination(purged).getMessageStore().getMessageCount()).isZero();
  }

  @Test
  void aPurgeEmptiesAQueueWhileStalledConsumersFillTheCeiling() throws Exception {
    ActiveMQQueue purged = threeMessagesAtAFullCeiling();

    region(purged).purge();

    assertThat(broker.getDestination(purged).getMessageStore().getMessageCount()).isZero();
  }

  @Test
  void aPartialPurgeWorksWhileStalledConsumersFillTheCeiling() throws Exception {
    ActiveMQQueue purged = threeMessagesAtAFullCeiling();

    region(purged).purge(2);

    assertThat(broker.getDestination(purged).getMessageStore().getMessageCount()).isEqualTo(1);
  }

  private ActiveMQQueue threeMessagesAtAFullCeiling() throws Exception {
    startUncached();
    ActiveMQDestination purged = backlog(false, "purged", 9, 9, 9);
    for (ActiveMQDestination queue : backlogs(20, 9)) {
      work(queue);
      broker.getDestination(queue).iterate();
    }
    until(() -> received.size() >= 12);
    return (ActiveMQQueue) purged;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void messagesOverTheLimitAreDeliveredOneAtATime(boolean durable) throws Exception {
    startUncached();
    publish(QUEUE, 0, 60);
    ActiveMQDestination first = backlog(durable, "first", 150);
    ActiveMQDestination second = backlog(durable, "second", 150);
    Pages.pageIn(region(QUEUE), 60);

    work(first);
    work(second);
    broker.getDestination(second).iterate();
    acknowledge(2);

    assertThat(peak.get()).isLessThanOrEqualTo(210);
  }

  @Test
  void aQueueThatFreesMemoryWaitsForThoseThatAskedBefore() throws Exception {
    startUncached();
    ActiveMQDestination busy = backlog(false, "busy", 150, 150, 150);
    ActiveMQDestination waiting = backlog(false, "waiting", 150);
    work(busy);
    until(() -> received.size() == 1);
    work(waiting);
    broker.getDestination(waiting).iterate();

    assertThat(acknowledge(4)).containsExactly(busy, waiting, busy, busy);
  }

  @Test
  void subscribersShareAMessageOverTheLimit() throws Exception {
    startUncached();
    ActiveMQTopic topic = new ActiveMQTopic("events");
    Session other = connectLocally("other").createSession(Session.CLIENT_ACKNOWLEDGE);
    other.createDurableSubscriber(topic, "other").close();
    work(backlog(true, "events", 150));
    until(() -> received.size() == 1);

    MessageConsumer consumer = other.createDurableSubscriber(topic, "other");

    assertThat(consumer.receive(60_000)).isNotNull();
    var copies =
        ((Topic) broker.getDestination(topic))
            .getDurableTopicSubs().values().stream()
                .map(each -> PrivateMembers.dispatched(each).getFirst().getMessage())
                .toList();
    assertThat(copies).hasSize(2).last().isSameAs(copies.getFirst());
    assertThat(memoryPercent()).isZero(); // so it blocks no producer
  }

  @Test
  void aBrowseShowsAMessageOverTheLimitAndTheExpiryScanLeavesItOnDisk() throws Exception {
    startUncached();
    ActiveMQQueue queue = (ActiveMQQueue) backlog(false, "large", 150);

    region(queue).doBrowse(new InsertionCountList<>(), 400);

    assertThat(memoryPercent()).isZero();
    assertThat(region(queue).browse()).hasSize(1);
  }

  @Test
  void aMessageOverTheLimitExpiresWithoutAConsumer() throws Exception {
    startUncached();
    storeExpired(QUEUE, 1, 150);
    restart();

    region(QUEUE).doBrowse(new InsertionCountList<>(), 400);

    until(() -> region(DEAD_LETTERS).getMessageStore().getMessageCount() == 1);
  }

  @Test
  void aBrowseThatEndsEarlyWarns() throws Exception {
    startUncached();
    ActiveMQQueue whole = (ActiveMQQueue) backlog(false, "whole", 50, 52);
    ActiveMQQueue cut = (ActiveMQQueue) backlog(false, "cut", 60, 60, 60);

    assertThat(region(whole).browse()).hasSize(2);
    assertThat(log.has("A browse of")).isFalse();
    assertThat(region(cut).browse()).hasSize(2);

    assertThat(log.has("shows only the first 2 messages")).isTrue();
  }

  @Test
  void aBrowseOfATopicEndsWhereTheMemoryWould() throws Exception {
    startUncached();

    ActiveMQDestination topic = backlog(true, "events", 40, 40, 40, 40, 40);

    assertThat(broker.getDestination(topic).browse()).hasSize(3);
  }

  @Test
  void theExpiryScanOfATopicEndsWhereTheMemoryWould() throws Exception {
    startUncached();
    ActiveMQDestination topic = backlog(true, "events");
    for (int number = 1; number <= 5; number++) {
      storeExpired(topic, number, 40);
    }
    SubscriptionKey key = new SubscriptionKey("workers", "events");

    var expired =
        ((TopicMessageStore) broker.getDestination(topic).getMessageStore())
            .recoverExpired(Set.of(key), 400, new Unlimited());

    assertThat(expired.get(key)).hasSize(3);
  }

  /** Or each destination would keep one message on the heap that the broker does not count. */
  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aConsumedMessageLeavesTheHeap(boolean durable, boolean cached) throws Exception {
    policy.setUseCache(cached);
    startBroker();
    workers = connect("workers");
    ActiveMQDestination destination = durable ? new ActiveMQTopic("d") : new ActiveMQQueue("d");
    work(cached ? destination : backlog(durable, "d", 1));
    if (cached) { // a connection keeps the last message that it has sent to a topic
      inSession(session -> session.createProducer(destination).send(message(session, 0)));
    }
    until(() -> received.size() == 1);
    var subscription =
        (PrefetchSubscription) broker.getDestination(destination).getConsumers().getFirst();
    var copy = new WeakReference<>(PrivateMembers.dispatched(subscription).getFirst().getMessage());

    acknowledge(1);

    assertNothingIsLeft();
    until(() -> {
      System.gc();
      return copy.refersTo(null);
    });
  }

  private void startUncached() throws Exception {
    policy.setUseCache(false);
    startBroker();
    workers = connectLocally("workers");
    UsageListener gauge = (_, _, percent) -> peak.accumulateAndGet(percent, Math::max);
    broker.getSystemUsage().getMemoryUsage().addUsageListener(gauge);
  }

  private List<ActiveMQDestination> backlogs(int count, int size) throws Exception {
    List<ActiveMQDestination> queues = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      queues.add(backlog(false, "d" + i, size));
    }
    return queues;
  }

  /** Leaves nothing in memory. */
  private ActiveMQDestination backlog(boolean durable, String name, int... sizes) throws Exception {
    ActiveMQDestination destination = durable ? new ActiveMQTopic(name) : new ActiveMQQueue(name);
    if (destination instanceof ActiveMQTopic topic) {
      try (Session session = workers.createSession()) {
        session.createDurableSubscriber(topic, name);
      }
      for (var each : ((Topic) broker.getDestination(topic)).getDurableTopicSubs().values()) {
        until(() -> !each.isActive()); // the close is asynchronous, and a send would load a page
        each.getPending().setUseCache(false); // the policy does not reach it
        each.getPending().gc();
      }
    }
    try (MessageProducer producer = sender.createProducer(destination)) {
      for (int size : sizes) {
        BytesMessage message = sender.createBytesMessage();
        message.writeBytes(body(size));
        producer.send(message);
        sender.commit();
        until(() -> memoryPercent() == 0);
      }
    }
    return destination;
  }

  private void storeExpired(ActiveMQDestination destination, int number, int size)
      throws Exception {
    ActiveMQBytesMessage message = storable(destination, number);
    message.setContent(new ByteSequence(body(size)));
    message.setExpiration(1);
    broker.getDestination(destination).getMessageStore().addMessage(null, message);
  }

  private static byte[] body(int size) {
    return new byte[MEMORY_BYTES / 100 * size];
  }

  /** Starts a consumer whose messages wait for {@link #acknowledge}. */
  private void work(ActiveMQDestination destination) throws JMSException {
    Session session = workers.createSession(ActiveMQSession.INDIVIDUAL_ACKNOWLEDGE);
    MessageConsumer consumer =
        destination instanceof ActiveMQTopic topic
            ? session.createDurableSubscriber(topic, topic.getTopicName())
            : session.createConsumer(destination);
    consumer.setMessageListener(received::add);
  }

  private List<Destination> acknowledge(int count) throws Exception {
    List<Destination> origins = new ArrayList<>();
    while (origins.size() < count) {
      Message message = received.poll(1, TimeUnit.MINUTES);
      assertThat(message).isNotNull();
      message.acknowledge();
      origins.add(message.getJMSDestination());
    }
    return origins;
  }

  private static final class Unlimited implements MessageRecoveryListener {
    @Override
    public boolean recoverMessage(org.apache.activemq.command.Message message) {
      return true;
    }

    @Override
    public boolean recoverMessageReference(MessageId id) {
      return true;
    }

    @Override
    public boolean hasSpace() {
      return true;
    }

    @Override
    public boolean isDuplicate(MessageId id) {
      return false;
    }
  }
}
