package io.levee.activemq.failover;

import static io.levee.Branches.xid;
import static io.levee.Jms.receive;
import static io.levee.Tasks.until;
import static io.levee.activemq.XaBrokerCase.codeOf;
import static javax.transaction.xa.XAException.XA_RBCOMMFAIL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.FailoverCase;
import io.levee.system.TestBroker.Store;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.command.ConsumerControl;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.transport.DefaultTransportListener;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A branch is refused for a consumer's silence only if another branch was abandoned before it. */
final class SilentConsumersTest extends FailoverCase {

  private RuleClock clock;
  private XaClient client;
  private XAResource sibling;
  private int branch = 100;

  @BeforeEach
  void startBroker() throws Exception {
    start(Store.LEVEE);
    clock = new RuleClock(broker);
    client = new XaClient(this, url());
    sibling = client.connection.createXASession().getXAResource();
    put(A, "order");
  }

  /** Returns the vote or the error code for an empty branch of another session. */
  private int emptyBranch() throws XAException {
    sibling.start(xid(++branch), XAResource.TMNOFLAGS);
    sibling.end(xid(branch), XAResource.TMSUCCESS);
    try {
      return sibling.prepare(xid(branch));
    } catch (XAException e) {
      return e.errorCode;
    }
  }

  private MessageConsumer interruptAReceive() throws Exception {
    MessageConsumer orders = client.session.createConsumer(A);
    client.begin(1);
    receive(orders, 1);
    reconnect(client.connection);
    awaitPrefetched(orders, 1);
    return orders;
  }

  @Test
  void otherSessionsCommitWhileAnInterruptedHandlerIsStillWorking() throws Exception {
    interruptAReceive();
    for (int minutes = 0; minutes < 3; minutes++) {
      assertThat(emptyBranch()).isEqualTo(XAResource.XA_RDONLY);
      clock.advance(Duration.ofMinutes(1));
    }
  }

  @Test
  void aBranchCommitsWhileOneThatEndedAfterItsBeginAwaitsTheRollback() throws Exception {
    interruptAReceive();
    sibling.start(xid(2), XAResource.TMNOFLAGS);
    assertThatThrownBy(() -> client.end(1)).isInstanceOf(XAException.class);
    sibling.end(xid(2), XAResource.TMSUCCESS);
    assertThat(sibling.prepare(xid(2))).isEqualTo(XAResource.XA_RDONLY);
  }

  /** The client replays an abandoned branch after every later reconnect. */
  @Test
  void aConsumerThatIsYoungerThanTheAbandonedBranchIsNoSuspect() throws Exception {
    client.sendAndEnd(1, "abandoned");
    MessageConsumer orders = client.session.createConsumer(A);
    awaitPrefetched(orders, 1);
    reconnect(client.connection);
    awaitPrefetched(orders, 1);
    assertThat(emptyBranch()).isEqualTo(XAResource.XA_RDONLY);
  }

  /** Spring closes its consumer inside the transaction, and the client waits for the outcome. */
  @Test
  void aConsumerThatWasCreatedInAnAbandonedBranchIsClosedAtOnce() throws Exception {
    client.begin(1);
    try (MessageConsumer orders = client.session.createConsumer(A)) {
      receive(orders, 1);
      reconnect(client.connection);
      awaitPrefetched(orders, 1);
    }
    assertThatThrownBy(() -> client.end(1)).isInstanceOf(XAException.class);
    MessageConsumer other = connect().createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(A);

    assertThat(emptyBranch()).isEqualTo(XA_RBCOMMFAIL);
    assertThat(receive(other, 1)).containsExactly("order");
    assertThat(emptyBranch()).isEqualTo(XAResource.XA_RDONLY);
  }

