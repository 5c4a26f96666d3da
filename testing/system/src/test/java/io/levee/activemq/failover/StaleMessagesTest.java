package io.levee.activemq.failover;

import static io.levee.Branches.xid;
import static io.levee.Jms.receive;
import static io.levee.Jms.send;
import static io.levee.Tasks.until;
import static io.levee.activemq.XaBrokerCase.codeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.FailoverCase;
import io.levee.system.TestBroker.Store;
import jakarta.jms.MessageConsumer;
import jakarta.jms.ServerSession;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.RedeliveryPolicy;
import org.apache.activemq.command.ConnectionError;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.transport.DefaultTransportListener;
import org.junit.jupiter.api.Test;

/** Messages that a client holds from a lost connection cost one rollback each, and no more. */
final class StaleMessagesTest extends FailoverCase {

  private static final int SESSIONS = 30;

  private final AtomicInteger dispatched = new AtomicInteger();
  private final List<XASession> sessions = new ArrayList<>();

  /** The resource adapter feeds its sessions from one connection consumer in the same way. */
  @Test
  void everySessionOfAConnectionConsumerRollsBackOnceWithoutAnotherReconnect() throws Exception {
    start(Store.LEVEE);
    XAConnection connection = (XAConnection) connect(new ActiveMQXAConnectionFactory(url()));
    AtomicInteger interruptions = new AtomicInteger();
    ((ActiveMQConnection) connection)
        .addTransportListener(
            new DefaultTransportListener() {
              @Override
              public void transportInterupted() {
                interruptions.incrementAndGet();
              }
            });
    Session feeder = connect().createSession(Session.SESSION_TRANSACTED);
    for (int i = 0; i < SESSIONS; i++) {
      sessions.add(connection.createXASession());
      sessions.get(i).setMessageListener(message -> {});
      send(feeder, A, "order " + i);
    }
    feeder.commit();
    AtomicInteger next = new AtomicInteger();
    connection.createConnectionConsumer(
        A, null, () -> serverSession(sessions.get(next.getAndIncrement() % SESSIONS)), SESSIONS);
    deliverOneToEach(0);

    reconnect(connection);
    for (int i = 0; i < SESSIONS; i++) {
      XAResource resource = sessions.get(i).getXAResource();
      int branch = i;
      resource.end(xid(branch), XAResource.TMSUCCESS);
      assertThat(codeOf(() -> resource.prepare(xid(branch)))).isEqualTo(XAException.XA_RBCOMMFAIL);
    }
    assertThat(interruptions).hasValue(1);

    deliverOneToEach(SESSIONS);
    for (int i = 0; i < SESSIONS; i++) {
      sessions.get(i).getXAResource().end(xid(SESSIONS + i), XAResource.TMSUCCESS);
      sessions.get(i).getXAResource().commit(xid(SESSIONS + i), true);
    }
    assertThat(stored(A)).isZero();
    assertThat(stored(DEAD_LETTERS)).isZero();
  }

  private void deliverOneToEach(int firstBranch) throws XAException {
    until(() -> dispatched.get() == firstBranch + SESSIONS);
    for (int i = 0; i < SESSIONS; i++) {
      sessions.get(i).getXAResource().start(xid(firstBranch + i), XAResource.TMNOFLAGS);
      sessions.get(i).run();
    }
  }

  private ServerSession serverSession(Session session) {
    return new ServerSession() {
      @Override
      public Session getSession() {
        return session;
      }

      @Override
      public void start() {
        dispatched.incrementAndGet();
      }
    };
  }

  /** Spring's caching factory and pooled-jms close a connection that reports an exception. */
  @Test
  void anOldCopyFailsItsLocalTransactionsButNotItsConnection() throws Exception {
    start(Store.LEVEE);
    var connection = (ActiveMQConnection) connect();
    AtomicInteger errors = new AtomicInteger();
    connection.addTransportListener(
        new DefaultTransportListener() {
          @Override
          public void onCommand(Object command) {
            if (command instanceof ConnectionError) {
              errors.incrementAndGet();
            }
          }
        });
    connection.getRedeliveryPolicy().setRedeliveryDelay(0);
    Session session = connection.createSession(Session.SESSION_TRANSACTED);
    var orders = (ActiveMQMessageConsumer) session.createConsumer(A);
    put(A, "order");
    var copy = (Message) orders.receive(60_000);
    session.rollback();
    awaitPrefetched(orders, 1);
    MessageConsumer other = connect().createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(A);
    reconnect(connection);
    assertThat(receive(other, 1)).containsExactly("order");
    other.close();
    put(A, "first"); // the broker ignores acknowledgements before its first dispatch
    receive(orders, 1);
    session.rollback(); // the client would fail this commit by itself
    receive(orders, 1);
    session.commit();

    // As the client does when a redelivery delay has outlasted the failover.
    MessageDispatch again = new MessageDispatch();
    again.setConsumerId(orders.getConsumerId());
    again.setDestination(A);
    again.setMessage(copy);
    orders.dispatch(again);
    for (int run = 0; run < RedeliveryPolicy.DEFAULT_MAXIMUM_REDELIVERIES + 1; run++) {
      assertThat(receive(orders, 1)).containsExactly("order");
      send(session, B, "doubled");
      assertThatThrownBy(session::commit).isInstanceOf(TransactionRolledBackException.class);
    }

    put(A, "next");
    assertThat(receive(orders, 1)).containsExactly("next");
    session.commit();
    assertThat(errors).hasValue(0);
    assertThat(List.of(stored(A), stored(B), stored(DEAD_LETTERS))).containsOnly(0);
  }

  /** Version 9 is that of the 5.8 client, which cannot start a branch after a failed end. */
  @Test
  void aClientOfOpenWire9GetsNoAlias() throws Exception {
    start(Store.LEVEE);
    XaClient client = new XaClient(this, url().replace(")?", "?wireFormat.version=9)?"));
    MessageConsumer orders = client.session.createConsumer(A);
    put(A, "order");
    client.begin(1);
    String id = orders.receive(60_000).getJMSMessageID();
    client.end(1);
    client.rollback(1);
    orders.close();

    reconnect(client.connection);
    client.begin(2);
    assertThat(client.session.createConsumer(A).receive(60_000).getJMSMessageID()).isEqualTo(id);
    client.end(2);
    client.prepareAndCommit(2);
    assertThat(stored(A)).isZero();
  }
}
