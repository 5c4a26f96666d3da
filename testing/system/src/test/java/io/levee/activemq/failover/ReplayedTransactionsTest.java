package io.levee.activemq.failover;

import static io.levee.Branches.prepareBranch;
import static io.levee.Jms.receive;
import static io.levee.Jms.send;
import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.levee.Branches;
import io.levee.activemq.FailoverCase;
import io.levee.activemq.XaBrokerCase;
import io.levee.system.TestBroker.Store;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ServerSession;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.MutableBrokerFilter;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.TransactionInfo;
import org.apache.activemq.transport.ResponseCorrelator;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After a reconnect, a transaction commits unless it lost something. */
final class ReplayedTransactionsTest extends FailoverCase {

  private enum Content {
    NOTHING,
    PERSISTENT,
    NON_PERSISTENT,
    UNSUBSCRIBED_TOPIC,
    TEMPORARY,
    SCHEDULED,
    EXPIRED
  }

  private Connection client;
  private XASession session;
  private XAResource resource;
  private Xid xid;
  private int branches;

  private void startWithXaClient(Store store) throws Exception {
    start(store);
    connectXaClient();
  }

  private void connectXaClient() throws JMSException {
    client = connect(new ActiveMQXAConnectionFactory(url()));
    session = ((XAConnection) client).createXASession();
    resource = session.getXAResource();
  }

  private void begin() throws XAException {
    xid = Branches.xid(++branches);
    resource.start(xid, XAResource.TMNOFLAGS);
  }

  private void end() throws XAException {
    resource.end(xid, XAResource.TMSUCCESS);
  }

  private void commit() throws XAException {
    if (resource.prepare(xid) == XAResource.XA_OK) {
      resource.commit(xid, false);
    }
  }

  private void assertRolledBack() {
    assertThat(XaBrokerCase.codeOf(this::commit)).isEqualTo(XAException.XA_RBCOMMFAIL);
  }

