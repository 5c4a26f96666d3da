package io.levee.narayana.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.narayana.Narayana;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Message;
import io.levee.store.topic.Settlement;
import io.levee.store.worker.ConsumerLog;
import io.levee.testkit.process.database.PostgresServer;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.RollbackException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

final class PostgresqlTest extends DatabaseEventsContract<PostgresServer> {

  private static final String IN_TRANSACTION =
      "select pid from pg_stat_activity where state = 'idle in transaction'";

  @Override
  PostgresServer createServer(Path files) throws IOException {
    assumeTrue(PostgresServer.isInstalled(), PostgresServer.NEEDS_PACKAGE);
    return PostgresServer.create(files, "max_prepared_transactions=20");
  }

  @Override
  String preparedQuery() {
    return "select gid from pg_prepared_xacts";
  }

  @Override
  void killSessions() throws SQLException {
    admin("select pg_terminate_backend(pid, 9000) from pg_stat_activity where usename = 'blue'");
  }

  @Override
  String readOnlyStatement(boolean on) {
    return "alter role blue set default_transaction_read_only = " + on;
  }

  @Override
  String shortLockTimeout() {
    return "set local lock_timeout = 300";
  }

  @Override
  String idleTimeoutOption(int seconds) {
    return "&options=-c%20idle_in_transaction_session_timeout%3D" + seconds + "s";
  }

  @Override
  String ownSessionQuery() {
    return "select pg_backend_pid()";
  }

  @Override
  String sessionsQuery() {
    return "select pid from pg_stat_activity";
  }

  @Test
  void aStockServerIsReportedAtTheStartAndCostsNoAttempt() throws Exception {
    stopNarayana();
    server.configure("max_prepared_transactions=0");
    server.restart();
    try {
      startNarayana();
      assertThat(narayana.recoveryStatus().unavailableDatabases())
          .hasSize(2)
          .allMatch(reason -> reason.contains("max_prepared_transactions"));
      narayana.transact(() -> execute("delete from bookings")); // one phase needs no prepare
      send(3);
      consume(this::book);
      await().until(() -> runs.get() > 6);
    } finally {
      server.configure("max_prepared_transactions=20");
      server.restart();
    }

    assertBooked(3);
  }

  @Test
  void theBranchOfAnotherUserWaitsForAGrant() throws Exception {
    server.createUser("green", PASSWORD);
    crashAtTheCommit(false);
    catalogue.url = server.url("green", PASSWORD);
    restartWith(catalogue.url);
    assertThat(decisions()).hasSize(1);
    assertThat(narayana.recoveryStatus().blockedBranches())
        .singleElement()
        .asString()
        .contains("GRANT \"blue\" TO \"green\"");
    options = options.withMaxRunMillis(1_000);
    send(1);
    consume(this::book);
    await().until(() -> runs.get() > 2);

    admin("GRANT \"blue\" TO \"green\"");

    assertBooked(2);
    catalogue.url = url() + "&readOnly=true";
    restartWith(url());
  }

  @Test
  void aMissingBranchCountsAsCommittedOnlyInALogWithoutLocations() throws Exception {
    stopNarayana();
    restoreLogOf("1.0.0");
    BranchId elsewhere = restoreLogOf("1.1.0");

    startNarayana();

    await()
        .untilAsserted(() ->
            assertThat(narayana.recoveryStatus().blockedBranches())
                .singleElement()
                .asString()
                .contains(elsewhere.toString(), "prepared on jdbc:h2:mem:shop", "delete the file"));
    assertThat(decisions()).hasSize(1);
    deleteDecisions(); // as the message says
  }

  @Test
  void aLoggedStoreIdIsRead() throws Exception {
    stopNarayana();
    restoreLogOf("1.1.0-store-id");

    startNarayana();

    assertThat(narayana.recoveryStatus().blockedBranches())
        .hasSize(2)
        .anyMatch(problem -> problem.contains("2a9fc248-af70-497e-8c09-df7ea80bffbc"))
        .noneMatch(problem -> problem.contains("delete the file"));
    deleteDecisions();
  }

  @Test
  void aBranchThatHasSetItsRoleIsCommitted() throws SQLException {
    send(1);

    consume((job, tx) -> {
      execute("set local role applications");
      return book(job, tx);
    });

    assertBooked(1);
  }

