package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.dtx.narayana.NamedResource;
import io.levee.store.Bytes;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.StoreException;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import io.levee.store.worker.UnknownOutcomeException;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.Transaction;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job that may have committed in part must not run again. */
final class XaConsumerUnknownOutcomeTest extends XaConsumerCase {

  @Test
  void aJobWithAnUnknownOutcomeStaysLeasedIfItCannotBeDeadLettered() {
    StoreException refusal = new StoreException(StoreException.Code.DISK_RESERVE, "disk is full");
    MessageStore refusing =
        (MessageStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {MessageStore.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("workQueue")) {
                    throw refusal;
                  }
                  return method.invoke(store, arguments);
                });
    WorkQueue queue = store.workQueue(JOBS, THREE_ATTEMPTS.withLeaseMillis(300));

    QueueConsumer.start(
            refusing,
            queue,
            1,
            options,
            work -> {
              throw new UnknownOutcomeException("may have committed in part", null);
            },
            recording(this::writeAll))
        .drain();

    assertThat(endings.poll()).isSameAs(refusal);
    clock.advance(Duration.ofMillis(600));
    assertThat(queue.receive(0)).isEmpty();
    assertThat(count(JOBS)).isOne();
  }

  @Test
  void aJobIsNotRepeatedIfItsPreparedBranchWasResolvedByHand() {
    stub.beforeSecondPhase = stub.prepared::clear;

    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              narayana.connection(stub.source);
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(attempts).containsExactly(1);
    assertThat(failures).singleElement().asString().contains("may have committed in part");
    assertThat(count(JOBS)).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"failed", "xa-unknown"})
  void aJobWithAHeuristicCommitIsDeadLetteredAtOnce(String channel) throws SQLException {
    NamedResource heuristic =
        new NamedResource("heuristic", stub.source.getXAConnection().getXAResource()) {
          @Override
          public int prepare(Xid xid) {
            return XA_OK;
          }

          @Override
          public void rollback(Xid xid) throws XAException {
            throw xaError(XAException.XA_HEURCOM, "committed by hand");
          }
        };

    start(
            channel.equals(FAILED.name()) ? THREE_ATTEMPTS : WorkQueueOptions.DEFAULT,
            (job, tx) -> {
              narayana.transactionManager().getTransaction().enlistResource(heuristic);
              tx.enqueue(Destination.queue("missing"), Message.of(Bytes.EMPTY, Bytes.EMPTY));
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(attempts).containsExactly(1);
    assertThat(count(JOBS)).isZero();
    assertThat(store.deadLetters().list(channel, 0, 10).items())
        .singleElement()
        .extracting(DeadLetter::reason)
        .asString()
        .contains("may have committed in part");
  }

  /** The store refuses to prepare a job whose lease was taken over, so the others roll back. */
  @ParameterizedTest
  @ValueSource(strings = {"failed", "xa-unknown"})
  void aJobWithAnUnknownOutcomeIsDeadLetteredAfterItsLeaseHasLapsed(String channel)
      throws SQLException {
    store.remove(Destination.deadLetterChannel(channel));
    NamedResource committed = resolvedByHand("committed", XAException.XA_HEURCOM);

    start(
            channel.equals(FAILED.name()) ? THREE_ATTEMPTS : WorkQueueOptions.DEFAULT,
            (job, tx) -> {
              if (job.attempt() == 1) {
                narayana.transactionManager().getTransaction().enlistResource(committed);
                loseLease(job);
              }
              return writeBoth(tx);
            })
        .drain();

    assertWithdrawnTo(channel);
  }

  /** Lets another receiver take the message over, and makes it available again. */
  private static void loseLease(QueueDelivery job) {
    WorkQueue queue = store.workQueue(JOBS, THREE_ATTEMPTS);
    while (queue.extend(job, 0)) {
      clock.advance(Duration.ofMillis(1));
      queue.receive(0).ifPresent(taken -> queue.release(taken, 0));
    }
  }

  /** Narayana rolls back the rest after the first resource, and reports a plain rollback. */
  @ParameterizedTest
  @ValueSource(ints = {XAException.XA_HEURCOM, XAException.XA_HEURMIX, XAException.XA_HEURHAZ})
  void aHeuristicRollbackDoesNotHideTheOutcomeOfAnotherResource(int outcome) throws SQLException {
    afterAHeuristicRollback(() ->
        narayana
            .transactionManager()
            .getTransaction()
            .enlistResource(resolvedByHand("second", outcome)));

    assertWithdrawnTo(FAILED.name());
  }

  @Test
  void aHeuristicRollbackDoesNotHideThatADatabaseHasLostItsBranch() throws SQLException {
    stub.beforeSecondPhase = stub.prepared::clear;

    afterAHeuristicRollback(() -> narayana.connection(stub.source));

    assertWithdrawnTo(FAILED.name());
  }

  @Test
  void aJobRunsAgainIfEveryResourceHasRolledBack() throws SQLException {
    afterAHeuristicRollback(() -> narayana.connection(stub.source));

    assertThat(attempts).containsExactly(1, 2);
    assertCommitted(1);
  }

  @Test
  void transactDoesNotReportARollbackIfAResourceHasCommitted() {
    Narayana.Work work =
        () -> {
          Transaction transaction = narayana.transactionManager().getTransaction();
          transaction.enlistResource(resolvedByHand("first", XAException.XA_HEURRB));
          transaction.enlistResource(resolvedByHand("second", XAException.XA_HEURCOM));
        };

    assertThatThrownBy(() -> narayana.transact(work))
        .isInstanceOf(HeuristicMixedException.class)
        .hasMessageContaining("may have committed");
  }

  private void afterAHeuristicRollback(Narayana.Work enlistSecond) throws SQLException {
    NamedResource first = resolvedByHand("first", XAException.XA_HEURRB);
    QueueHandler handler =
        (job, tx) -> {
          attempts.add(job.attempt());
          if (job.attempt() == 1) {
            narayana.transactionManager().getTransaction().enlistResource(first);
            enlistSecond.run();
          }
          return writeBoth(tx);
        };
    narayana.consume(store, store.workQueue(JOBS, THREE_ATTEMPTS), 4, options, handler).drain();
  }

  private static NamedResource resolvedByHand(String name, int outcome) throws SQLException {
    return new NamedResource(name, stub.source.getXAConnection().getXAResource()) {
      @Override
      public int prepare(Xid xid) {
        return XA_OK;
      }

      @Override
      public void commit(Xid xid, boolean onePhase) throws XAException {
        throw xaError(outcome, "resolved by hand");
      }

      @Override
      public void rollback(Xid xid) throws XAException {
        throw xaError(outcome, "resolved by hand, with a reason too long to store. ".repeat(30));
      }
    };
  }

  private void assertWithdrawnTo(String channel) throws SQLException {
    assertThat(attempts).containsExactly(1);
    assertThat(count(JOBS) + count(RESULTS) + database.rows()).isZero();
    assertThat(store.deadLetters().list(channel, 0, 10).items())
        .singleElement()
        .extracting(DeadLetter::reason)
        .asString()
        .contains("may have committed in part");
  }
}
