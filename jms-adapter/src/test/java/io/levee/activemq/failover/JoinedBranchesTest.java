package io.levee.activemq.failover;

import static io.levee.activemq.XaBrokerCase.codeOf;
import static io.levee.activemq.XaBrokerCase.xid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.levee.activemq.AdapterInternals;
import io.levee.activemq.FailoverCase;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.xa.XaOutcomes;
import io.levee.dtx.BranchTurns;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.command.XATransactionId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** However a branch of two connections ends, neither connection's state keeps it. */
final class JoinedBranchesTest extends FailoverCase {

  private enum Ending {
    ONE_PHASE,
    TWO_PHASES,
    ROLLBACK,
    OWNER_CLOSES
  }

  private XaClient owner;
  private XaClient joiner;

  private void shareABranch(boolean failover) throws Exception {
    start(Store.LEVEE);
    String url = failover ? url() : broker.getTransportConnectors().get(0).getUri().toString();
    owner = new XaClient(this, url);
    joiner = new XaClient(this, url);
    owner.sendAndEnd(1, "first half");
    joiner.resource.start(xid(1), XAResource.TMJOIN);
    joiner.send("second half");
    joiner.end(1);
  }

  private Client stateOf(XaClient client) throws Exception {
    return stateOf((ActiveMQConnection) client.connection);
  }

  private Client stateOf(ActiveMQConnection connection) throws Exception {
    ConnectionContext context = new ConnectionContext();
    context.setConnectionId(connection.getConnectionInfo().getConnectionId());
    return RuleClock.clientsOf(broker).of(context);
  }

  @ParameterizedTest
  @CsvSource({
    "true, ONE_PHASE, 2",
    "true, TWO_PHASES, 2",
    "true, ROLLBACK, 0",
    "true, OWNER_CLOSES, 0",
    "false, TWO_PHASES, 2",
    "false, OWNER_CLOSES, 0"
  })
  void theJoinerForgetsTheBranch(boolean failover, Ending ending, int sent) throws Exception {
    shareABranch(failover);
    assertThat(stateOf(joiner).open).hasSize(1);
    switch (ending) {
      case ONE_PHASE -> owner.resource.commit(xid(1), true);
      case TWO_PHASES -> owner.prepareAndCommit(1);
      case ROLLBACK -> owner.rollback(1);
      case OWNER_CLOSES -> owner.connection.close();
    }
    assertThat(stateOf(joiner).open).isEmpty();
    assertThat(stored(B)).isEqualTo(sent);
    joiner.connection.close();
    assertThat(stateOf(joiner)).isNull();
  }

  @Test
  void neitherConnectionKeepsAReplayThatWasRefusedAndRolledBack() throws Exception {
    shareABranch(true);
    start(Store.LEVEE);
    roundTrip(owner.connection);
    roundTrip(joiner.connection);
    assertThat(owner.failureOfPrepare(1)).isEqualTo(XAException.XA_RBCOMMFAIL);
    owner.rollback(1);
    for (XaClient client : List.of(owner, joiner)) {
      assertThat(stateOf(client).open).isEmpty();
      assertThat(stateOf(client).refused).isEmpty();
    }
  }

