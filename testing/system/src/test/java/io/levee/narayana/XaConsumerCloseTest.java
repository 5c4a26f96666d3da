package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueHandler;
import io.levee.store.StoreException;
import io.levee.store.topic.Settlement;
import io.levee.store.worker.ConsumerLog;
import jakarta.transaction.Synchronization;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Closing the consumer, Narayana or the store while a job runs. */
final class XaConsumerCloseTest extends XaConsumerCase {

  @Test
  void aHandlerCannotCloseNarayana() throws SQLException {
    options = options.withMaxRunMillis(60_000);

    start(
            ONE_ATTEMPT,
            (job, tx) -> {
              assertThatIllegalStateException()
                  .isThrownBy(narayana::close)
                  .withMessageContaining("Close it from another thread");
              return writeBoth(tx);
            })
        .drain();

    assertCommitted(1);
    assertThatIllegalStateException().isThrownBy(() -> narayana.transact(narayana::close));
  }

  @Test
  void closeWithATimeoutRollsBackAndCountsNoAttempt() throws Exception {
    CountDownLatch written = new CountDownLatch(1);
    QueueConsumer consumer =
        start(
            ONE_ATTEMPT,
            (job, tx) -> {
              writeBoth(tx);
              written.countDown();
              Thread.sleep(60_000);
              return Settlement.ACKNOWLEDGE;
            });
    written.await();

    assertThat(consumer.close(Duration.ZERO)).isFalse();
    consumer.close();

    assertThat(database.rows()).isZero();
    assertThat(store.workQueue(JOBS).receive(0).orElseThrow().attempt()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closeWithATimeoutCancelsABlockedStatement(boolean startsAfterTheInterrupt) throws Exception {
    options = options.withMaxRunMillis(60_000); // ends the statement if the close does not
    CountDownLatch written = new CountDownLatch(1);
    QueueConsumer consumer =
        start(
            ONE_ATTEMPT,
            (job, tx) -> {
              writeBoth(tx);
              written.countDown();
              if (startsAfterTheInterrupt) {
                awaitInterrupt();
              }
              TestDatabase.execute(
                  narayana.connection(database.source()), TestDatabase.endlessInsert());
              return Settlement.ACKNOWLEDGE;
            });
    written.await();

    assertThat(consumer.close(Duration.ofMillis(200))).isFalse();

    assertReturnedUncounted(consumer);
  }

  @Test
  void closeWithATimeoutDoesNotWaitForADatabaseThatIgnoresTheCancel() throws Exception {
    options = options.withMaxRunMillis(60_000);
    CountDownLatch answer = new CountDownLatch(1);
    CountDownLatch cancelling = new CountDownLatch(1);
    stub.onCancel =
        () -> {
          cancelling.countDown();
          answer.await();
        };
    stub.fetching.drainPermits();
    QueueConsumer consumer =
        start(
            ONE_ATTEMPT,
            (job, tx) -> {
              writeBoth(tx);
              var rows = narayana.connection(stub.source).createStatement().executeQuery("endless");
              try {
                rows.next();
              } catch (RuntimeException interrupted) {
                rows.next();
              }
              return Settlement.ACKNOWLEDGE;
            });
    stub.fetching.acquire();

    try {
      assertThat(consumer.close(Duration.ZERO)).isFalse();
      cancelling.await();
      assertThat(consumer.close(Duration.ZERO)).isFalse();
    } finally {
      answer.countDown();
    }

    assertReturnedUncounted(consumer);
  }

  private void assertReturnedUncounted(QueueConsumer consumer) throws SQLException {
    consumer.close();
    assertThat(failures).isEmpty();
    assertThat(database.rows() + count(RESULTS)).isZero();
    assertThat(store.workQueue(JOBS).receive(0).orElseThrow().attempt()).isOne();
  }

  /** JPA flushes at that point of the commit. */
  @Test
  void anInterruptedHandlerMayFinishAndRunASlowStatementInItsCommit() throws Exception {
    CountDownLatch running = new CountDownLatch(1);
    List<String> cancels = new CopyOnWriteArrayList<>();
    stub.onCancel = () -> cancels.add("cancel");
    stub.onExecute = () -> Thread.sleep(1_300);
    Synchronization flush =
        new Synchronization() {
          @Override
          public void beforeCompletion() {
            assertThatNoException()
                .isThrownBy(() -> TestDatabase.execute(narayana.connection(stub.source), "slow"));
          }

          @Override
          public void afterCompletion(int status) {}
        };
    QueueConsumer consumer =
        start(
            ONE_ATTEMPT,
            (job, tx) -> {
              narayana.transactionManager().getTransaction().registerSynchronization(flush);
              running.countDown();
              awaitInterrupt();
              return writeAll(job, tx);
            });
    running.await();

    assertThat(consumer.close(Duration.ZERO)).isFalse();
    consumer.close();

    assertThat(cancels).isEmpty();
    assertCommitted(1);
  }

  @Test
  void closingNarayanaLogsTheJobThatItWaitsForAndLetsItCommit() throws Exception {
    CountDownLatch running = new CountDownLatch(1);
    CountDownLatch logged = new CountDownLatch(1);
    Logger log = Logger.getLogger(ConsumerLog.NAME);
    log.setFilter(entry -> {
      if (entry.getMessage().matches("Narayana.close.. has waited .*levee-consumer.*jobs.*")) {
        logged.countDown();
      }
      return true;
    });
    start(
        ONE_ATTEMPT,
        (job, tx) -> {
          running.countDown();
          assertThat(logged.await(60, TimeUnit.SECONDS)).isTrue();
          return writeBoth(tx);
        });
    running.await();

    narayana.close();
    try {
      assertCommitted(1);
    } finally {
      log.setFilter(null);
      startNarayana();
    }
  }

  @Test
  void closingNarayanaLetsTheRunningJobCommit() throws Exception {
    CountDownLatch running = new CountDownLatch(1);
    BlockingQueue<QueueConsumer> self = new LinkedBlockingQueue<>();
    self.add(
        start(
            ONE_ATTEMPT,
            (job, tx) -> {
              QueueConsumer consumer = self.take();
              running.countDown();
              while (consumer.isRunning()) {
                Thread.sleep(1);
              }
              return writeBoth(tx);
            }));
    running.await();

    narayana.close();
    try {
      assertCommitted(1);
      assertThatIllegalStateException().isThrownBy(() -> start(ONE_ATTEMPT, this::writeAll));
    } finally {
      startNarayana();
    }
  }

  @Test
  void aStoreThatClosesEndsItsConsumer() throws Exception {
    MessageStore other = LevelDbMessageStore.open(directory.resolve("other"), StoreOptions.DEFAULT);
    other.declare(JOBS);
    send(other, 1);
    QueueHandler handler =
        recording((job, tx) -> {
          insert();
          other.close();
          return Settlement.ACKNOWLEDGE;
        });
    assertThatIllegalArgumentException()
        .isThrownBy(() -> narayana.consume(other, other.workQueue(JOBS), 1, options, handler))
        .withMessageContaining("not registered");
    narayana.registerStore("other", other);

    narayana.consume(other, other.workQueue(JOBS), 1, options, handler);

    assertThat(endings.take())
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.code()).isEqualTo(StoreException.Code.STORE_CLOSED));
    assertThat(failures).isEmpty();
    assertThat(database.rows()).isZero();
  }
}
