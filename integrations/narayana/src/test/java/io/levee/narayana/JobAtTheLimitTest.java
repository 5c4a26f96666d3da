package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.ConsumerOptions;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import jakarta.transaction.Transaction;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A job with one attempt finds the only connection borrowed. */
@Tag("slow")
@Timeout(60)
final class JobAtTheLimitTest {

  private static final Destination JOBS = Destination.queue("jobs");

  private final JdbcDataSource database = new JdbcDataSource();
  private final JdbcDataSource other = new JdbcDataSource();
  private final AtomicInteger runs = new AtomicInteger();
  @TempDir Path directory;
  private MessageStore store;
  private Narayana narayana;
  private boolean reserveAtBegin;

  @AfterEach
  void close() throws Exception {
    narayana.close();
    store.close();
  }

  @Test
  void aTimeoutAtTheLimitCostsNoAttemptAndDoesNotEndADrain() throws Exception {
    Connection held = startAndBorrow(Duration.ZERO);

    assertJobSucceeds(
        ConsumerOptions.DEFAULT,
        () -> {
          if (runs.incrementAndGet() == 3) {
            held.close();
          }
          narayana.connection(database);
        });

    assertThat(narayana.poolStatus(database).timeouts()).isEqualTo(2);
  }

  @Test
  void aJobWithAReservationWaitsBeforeItsHandlerRuns() throws Exception {
    reserveAtBegin = true;
    Connection held = startAndBorrow(Duration.ZERO);
    FutureTask<Void> release =
        new FutureTask<>(() -> {
          while (narayana.poolStatus(database).timeouts() == 0) {
            Thread.sleep(5);
          }
          held.close();
          return null;
        });
    new Thread(release).start();

    assertJobSucceeds(
        ConsumerOptions.DEFAULT,
        () -> {
          runs.incrementAndGet();
          narayana.connection(database);
        });

    release.get();
    assertThat(runs).hasValue(1);
    narayana.transact(() -> assertThat(narayana.poolStatus(database).active()).isOne());
    assertThat(narayana.poolStatus(database).active()).isZero();
  }

  @Test
  void aTransactionReservesInEveryDatabaseOrInNone() throws Exception {
    reserveAtBegin = true;
    startAndBorrow(Duration.ZERO).close();
    for (JdbcDataSource full : List.of(database, other)) {
      FutureTask<Connection> held = new FutureTask<>(narayana.dataSource(full)::getConnection);
      new Thread(held).start();
      held.get();

      assertThatThrownBy(() -> narayana.transact(() -> {})).hasMessageContaining("limit is 3");

      held.get().close();
      assertActive(0);
    }

    narayana.transact(() -> {
      assertActive(1);
      narayana.connection(other);
      narayana.connection(database);
      assertActive(1);
    });
    assertActive(0);
  }

  @Test
  void aFailedBorrowKeepsTheReservationAndTheNestedReserve() throws Exception {
    reserveAtBegin = true;
    startAndBorrow(Duration.ZERO).close();
    for (JdbcDataSource down : List.of(database, other)) {
      down.setURL("jdbc:h2:mem:absent;IFEXISTS=TRUE");
      narayana.transact(() -> {
        assertThatThrownBy(() -> narayana.connection(down)).isInstanceOf(SQLException.class);
        Transaction outer = narayana.transactionManager().suspend();
        try {
          narayana.transact(() -> assertActive(2));
        } finally {
          narayana.transactionManager().resume(outer);
        }
        down.setURL("jdbc:h2:mem:");
        narayana.connection(down);
        assertActive(1);
      });
      assertActive(0);
    }
  }

  private void assertActive(int each) {
    assertThat(List.of(database, other))
        .map(source -> narayana.poolStatus(source).active())
        .containsOnly(each);
  }

  @Test
  void aWaitThatHasUsedUpRunTimeCostsNoAttempt() throws Exception {
    Connection held = startAndBorrow(Duration.ofMinutes(1));
    FutureTask<Void> release =
        new FutureTask<>(() -> {
          while (narayana.poolStatus(database).waiting() == 0) {
            Thread.sleep(5);
          }
          Thread.sleep(1_000);
          held.close();
          return null;
        });
    new Thread(release).start();

    assertJobSucceeds(
        ConsumerOptions.DEFAULT.withMaxRunMillis(2_000),
        () -> {
          boolean first = runs.incrementAndGet() == 1;
          narayana.connection(database);
          Thread.sleep(first ? 60_000 : 0);
        });

    release.get();
    assertThat(runs).hasValueGreaterThan(1);
  }

  private Connection startAndBorrow(Duration maxWait) throws Exception {
    database.setURL("jdbc:h2:mem:");
    other.setURL("jdbc:h2:mem:");
    store = LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
    store.declare(JOBS);
    narayana =
        Narayana.builder(directory.resolve("log"), "limited")
            .store("jobs", store)
            .database("rows", database, 3, maxWait)
            .database("other", other, 3, maxWait)
            .reserveAtBegin(database, reserveAtBegin)
            .reserveAtBegin(other, reserveAtBegin)
            .start();
    narayana.transact(
        () -> narayana.transaction(store).enqueue(JOBS, Message.of(Bytes.EMPTY, Bytes.EMPTY)));
    return narayana.dataSource(database).getConnection();
  }

  private void assertJobSucceeds(ConsumerOptions options, Narayana.Work work) {
    WorkQueueOptions once = WorkQueueOptions.DEFAULT.deadLetteringTo("failed", 1);
    narayana
        .consume(
            store,
            store.workQueue(JOBS, once),
            1,
            options,
            (job, tx) -> {
              work.run();
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(store.find(JOBS).orElseThrow().messageCount()).isZero();
    assertThat(store.deadLetters().list("failed", 0, 1).items()).isEmpty();
  }
}