  /** The joiner never learns the outcome, so its replay begins the branch again. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRepeatedCommitIsConfirmedWhicheverConnectionReplaysFirst(boolean ownerFirst)
      throws Exception {
    shareABranch(true);
    owner.prepare(1);
    new XaClient(this, url()).commit(1); // for the owner, as if the reply had been lost
    reconnect((ownerFirst ? owner : joiner).connection);
    reconnect((ownerFirst ? joiner : owner).connection);

    owner.commit(1);

    assertCommittedOnceAndWorkResumes();
  }

  @Test
  void recoveryIsNotToldThatACommittedBranchRolledBack() throws Exception {
    shareABranch(true);
    owner.prepareAndCommit(1);
    reconnect(joiner.connection);
    XaClient recovery = new XaClient(this, url());

    assertThat(codeOf(() -> recovery.commit(1))).isEqualTo(XAException.XAER_NOTA);

    assertCommittedOnceAndWorkResumes();
  }

  @Test
  void aReplayedJoinWaitsForARunningStepOfItsBranch() throws Exception {
    shareABranch(true);
    owner.prepare(1);
    FutureTask<Void> replay =
        new FutureTask<>(() -> assertDoesNotThrow(() -> reconnect(joiner.connection)), null);
    LeveePersistenceAdapter adapter = (LeveePersistenceAdapter) broker.getPersistenceAdapter();

    new XaOutcomes(broker.getBroker(), AdapterInternals.handle(adapter))
        .inTurn(
            new XATransactionId(xid(1)),
            () -> {
              new Thread(replay).start();
              eventually(() -> replay.isDone() || threadsAreIn(BranchTurns.class, "take", 2));
              assertThat(replay).isNotDone();
              return null;
            });
    replay.get();
    owner.commit(1);

    assertCommittedOnceAndWorkResumes();
  }

  private void assertCommittedOnceAndWorkResumes() throws Exception {
    assertThat(stateOf(joiner).open).isEmpty();
    owner.sendAndEnd(2, "owner");
    owner.prepareAndCommit(2);
    joiner.sendAndEnd(3, "joiner");
    joiner.prepareAndCommit(3);
    MessageConsumer consumer = connect().createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(B);
    assertThat(receive(consumer, 4))
        .containsExactly("first half", "second half", "owner", "joiner");
    assertThat(stored(DEAD_LETTERS)).isZero();
  }

  /** The owner is the connection whose start arrives first, so it can be a pool's. */
  @Test
  void anAcknowledgementThatRacesWithTheOwnersCloseDoesNotLockItsMessage() throws Exception {
    shareABranch(false);
    put(A, "order");
    joiner.resource.start(xid(1), XAResource.TMJOIN);
    receive(joiner.session.createConsumer(A), 1);
    Field lock = PrefetchSubscription.class.getDeclaredField("dispatchLock");
    lock.setAccessible(true);
    ExecutorService threads = Executors.newCachedThreadPool();
    Future<?> ended;
    Future<?> closed;
    synchronized (lock.get(broker.getDestination(A).getConsumers().get(0))) {
      ended = threads.submit(() -> assertDoesNotThrow(() -> joiner.end(1)));
      eventually(() -> threadsAreIn(PrefetchSubscription.class, "acknowledge", 1));
      closed = threads.submit(() -> assertDoesNotThrow(() -> owner.connection.close()));
      eventually(() -> closed.isDone() || threadsAreIn(BranchTurns.class, "take", 2));
    }
    threads.shutdown();
    ended.get();
    closed.get();
    joiner.connection.close();

    MessageConsumer next = connect().createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(A);
    assertThat(receive(next, 1)).containsExactly("order");
  }

  private static boolean threadsAreIn(Class<?> type, String method, int threads) {
    return Thread.getAllStackTraces().values().stream()
            .flatMap(Arrays::stream)
            .filter(frame -> frame.getClassName().equals(type.getName()))
            .filter(frame -> frame.getMethodName().equals(method))
            .count()
        >= threads;
  }

  @Test
  void theTransactionsOfAPlainClientWithoutXaAreNotFollowed() throws Exception {
    start(Store.LEVEE);
    var plain =
        (ActiveMQConnection)
            connect(new ActiveMQConnectionFactory(broker.getTransportConnectors().get(0).getUri()));
    var session = plain.createSession(Session.SESSION_TRANSACTED);
    send(session, B, "local");
    roundTrip(plain);
    assertThat(stateOf(plain).failover).isNull();
    assertThat(stateOf(plain).open).isEmpty();
    session.commit();
    assertThat(stored(B)).isEqualTo(1);
  }
}
