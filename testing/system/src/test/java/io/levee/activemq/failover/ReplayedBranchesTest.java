package io.levee.activemq.failover;

import static io.levee.Jms.receive;
import static io.levee.Jms.send;
import static io.levee.Tasks.until;
import static javax.transaction.xa.XAException.XA_RBCOMMFAIL;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Branches;
import io.levee.activemq.AdapterInternals;
import io.levee.activemq.FailoverCase;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.XaBrokerCase;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.leveldb.StoreOptions;
import io.levee.system.TestBroker.Store;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ScheduledMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rule for XA branches holds over repeated failovers of one connection. */
final class ReplayedBranchesTest extends FailoverCase {

  enum Failover {
    RECONNECT,
    RESTART,
    NEW_LEADER
  }

  private XaClient startWithClient(Failover failover) throws Exception {
    if (failover == Failover.NEW_LEADER) {
      startReplicated();
    } else {
      start(Store.LEVEE);
    }
    return new XaClient(this, url());
  }

  private void fail(Failover failover, XaClient client) throws Exception {
    switch (failover) {
      case RECONNECT -> reconnect(client.connection);
      case RESTART -> start(Store.LEVEE);
      case NEW_LEADER -> startReplicated();
    }
    roundTrip(client.connection);
  }

  private void assertNothingInDoubt() throws Exception {
    assertThat(broker.getBroker().getPreparedTransactions(null)).isEmpty();
  }

  /** The client replays each refused branch, with its prepare, after every later failover. */
  @ParameterizedTest
  @EnumSource(Failover.class)
  void everyFailoverRollsBackItsBranchAndTheRetryCommits(Failover failover) throws Exception {
    XaClient client = startWithClient(failover);
    MessageConsumer orders = client.session.createConsumer(A);
    for (int round = 1; round <= 3; round++) {
      put(A, "order " + round);
      forward(client, orders, 2 * round);
      fail(failover, client);
      assertThat(client.failureOfPrepare(2 * round)).isEqualTo(XA_RBCOMMFAIL);
      assertNothingInDoubt();

      assertThat(forward(client, orders, 2 * round + 1)).isEqualTo("order " + round);
      client.prepareAndCommit(2 * round + 1);
      assertThat(stored(A)).isZero();
      assertThat(stored(B)).isEqualTo(round);
    }
    assertThat(stored(DEAD_LETTERS)).isZero();
  }

  private static String forward(XaClient client, MessageConsumer orders, int branch)
      throws Exception {
    client.begin(branch);
    String order = receive(orders, 1).get(0);
    client.send(order);
    client.end(branch);
    return order;
  }

  @Test
  void interleavedBranchesOfOneSessionAllRollBack() throws Exception {
    XaClient client = startWithClient(Failover.RESTART);
    MessageConsumer orders = client.session.createConsumer(A);
    for (int branch = 1; branch <= 3; branch++) {
      put(A, "order " + branch);
      forward(client, orders, branch);
    }
    fail(Failover.RESTART, client);
    for (int branch = 1; branch <= 3; branch++) {
      assertThat(client.failureOfPrepare(branch)).isEqualTo(XA_RBCOMMFAIL);
    }
    assertThat(stored(A)).isEqualTo(3);
    assertThat(stored(B)).isZero();
  }

  /** In one of the two replay orders, the broker takes the earlier send for a duplicate. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aBranchDoesNotCommitWithoutASuppressedSend(int first) throws Exception {
    XaClient client = startWithClient(Failover.RECONNECT);
    List<Integer> branches = List.of(first, 3 - first);
    for (int branch : branches) {
      client.sendAndEnd(branch, "message " + branch);
    }
    fail(Failover.RECONNECT, client);
    int committed = 0;
    for (int branch : branches) {
      try {
        if (client.prepare(branch) == XAResource.XA_OK) {
          client.commit(branch);
        }
        committed++;
      } catch (XAException e) {
        assertThat(e.errorCode).isEqualTo(XA_RBCOMMFAIL);
      }
    }
    assertThat(stored(B)).isEqualTo(committed).isPositive();
  }

  /** Only the fence shows the commit, because the store has no record of such a message. */
  @Test
  void theReplayOfACommittedBranchIsConfirmedAndSendsNothing() throws Exception {
    XaClient client = startWithClient(Failover.RECONNECT);
    client.producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
    client.sendAndEnd(1, "once");
    client.prepare(1);
    new XaClient(this, url()).commit(1); // for the client, as if the reply had been lost
    fail(Failover.RECONNECT, client);
    client.commit(1);

    client.sendAndEnd(2, "next");
    client.prepareAndCommit(2);
    MessageConsumer consumer = connect().createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(B);
    assertThat(receive(consumer, 2)).containsExactly("once", "next");
  }

  /** The producer audit does not know the jobs of a branch until they fire. */
  @ParameterizedTest
  @EnumSource(Failover.class)
  void theReplayOfAPreparedOrCommittedBranchAddsNoJob(Failover failover) throws Exception {
    XaClient client = startWithClient(failover);
    Message reminder = client.session.createMessage();
    reminder.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 3_600_000);
    for (int branch = 1; branch <= 2; branch++) {
      client.begin(branch);
      client.producer.send(reminder);
      client.end(branch);
      client.prepare(branch);
    }
    new XaClient(this, url()).commit(1); // for the client, as if the reply had been lost
    fail(failover, client);

