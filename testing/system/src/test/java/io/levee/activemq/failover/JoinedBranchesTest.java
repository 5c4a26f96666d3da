package io.levee.activemq.failover;

import static io.levee.Branches.xid;
import static io.levee.Jms.receive;
import static io.levee.Tasks.until;
import static io.levee.activemq.XaBrokerCase.codeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.levee.Jms;
import io.levee.activemq.AdapterInternals;
import io.levee.activemq.FailoverCase;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.transaction.XaOutcomes;
import io.levee.dtx.BranchLocks;
import io.levee.system.TestBroker.Store;
import jakarta.jms.DeliveryMode;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.MutableBrokerFilter;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.XATransactionId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A branch of two connections has one outcome, and neither connection keeps it afterwards. */
final class JoinedBranchesTest extends FailoverCase {

  enum Ending {
    ONE_PHASE,
    TWO_PHASES,
    ROLLBACK,
    OWNER_CLOSES
  }

  private XaClient owner;
  private XaClient joiner;

  private void shareABranch(boolean failover) throws Exception {
    shareABranch(failover, DeliveryMode.PERSISTENT);
  }

  private void shareABranch(boolean failover, int deliveryMode) throws Exception {
    start(Store.LEVEE);
    String url = failover ? url() : broker.getTransportConnectors().get(0).getUri().toString();
    owner = new XaClient(this, url);
    joiner = new XaClient(this, url);
    owner.producer.setDeliveryMode(deliveryMode);
    joiner.producer.setDeliveryMode(deliveryMode);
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
  void aRepeatedCommitIsConfirmedAfterTheJoinersFenceWasEvicted() throws Exception {
    shareABranch(true, DeliveryMode.NON_PERSISTENT); // unknown to the producer audit
    owner.prepare(1);
    stateOf(joiner).failover.fence.delete();
    new XaClient(this, url()).commit(1);
    reconnect(owner.connection);
    reconnect(joiner.connection);

    owner.commit(1);

    assertCommittedOnceAndWorkResumes();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLateJoinCommitsOnlyIfTheOwnerHasReplayedItsPart(boolean ownerReturns) throws Exception {
    start(Store.LEVEE);
    owner = new XaClient(this, url());
    joiner = new XaClient(this, url());
    owner.sendAndEnd(1, "first half");
    if (ownerReturns) {
      reconnect(owner.connection);
    } else {
      owner.connection.close();
    }
    joiner.resource.start(xid(1), XAResource.TMJOIN);
    joiner.send("second half");
    joiner.end(1);

    if (ownerReturns) {
      joiner.prepareAndCommit(1);
    } else {
      assertThat(joiner.failureOfPrepare(1)).isEqualTo(XAException.XA_RBCOMMFAIL);
    }

    joiner.sendAndEnd(2, "next");
    joiner.prepareAndCommit(2);
    assertThat(stored(B)).isEqualTo(ownerReturns ? 3 : 1);
    assertThat(stored(DEAD_LETTERS)).isZero();
  }

  @Test
  void anAbandonedBranchsXidCanBeUsedAgainAfterItsRollback() throws Exception {
    shareABranch(false);
    owner.connection.close();
    XaClient retry = new XaClient(this, url());
    assertThat(codeOf(() -> retry.rollback(1))).isEqualTo(XAException.XAER_NOTA);

    retry.sendAndEnd(1, "again");
    retry.prepareAndCommit(1);

    assertThat(stored(B)).isEqualTo(1);
  }

  @Test
  void aCommitWithoutAPrepareIsNeverConfirmed() throws Exception {
    shareABranch(true);
    reconnect(joiner.connection);

    assertThat(codeOf(() -> joiner.commit(1))).isEqualTo(XAException.XAER_NOTA);
    assertThat(codeOf(() -> joiner.commit(1))).isEqualTo(XAException.XAER_NOTA);

    joiner.sendAndEnd(2, "next");
    joiner.prepareAndCommit(2);
    assertThat(stored(B)).isEqualTo(1);
    assertThat(stored(DEAD_LETTERS)).isZero();
  }

  @Test
  void aCommitDuringTheJoinersReplayDoesNotFailItsConnection() throws Exception {
    shareABranch(true);
    owner.prepare(1);
    FutureTask<Void> commit =
        new FutureTask<>(() -> assertDoesNotThrow(() -> owner.commit(1)), null);
    List<Exception> failures = beforeEachSend(commit);

    reconnect(joiner.connection);

    assertThat(commit).succeedsWithin(Duration.ZERO);
    assertThat(failures).isEmpty();
    assertCommittedOnceAndWorkResumes();
  }

  @ParameterizedTest
  @CsvSource({"true, true, 1", "false, false, 1", "true, false, 0"})
  void aSendToACompletedBranchFailsUnlessItLooksLikeAReplay(
      boolean fenced, boolean synchronous, int errors) throws Exception {
    start(Store.LEVEE);
    owner = new XaClient(this, url());
    joiner = new XaClient(this, url());
    if (!fenced) {
      reconnect(joiner.connection);
    }
    owner.sendAndEnd(2, "rolled back");
    joiner.resource.start(xid(2), XAResource.TMJOIN);
    roundTrip(joiner.connection);
    if (fenced) {
      reconnect(joiner.connection);
    }
    owner.rollback(2);
    List<Exception> failures = beforeEachSend(() -> {});
    ((ActiveMQConnection) joiner.connection).setAlwaysSyncSend(synchronous);

    Throwable thrown = catchThrowable(() -> joiner.send("too late"));
    roundTrip(joiner.connection);

    assertThat(thrown != null).isEqualTo(synchronous);
    assertThat(failures).hasSize(errors).hasOnlyElementsOfType(XAException.class);
    joiner.end(2);
    assertThat(joiner.failureOfPrepare(2)).isEqualTo(XAException.XAER_NOTA);
  }

  /** A close marks all branches of its connection, and then rolls them back one by one. */
  @Test
  void aReplayWhoseConnectionIsClosingIsNotReportedAsRolledBack() throws Exception {
    shareABranch(true);
    owner.prepareAndCommit(1);
    owner.begin(9);
    Jms.send(owner.session, A, "another branch");
    owner.end(9);
    joiner.resource.start(xid(9), XAResource.TMJOIN);
    joiner.end(9);
    owner.prepareAndCommit(9);
    reconnect(joiner.connection);
    List<XATransactionId> replayed =
        stateOf(joiner).state.getTransactionStates().stream()
            .map(state -> (XATransactionId) state.getId())
            .toList();
    FutureTask<Void> close =
        new FutureTask<>(() -> assertDoesNotThrow(() -> joiner.connection.close()), null);

    int code =
        inTurn(
            replayed.get(0),
            () -> {
              new Thread(close).start();
              until(() -> threadsAreIn(BranchLocks.class, "take", 2));
              return codeOf(() -> owner.resource.commit(replayed.get(1), false));
            });

    close.get();
    assertThat(code).isEqualTo(XAException.XAER_NOTA);
    joiner = new XaClient(this, url());
    assertCommittedOnceAndWorkResumes();
  }

  private <T> T inTurn(XATransactionId id, BranchLocks.Step<T, Exception> step) throws Exception {
    LeveePersistenceAdapter adapter = (LeveePersistenceAdapter) broker.getPersistenceAdapter();
    return new XaOutcomes(broker.getBroker(), AdapterInternals.handle(adapter)).inTurn(id, step);
  }

  /** Returns the failures of the sends, which the broker reports as errors of the connection. */
  private List<Exception> beforeEachSend(Runnable action) throws Exception {
    List<Exception> failures = new CopyOnWriteArrayList<>();
    MutableBrokerFilter first = (MutableBrokerFilter) broker.getBroker();
    first.setNext(
        new BrokerFilter(first.getNext()) {
          @Override
          public void send(ProducerBrokerExchange producer, Message message) throws Exception {
            action.run();
            try {
              next.send(producer, message);
            } catch (Exception e) {
              failures.add(e);
              throw e;
            }
          }
        });
    return failures;
  }

  @Test
  void aReplayedJoinWaitsForARunningStepOfItsBranch() throws Exception {
    shareABranch(true);
    owner.prepare(1);
    FutureTask<Void> replay =
        new FutureTask<>(() -> assertDoesNotThrow(() -> reconnect(joiner.connection)), null);

    inTurn(
        new XATransactionId(xid(1)),
        () -> {
          new Thread(replay).start();
          until(() -> replay.isDone() || threadsAreIn(BranchLocks.class, "take", 2));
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
      until(() -> threadsAreIn(PrefetchSubscription.class, "acknowledge", 1));
      closed = threads.submit(() -> assertDoesNotThrow(() -> owner.connection.close()));
      until(() -> closed.isDone() || threadsAreIn(BranchLocks.class, "take", 2));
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
    Jms.send(session, B, "local");
    roundTrip(plain);
    assertThat(stateOf(plain).failover).isNull();
    assertThat(stateOf(plain).open).isEmpty();
    session.commit();
    assertThat(stored(B)).isEqualTo(1);
  }
}
