package io.levee.activemq.fanout;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.PowerCutCase;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.broker.region.virtual.VirtualDestination;
import org.apache.activemq.broker.region.virtual.VirtualDestinationInterceptor;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Message;
import org.apache.activemq.usage.Usage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The copies of one send share syncs, and the reply waits for all of them. */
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
    CompositeQueue concurrent = new CompositeQueue();
    concurrent.setName(CONCURRENT.getPhysicalName());
    concurrent.setForwardTo(List.of(CONCURRENT_TARGET));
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

  private long enqueued(ActiveMQQueue queue) throws Exception {
    return broker.getDestination(queue).getDestinationStatistics().getEnqueues().getCount();
  }

  @ParameterizedTest
  @CsvSource({"virtual, false, true", "composite, false, true", "list, true, false"})
  void copiesThatAreStoredFirstShareOneSync(String kind, boolean concurrentDispatch, boolean cache)
      throws Exception {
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
        assertThat(((TextMessage) consumer.receive(60_000)).getText()).isEqualTo("m" + i);
      }
    }
    assertThat(cutPower()).isEqualTo(inEachQueue(SENDS));
  }

  @Test
  void copiesThatAreDispatchedFirstShareSyncsAndTheReplyWaits() throws Exception {
    startWithQueues(true);
    long before = syncs();
    stallSyncs();

    Future<Void> send = inBackground(session(), session -> publish(session, VIRTUAL, 1));
    awaitStalledSync();
    for (ActiveMQQueue queue : QUEUES) {
      assertThat(enqueued(queue)).isOne();
    }
    awaitSendersBlocked(1);
    assertThat(send).isNotDone();
    resumeSyncs();
    send.get(60, SECONDS);

    assertThat(syncs() - before).isBetween(1L, 2L);
    assertThat(cutPower()).isEqualTo(inEachQueue(1));
  }

  @Test
  void withoutConcurrentDispatchNoQueueAndNoPluginIsAheadOfTheSync() throws Exception {
    AtomicLong returned = new AtomicLong();
    install(
        new BrokerPluginSupport() {
          @Override
          public void send(ProducerBrokerExchange producer, Message message) throws Exception {
            super.send(producer, message);
            returned.addAndGet(message.isPersistent() ? 1 : 0);
          }
        });
    startWithQueues(false);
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
      assertThat(unwrap(queue, Queue.class).singlePendingSend()).as("may use its cache").isTrue();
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
  void largeCopiesAreCommittedInParts() throws Exception {
    startWithQueues(false);
    Session session = session();
    long before = syncs();

    session.createProducer(VIRTUAL).send(session.createTextMessage("x".repeat(400_000)));

    assertThat(syncs() - before).isEqualTo(2);
    assertThat(cutPower()).isEqualTo(inEachQueue(1));
  }

  @Test
  void concurrentSendIsDurableToo() throws Exception {
    virtualTopic.setConcurrentSend(true);
    startWithQueues(true);

    publish(session(), VIRTUAL, SENDS);

    assertThat(cutPower()).isEqualTo(inEachQueue(SENDS));
  }

  /** The full topic replies by itself once it has space, and stores nothing. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theCopiesAreDurableBeforeFlowControlTakesOverTheReply(boolean advisory) throws Exception {
    List<Destination> reportedFull = new CopyOnWriteArrayList<>();
    install(
        new BrokerPluginSupport() {
          @Override
          public void isFull(ConnectionContext context, Destination destination, Usage<?> usage) {
            reportedFull.add(destination);
          }
        });
    PolicyEntry policy = policy(VIRTUAL);
    policy.setAdvisoryWhenFull(advisory);
    startWithQueues(true);
    Topic topic = unwrap(VIRTUAL, Topic.class);
    Session session = session();
    MessageProducer producer = session.createProducer(VIRTUAL);
    producer.send(session.createTextMessage("first"));
    policy.update(topic); // as at run time
    fill(topic);
    stallSyncs();

    Future<Void> send = inBackground(session, own -> producer.send(own.createTextMessage("m")));
    awaitStalledSync();
    topic.getMemoryUsage().decreaseUsage(1_000);
    topic.iterate(); // runs the sends that were postponed

    assertThat(topic.getDestinationStatistics().getEnqueues().getCount()).isOne();
    resumeSyncs();
    send.get(60, SECONDS);
    assertThat(reportedFull).hasSize(advisory ? 1 : 0);
    assertThat(cutPower()).isEqualTo(inEachQueue(2));
  }

  /** The composite sends to the full topic on another thread, with a copy of the context. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theCopiesAreDurableBeforeAConcurrentSendIsPostponed(boolean concurrentDispatch)
      throws Exception {
    startWithQueues(concurrentDispatch);
    composite.setForwardTo(Stream.concat(QUEUES.stream(), Stream.of(CONCURRENT)).toList());
    Topic topic = unwrap(CONCURRENT_TARGET, Topic.class);
    fill(topic);
    broker.getDestination(COMPOSITE);
    broker.getDestination(CONCURRENT);
    stallSyncs();

    Future<Void> send = inBackground(session(), session -> publish(session, COMPOSITE, 1));
    awaitStalledSync();
    topic.getMemoryUsage().decreaseUsage(1_000);
    topic.iterate();

    assertThat(topic.getDestinationStatistics().getEnqueues().getCount()).isZero();
    resumeSyncs();
    send.get(60, SECONDS);
    assertThat(cutPower()).isEqualTo(inEachQueue(1));
  }

  @Test
  void aPostponedCopyHoldsBackTheReplyButNotTheConnection() throws Exception {
    startWithQueues(false);
    Queue last = unwrap(QUEUES.get(9), Queue.class);
    fill(last);
    ActiveMQConnection connection = connect();

    Future<Void> send =
        inBackground(
            connection.createSession(Session.AUTO_ACKNOWLEDGE),
            session -> publish(session, COMPOSITE, 1));
    until(() -> enqueued(QUEUES.get(0)) == 1);
    connection.createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(QUEUES.get(9)).close();

    assertThat(send).isNotDone();
    last.getMemoryUsage().setLimit(1 << 20);
    send.get(60, SECONDS);
    assertThat(cutPower()).isEqualTo(inEachQueue(1));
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
