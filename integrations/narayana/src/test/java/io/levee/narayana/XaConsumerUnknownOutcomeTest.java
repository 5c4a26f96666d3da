package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.dtx.narayana.NamedResource;
import io.levee.store.Bytes;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.StoreException;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import io.levee.store.worker.UnknownOutcomeException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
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
    assertThat(queue.receive(600)).isEmpty();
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
}
