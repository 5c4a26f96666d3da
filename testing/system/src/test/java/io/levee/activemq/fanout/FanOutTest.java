package io.levee.activemq.fanout;

import static io.levee.BrokerSetups.compositeQueue;
import static io.levee.BrokerSetups.logPolicy;
import static io.levee.BrokerSetups.logTopics;
import static io.levee.Jms.nextText;
import static io.levee.Tasks.until;
import static io.levee.activemq.AdapterInternals.handle;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.Jms;
import io.levee.activemq.PowerCutCase;
import io.levee.activemq.TopicLogPolicy;
import io.levee.activemq.queue.PagedMessages;
import io.levee.activemq.schema.BrokerCollections;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQMessageProducer;
import org.apache.activemq.AsyncCallback;
import org.apache.activemq.advisory.AdvisorySupport;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.VMPendingQueueMessageStoragePolicy;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.broker.region.virtual.VirtualDestination;
import org.apache.activemq.broker.region.virtual.VirtualDestinationInterceptor;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Message;
import org.apache.activemq.usage.UsageListener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The copies of one send are stored in one commit, and the reply waits for it. */
final class FanOutTest extends PowerCutCase {

  private static final int SENDS = 20;
  private static final List<ActiveMQQueue> QUEUES =
      IntStream.range(0, 10)
          .mapToObj(i -> new ActiveMQQueue("Consumer.c" + i + ".VirtualTopic.events"))
          .toList();
  private static final ActiveMQTopic VIRTUAL = new ActiveMQTopic("VirtualTopic.events");
  private static final ActiveMQQueue COMPOSITE = new ActiveMQQueue("composite");
  private static final ActiveMQQueue CONCURRENT = new ActiveMQQueue("concurrent");
  private static final ActiveMQTopic CONCURRENT_TARGET = new ActiveMQTopic("target");
  private static final ActiveMQQueue LIST =
      new ActiveMQQueue(
          QUEUES.stream().map(ActiveMQQueue::getPhysicalName).collect(Collectors.joining(",")));

  private final VirtualTopic virtualTopic = new VirtualTopic();
  private final CompositeQueue composite = new CompositeQueue();

  private void startWithQueues(boolean concurrentDispatch) throws Exception {
    startWithQueues(concurrentDispatch, new VirtualDestinationInterceptor());
  }

  private void startWithQueues(
      boolean concurrentDispatch, VirtualDestinationInterceptor interceptor) throws Exception {
    virtualTopic.setName("VirtualTopic.>");
    composite.setName(COMPOSITE.getPhysicalName());
    composite.setForwardTo(QUEUES);
    CompositeQueue concurrent =
        compositeQueue(CONCURRENT.getPhysicalName(), List.of(CONCURRENT_TARGET));
    concurrent.setConcurrentSend(true);
    interceptor.setVirtualDestinations(
        new VirtualDestination[] {virtualTopic, composite, concurrent});
    broker.setDestinationInterceptors(new DestinationInterceptor[] {interceptor});
    adapter.setConcurrentStoreAndDispatchQueues(concurrentDispatch);
    startOnSimulatedDisk();
    for (ActiveMQQueue queue : QUEUES) {
      broker.getDestination(queue);
    }
  }

  private static void publish(Session session, ActiveMQDestination to, int count) throws Exception {
    MessageProducer producer = session.createProducer(to);
    for (int i = 0; i < count; i++) {
      producer.send(session.createTextMessage("m" + i));
    }
  }

  private static Map<String, Long> inEachQueue(long count) {
    return QUEUES.stream().collect(Collectors.toMap(ActiveMQQueue::getPhysicalName, q -> count));
  }

