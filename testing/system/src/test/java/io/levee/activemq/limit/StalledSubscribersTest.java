package io.levee.activemq.limit;

import static io.levee.Jms.nextMessage;
import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.TopicLogPlugin;
import io.levee.activemq.TopicLogPolicy;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.RedeliveryPolicy;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.policy.RedeliveryPolicyMap;
import org.apache.activemq.broker.util.RedeliveryPlugin;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.transport.DefaultTransportListener;
import org.apache.activemq.usage.MemoryUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Durable subscribers that stop consuming. Each message is 1 % of the memory. */
final class StalledSubscribersTest extends MemoryCase {

  private static final int BACKLOG = 40;
  private static final ActiveMQTopic HEALTHY = new ActiveMQTopic("healthy");

  private final List<ActiveMQTopic> topics =
      IntStream.range(0, 5).mapToObj(i -> new ActiveMQTopic("stalled" + i)).toList();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void othersGoOnAndTheStalledGetEverythingWhenTheyResume(boolean embedded) throws Exception {
    startBroker();
    List<MessageConsumer> stalled = subscribe(embedded ? embedded("stalled") : connect("stalled"));

    publishBacklogs();

    assertBatchArrives(connect("healthy"), 150);
    for (MessageConsumer consumer : stalled) {
      expect(consumer, 0, BACKLOG);
    }
    assertNothingIsLeft();
  }

  @Test
  void moreStalledSubscribersThanMessagesFitLeaveRoom() throws Exception {
    startBroker();
    Session stalled = embedded("stalled").createSession();
    for (int i = 0; i < 105; i++) {
      ActiveMQTopic topic = new ActiveMQTopic("stalled" + i);
      stalled.createDurableSubscriber(topic, "s" + i);
      publish(topic, 0, 1);
    }

    assertBatchArrives(connect("healthy"), 20);
  }

  @Test
  void aSubscriberThatKeepsItsMessagesGetsItsBatch() throws Exception {
    startBroker();
    subscribe(connect("stalled"));
    publishBacklogs();

    assertBatchArrives(embedded("healthy"), 25);
  }

