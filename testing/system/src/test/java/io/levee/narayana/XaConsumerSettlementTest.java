package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Content;
import io.levee.store.Destination;
import io.levee.store.DiskHolder;
import io.levee.store.Message;
import io.levee.store.QueueConsumer;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Settlement;
import jakarta.transaction.RollbackException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.Test;

/** What commits, what rolls back, and what counts as a failed attempt. */
final class XaConsumerSettlementTest extends XaConsumerCase {

  @Test
  void jobsThatShareAKeyCommitOnceEachWithoutAFailure() throws SQLException {
    options = options.withMaxRunMillis(Long.MAX_VALUE);
    send(store, 39);
    store.collections().declare("counts");
    Bytes key = Bytes.utf8("jobs");

    start(
            ONE_ATTEMPT,
            (job, tx) -> {
              int before =
                  tx.get("counts", key).map(text -> Integer.valueOf(text.toUtf8())).orElse(0);
              narayana.transaction(store).put("counts", key, Bytes.utf8("" + (before + 1)));
              return writeBoth(tx);
            })
        .drain();

    assertCommitted(40);
    assertThat(store.collections().get("counts", key)).contains(Bytes.utf8("40"));
    assertThat(failures).isEmpty();
  }

  @Test
  void anExceptionRollsBackAndBecomesTheReason() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              writeBoth(tx);
              Content body = store.writeContents(List.of(Bytes.utf8("streamed"))).get(0);
              tx.enqueue(RESULTS, Message.of(Bytes.EMPTY, body));
              throw new IOException("out of apples");
            })
        .drain();

    assertThat(attempts).containsExactly(1, 2, 3);
    assertThat(deadLetter().reason()).isEqualTo("java.io.IOException: out of apples");
    assertThat(store.diskUse(100).holders())
        .noneMatch(holder -> holder.kind() == DiskHolder.Kind.UNFINISHED_BODIES);
  }

  @Test
  void retryAndRejectRollBack() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              writeBoth(tx);
              return job.attempt() == 1 ? Settlement.RETRY : Settlement.REJECT;
            })
        .drain();

    assertThat(attempts).containsExactly(1, 2);
    assertThat(deadLetter().reason()).isEqualTo("the handler returned REJECT");
  }

  @Test
  void rollbackOnlyIsAFailedAttempt() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              writeBoth(tx);
              narayana.transactionManager().setRollbackOnly();
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(attempts).containsExactly(1, 2, 3);
    assertThat(deadLetter().reason()).startsWith(RollbackException.class.getName());
  }

  @Test
  void aDatabaseThatRefusesToPrepareGivesTheReason() throws SQLException {
    List<Integer> preparedInTheStore = new CopyOnWriteArrayList<>();
    stub.afterPrepare =
        () -> {
          preparedInTheStore.add(store.dtx().list(0, 10).items().size());
          stub.prepared.clear();
          throw xaError(XAException.XA_RBINTEGRITY, "deferred constraint");
        };

    start(THREE_ATTEMPTS, this::writeAll).drain();

    assertThat(attempts).containsExactly(1, 2, 3);
    assertThat(preparedInTheStore).containsExactly(0, 0, 0);
    assertThat(deadLetter().reason()).containsOnlyOnce("deferred constraint");
  }

  @Test
  void aStoreThatRefusesToPrepareGivesTheReason() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              tx.enqueue(Destination.queue("missing"), Message.of(Bytes.EMPTY, Bytes.EMPTY));
              return writeBoth(tx);
            })
        .drain();

    assertThat(attempts).containsExactly(1, 2, 3);
    assertThat(deadLetter().reason()).startsWith(StoreException.class.getName());
    assertThat(deadLetter().reason().split("; caused by ")).doesNotHaveDuplicates();
  }

  @Test
  void aHandlerMayMoveItsMessage() throws SQLException {
    start(
            ONE_ATTEMPT,
            (job, tx) -> {
              insert();
              tx.move(job.position(), RESULTS);
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertCommitted(1);
  }

  @Test
  void aHandlerThatSuspendsItsTransactionFails() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              writeBoth(tx);
              narayana.transactionManager().suspend();
              narayana.transactionManager().begin();
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(attempts).containsExactly(1, 2, 3);
    assertThat(deadLetter().reason()).contains("ended or suspended");
  }

  @Test
  void theTimeoutEndsAJdbcCallThatIgnoresTheInterrupt() throws SQLException {
    options = options.withMaxRunMillis(200);

    start(
            ONE_ATTEMPT,
            (job, tx) -> {
              Connection connection =
                  NarayanaTimers.startTimeoutAfter(() -> {
                    awaitInterrupt(); // first, or it could end the wait for a connection
                    writeBoth(tx);
                    return narayana.connection(stub.source);
                  });
              try (var query = connection.createStatement();
                  var rows = query.executeQuery("endless")) {
                rows.next();
              }
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(failures).singleElement().isInstanceOf(TimeoutException.class);
    assertThat(deadLetter().reason()).contains("ran for over 200 ms", "SQLException");
  }

  @Test
  void aJobWaitsOnlyForTheBranchThatHoldsItsKey() throws Exception {
    store.collections().declare("held");
    BranchId unrelated = hold("other key");
    BranchId holder = hold("key");
    Thread test = Thread.currentThread();
    BlockingQueue<Thread> workers = new LinkedBlockingQueue<>();
    QueueConsumer consumer =
        start(
            ONE_ATTEMPT,
            (job, tx) -> {
              workers.add(Thread.currentThread());
              while (attempts.size() == 1
                  && !Arrays.toString(test.getStackTrace()).contains("drain")) {
                Thread.sleep(1);
              }
              tx.put("held", Bytes.utf8("key"), Bytes.EMPTY);
              return writeBoth(tx);
            });
    Thread worker = workers.take();
    Thread resolver =
        new Thread(() -> {
          while (worker.isAlive()
              && !Arrays.toString(worker.getStackTrace()).contains("afterHold")) {
            LockSupport.parkNanos(1_000_000);
          }
          store.dtx().rollback(holder);
        });
    resolver.start();

    consumer.drain();
    resolver.join();
    store.dtx().rollback(unrelated);

    assertThat(attempts).containsExactly(1, 1);
    assertCommitted(1);
  }

  @Test
  void aRefusalNamesTheBranchThatHoldsTheKey() {
    store.collections().declare("held");
    BranchId holder = hold("key");
    StoreTransaction blocked = store.begin();
    blocked.put("held", Bytes.utf8("key"), Bytes.EMPTY);

    StoreException refusal = catchThrowableOfType(StoreException.class, blocked::commit);
    store.dtx().rollback(holder);

    assertThat(refusal.holder()).contains(holder);
    assertThat(refusal.thrownHere().holder()).contains(holder);
    assertThat(refusal.code()).isEqualTo(StoreException.Code.MESSAGE_HELD);
    assertThat(refusal)
        .hasMessageStartingWith("MESSAGE_HELD: The prepared XA branch " + holder + " holds ");
  }

  private static BranchId hold(String key) {
    BranchId branch = new BranchId(1, Bytes.utf8(key), Bytes.EMPTY);
    StoreTransaction work = store.begin();
    work.put("held", Bytes.utf8(key), Bytes.EMPTY);
    store.dtx().prepare(branch, work);
    return branch;
  }

  @Test
  void anInterruptDuringTheCommitChangesNothing() throws SQLException {
    stub.afterPrepare = () -> Thread.currentThread().interrupt();
    stub.beforeSecondPhase = stub.afterPrepare;

    start(ONE_ATTEMPT, this::writeAll).drain();

    assertThat(attempts).containsExactly(1);
    assertCommitted(1);
  }

  @Test
  void aOnePhaseCommitWaitsThroughAnInterrupt() throws InterruptedException {
    Semaphore writer = new Semaphore(0);
    BlockingQueue<Thread> workers = new LinkedBlockingQueue<>();
    QueueConsumer consumer =
        start(
            ONE_ATTEMPT,
            (job, tx) -> {
              StoreTransaction blocker = store.begin();
              blocker.enqueue(RESULTS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
              blocker.beforeVisible(receipt -> writer.acquireUninterruptibly());
              var _ = blocker.commitAsync(CommitDurability.BUFFERED);
              while (!writer.hasQueuedThreads()) {
                Thread.sleep(1);
              }
              workers.add(Thread.currentThread());
              return Settlement.ACKNOWLEDGE;
            });
    Thread worker = workers.take();
    try {
      while (worker.getState() != Thread.State.WAITING
          || !Arrays.toString(worker.getStackTrace()).contains("commitOnePhase")) {
        Thread.sleep(1);
      }
      worker.interrupt();
      while (worker.isInterrupted()) {
        Thread.sleep(1);
      }
    } finally {
      writer.release();
    }
    consumer.close();

    assertThat(failures).isEmpty();
    assertThat(count(JOBS) + count(FAILED)).isZero();
  }
}