  @ParameterizedTest
  @CsvSource({"virtual, true, true", "composite, false, true", "list, true, false"})
  void copiesShareOneSync(String kind, boolean concurrentDispatch, boolean cache) throws Exception {
    policy(new ActiveMQQueue(">")).setUseCache(cache);
    startWithQueues(concurrentDispatch);
    Session session = session();
    long before = syncs();

    publish(
        session, Map.of("virtual", VIRTUAL, "composite", COMPOSITE, "list", LIST).get(kind), SENDS);

    assertThat(syncs() - before).isEqualTo(SENDS);
    Session reader = connect().createSession(Session.CLIENT_ACKNOWLEDGE);
    for (ActiveMQQueue queue : QUEUES) {
      MessageConsumer consumer = reader.createConsumer(queue);
      for (int i = 0; i < SENDS; i++) {
        assertThat(nextText(consumer)).isEqualTo("m" + i);
      }
    }
    assertThat(cutPower()).isEqualTo(inEachQueue(SENDS));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noQueueAndNoPluginIsAheadOfTheSync(boolean concurrentDispatch) throws Exception {
    AtomicLong returned = new AtomicLong();
    install(
        new BrokerPluginSupport() {
          @Override
          public void send(ProducerBrokerExchange producer, Message message) throws Exception {
            super.send(producer, message);
            returned.addAndGet(message.isPersistent() ? 1 : 0);
          }
        });
    startWithQueues(concurrentDispatch);
    stallSyncs();

    Future<Void> send = inBackground(session(), session -> publish(session, LIST, 1));
    awaitStalledSync();

    for (ActiveMQQueue queue : QUEUES) {
      assertThat(enqueued(queue)).isZero();
    }
    assertThat(returned).hasValue(0);
    resumeSyncs();
    send.get(60, SECONDS);
    assertThat(returned).hasValue(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRefusalReachesTheProducerAndLaterSendsAreStored(boolean concurrentDispatch)
      throws Exception {
    startWithQueues(concurrentDispatch);
    Session session = session();
    publish(session, VIRTUAL, 1);

    setDiskFull(true);
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> publish(session, VIRTUAL, 1))
          .isInstanceOf(ResourceAllocationException.class)
          .hasMessageContaining("DISK_");
    }
    setDiskFull(false);
    publish(session, VIRTUAL, 1);

    for (ActiveMQQueue queue : QUEUES) {
      assertThat(unwrap(queue, Queue.class).getMessages().isCacheEnabled())
          .as("may use its cache")
          .isTrue();
    }
    assertThat(cutPower()).isEqualTo(inEachQueue(2));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aQueueThatIsRemovedDuringTheSendLosesOnlyItsOwnCopy(boolean concurrentDispatch)
      throws Exception {
    ActiveMQQueue removed = QUEUES.get(0);
    startWithQueues(
        concurrentDispatch,
        new VirtualDestinationInterceptor() {
          @Override
          public Destination intercept(Destination queue) {
            return new DestinationFilter(super.intercept(queue)) {
              @Override
              public void send(
                  ProducerBrokerExchange producer, org.apache.activemq.command.Message message)
                  throws Exception {
                if (getActiveMQDestination().equals(QUEUES.get(9))) {
                  FanOutTest.this.broker.removeDestination(removed);
                }
                super.send(producer, message);
              }
            };
          }
        });

    publish(session(), COMPOSITE, 1);

    assertThat(enqueued(QUEUES.get(1))).isOne();
    assertThat(cutPower()).hasSize(9).doesNotContainKey(removed.getPhysicalName());
  }

  @Test
  void largeCopiesShareOneSyncToo() throws Exception {
    startWithQueues(false);
    Session session = session();
    long before = syncs();

    session.createProducer(VIRTUAL).send(session.createTextMessage("x".repeat(400_000)));

    assertThat(syncs() - before).isOne();
    assertThat(cutPower()).isEqualTo(inEachQueue(1));
  }

  @Test
  void aMirroredQueueAndItsMirrorShareOneSync() throws Exception {
    broker.setUseMirroredQueues(true);
    startOnSimulatedDisk();
    Session session = session();
    session.createDurableSubscriber(new ActiveMQTopic("VirtualTopic.Mirror.orders"), "audit");
    // A store's first dispatch would declare this, with a sync.
    handle(adapter).call(store -> store.collections().declare(BrokerCollections.DELIVERED));
    long before = syncs();

    publish(session, QUEUE, SENDS);

    assertThat(syncs() - before).isEqualTo(SENDS);
    assertThat(cutPower()).isEqualTo(Map.of("orders", 20L, "VirtualTopic.Mirror.orders", 20L));
  }

  @Test
  void concurrentSendIsDurableToo() throws Exception {
    virtualTopic.setConcurrentSend(true);
    startWithQueues(true);

    publish(session(), VIRTUAL, SENDS);

    assertThat(cutPower()).isEqualTo(inEachQueue(SENDS));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFullTopicHoldsBackAllCopies(boolean advisory) throws Exception {
    policy(VIRTUAL).setAdvisoryWhenFull(advisory);
    startWithQueues(true);
    Topic topic = unwrap(VIRTUAL, Topic.class);
    MessageConsumer advisories =
        session().createConsumer(AdvisorySupport.getFullAdvisoryTopic(VIRTUAL));
    fill(topic);

    Future<Void> send = inBackground(session(), session -> publish(session, VIRTUAL, 1));

    assertThat(advisories.receive(advisory ? 60_000 : 300) != null).isEqualTo(advisory);
    assertThat(enqueued(QUEUES.get(0))).isZero();
    topic.getMemoryUsage().decreaseUsage(1_000);
    send.get(60, SECONDS);
    assertThat(topic.getDestinationStatistics().getEnqueues().getCount()).isOne();
    assertThat(cutPower()).isEqualTo(inEachQueue(1));
  }

  /** The composite sends to the full topic on another thread, with a copy of the context. */
  @Test
  void aFullTargetOfAConcurrentSendHoldsBackAllCopies() throws Exception {
    policy(CONCURRENT_TARGET).setAdvisoryWhenFull(true);
    startWithQueues(true);
    composite.setForwardTo(Stream.concat(QUEUES.stream(), Stream.of(CONCURRENT)).toList());
    Topic topic = unwrap(CONCURRENT_TARGET, Topic.class);
    MessageConsumer advisories =
        session().createConsumer(AdvisorySupport.getFullAdvisoryTopic(CONCURRENT_TARGET));
    fill(topic);

    Future<Void> send = inBackground(session(), session -> publish(session, COMPOSITE, 1));

    assertThat(advisories.receive(60_000)).isNotNull();
    assertThat(enqueued(QUEUES.get(0))).isZero();
    topic.getMemoryUsage().decreaseUsage(1_000);
    send.get(60, SECONDS);
    assertThat(topic.getDestinationStatistics().getEnqueues().getCount()).isOne();
    assertThat(cutPower()).isEqualTo(inEachQueue(1));
  }

  @Test
  void aFullQueueHoldsBackTheReplyButNotTheConnection() throws Exception {
    startWithQueues(false);
    Queue full = unwrap(QUEUES.get(4), Queue.class);
    fill(full);
    ActiveMQConnection connection = connect();

    Future<Void> send =
        inBackground(
            connection.createSession(Session.AUTO_ACKNOWLEDGE),
            session -> publish(session, COMPOSITE, 1));
    awaitBlockedSend(full);
    connection.createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(QUEUES.get(4)).close();

    assertThat(send).isNotDone();
    full.getMemoryUsage().setLimit(1 << 20);
    send.get(60, SECONDS);
    for (ActiveMQQueue queue : QUEUES) {
      assertThat(unwrap(queue, Queue.class).getMessages().isCacheEnabled())
          .as("may use its cache")
          .isTrue();
    }
    assertThat(cutPower()).isEqualTo(inEachQueue(1));
  }

  @Test
  void removingTheFullQueueReleasesTheSend() throws Exception {
    startWithQueues(true);
    Queue full = unwrap(QUEUES.get(4), Queue.class);
    fill(full);
    Future<Void> send = inBackground(session(), session -> publish(session, VIRTUAL, 1));
    awaitBlockedSend(full);

    broker.removeDestination(QUEUES.get(4));

    send.get(60, SECONDS);
    assertThat(cutPower()).hasSize(9);
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 200"})
  void aSendThatFailsForLackOfSpaceLeavesNoCopies(boolean atOnce, long timeout) throws Exception {
    startWithQueues(true);
    broker.getSystemUsage().setSendFailIfNoSpace(atOnce);
    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(timeout);
    fill(unwrap(QUEUES.get(4), Queue.class));

    assertThatThrownBy(() -> publish(session(), LIST, 1))
        .isInstanceOf(ResourceAllocationException.class);

    assertThat(cutPower()).isEmpty();
  }

  @Test
  void copiesDoNotCountAgainstEachOther() throws Exception {
    startWithQueues(true);
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    broker.getSystemUsage().getMemoryUsage().setLimit(1 << 20);
    broker.getSystemUsage().getStoreUsage().setLimit(adapter.size() + (1 << 20));
    Session session = session();

    session.createProducer(VIRTUAL).send(session.createTextMessage("x".repeat(400_000)));

    assertThat(cutPower()).isEqualTo(inEachQueue(1));
  }

  /** A message above the cursor's high-water mark still finds room in an empty queue. */
  @ParameterizedTest
  @ValueSource(ints = {DeliveryMode.PERSISTENT, DeliveryMode.NON_PERSISTENT})
  void aCopyDoesNotKeepItselfOutOfTheCursorCache(int mode) throws Exception {
    policy(QUEUES.get(0)).setMemoryLimit(100_000);
    startWithQueues(false);
    Queue queue = unwrap(QUEUES.get(0), Queue.class);
    // On another thread, this listener would spill a non-persistent message right after its send.
    var spilling = (UsageListener) new PagedMessages(queue).unstoredPart();
    queue.getMemoryUsage().removeUsageListener(spilling);
    ActiveMQConnection connection = connect();
    connection.setAlwaysSyncSend(true);
    Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
    MessageProducer producer = session.createProducer(VIRTUAL);
    producer.setDeliveryMode(mode);

    producer.send(session.createTextMessage("x".repeat(80_000)));

    assertThat(queue.getMemoryUsage().getUsage()).isBetween(80_000L, 100_000L);
    session.createConsumer(QUEUES.get(0)).receive(60_000).acknowledge();
    until(() -> queue.getMemoryUsage().getUsage() == 0);
  }

  @Test
  void transactedSendCountsACopyAsOnAnyStore() throws Exception {
    policy(QUEUES.get(0)).setMemoryLimit(100_000);
    virtualTopic.setTransactedSend(true);
    startWithQueues(false);
    Session session = session();

    session.createProducer(VIRTUAL).send(session.createTextMessage("x".repeat(80_000)));

    assertThat(unwrap(QUEUES.get(0), Queue.class).getMessages().isCacheEnabled()).isFalse();
  }

  /** Sends with a callback overlap, like those of an AMQP producer or a network bridge. */
  @ParameterizedTest
  @ValueSource(strings = {"callback", "async", "window"})
  void sendsKeepTheirOrderUnderFlowControl(String kind) throws Exception {
    PolicyEntry small = policy(QUEUES.get(4));
    small.setMemoryLimit(10_000);
    small.setPendingQueuePolicy(new VMPendingQueueMessageStoragePolicy());
    TopicLogPolicy tinyLog = logPolicy("elsewhere"); // makes asynchronous sends transactions too
    tinyLog.setRetainBytes("1kb");
    logTopics(broker, tinyLog);
    startWithQueues(true);
    ActiveMQConnection connection = connect();
    connection.setUseAsyncSend(true);
    connection.setProducerWindowSize(kind.equals("window") ? 1 << 20 : 0);
    Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
    ActiveMQMessageProducer producer = (ActiveMQMessageProducer) session.createProducer(VIRTUAL);
    Confirmations confirmed = new Confirmations();
    List<String> texts = IntStream.range(0, 40).mapToObj(i -> "m" + i).toList();

    for (String text : texts) {
      producer.send(session.createTextMessage(text), kind.equals("callback") ? confirmed : null);
    }
    awaitBlockedSend(unwrap(QUEUES.get(4), Queue.class));

    // A queue lets a windowed send overtake those that it has postponed, as it does on any store.
    assertThat(receive(QUEUES.get(4), 40)).containsExactlyInAnyOrderElementsOf(texts);
    assertThat(receive(QUEUES.get(0), 40)).isEqualTo(texts);
    until(() -> confirmed.count.get() == (kind.equals("callback") ? 40 : 0));
    until(() -> enqueued(QUEUES.get(9)) >= 40);
    assertThat(enqueued(QUEUES.get(9))).isEqualTo(40);
  }

  private static final class Confirmations implements AsyncCallback {
    final AtomicLong count = new AtomicLong();

    @Override
    public void onSuccess() {
      count.incrementAndGet();
    }

    @Override
    public void onException(JMSException failure) {
      count.set(Long.MIN_VALUE);
    }
  }

  private List<String> receive(ActiveMQQueue queue, int count) throws Exception {
    return Jms.receive(session().createConsumer(queue), count);
  }

  private static void awaitBlockedSend(Queue queue) {
    until(() -> queue.getDestinationStatistics().getBlockedSends().getCount() > 0);
  }

  private static void fill(Destination destination) {
    destination.getMemoryUsage().setLimit(1_000);
    destination.getMemoryUsage().increaseUsage(1_000);
  }

  private <T> T unwrap(ActiveMQDestination name, Class<T> type) throws Exception {
    Destination destination = broker.getDestination(name);
    return destination instanceof DestinationFilter filter
        ? filter.getAdaptor(type)
        : type.cast(destination);
  }

  private void install(BrokerPlugin plugin) {
    broker.setPlugins(new BrokerPlugin[] {plugin});
  }
}