  @Test
  void socketsThatAreNotReadLeaveRoom() throws Exception {
    CountDownLatch reading = new CountDownLatch(1);
    broker.addConnector("tcp://127.0.0.1:0?transport.socketBufferSize=32768").setName("narrow");
    startBroker();
    List<MessageConsumer> stalled = new ArrayList<>();
    try {
      for (ActiveMQTopic topic : topics) {
        ActiveMQConnectionFactory factory =
            new ActiveMQConnectionFactory(
                broker.getTransportConnectorByName("narrow").getConnectUri()
                    + "?socketBufferSize=32768");
        factory.setClientID(topic.getTopicName());
        ActiveMQConnection connection = open(factory);
        stalled.add(connection.createSession().createDurableSubscriber(topic, "s"));
        stopReading(connection, reading);
      }

      publishBacklogs();

      assertThat(subscription(topics.getLast()).getDispatchedQueueSize()).isLessThan(BACKLOG);
      assertBatchArrives(connect("healthy"), 150);
    } finally {
      reading.countDown();
    }
    for (MessageConsumer consumer : stalled) {
      expect(consumer, 0, BACKLOG);
    }
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theNextSubscriberGetsWhatAStalledOneHeld(boolean keepActive) throws Exception {
    broker.setKeepDurableSubsActive(keepActive);
    startBroker();
    Connection first = connect("stalled");
    Session session = first.createSession(Session.CLIENT_ACKNOWLEDGE);
    for (ActiveMQTopic topic : topics) {
      session.createDurableSubscriber(topic, topic.getTopicName()).setMessageListener(_ -> {});
    }
    publishBacklogs();
    for (ActiveMQTopic topic : topics) {
      until(() -> subscription(topic).getDispatchedQueueSize() == BACKLOG);
    }
    first.close();

    List<MessageConsumer> next = subscribe(connect("stalled"));

    for (MessageConsumer consumer : next) {
      BytesMessage head = (BytesMessage) nextMessage(consumer);
      assertThat(head.getBodyLength()).isEqualTo(BODY_BYTES + Integer.BYTES);
      assertThat(head.getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
      expect(consumer, 1, BACKLOG);
    }
    assertNothingIsLeft();
    for (ActiveMQTopic topic : topics) {
      assertThat(subscription(topic).getPendingQueueSize()).isZero();
      until(() -> subscription(topic).getInFlightMessageSize() == 0);
    }
  }

  @Test
  void aRejectedMessageReachesTheDeadLetterQueueWithItsBody() throws Exception {
    startBroker();
    ActiveMQConnection connection = (ActiveMQConnection) connect("rejecting");
    connection.getRedeliveryPolicy().setMaximumRedeliveries(0);
    Session session = connection.createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = session.createDurableSubscriber(HEALTHY, "s");
    publish(HEALTHY, 0, 95);
    expect(consumer, 0, 95);
    assertThat(memoryPercent()).isLessThan(90);

    session.rollback();

    assertDelivers(DEAD_LETTERS, 0, 95);
    assertNothingIsLeft();
  }

  @Test
  void theRedeliveryPluginCountsTheRetriesOfAnUnloadedMessage() throws Exception {
    RedeliveryPolicy once = new RedeliveryPolicy();
    once.setMaximumRedeliveries(1);
    RedeliveryPlugin plugin = new RedeliveryPlugin();
    plugin.setRedeliveryPolicyMap(new RedeliveryPolicyMap());
    plugin.getRedeliveryPolicyMap().setDefaultEntry(once);
    broker.setPersistenceAdapter(adapter); // or the broker makes its own store for the jobs
    broker.setSchedulerSupport(true);
    broker.setPlugins(new BrokerPlugin[] {plugin});
    startBroker();
    once.setInitialRedeliveryDelay(1); // the start refuses less than a second
    ActiveMQConnection connection = (ActiveMQConnection) connect("rejecting");
    connection.getRedeliveryPolicy().setMaximumRedeliveries(0);
    Session session = connection.createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = session.createDurableSubscriber(HEALTHY, "s");
    publishOne(0);
    expect(consumer, 0, 1);
    session.rollback();
    expect(consumer, 0, 1);
    unloadAll();

    session.rollback();

    assertDelivers(DEAD_LETTERS, 0, 1);
  }

  @Test
  void anUnloadedMessageThatExpiresTwiceHasOneDeadLetter() throws Exception {
    broker.setEnableMessageExpirationOnActiveDurableSubs(true);
    startBroker();
    MessageConsumer consumer =
        connect("late").createSession().createDurableSubscriber(HEALTHY, "s");
    publishOne(1_500);
    unloadAll();
    until(() -> broker.getDestination(HEALTHY).browse().length == 0); // a browse expires messages

    assertThat(consumer.receiveNoWait()).isNull();

    until(() -> subscription(HEALTHY).getDispatchedQueueSize() == 0);
    assertDelivers(DEAD_LETTERS, 0, 1);
    assertNothingIsLeft();
  }

  private void publishOne(long timeToLive) throws Exception {
    send(HEALTHY, 0, timeToLive);
    sender.commit();
    until(() -> subscription(HEALTHY).getInFlightMessageSize() > 0);
  }

  private void unloadAll() throws Exception {
    MemoryUsage topic = broker.getDestination(HEALTHY).getMemoryUsage();
    occupy(MemoryBudget.SWEEP);
    until(() -> topic.getUsage() == 0);
    occupy(-MemoryBudget.SWEEP);
  }

  @Test
  void aLargeMessageDoesNotLeapFromBelowTheMarkToTheLimit() throws Exception {
    startBroker();
    embedded("stalled").createSession().createDurableSubscriber(topics.getFirst(), "s");
    publish(topics.getFirst(), 0, 65);
    BytesMessage large = sender.createBytesMessage();
    large.writeBytes(new byte[MEMORY_BYTES * 2 / 5]);
    Session late = embedded("late").createSession();
    late.createDurableSubscriber(topics.getLast(), "s").close();
    sender.createProducer(topics.getLast()).send(large);
    sender.commit();

    MessageConsumer consumer = late.createDurableSubscriber(topics.getLast(), "s");

    until(() -> subscription(topics.getLast()).getDispatchedQueueSize() == 1);
    assertFlows();
    assertThat(((BytesMessage) nextMessage(consumer)).getBodyLength())
        .isEqualTo(MEMORY_BYTES * 2 / 5);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBranchEndsAfterItsSubscriberHasLeft(boolean commit) throws Exception {
    startBroker();
    ActiveMQXAConnectionFactory factory = new ActiveMQXAConnectionFactory(address());
    factory.setClientID("xa");
    XAConnection connection = (XAConnection) open(factory);
    XASession session = connection.createXASession();
    XATransactionId xid = new XATransactionId();
    xid.setGlobalTransactionId(new byte[] {1});
    xid.setBranchQualifier(new byte[] {1});
    MessageConsumer consumer = session.createDurableSubscriber(HEALTHY, "s");
    publish(HEALTHY, 0, 95);
    until(() -> subscription(HEALTHY).getDispatchedQueueSize() == 95);
    session.getXAResource().start(xid, XAResource.TMNOFLAGS);
    expect(consumer, 0, 10);
    session.getXAResource().end(xid, XAResource.TMSUCCESS);
    session.getXAResource().prepare(xid);
    connection.close();

    XAResource manager = ((XAConnection) open(factory)).createXASession().getXAResource();
    if (commit) {
      manager.commit(xid, false);
    } else {
      manager.rollback(xid);
    }

    disconnect();
    expect(
        connect("xa").createSession().createDurableSubscriber(HEALTHY, "s"), commit ? 10 : 0, 95);
    assertNothingIsLeft();
    assertThat(subscription(HEALTHY).getPendingQueueSize()).isZero();
  }

  @Test
  void stalledReplaysOfLogTopicsHoldNoMemory() throws Exception {
    TopicLogPolicy all = new TopicLogPolicy();
    all.setTopic(">");
    TopicLogPlugin plugin = new TopicLogPlugin();
    plugin.setPolicies(List.of(all));
    broker.setPlugins(new BrokerPlugin[] {plugin});
    startBroker();
    publishBacklogs();
    Session stalled = connect("stalled").createSession(Session.CLIENT_ACKNOWLEDGE);

    for (ActiveMQTopic topic : topics) {
      expect(stalled.createConsumer(topic, "levee_from = 'beginning'"), 0, BACKLOG);
    }

    assertThat(memoryPercent()).isZero();
  }

  private Connection embedded(String name) throws JMSException {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(broker.getVmConnectorURI());
    factory.setClientID(name);
    return open(factory);
  }

  private List<MessageConsumer> subscribe(Connection connection) throws JMSException {
    List<MessageConsumer> consumers = new ArrayList<>();
    for (ActiveMQTopic topic : topics) {
      consumers.add(
          connection.createSession().createDurableSubscriber(topic, topic.getTopicName()));
    }
    return consumers;
  }

  /** Blocks the thread that reads the connection's socket. */
  private static void stopReading(ActiveMQConnection connection, CountDownLatch until) {
    connection
        .getTransport()
        .setTransportListener(
            new DefaultTransportListener() {
              @Override
              public void onCommand(Object command) {
                try {
                  until.await();
                } catch (InterruptedException e) {
                  throw new AssertionError(e);
                }
                connection.onCommand(command);
              }
            });
  }

  private void publishBacklogs() throws JMSException {
    for (ActiveMQTopic topic : topics) {
      publish(topic, 0, BACKLOG);
    }
  }

  private void assertBatchArrives(Connection connection, int count) throws JMSException {
    Session session = connection.createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = session.createDurableSubscriber(HEALTHY, "s");
    for (int number = 0; number < count; number += 5) {
      publish(HEALTHY, number, number + 5);
      expect(consumer, number, number + 5);
    }
    session.commit();
  }

  private DurableTopicSubscription subscription(ActiveMQTopic name) throws Exception {
    return ((Topic) broker.getDestination(name)).getDurableTopicSubs().values().iterator().next();
  }
}
