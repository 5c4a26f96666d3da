package io.levee.activemq.destination;

import static io.levee.BrokerSetups.policyOf;
import static io.levee.Jms.nextText;
import static io.levee.Jms.started;
import static io.levee.Tasks.inBackground;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.FaultCase;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.SimpleDispatchPolicy;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A durable subscription gets each message once, from its cursor's cache or from the store. */
final class SubscriptionPagingTest extends FaultCase {

  private static final ActiveMQTopic TOPIC = new ActiveMQTopic("events");
  private static final String DELAYED = "delayed";
  private static final String URGENT = "urgent";

  private final CountDownLatch stored = new CountDownLatch(1);
  private final CountDownLatch dispatch = new CountDownLatch(1);

  /**
   * In transactions, because before ActiveMQ 6.3 a plain send locks the topic until its dispatch.
   */
  @Test
  void noLaterMessageIsSkipped() throws Exception {
    restartWith("backlog");
    try (Connection connection = connect("subscriber")) {
      MessageConsumer consumer = subscribe(connection);
      Future<Void> delayed = publishDelayed(Session.SESSION_TRANSACTED);
      expect(consumer, "backlog", DELAYED);

      publish(Session.SESSION_TRANSACTED, "first");
      finish(delayed);
      publish(Session.SESSION_TRANSACTED, "second");

      expect(consumer, "first", "second");
      assertThat(duplicates()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.SESSION_TRANSACTED})
  void aSubscriberThatConnectsMeanwhileGetsEachMessageOnce(int mode) throws Exception {
    restartWith();
    publish(mode, "cached");
    Future<Void> delayed = publishDelayed(mode);
    try (Connection connection = connect("subscriber")) {
      MessageConsumer consumer = subscribe(connection);
      expect(consumer, "cached", DELAYED);

      finish(delayed);
      publish(mode, "last");

      expect(consumer, "last");
      assertThat(duplicates()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.SESSION_TRANSACTED})
  void theCacheIsUsedAgainAfterTheDispatch(int mode) throws Exception {
    restartWith("backlog");
    try (Connection connection = connect("subscriber")) {
      MessageConsumer consumer = subscribe(connection);
      Future<Void> delayed = publishDelayed(mode);
      expect(consumer, "backlog", DELAYED);
      finish(delayed);
      long before = topic().getMemoryUsage().getUsage();

      publish(mode, "cached");

      assertThat(topic().getMemoryUsage().getUsage()).isGreaterThan(before);
      expect(consumer, "cached");
    }
  }

  /** The cursor never counts that message, so it counts again, and then pages with its cache on. */
  @Test
  void aMessageThatExpiredAtItsCommitDoublesNoLaterOne() throws Exception {
    restartWith("backlog");
    try (Connection connection = connect("subscriber")) {
      MessageConsumer consumer = subscribe(connection);
      publishExpiredAtCommit();
      System.gc(); // until then it counts as a message that awaits its dispatch
      expect(consumer, "backlog");
      publish(Session.AUTO_ACKNOWLEDGE, "cached");
      expect(consumer, "cached");

      Future<Void> delayed = publishDelayed(Session.SESSION_TRANSACTED);
      Message early = consumer.receive(500);
      finish(delayed);
      publish(Session.AUTO_ACKNOWLEDGE, "last");

      expect(consumer, early == null ? new String[] {DELAYED, "last"} : new String[] {"last"});
      assertThat(duplicates()).isZero();
    }
  }

  /** The disconnect removes the message from the audit that would stop its second copy. */
  @Test
  void anUrgentMessageIsNotDoubledByADisconnectBeforeItsDispatch() throws Exception {
    delayingPolicy().setPrioritizedMessages(true);
    startWith("first", "second"); // a subscription from before a restart dispatches nothing at once
    subscription().getPending().clear(); // so that it pages
    Future<Void> delayed = publishDelayed(Session.SESSION_TRANSACTED);
    try (Connection connection = connect("subscriber")) {
      expect(subscribe(connection), DELAYED);
    }
    finish(delayed);

    try (Connection connection = connect("subscriber")) {
      MessageConsumer consumer = subscribe(connection);
      expect(consumer, DELAYED, "first");
      publish(Session.AUTO_ACKNOWLEDGE, URGENT);

      expect(consumer, URGENT, "second");
      assertThat(consumer.receiveNoWait()).isNull();
      assertThat(duplicates()).isZero();
    }
  }

  @Test
  void aResendDoesNotAcknowledgeItsOriginal() throws Exception {
    restartWith();
    try (Connection connection = connect("producer")) {
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      ActiveMQTextMessage message = (ActiveMQTextMessage) session.createTextMessage("resent");
      session.createProducer(TOPIC).send(message);
      message.setProducerId(message.getMessageId().getProducerId());
      ((ActiveMQConnection) connection).syncSendPacket(message);
    }
    assertThat(duplicates()).isEqualTo(1);
    stop();
    start();

    try (Connection connection = connect("subscriber")) {
      expect(subscribe(connection), "resent");
    }
  }

  @Test
  void pagingWorksAfterAResetOfAnEmptyCursor() throws Exception {
    restartWith();
    try (Connection connection = connect("subscriber")) {
      MessageConsumer consumer = subscribe(connection);
      subscription().getPending().clear(); // as the completion of a recovered XA branch does
      assertThat(consumer.receiveNoWait()).isNull();
      subscription().getPending().setUseCache(false);

      publish(Session.AUTO_ACKNOWLEDGE, "stored");

      expect(consumer, "stored");
    }
  }

  @AfterEach
  void releaseTheDispatch() {
    dispatch.countDown();
  }

  private void restartWith(String... backlog) throws Exception {
    startWith(backlog);
    stop();
    delayingPolicy();
    start();
  }

  private void startWith(String... backlog) throws Exception {
    start();
    try (Connection connection = connect("subscriber")) {
      subscribe(connection);
    }
    for (String text : backlog) {
      publish(Session.AUTO_ACKNOWLEDGE, text);
    }
  }

  private PolicyEntry delayingPolicy() {
    PolicyEntry policy = policyOf(broker, TOPIC);
    policy.setDispatchPolicy(new DelayingPolicy());
    return policy;
  }

  private Connection connect(String clientId) throws JMSException {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(address());
    factory.setClientID(clientId);
    factory.setWatchTopicAdvisories(false);
    factory.getPrefetchPolicy().setAll(0); // the broker pages in only when the test receives
    return started(factory.createConnection());
  }

  private static MessageConsumer subscribe(Connection connection) throws JMSException {
    return connection.createSession(Session.CLIENT_ACKNOWLEDGE).createDurableSubscriber(TOPIC, "s");
  }

  private Void publish(int mode, String text) throws JMSException {
    try (Connection connection = connect(text)) {
      Session session = connection.createSession(mode);
      TextMessage message = session.createTextMessage(text);
      message.setJMSType(text);
      int priority = text.equals(DELAYED) || text.equals(URGENT) ? 9 : 4;
      session.createProducer(TOPIC).send(message, DeliveryMode.PERSISTENT, priority, 0);
      if (session.getTransacted()) {
        session.commit();
      }
    }
    return null;
  }

  private void publishExpiredAtCommit() throws JMSException, InterruptedException {
    try (Connection connection = connect("producer")) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      TextMessage message = session.createTextMessage("expired");
      session.createProducer(TOPIC).send(message, DeliveryMode.PERSISTENT, 4, 500);
      while (System.currentTimeMillis() <= message.getJMSExpiration()) {
        Thread.sleep(20);
      }
      session.commit();
    }
  }

  /** Returns once the message is stored. */
  private Future<Void> publishDelayed(int mode) throws InterruptedException {
    Future<Void> send = inBackground(() -> publish(mode, DELAYED));
    assertThat(stored.await(60, SECONDS)).isTrue();
    return send;
  }

  private void finish(Future<Void> delayed) throws Exception {
    dispatch.countDown();
    delayed.get(60, SECONDS);
  }

  private static void expect(MessageConsumer consumer, String... texts) throws JMSException {
    for (String text : texts) {
      assertThat(nextText(consumer)).isEqualTo(text);
    }
  }

  private Destination topic() {
    return broker.getRegionBroker().getDestinationMap().get(TOPIC);
  }

  private DurableTopicSubscription subscription() {
    return (DurableTopicSubscription) topic().getConsumers().get(0);
  }

  private long duplicates() {
    return topic().getDestinationStatistics().getDuplicateFromStore().getCount();
  }

  private final class DelayingPolicy extends SimpleDispatchPolicy {
    @Override
    public boolean dispatch(
        MessageReference node, MessageEvaluationContext context, List<Subscription> consumers)
        throws Exception {
      if (DELAYED.equals(node.getMessage().getType())) {
        stored.countDown();
        assertThat(dispatch.await(60, SECONDS)).isTrue();
      }
      return super.dispatch(node, context, consumers);
    }
  }
}
