package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.store.QueueConsumer;
import io.levee.store.QueueHandler;
import io.levee.store.topic.Settlement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer whose database is unreachable. */
final class XaConsumerOutageTest extends XaConsumerCase {

  @Test
  void anUnreachableDatabaseCostsNoAttempt() throws Exception {
    stub.down = true;
    stub.terminateSessions();
    Semaphore calls = new Semaphore(0);
    QueueConsumer consumer =
        start(
            ONE_ATTEMPT,
            (job, tx) -> {
              stub.down = attempts.size() < 3;
              Settlement done = writeAll(job, tx);
              calls.release();
              return done;
            });

    calls.acquire();
    consumer.close();

    assertThat(attempts).containsExactly(1, 1, 1);
    assertCommitted(1);
  }

  @Test
  void anUnreachableDatabaseEndsADrainAndKeepsTheJob() throws InterruptedException {
    stub.down = true;
    stub.terminateSessions();

    start(ONE_ATTEMPT, this::writeAll).drain();

    assertThat(endings.take()).hasMessageContaining("Cannot connect to the database stub");
    assertThat(store.workQueue(JOBS).receive(0).orElseThrow().attempt()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOutageThatTheHandlerHidesCostsNoAttempt(boolean throwing) {
    inAnOutage((job, tx) -> {
      if (throwing) {
        throw new IOException("without the cause");
      }
      return Settlement.RETRY;
    });

    assertThat(endings.poll()).hasMessageContaining("Cannot connect to the database stub");
    assertThat(store.workQueue(JOBS).receive(0).orElseThrow().attempt()).isOne();
  }

  @Test
  void aJobThatAlwaysLosesItsConnectionIsDeadLettered() {
    stub.onExecute =
        () -> {
          throw new SQLException("Packet too large", "08S01");
        };

    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              TestDatabase.execute(narayana.connection(stub.source), "insert");
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(attempts).hasSize(12).endsWith(1, 1, 2, 3);
    assertThat(count(FAILED)).isOne();
  }

  @Test
  void aRejectionInAnOutageStays() throws SQLException {
    inAnOutage((job, tx) -> Settlement.REJECT);

    assertThat(deadLetter().reason()).isEqualTo("the handler returned REJECT");
  }

  private void inAnOutage(QueueHandler reaction) {
    stub.down = true;
    stub.terminateSessions();
    start(
            ONE_ATTEMPT,
            (job, tx) -> {
              try {
                return writeAll(job, tx);
              } catch (SQLException e) {
                return reaction.handle(job, tx);
              }
            })
        .drain();
  }

  @Test
  void recoveryCommitsForADatabaseThatFailsAfterThePrepare() throws SQLException {
    stub.beforeSecondPhase = stub::terminateSessions;
    start(THREE_ATTEMPTS, this::writeAll).drain();
    stub.beforeSecondPhase = () -> {};

    await().untilAsserted(() -> assertThat(stub.outcomes).containsExactly("commit"));
    assertThat(attempts).containsExactly(1);
    await().until(() -> store.dtx().list(0, 1).items().isEmpty()); // the store commits last
    assertCommitted(1);
  }
}
