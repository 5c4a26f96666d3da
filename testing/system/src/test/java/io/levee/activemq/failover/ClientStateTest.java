package io.levee.activemq.failover;

import static io.levee.Jms.receive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.Branches;
import io.levee.activemq.FailoverCase;
import io.levee.system.TestBroker.Store;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.RedeliveryPolicy;
import org.apache.activemq.thread.Scheduler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a reconnect or a timeout leaves behind in the client causes no loss and no duplicate. */
@Timeout(120)
final class ClientStateTest extends FailoverCase {

  private final List<String> booked = new ArrayList<>();
  private XaClient client;
  private int branch;

  @BeforeEach
  void startBroker() throws Exception {
    start(Store.LEVEE);
  }

  /** Runs one branch as a container does, and returns the id of the message that it received. */
  private String process(MessageConsumer orders, long waitMillis) throws Exception {
    client.begin(++branch);
    Message order = orders.receive(waitMillis);
    if (order != null) {
      client.send(order.getBody(String.class));
    }
    try {
      client.end(branch);
      if (client.prepare(branch) == XAResource.XA_OK) {
        client.commit(branch);
      }
      if (order != null) {
        booked.add(order.getBody(String.class));
      }
    } catch (XAException e) {
      if (e.errorCode == XAException.XAER_RMFAIL) {
        client.rollback(branch);
      }
    }
    return order == null ? null : order.getJMSMessageID();
  }

  private void processUntil(MessageConsumer orders, String last) throws Exception {
    while (!booked.contains(last)) {
      process(orders, 100);
    }
  }

  private void assertBookedOnce(String... orders) throws Exception {
    assertThat(booked).containsExactlyInAnyOrder(orders);
    assertThat(stored(B)).isEqualTo(orders.length);
    assertThat(stored(A)).isZero();
    assertThat(stored(DEAD_LETTERS)).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOnlyMessageOfAnAbandonedBranchComesAgainUnderItsId(boolean individualAcks)
      throws Exception {
    client = new XaClient(this, url() + "&jms.transactedIndividualAck=" + individualAcks);
    MessageConsumer orders = client.session.createConsumer(A);
    put(A, "order");
    client.begin(++branch);
    String id = orders.receive(60_000).getJMSMessageID();
    client.end(branch); // then the prepare fails in the client, and no rollback follows
    reconnect(client.connection);

    assertThat(process(orders, 60_000)).isEqualTo(id);
    processUntil(orders, "order");
    assertBookedOnce("order");
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        RedeliveryPolicy.DEFAULT_MAXIMUM_REDELIVERIES,
        RedeliveryPolicy.NO_MAXIMUM_REDELIVERIES
      })
  void aCopyThatAwaitedItsRedeliveryDelayIsNeverCommitted(int limit) throws Exception {
    client = new XaClient(this, url() + "&jms.redeliveryPolicy.maximumRedeliveries=" + limit);
    ActiveMQMessageConsumer orders = (ActiveMQMessageConsumer) client.session.createConsumer(A);
    put(A, "first");
    processUntil(orders, "first");
    put(A, "delayed");
    client.begin(++branch);
    receive(orders, 1);
    client.end(branch);
    CompletableFuture<Void> delayOver = new CompletableFuture<>();
    orders.getRedeliveryPolicy().setInitialRedeliveryDelay(1);
    Scheduler timer = rollBackWithDelayUntil(delayOver);
    orders.getRedeliveryPolicy().setInitialRedeliveryDelay(0);
    orders.getRedeliveryPolicy().setRedeliveryDelay(0);
    reconnect(client.connection);
    awaitPrefetched(orders, 1);
    delayOver.complete(null);
    awaitPrefetched(orders, 2);
    timer.stop();

    put(A, "last");
    processUntil(orders, "last");
    assertBookedOnce("first", "delayed", "last");
  }

  /** Puts the redelivery on a blocked timer of its own, because a reconnect needs the client's. */
  private Scheduler rollBackWithDelayUntil(CompletableFuture<Void> delayOver) throws Exception {
    Scheduler blocked = new Scheduler("redelivery");
    blocked.start();
    blocked.executeAfterDelay(delayOver::join, 0);
    Field timer = ActiveMQConnection.class.getDeclaredField("scheduler");
    timer.setAccessible(true);
    Object own = timer.get(client.connection);
    timer.set(client.connection, blocked);
    client.rollback(branch);
    timer.set(client.connection, own);
    return blocked;
  }

  /** Narayana sends no rollback if the end fails inside its commit. */
  @Test
  void aConsumerThatNoLongerAcknowledgesCommitsNothingAndIsClosed() throws Exception {
    client = new XaClient(this, url());
    MessageConsumer orders = client.session.createConsumer(A);
    put(A, "first");
    put(A, "second");
    client.begin(++branch);
    receive(orders, 1);
    reconnect(client.connection);
    assertThatThrownBy(() -> client.end(branch)).isInstanceOf(XAException.class);

    assertThatThrownBy(() -> processUntil(orders, "first")).hasMessageContaining("is closed");
    assertThat(booked).isEmpty();
    assertThat(stored(B)).isZero();

    client.resource.end(Branches.xid(branch), XAResource.TMFAIL);
    client.rollback(branch);
    processUntil(client.session.createConsumer(A), "second");
    assertBookedOnce("first", "second");
  }

  @Test
  void aSilentConsumersBranchIsRefusedAfterItsMessageWentToAnotherConsumer() throws Exception {
    client = new XaClient(this, url());
    MessageConsumer orders = client.session.createConsumer(A);
    put(A, "order");
    client.begin(1);
    receive(orders, 1);
    reconnect(client.connection);
    assertThatThrownBy(() -> client.end(1)).isInstanceOf(XAException.class);
    client.begin(2);
    client.send(receive(orders, 1).get(0));
    client.end(2);

    MessageConsumer rival = connect().createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(A);
    reconnect(client.connection);
    awaitPrefetched(rival, 1);
    assertThat(client.failureOfPrepare(2)).isEqualTo(XAException.XA_RBCOMMFAIL);
    assertThat(stored(B)).isZero();
  }
}
