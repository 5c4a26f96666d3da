package io.levee.activemq.destination;

import static io.levee.Jms.nextText;
import static io.levee.Tasks.until;
import static io.levee.activemq.AdapterInternals.handle;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.levee.Jms;
import io.levee.activemq.PowerCutCase;
import io.levee.activemq.schema.BrokerCollections;
import jakarta.jms.MessageConsumer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.policy.FixedCountSubscriptionRecoveryPolicy;
import org.apache.activemq.broker.region.policy.NoSubscriptionRecoveryPolicy;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.SubscriptionRecoveryPolicy;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Message;
import org.apache.activemq.usage.MemoryUsage;
import org.apache.activemq.util.BrokerSupport;
import org.junit.jupiter.api.Test;

/** The producers of a durable topic share syncs, and subscribers get only synced messages. */
final class TopicGroupCommitTest extends PowerCutCase {

  private static final ActiveMQTopic TOPIC = new ActiveMQTopic("prices");
  private static final int PRODUCERS = 8;

  private MessageConsumer subscribe(int mode) throws Exception {
    return connect().createSession(mode).createDurableSubscriber(TOPIC, "s");
  }

  private static void publish(Session session, String... texts) throws Exception {
    Jms.send(session, TOPIC, texts);
  }

  /**
   * ActiveMQ before 6.3 holds the topic's monitor during the dispatch, so only one send reaches it.
   */
  private static int concurrentSends() throws NoSuchMethodException {
    Method send =
        Topic.class.getDeclaredMethod("doMessageSend", ProducerBrokerExchange.class, Message.class);
    return Modifier.isSynchronized(send.getModifiers()) ? 1 : PRODUCERS;
  }

  @Test
  void producersShareASyncAndNobodyIsAheadOfIt() throws Exception {
    startOnSimulatedDisk();
    MessageConsumer subscriber = subscribe(Session.CLIENT_ACKNOWLEDGE);
    // A store's first dispatch would declare this, with a sync.
    handle(adapter).call(store -> store.collections().declare(BrokerCollections.DELIVERED));
    long before = syncs();
    stallSyncs();

    List<Future<Void>> sends = new ArrayList<>();
    int producers = concurrentSends();
    for (int i = 0; i < producers; i++) {
      sends.add(inBackground(session(), session -> publish(session, "price")));
    }
    awaitSendersBlocked(producers);

    assertThat(sends).noneMatch(Future::isDone);
    assertThat(broker.getDestination(TOPIC).getConsumers().get(0).getEnqueueCounter()).isZero();
    resumeSyncs();
    for (Future<Void> send : sends) {
      send.get(60, SECONDS);
      assertThat(nextText(subscriber)).isEqualTo("price");
    }
    assertThat(syncs() - before).isBetween(1L, 2L);
    assertThat(cutPower()).isEqualTo(Map.of("prices", (long) producers));
  }

  @Test
  void aRefusedMessageIsNeitherDispatchedNorKeptForRetroactiveConsumers() throws Exception {
    policy(TOPIC).setSubscriptionRecoveryPolicy(new FixedCountSubscriptionRecoveryPolicy());
    startOnSimulatedDisk();
    MessageConsumer subscriber = subscribe(Session.CLIENT_ACKNOWLEDGE);
    Session session = session();
    publish(session, "first");

    setDiskFull(true);
    assertThatThrownBy(() -> publish(session, "refused"))
        .isInstanceOf(ResourceAllocationException.class);
    setDiskFull(false);
    publish(session, "second");

    MessageConsumer retroactive =
        session.createConsumer(new ActiveMQTopic("prices?consumer.retroactive=true"));
    for (MessageConsumer consumer : List.of(subscriber, retroactive)) {
      assertThat(List.of(nextText(consumer), nextText(consumer)))
          .containsExactly("first", "second");
    }
    assertThat(enqueued(TOPIC)).isEqualTo(2);
    assertThat(cutPower()).isEqualTo(Map.of("prices", 2L));
  }

  /**
   * Only a reply that waits for its own commit can report the refusal. A stalled sync would prove
   * nothing, because the nested send waits behind it.
   */
  @Test
  void theReplyWaitsForItsCommitAfterAPolicyChangeAndANestedSend() throws Exception {
    startOnSimulatedDisk();
    subscribe(Session.CLIENT_ACKNOWLEDGE);
    ActiveMQTopic audit = new ActiveMQTopic("audit");
    Session session = session();
    session.createDurableSubscriber(audit, "s");
    List<Throwable> nestedFailures = new CopyOnWriteArrayList<>();
    replacePolicyBeforeDispatch(
        new NoSubscriptionRecoveryPolicy() {
          @Override
          public boolean add(ConnectionContext context, MessageReference node) {
            nestedFailures.add(
                catchThrowable(() -> BrokerSupport.resend(context, node.getMessage(), audit)));
            return true;
          }
        });
    setDiskFull(true);

    assertThatThrownBy(() -> publish(session, "refused"))
        .isInstanceOf(ResourceAllocationException.class);

    assertThat(nestedFailures).singleElement().isInstanceOf(ResourceAllocationException.class);
    assertThat(cutPower()).isEmpty();
  }