  @Test
  void aLocalRoleNeedsNeitherRecoveryNorANewConnection() throws Exception {
    for (int count = 1; count <= 3; count++) {
      narayana.transact(() -> {
        execute("insert into bookings select pg_backend_pid() where current_user = 'blue'");
        execute("set local role applications");
        narayana.transaction(store).enqueue(JOBS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
      });

      assertThat(store.find(JOBS).orElseThrow().messageCount()).isEqualTo(count);
      assertThat(admin("select count(*) from bookings group by job")).containsExactly("" + count);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"40001", "P0001", "BL001", "XX000", "08006", "57P01"})
  void anErrorAtTheCommitIsAPlainRollback(String state) throws SQLException {
    admin(
        """
        create function refuse() returns trigger language plpgsql
          as $$ begin raise 'refused at the commit' using errcode = '%s'; end $$;
        create constraint trigger late after insert on bookings initially deferred
          for each row execute function refuse()
        """
            .formatted(state));
    try {
      for (boolean twoPhases : List.of(false, true)) {
        Narayana.Work work =
            () -> {
              execute("insert into bookings values (1)");
              if (twoPhases) {
                narayana.transaction(store).enqueue(JOBS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
              }
            };
        assertThatThrownBy(() -> narayana.transact(work))
            .isInstanceOf(RollbackException.class)
            .hasStackTraceContaining("refused at the commit");
        assertThat(decisions()).isEmpty();
      }

      send(1);
      consume(this::book).drain();
      assertThat(runs).hasValue(1);
      assertThat(deadLetters()).singleElement().asString().contains("refused at the commit");
      store.purge(FAILED);
    } finally {
      admin("drop function refuse cascade");
    }

    send(1);
    consume(this::book);
    assertBooked(1);
  }

  /** The server sends this error too, but it can also come after the commit is durable. */
  @Test
  void aSessionThatEndsDuringItsOnlyCommitHasAnUnknownOutcome() throws Exception {
    admin(
        """
        create function quit() returns trigger language plpgsql
          as $$ begin perform pg_terminate_backend(pg_backend_pid()), pg_sleep(60); end $$;
        create constraint trigger late after insert on bookings initially deferred
          for each row execute function quit()
        """);
    try {
      assertThatThrownBy(() -> narayana.transact(() -> execute("insert into bookings values (1)")))
          .isInstanceOf(HeuristicMixedException.class);
    } finally {
      admin("drop function quit cascade");
      deleteDecisions();
    }
  }

  /** Stops Narayana meanwhile, because a recovery pass writes back the entries that it has read. */
  private void deleteDecisions() throws IOException, SQLException {
    stopNarayana();
    for (Path decision : decisions()) {
      Files.delete(decision);
    }
    startNarayana();
  }

  @Test
  void anIdleTimeoutBeforeTheOnlyCommitIsAPlainRollback() {
    Narayana.Work work =
        () -> {
          execute("set local idle_in_transaction_session_timeout = 200");
          await().until(() -> admin(IN_TRANSACTION).isEmpty());
        };

    assertThatThrownBy(() -> narayana.transact(work)).isInstanceOf(RollbackException.class);
  }

  @Test
  void aCloseNeitherWaitsForAHungCommitNorDisturbsIt() throws Exception {
    CountDownLatch prepared = new CountDownLatch(1);
    CountDownLatch answer = new CountDownLatch(1);
    shop.after =
        method -> {
          if (method.equals("prepare")) {
            prepared.countDown();
            answer.await();
          }
        };
    FutureTask<Void> request =
        onAnotherThread(() ->
            narayana.transact(() -> {
              execute("insert into bookings values (1)");
              narayana.transaction(store).enqueue(JOBS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
            }));
    prepared.await();

    try {
      narayana.close(Duration.ZERO);
      assertThatThrownBy(this::startNarayana).hasMessageContaining("already started");
    } finally {
      answer.countDown();
    }

    request.get();
    restartWith(url());
    assertThat(admin("select job from bookings")).containsExactly("1");
    assertThat(store.find(JOBS).orElseThrow().messageCount()).isOne();
  }

  /** The other node's log is lost. The operator commits one branch, and rolls back the other. */
  @Test
  void theOldBranchesOfAnotherNodeAreReportedWithTheSqlThatEndsThem() throws Exception {
    List<String> logged = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(ConsumerLog.NAME);
    stopNarayana();
    prepareForAnotherNode();
    log.setFilter(entry -> logged.add(entry.getLevel() + " " + entry.getMessage()));
    try {
      startNarayana();
      await().until(() -> narayana.recoveryStatus().blockedBranches().size() == 2);
    } finally {
      log.setFilter(null);
    }

    List<String> reports = narayana.recoveryStatus().blockedBranches();
    assertThat(narayana.recoveryStatus().pendingBranches()).isEqualTo(2);
    assertThat(reports)
        .allMatch(report -> report.contains("'gone'") && logged.contains("SEVERE " + report));
    assertThat(prepared()).isEqualTo(2);

    admin(reports.get(0).replaceAll(".* run (.*;) or .*", "$1"));
    admin(reports.get(1).replaceAll(".* or (.*;)", "$1"));

    assertBooked(1);
    send(2);
    consume((job, tx) -> book(job, number(job)));
    assertBooked(3);
  }

  @Test
  void aFailoverEndsADecisionButAnOlderCopyDoesNot() throws Exception {
    stopNarayana();
    server.stop();
    try (PostgresServer older = server.copy(directory.resolve("older"))) {
      server.start();
      startNarayana();
      crashAtTheCommit(true);
      server.crash();

      restartWith(older.url(USER, PASSWORD));
      assertThat(narayana.recoveryStatus().blockedBranches()).hasSize(1);
      stopNarayana();
    }
    try (PostgresServer successor = server.copy(directory.resolve("successor"))) {
      restartWith(successor.url(USER, PASSWORD));
      assertThat(decisions()).isEmpty();
      stopNarayana();
    }
    server.start();
    restartWith(url());
    assertBooked(1);
  }

  @Test
  void aCopyThatHasTheBranchTooDoesNotStandInForItsDatabase() throws Exception {
    crashAtTheCommit(false);
    server.stop();
    try (PostgresServer snapshot = server.copy(directory.resolve("snapshot"))) {
      catalogue.url = snapshot.url(USER, PASSWORD);
      startNarayana();
      assertThat(decisions()).hasSize(1);
      stopNarayana();
    }
    catalogue.url = url() + "&readOnly=true";
    server.start();
    startNarayana();

    assertBooked(1);
  }

  @ParameterizedTest
  @CsvSource({
    "copy, COPY",
    "notify jobs, NOTIFY",
    "create temporary table scratch (n int), temporary",
    "'set transaction read only; delete from bookings', read-only"
  })
  void aJobThatCannotCommitIsDeadLetteredWithTheReason(String sql, String reason)
      throws SQLException {
    send(1);

    consume(
            (job, tx) -> {
              if (sql.equals("copy")) {
                openCopy();
              } else {
                execute(sql);
              }
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(runs).hasValue(1);
    assertThat(deadLetters()).singleElement().asString().contains(reason);
    store.purge(FAILED);
    send(1);
    consume(this::book);
    assertBooked(1);
  }

  @Test
  void aWriteThatWasRefusedJustBeforeTheServerBecameWritableCostsNoAttempt() throws Exception {
    admin("alter role blue reset default_transaction_read_only");
    reloadWithReadOnly("on");
    try {
      restartWith(url());
      send(1);

      consume((job, tx) -> {
        try {
          return book(job, tx);
        } finally {
          reloadWithReadOnly("off");
        }
      });

      assertBooked(1);
      assertThat(runs.get()).isGreaterThan(1);
    } finally {
      reloadWithReadOnly("off");
      restartWith(url());
    }
  }

  /** Unlike a role's setting, the server's also changes the open sessions. */
  private void reloadWithReadOnly(String value) throws SQLException {
    admin("alter system set default_transaction_read_only = " + value);
    admin("select pg_reload_conf()");
    await().until(() -> admin("show default_transaction_read_only").equals(List.of(value)));
  }

  @Test
  void theTimeoutEndsAStatementBehindAnOpenCopy() throws Exception {
    narayana.transactionManager().setTransactionTimeout(1);
    try {
      assertThatThrownBy(() ->
              narayana.transact(() -> {
                openCopy();
                execute("select 1");
              }))
          .isInstanceOf(SQLException.class);
    } finally {
      Thread.interrupted();
      narayana.transactionManager().setTransactionTimeout(0);
    }
  }

  private void openCopy() throws SQLException {
    narayana
        .connection(shop.source)
        .unwrap(PGConnection.class)
        .getCopyAPI()
        .copyIn("copy bookings from stdin");
  }
}