  /** The client then fails the prepare by itself, and the close waits for ever. */
  @Test
  void anAcknowledgementInTheAbandonedBranchDoesNotSaveItsConsumer() throws Exception {
    client.begin(1);
    MessageAck ack;
    try (var orders = (ActiveMQMessageConsumer) client.session.createConsumer(A)) {
      ack = new MessageAck((Message) orders.receive(60_000), MessageAck.STANDARD_ACK_TYPE, 1);
      ack.setConsumerId(orders.getConsumerId());
      ack.setTransactionId(xid(1));
      reconnect(client.connection);
      awaitPrefetched(orders, 1);
    }
    // As if the end had built it just before the failover, and had waited to send it.
    ((ActiveMQConnection) client.connection).syncSendPacket(ack);
    assertThatThrownBy(() -> client.end(1)).isInstanceOf(XAException.class);
    MessageConsumer other = connect().createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(A);

    assertThat(emptyBranch()).isEqualTo(XA_RBCOMMFAIL);
    assertThat(receive(other, 1)).containsExactly("order");
    assertThat(emptyBranch()).isEqualTo(XAResource.XA_RDONLY);
  }

  @Test
  void aClientThatDefersTheCloseIsAskedAgainOnlyAfterTenSeconds() throws Exception {
    MessageConsumer marker = client.connection.createXASession().createConsumer(TOPIC);
    client.begin(1);
    MessageConsumer orders = client.session.createConsumer(A);
    receive(orders, 1);
    reconnect(client.connection);
    awaitPrefetched(orders, 1);
    assertThatThrownBy(() -> client.end(1)).isInstanceOf(XAException.class);
    client.begin(2);
    receive(orders, 1); // a close now waits for this branch
    AtomicInteger requests = new AtomicInteger();
    ((ActiveMQConnection) client.connection)
        .addTransportListener(
            new DefaultTransportListener() {
              @Override
              public void onCommand(Object command) {
                if (command instanceof ConsumerControl control && control.isClose()) {
                  requests.incrementAndGet();
                }
              }
            });

    emptyBranch();
    emptyBranch();
    put(TOPIC, "follows the requests");
    awaitPrefetched(marker, 1);
    assertThat(requests).hasValue(1);

    clock.advance(Duration.ofSeconds(10));
    emptyBranch();
    until(() -> requests.get() == 2);
    client.end(2);
    client.rollback(2);
    MessageConsumer other = connect().createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(A);
    assertThat(receive(other, 1)).containsExactly("order");
  }

  @Test
  void aConsumerThatWasCreatedBesideAnAbandonedBranchStaysWhileItsOwnIsActive() throws Exception {
    sibling.start(xid(2), XAResource.TMNOFLAGS);
    client.begin(1);
    MessageConsumer orders = client.session.createConsumer(A);
    sibling.end(xid(2), XAResource.TMSUCCESS);
    reconnect(client.connection);
    awaitPrefetched(orders, 1);
    emptyBranch();
    roundTrip(client.connection);
    assertThat(receive(orders, 1)).containsExactly("order");
  }

  @Test
  void anOlderConsumerWhoseSessionIsUnknownIsClosedAfterTenSeconds() throws Exception {
    interruptAReceive().close();
    assertThatThrownBy(() -> client.end(1)).isInstanceOf(XAException.class);
    MessageConsumer other = connect().createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(A);

    assertThat(emptyBranch()).isEqualTo(XA_RBCOMMFAIL);
    clock.advance(Duration.ofSeconds(10));
    assertThat(emptyBranch()).isEqualTo(XA_RBCOMMFAIL);
    assertThat(receive(other, 1)).containsExactly("order");
    assertThat(emptyBranch()).isEqualTo(XAResource.XA_RDONLY);
  }

  @Test
  void theSessionOfASilentConsumerLosesThreeBranchesWithoutAnyWait() throws Exception {
    interruptAReceive();
    assertThatThrownBy(() -> client.end(1)).isInstanceOf(XAException.class);
    for (int refused = 2; refused <= 4; refused++) {
      client.sendAndEnd(refused, "refused");
      int each = refused;
      assertThat(codeOf(() -> client.prepare(each))).isEqualTo(XA_RBCOMMFAIL);
    }
    until(() -> broker.getDestination(A).getConsumers().isEmpty());

    client.begin(5);
    client.send(receive(client.session.createConsumer(A), 1).get(0));
    client.end(5);
    client.prepareAndCommit(5);
    assertThat(stored(A)).isZero();
    assertThat(stored(B)).isEqualTo(1);
  }
}