  /** A topic counts a message's memory after the call to its store and before the dispatch. */
  private void replacePolicyBeforeDispatch(SubscriptionRecoveryPolicy policy) throws Exception {
    Topic topic = (Topic) broker.getRegionBroker().getDestinationMap().get(TOPIC);
    topic.setMemoryUsage(
        new MemoryUsage(topic.getMemoryUsage(), "replacing") {
          @Override
          public void increaseUsage(long bytes) {
            topic.setSubscriptionRecoveryPolicy(policy);
            super.increaseUsage(bytes);
          }
        });
  }

  @Test
  void exactlyTheReceivedMessagesAreMarkedAsRedelivered() throws Exception {
    startOnSimulatedDisk();
    ActiveMQConnection connection = connect();
    int producers = concurrentSends();
    List<Session> senders = new ArrayList<>();
    for (int i = 0; i < producers; i++) {
      senders.add(session());
    }
    for (int round = 0; round < 3 * producers; round++) {
      Session first = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
      MessageConsumer subscriber = first.createDurableSubscriber(TOPIC, "s");
      stallSyncs();
      List<Future<Void>> sends =
          senders.stream().map(sender -> inBackground(sender, on -> publish(on, "price"))).toList();
      awaitSendersBlocked(producers);
      resumeSyncs();
      for (Future<Void> send : sends) {
        send.get(60, SECONDS);
      }
      List<String> received = new ArrayList<>();
      for (int i = 0; i <= round % producers; i++) {
        received.add(subscriber.receive(60_000).getJMSMessageID());
      }
      first.close();

      List<String> marked = new ArrayList<>();
      try (Session second = connection.createSession(Session.AUTO_ACKNOWLEDGE)) {
        subscriber = second.createDurableSubscriber(TOPIC, "s");
        for (int i = 0; i < producers; i++) {
          jakarta.jms.Message again = subscriber.receive(60_000);
          if (again.getJMSRedelivered()) {
            marked.add(again.getJMSMessageID());
          }
        }
      }
      assertThat(marked).isEqualTo(received);
    }
  }

  /** Each dispatch is far below the limit for a stuck one, but together they exceed it. */
  @Test
  void aLongWaitForEarlierSendsKeepsTheOrder() throws Exception {
    List<Long> startsAndEnds = new CopyOnWriteArrayList<>();
    SubscriptionRecoveryPolicy slow =
        new NoSubscriptionRecoveryPolicy() {
          @Override
          public boolean add(ConnectionContext context, MessageReference node) throws Exception {
            long number = node.getMessageId().getBrokerSequenceId();
            startsAndEnds.add(number);
            Thread.sleep(40);
            startsAndEnds.add(number);
            return true;
          }
        };
    policy(TOPIC).setSubscriptionRecoveryPolicy(slow);
    startOnSimulatedDisk();
    subscribe(Session.CLIENT_ACKNOWLEDGE);
    stallSyncs();
    List<Future<Void>> sends = new ArrayList<>();
    int producers = concurrentSends();
    for (int i = 0; i < producers; i++) {
      sends.add(inBackground(session(), session -> publish(session, "price")));
    }
    awaitSendersBlocked(producers);

    resumeSyncs();
    for (Future<Void> send : sends) {
      send.get(60, SECONDS);
    }

    assertThat(startsAndEnds).hasSize(2 * producers).isSorted();
  }

  @Test
  void aFailedDispatchDoesNotBlockTheTopic() throws Exception {
    AtomicBoolean first = new AtomicBoolean(true);
    SubscriptionRecoveryPolicy failsOnce =
        new NoSubscriptionRecoveryPolicy() {
          @Override
          public boolean add(ConnectionContext context, MessageReference node) {
            if (first.getAndSet(false)) {
              throw new IllegalStateException("broken policy");
            }
            return true;
          }
        };
    policy(TOPIC).setSubscriptionRecoveryPolicy(failsOnce);
    startOnSimulatedDisk();
    subscribe(Session.CLIENT_ACKNOWLEDGE);
    Session session = session();
    assertThatThrownBy(() -> publish(session, "first")).hasMessageContaining("broken policy");

    inBackground(session, on -> publish(on, "second")).get(60, SECONDS);

    assertThat(cutPower()).isEqualTo(Map.of("prices", 2L));
  }

  /** The small memory limit makes the subscription switch between its cache and the store. */
  @Test
  void eachProducersMessagesArriveOnceAndInOrder() throws Exception {
    PolicyEntry policy = policy(TOPIC);
    policy.setMemoryLimit(32 << 10);
    policy.setProducerFlowControl(false);
    policy.setDurableTopicPrefetch(5);
    startOnSimulatedDisk();
    MessageConsumer subscriber = subscribe(Session.AUTO_ACKNOWLEDGE);
    int each = 100;

    List<Future<Void>> sends = new ArrayList<>();
    for (int i = 0; i < PRODUCERS; i++) {
      String[] texts = new String[each];
      for (int number = 0; number < each; number++) {
        texts[number] = i + " " + number;
      }
      sends.add(inBackground(session(), session -> publish(session, texts)));
    }

    int[] next = new int[PRODUCERS];
    for (int i = 0; i < PRODUCERS * each; i++) {
      String[] parts = nextText(subscriber).split(" ", 2);
      assertThat(Integer.parseInt(parts[1])).isEqualTo(next[Integer.parseInt(parts[0])]++);
    }
    for (Future<Void> send : sends) {
      send.get(60, SECONDS);
    }
    Destination topic = broker.getDestination(TOPIC);
    until(() -> topic.getMessageStore().getMessageCount() == 0);
  }
}