    client.commit(1);
    client.commit(2);

    assertThat(broker.getJobSchedulerStore().getJobScheduler("JMS").getAllJobs()).hasSize(2);
    assertNothingInDoubt();
  }

  /** Spring's JmsTemplate, without a cache, creates a producer for each send. */
  @Test
  void otherClientsProducersDoNotEvictTheFence() throws Exception {
    XaClient client = startWithClient(Failover.RESTART);
    client.sendAndEnd(1, "once");
    client.prepare(1);
    new XaClient(this, url()).commit(1); // for the client, as if the reply had been lost
    try (Connection other = connect()) {
      Session busy = other.createSession(Session.SESSION_TRANSACTED);
      assertThat(receive(busy.createConsumer(B), 1)).containsExactly("once");
      for (int sent = 0; sent <= StoreOptions.DEFAULT.maxProducers(); sent++) {
        send(busy, A, "noise");
      }
      busy.commit();
    }
    fail(Failover.RESTART, client);
    client.commit(1);
    assertThat(stored(B)).isZero();
  }

  @Test
  void theFirstFenceIsStoredOnANearlyFullDisk() throws Exception {
    start(Store.LEVEE);
    put(A, "order");
    put(B, "creates the queue");
    startDeepInTheDiskReserve();
    XaClient client = new XaClient(this, url());
    client.begin(1);
    receive(client.session.createConsumer(A), 1);
    client.end(1);
    client.prepare(1);
    new XaClient(this, url()).commit(1); // for the client, as if the reply had been lost
    fail(Failover.RECONNECT, client);
    client.commit(1); // XAER_NOTA without a fence
    assertThat(stored(A)).isZero();
  }

  @Test
  void onlyAnOrderlyCloseDeletesTheFence() throws Exception {
    XaClient client = startWithClient(Failover.RESTART);
    client.sendAndEnd(1, "once");
    client.prepareAndCommit(1);
    fail(Failover.RESTART, client);
    assertThat(storedFences()).isEqualTo(1);
    client.connection.close();
    until(() -> storedFences() == 0);
  }

  private long storedFences() throws IOException {
    return AdapterInternals.handle((LeveePersistenceAdapter) broker.getPersistenceAdapter())
        .call(store -> store.collections().find(BrokerCollections.FENCES).orElseThrow().count());
  }

  @Test
  void aBranchThatRecoveryRolledBackIsNotPreparedAgain() throws Exception {
    XaClient client = startWithClient(Failover.RESTART);
    client.sendAndEnd(1, "rolled back");
    client.prepare(1);
    new XaClient(this, url()).rollback(1);
    fail(Failover.RESTART, client);
    assertNothingInDoubt();
  }

  @Test
  void anotherStoreDoesNotConfirmTheCommitOfABranchThatItNeverHad() throws Exception {
    XaClient client = startWithClient(Failover.RESTART);
    put(A, "order");
    forward(client, client.session.createConsumer(A), 1);
    client.prepare(1);
    fail(Failover.NEW_LEADER, client); // has a directory of its own
    assertThat(XaBrokerCase.codeOf(() -> client.commit(1))).isEqualTo(XAException.XAER_NOTA);
  }

  @Test
  void oneConnectionCannotRebuildABranchThatAnotherHadJoined() throws Exception {
    XaClient client = startWithClient(Failover.RESTART);
    client.sendAndEnd(1, "first half");
    XaClient joiner = new XaClient(this, url());
    joiner.resource.start(Branches.xid(1), XAResource.TMJOIN);
    joiner.send("second half");
    joiner.end(1);
    joiner.connection.close();
    fail(Failover.RESTART, client);
    assertThat(client.failureOfPrepare(1)).isEqualTo(XA_RBCOMMFAIL);
    assertThat(stored(B)).isZero();
  }

  /** The client replays such a branch only from its last start. */
  @ParameterizedTest
  @EnumSource(Failover.class)
  void aResumedBranchDoesNotCommitWithoutItsFirstHalf(Failover failover) throws Exception {
    XaClient client = startWithClient(failover);
    client.sendAndEnd(1, "first half");
    client.resource.start(Branches.xid(1), XAResource.TMRESUME);
    client.send("second half");
    client.end(1);
    fail(failover, client);
    assertThat(client.failureOfPrepare(1)).isEqualTo(XA_RBCOMMFAIL);
    assertThat(stored(B)).isZero();

    client.sendAndEnd(2, "first half");
    client.resource.start(Branches.xid(2), XAResource.TMRESUME);
    client.send("second half");
    client.end(2);
    client.prepareAndCommit(2);
    assertThat(stored(B)).isEqualTo(2);
  }

  @Test
  void aClientThatOnlySendsCommitsOverEveryFailover() throws Exception {
    XaClient client = startWithClient(Failover.RECONNECT);
    for (int branch = 1; branch <= 3; branch++) {
      client.sendAndEnd(branch, "message " + branch);
      fail(Failover.RECONNECT, client);
      client.prepareAndCommit(branch);
    }
    assertThat(stored(B)).isEqualTo(3);
  }
}