  private static void fill(Session target, Content content) throws JMSException {
    MessageProducer producer = target.createProducer(null);
    Message message = target.createTextMessage(content.name());
    switch (content) {
      case NOTHING -> {}
      case PERSISTENT -> producer.send(A, message);
      case NON_PERSISTENT -> producer.send(A, message, DeliveryMode.NON_PERSISTENT, 4, 0);
      case UNSUBSCRIBED_TOPIC -> producer.send(TOPIC, message);
      case TEMPORARY -> producer.send(target.createTemporaryQueue(), message);
      case SCHEDULED -> {
        message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 1);
        producer.send(A, message);
      }
      case EXPIRED -> {
        producer.send(A, message, DeliveryMode.NON_PERSISTENT, 4, 1);
        until(((ActiveMQMessage) message)::isExpired); // so its replay is dropped
      }
    }
  }

  private void assertSendsArrived() throws JMSException {
    assertThat(receive(connect().createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(A), 3))
        .containsExactlyInAnyOrder("PERSISTENT", "NON_PERSISTENT", "SCHEDULED");
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void localSendsOfEveryKindCommitBesideABusyConsumer(Store store) throws Exception {
    start(store);
    put(B, "never acknowledged");
    client = connect();
    awaitPrefetched(client.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(B), 1);
    Session local = client.createSession(Session.SESSION_TRANSACTED);
    for (Content content : Content.values()) {
      fill(local, content);
      reconnect(client);
      local.commit();
    }
    assertSendsArrived();
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void xaTransactionsOfEveryKindCommitBesideAnIdleConsumer(Store store) throws Exception {
    startWithXaClient(store);
    session.createConsumer(B);
    for (Content content : Content.values()) {
      begin();
      fill(session, content);
      end();
      reconnect(client);
      commit();
    }
    assertSendsArrived();
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void anEmptyXaTransactionCommitsAfterARestartAndAfterAReconnect(Store store) throws Exception {
    startWithXaClient(store);
    session.createConsumer(A);
    session.createDurableSubscriber(TOPIC, "idle");
    begin();
    end();
    start(store);
    roundTrip(client);
    assertThat(resource.prepare(xid)).isEqualTo(XAResource.XA_RDONLY);

    reconnect(client);
    begin();
    end();
    assertThat(resource.prepare(xid)).isEqualTo(XAResource.XA_RDONLY);
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void aNonDurableSubscriberHasNoAcknowledgementsToLose(Store store) throws Exception {
    startWithXaClient(store);
    receiveInBranch(session.createConsumer(TOPIC), TOPIC);
    end();
    reconnect(client);
    assertThat(resource.prepare(xid)).isEqualTo(XAResource.XA_RDONLY);
  }

  @Test
  void aClosedProducerIsNoGapForTheBrokerThatSawIt() throws Exception {
    startWithXaClient(Store.LEVEE);
    session.createConsumer(A);
    begin();
    send(session, B, "first");
    roundTrip(client);
    reconnect(client);
    send(session, B, "second");
    roundTrip(client);
    reconnect(client);
    end();
    commit();
    assertThat(stored(B)).isEqualTo(2);
  }

  @Test
  void theAcknowledgementOfAConsumerThatIsClosedSinceCountsAsLost() throws Exception {
    startWithXaClient(Store.LEVEE);
    try (MessageConsumer consumer = session.createConsumer(A)) {
      receiveInBranch(consumer, A);
      send(session, B, "reply");
      end();
    }
    start(Store.LEVEE);
    roundTrip(client);
    assertRolledBack();
    assertThat(stored(A)).isEqualTo(1);
    assertThat(stored(B)).isZero();
  }

  @Test
  void aLocalTransactionThatAlsoSendsRollsBackIfItsAcknowledgementWasLostInARestart()
      throws Exception {
    start(Store.LEVEE);
    put(A, "first");
    client = connect(beforeCommit(this::restart));
    Session local = client.createSession(Session.SESSION_TRANSACTED);
    receive(local.createConsumer(A), 1);
    local.createProducer(B).send(local.createTextMessage("reply"));
    assertThatThrownBy(local::commit).isInstanceOf(TransactionRolledBackException.class);
    assertThat(stored(A)).isEqualTo(1);
    assertThat(stored(B)).isZero();
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void localSendsOfClosedProducersCommitAfterARestartBesideAnEmptyQueue(Store store)
      throws Exception {
    start(store);
    client = connect();
    Session local = client.createSession(Session.SESSION_TRANSACTED);
    local.createConsumer(A);
    send(local, B, "first");
    send(local, B, "second");
    start(store);
    roundTrip(client);
    local.commit();
    assertThat(stored(B)).isEqualTo(2);
  }

  @Test
  void aClosedProducerAndAnEmptyQueueDoNotHideALostAcknowledgement() throws Exception {
    start(Store.LEVEE);
    put(A, "order");
    // The purge stands for another consumer, which takes the order between the two restarts.
    client =
        connect(
            beforeCommit(() -> {
              restart();
              ((Queue) broker.getDestination(A)).purge();
              restart();
            }));
    Session local = client.createSession(Session.SESSION_TRANSACTED);
    receive(local.createConsumer(A), 1);
    send(local, B, "reply");
    assertThatThrownBy(local::commit)
        .isInstanceOf(TransactionRolledBackException.class)
        .hasMessageContaining(TransactionPart.LOST);
    assertThat(stored(B)).isZero();
  }

  /** The close then has a higher number than the commit, and does not explain the gap. */
  @Test
  void aProducerCloseThatOvertakesTheCommitDoesNotHideALostAcknowledgement() throws Exception {
    start(Store.LEVEE);
    put(A, "order");
    AtomicReference<MessageProducer> producer = new AtomicReference<>();
    client =
        connect(
            beforeCommit(() -> {
              producer.get().close();
              restart();
            }));
    Session local = client.createSession(Session.SESSION_TRANSACTED);
    producer.set(local.createProducer(B));
    receive(local.createConsumer(A), 1);
    producer.get().send(local.createTextMessage("reply"));
    assertThatThrownBy(local::commit)
        .isInstanceOf(TransactionRolledBackException.class)
        .hasMessageContaining(TransactionPart.LOST);
    assertThat(stored(B)).isZero();
  }

  /**
   * The client has then sent its acknowledgement, checked for a failover and numbered the commit.
   */
  private ActiveMQConnectionFactory beforeCommit(Executable outage) {
    return new ActiveMQConnectionFactory(url()) {
      @Override
      protected Transport createTransport() throws JMSException {
        Transport numbered = ((ResponseCorrelator) super.createTransport()).getNext();
        return new ResponseCorrelator(
            new TransportFilter(numbered) {
              @Override
              public void oneway(Object command) throws IOException {
                if (command instanceof TransactionInfo info
                    && info.getType() == TransactionInfo.COMMIT_ONE_PHASE) {
                  assertDoesNotThrow(outage);
                }
                super.oneway(command);
              }
            });
      }
    };
  }

  private void restart() throws Exception {
    start(Store.LEVEE);
    roundTrip(client);
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void theRetryOfAnInterruptedReceiveCommitsInSmallerBatches(Store store) throws Exception {
    start(store);
    client = connect();
    Session local = client.createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = local.createConsumer(A);
    interruptAfterThree(local, consumer, A);
    assertThat(receive(consumer, 2)).containsExactly("1", "2");
    local.commit();
    assertThat(stored(A)).isEqualTo(2);
    assertThat(receive(consumer, 2)).containsExactly("3", "4");
    local.commit();
    assertThat(stored(A)).isZero();
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void theRetryOfANonDurableSubscriberCommits(Store store) throws Exception {
    start(store);
    client = connect();
    Session local = client.createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = local.createConsumer(TOPIC);
    interruptAfterThree(local, consumer, TOPIC);
    put(TOPIC, "5");
    assertThat(receive(consumer, 2)).containsExactly("4", "5");
    send(local, B, "reply");
    local.commit();
    assertThat(stored(B)).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void theEmptyTransactionOfAVirtualTopicDoesNotFailASend(Store store) throws Exception {
    virtualTopic.setTransactedSend(true);
    virtualTopic.setSelectorAware(true);
    start(store);
    client = connect();
    Session plain = client.createSession(Session.AUTO_ACKNOWLEDGE);
    plain.createConsumer(plain.createQueue("Consumer.a.VirtualTopic.t"), "wanted = true");
    plain.createConsumer(plain.createQueue("Consumer.b.VirtualTopic.t"), "wanted = true");
    Destination topic = plain.createTopic("VirtualTopic.t");
    MessageConsumer subscriber = plain.createConsumer(topic);
    start(store);
    roundTrip(client);
    send(plain, topic, "for no queue");
    assertThat(receive(subscriber, 1)).containsExactly("for no queue");
  }

  private void interruptAfterThree(Session local, MessageConsumer consumer, Destination source)
      throws Exception {
    for (String text : List.of("1", "2", "3")) {
      put(source, text);
    }
    receive(consumer, 3);
    reconnect(client);
    put(source, "4");
    awaitPrefetched(consumer, 1);
    local.rollback();
  }

  private void receiveInBranch(MessageConsumer consumer, Destination source) throws Exception {
    put(source, "first");
    begin();
    assertThat(receive(consumer, 1)).containsExactly("first");
  }

  @Test
  void lostAcknowledgementsRollBackTheSendsTooAfterAnyNumberOfReconnects() throws Exception {
    startWithXaClient(Store.LEVEE);
    receiveInBranch(session.createConsumer(A), A);
    send(session, B, "reply");
    end();
    reconnect(client);
    reconnect(client);
    assertRolledBack();
    assertThat(stored(A)).isEqualTo(1);
    assertThat(stored(B)).isZero();
  }

  @Test
  void aQueueAcknowledgementLostInARestartRollsBack() throws Exception {
    startWithXaClient(Store.LEVEE);
    receiveInBranch(session.createConsumer(A), A);
    end();
    start(Store.LEVEE);
    roundTrip(client);
    reconnect(client);
    assertRolledBack();
    assertThat(stored(A)).isEqualTo(1);
  }

  @Test
  void aNewLeaderRollsBackTheSendsOfABranchWhoseAcknowledgementItNeverSaw() throws Exception {
    startReplicated();
    connectXaClient();
    receiveInBranch(session.createConsumer(A), A);
    send(session, B, "reply");
    end();
    startReplicated();
    roundTrip(client);
    assertRolledBack();
    assertThat(stored(A)).isEqualTo(1);
    assertThat(stored(B)).isZero();
  }

  @Test
  void aNewLeaderConfirmsTheReplayOfACompletedCommitOnly() throws Exception {
    startReplicated();
    connectXaClient();
    begin();
    send(session, B, "once");
    end();
    resource.prepare(xid);
    commitOnAnotherConnection(xid); // for the client, as if the reply had been lost
    startReplicated();
    roundTrip(client);
    resource.commit(xid, false);
    assertThat(stored(B)).isEqualTo(1);
    assertThat(XaBrokerCase.codeOf(() -> resource.commit(Branches.xid(99), false)))
        .isEqualTo(XAException.XAER_NOTA);
  }

  @Test
  void aNewLeaderConfirmsTheReplayOfACompletedRollback() throws Exception {
    startReplicated();
    connectXaClient();
    MessageConsumer consumer = session.createConsumer(A);
    receiveInBranch(consumer, A);
    end();
    resource.prepare(xid);
    try (XAConnection other = (XAConnection) connect(new ActiveMQXAConnectionFactory(url()))) {
      other.createXASession().getXAResource().rollback(xid);
    }
    startReplicated();
    roundTrip(client);
    resource.rollback(xid);
    assertThat(stored(A)).isEqualTo(1);
  }

  @Test
  void aBranchDoesNotAcknowledgeTheMessagesOfAnAbandonedOne() throws Exception {
    startReplicated();
    connectXaClient();
    MessageConsumer consumer = session.createConsumer(A);
    receiveInBranch(consumer, A);
    end();
    startReplicated();
    put(A, "second");
    begin(); // as after a prepare that failed in the client
    assertThat(receive(consumer, 2)).containsExactly("first", "second");
    assertThatThrownBy(this::end).isInstanceOf(XAException.class);
    resource.rollback(xid);
    assertThat(stored(A)).isEqualTo(2);

    begin();
    assertThat(receive(consumer, 2)).containsExactlyInAnyOrder("first", "second");
    end();
    commit();
    assertThat(stored(A)).isZero();
  }

  private void commitOnAnotherConnection(Xid branch) throws Exception {
    try (XAConnection other = (XAConnection) connect(new ActiveMQXAConnectionFactory(url()))) {
      other.createXASession().getXAResource().commit(branch, false);
    }
  }

  /** The client replays its branches in the order of a hash map, so the XIDs are swapped. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void theReplayedPrepareOfOneSessionDoesNotHideTheLossOfAnother(int order) throws Exception {
    startWithXaClient(Store.LEVEE);
    XASession sender = ((XAConnection) client).createXASession();
    branches = order;
    Xid sent = Branches.xid(2 - order);
    prepareBranch(sender.getXAResource(), sent, () -> send(sender, B, "first"));
    commitOnAnotherConnection(sent);
    receiveInBranch(session.createConsumer(A), A);
    end();
    start(Store.LEVEE);
    roundTrip(client);
    assertRolledBack();
    assertThat(stored(A)).isEqualTo(1);
  }

  @Test
  void aDurableAcknowledgementLostInARestartRollsBack() throws Exception {
    startWithXaClient(Store.LEVEE);
    receiveInBranch(session.createDurableSubscriber(TOPIC, "durable"), TOPIC);
    end();
    start(Store.LEVEE);
    roundTrip(client);
    assertRolledBack();
  }

  @Test
  void aConnectionConsumersLostAcknowledgementRollsBack() throws Exception {
    startWithXaClient(Store.LEVEE);
    put(A, "first");
    awaitWork(session);
    begin();
    session.run();
    end();
    reconnect(client);
    assertRolledBack();
    assertThat(stored(A)).isEqualTo(1);
  }

  /** A connection that is stopping still reads commands, but does not run them. */
  @Test
  void anAcknowledgementThatArrivedButWasNotRunCountsAsLost() throws Exception {
    startWithXaClient(Store.LEVEE);
    put(A, "order");
    awaitWork(session);
    MutableBrokerFilter top = (MutableBrokerFilter) broker.getBroker();
    top.setNext(
        new BrokerFilter(top.getNext()) {
          @Override
          public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) {}
        });
    begin();
    session.run();
    send(session, B, "reply");
    end();
    reconnect(client);
    assertRolledBack();
    assertThat(stored(A)).isEqualTo(1);
    assertThat(stored(B)).isZero();
  }

  /** Waits until a connection consumer has given {@code target} a message of queue A to run. */
  private void awaitWork(Session target) throws JMSException {
    CountDownLatch dispatched = new CountDownLatch(1);
    ServerSession worker =
        new ServerSession() {
          @Override
          public Session getSession() {
            return target;
          }

          @Override
          public void start() {
            dispatched.countDown();
          }
        };
    target.setMessageListener(message -> {});
    client.createConnectionConsumer(A, null, () -> worker, 1);
    until(() -> dispatched.getCount() == 0);
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void anEmptyXaTransactionCommitsBesidePrefetchedMessages(Store store) throws Exception {
    startWithXaClient(store);
    put(A, "first");
    awaitPrefetched(session.createConsumer(A), 1);
    reconnect(client);
    begin();
    end();
    assertThat(resource.prepare(xid)).isEqualTo(XAResource.XA_RDONLY);
  }

  @Test
  void aReplayedPreparedBranchPublishesEachMessageOnce() throws Exception {
    startWithXaClient(Store.LEVEE);
    MessageConsumer subscriber =
        connect().createSession(Session.AUTO_ACKNOWLEDGE).createDurableSubscriber(TOPIC, "durable");
    begin();
    send(session, TOPIC, "1");
    send(session, TOPIC, "2");
    end();
    resource.prepare(xid);
    reconnect(client);
    commit(); // prepares again, like a client whose answer was lost
    assertThat(receive(subscriber, 2)).containsExactly("1", "2");
    assertThat(broker.getDestination(TOPIC).getDestinationStatistics().getEnqueues().getCount())
        .isEqualTo(2);
  }
}
