package io.levee.activemq.scheduler;

import static io.levee.BrokerSetups.setVirtual;
import static io.levee.Jms.nextText;
import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.FaultCase;
import io.levee.activemq.StoreQuota;
import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.RedeliveryPolicy;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.policy.RedeliveryPolicyMap;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.broker.scheduler.Job;
import org.apache.activemq.broker.util.RedeliveryPlugin;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** ActiveMQ's redelivery plug-in replaces a failed message by a job, and then by a dead letter. */
final class RedeliveryPluginTest extends FaultCase {

  enum Limit {
    DISK_RESERVE,
    STORE_USAGE,
    SCHEDULER_USAGE,
    QUOTA
  }

  private static final ActiveMQQueue DEAD_LETTERS = new ActiveMQQueue("ActiveMQ.DLQ");
  private static final ActiveMQTopic EVENTS = new ActiveMQTopic("VirtualTopic.events");
  private static final ActiveMQQueue BILLING = new ActiveMQQueue("Consumer.a.VirtualTopic.events");
  private static final ActiveMQQueue MAIL = new ActiveMQQueue("Consumer.b.VirtualTopic.events");

  private Connection connection;
  private Session session;

  @ParameterizedTest
  @EnumSource
  void noLimitStopsTheConsumerOrItsRetries(Limit limit) throws Exception {
    start();
    send("flaky", "poison", "good");
    stop();
    broker.setPersistenceAdapter(adapter);
    switch (limit) {
      case DISK_RESERVE -> adapter.setDiskReserve("" + directory.toFile().getUsableSpace() / 8 * 9);
      case STORE_USAGE -> broker.getSystemUsage().getStoreUsage().setLimit(1);
      case SCHEDULER_USAGE -> {
        broker.setSchedulerSupport(true);
        broker.getSystemUsage().getJobSchedulerUsage().setLimit(1);
      }
      case QUOTA -> {
        StoreQuota quota = new StoreQuota();
        quota.setQueue(">");
        quota.setLimit("1");
        adapter.setStoreQuotas(List.of(quota));
      }
    }
    startWithPlugin();
    MessageConsumer consumer = session.createConsumer(QUEUE);

    fail(consumer, "flaky");
    fail(consumer, "poison");
    List<String> rest = new ArrayList<>();
    while (rest.size() < 3) {
      rest.add(nextText(consumer));
      if (rest.getLast().equals("poison")) {
        session.rollback();
      } else {
        session.commit();
      }
    }

    assertThat(rest).containsExactlyInAnyOrder("good", "flaky", "poison");
    process(session.createConsumer(DEAD_LETTERS), "poison");
    await().until(() -> jobs().isEmpty());
    assertThat(stored(QUEUE)).isZero();
  }

  @Test
  void theConsumerGoesOnWhenNotEvenAJobFitsIntoTheReserve() throws Exception {
    start();
    send("flaky", "good");
    stop();
    adapter.setDiskReserve("" + directory.toFile().getUsableSpace() / 2 * 3);
    startWithPlugin();
    MessageConsumer consumer = session.createConsumer(QUEUE);

    fail(consumer, "flaky");

    process(consumer, "good");
    assertThat(jobs()).isEmpty();
    connection.close();
    stop();
    startWithPlugin();
    process(session.createConsumer(QUEUE), "flaky");
  }

  @Test
  void aMessageThatIsTooLargeForAJobBecomesADeadLetter() throws Exception {
    String large = "x".repeat(9 << 20);
    adapter.setMaxTransactionSize("8mb");
    startWithPlugin();
    send(large, "good");
    MessageConsumer consumer = session.createConsumer(QUEUE);

    fail(consumer, large);

    process(consumer, "good");
    process(session.createConsumer(DEAD_LETTERS), large);
  }

  /** The broker removes the original only after the plug-in has returned, and may die before. */
  @Test
  void theJobAndTheRemovalAreOneCommit() throws Exception {
    List<Integer> copies = Collections.synchronizedList(new ArrayList<>());
    CountDownLatch counted = new CountDownLatch(1);
    startWithPlugin(
        new BrokerPluginSupport() {
          @Override
          public boolean sendToDeadLetterQueue(
              ConnectionContext context, MessageReference message, Subscription by, Throwable why) {
            boolean sent = super.sendToDeadLetterQueue(context, message, by, why);
            try {
              copies.add(stored(QUEUE) + jobs().size());
            } catch (Exception e) {
              throw new IllegalStateException(e);
            } finally {
              counted.countDown();
            }
            return sent;
          }
        });
    broker.getJobSchedulerStore().getJobScheduler("JMS").stopDispatching();
    send("flaky");

    fail(session.createConsumer(QUEUE), "flaky");

    counted.await();
    assertThat(copies).containsExactly(1);
    await().until(() -> stored(QUEUE) == 0);
    assertThat(jobs()).hasSize(1);
    connection.close();
    stop();
    startWithPlugin();
    process(session.createConsumer(QUEUE), "flaky");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRetryReachesOnlyItsQueueOfAVirtualTopic(boolean copiesNameTheirQueue) throws Exception {
    VirtualTopic topic = new VirtualTopic();
    topic.setSetOriginalDestination(copiesNameTheirQueue);
    setVirtual(broker, topic);
    startWithPlugin();
    MessageConsumer billing = session.createConsumer(BILLING);
    MessageConsumer mail = session.createConsumer(MAIL);
    publish("flaky");
    process(mail, "flaky");

    fail(billing, "flaky");

    process(billing, "flaky");
    publish("later");
    process(mail, "later");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRetryReachesOnlyItsDurableSubscription(boolean otherIsBehind) throws Exception {
    startWithPlugin();
    MessageConsumer failing = session.createDurableSubscriber(EVENTS, "failing");
    MessageConsumer other = session.createDurableSubscriber(EVENTS, "other");
    MessageConsumer queue = session.createConsumer(MAIL);
    publish("flaky");
    process(queue, "flaky");
    if (!otherIsBehind) {
      process(other, "flaky");
    }

    fail(failing, "flaky");

    process(failing, "flaky");
    publish("later");
    process(queue, "later");
    if (otherIsBehind) {
      process(other, "flaky");
    }
    process(other, "later");
  }

  @Test
  void theRetryOfARemovedSubscriptionEnds() throws Exception {
    startWithPlugin();
    broker.getJobSchedulerStore().getJobScheduler("JMS").stopDispatching();
    MessageConsumer other = session.createDurableSubscriber(EVENTS, "other");
    try (MessageConsumer failing = session.createDurableSubscriber(EVENTS, "failing")) {
      publish("flaky");
      fail(failing, "flaky");
      await().until(() -> jobs().size() == 1);
    }
    session.unsubscribe("failing");

    broker.getJobSchedulerStore().getJobScheduler("JMS").startDispatching();

    await().until(() -> jobs().isEmpty());
    publish("later");
    process(other, "flaky");
    process(other, "later");
  }

  /** The plug-in retries once. The client gives a message up at its first failure. */
  private void startWithPlugin(BrokerPlugin... above) throws Exception {
    RedeliveryPolicy policy = new RedeliveryPolicy();
    policy.setMaximumRedeliveries(1);
    RedeliveryPolicyMap policies = new RedeliveryPolicyMap();
    policies.setDefaultEntry(policy);
    RedeliveryPlugin plugin = new RedeliveryPlugin();
    plugin.setRedeliveryPolicyMap(policies);
    List<BrokerPlugin> plugins = new ArrayList<>(List.of(plugin));
    plugins.addAll(List.of(above));
    broker.setSchedulerSupport(true);
    broker.setPlugins(plugins.toArray(BrokerPlugin[]::new));
    start();
    policy.setInitialRedeliveryDelay(1); // the start refuses less than a second

    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(address());
    factory.setClientID("worker");
    factory.getPrefetchPolicy().setAll(1);
    factory.getRedeliveryPolicy().setMaximumRedeliveries(0);
    factory.getRedeliveryPolicy().setPreDispatchCheck(false);
    connection = started(factory.createConnection());
    connections.add(connection);
    session = connection.createSession(Session.SESSION_TRANSACTED);
  }

  private void publish(String text) throws Exception {
    inSession(plain -> plain.createProducer(EVENTS).send(plain.createTextMessage(text)));
  }

  private void process(MessageConsumer consumer, String text) throws Exception {
    assertThat(nextText(consumer)).isEqualTo(text);
    session.commit();
  }

  private void fail(MessageConsumer consumer, String text) throws Exception {
    assertThat(nextText(consumer)).isEqualTo(text);
    session.rollback();
  }

  private List<Job> jobs() throws Exception {
    return broker.getJobSchedulerStore().getJobScheduler("JMS").getAllJobs();
  }
}
