package io.levee.narayana.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.InstanceOfAssertFactories.INTEGER;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.narayana.Narayana;
import io.levee.narayana.jdbc.DatabasePool;
import io.levee.store.topic.Settlement;
import io.levee.testkit.process.Relay;
import io.levee.testkit.process.database.MariaDbServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mariadb.jdbc.MariaDbPoolDataSource;

final class MariaDbTest extends DatabaseEventsContract<MariaDbServer> {

  private static final int UNKNOWN_THREAD = 1094;

  @Override
  MariaDbServer createServer(Path files) throws IOException {
    assumeTrue(MariaDbServer.isInstalled(), MariaDbServer.NEEDS_PACKAGE);
    return MariaDbServer.create(files);
  }

  @Override
  String preparedQuery() {
    return "xa recover";
  }

  @Override
  void killSessions() throws SQLException {
    List<String> sessions =
        admin("select id from information_schema.processlist where user = 'blue'");
    for (String id : sessions) {
      try {
        admin("kill " + id);
      } catch (SQLException e) {
        assertThat(e.getErrorCode()).isEqualTo(UNKNOWN_THREAD);
      }
    }
    await()
        .until(() ->
            admin("select id from information_schema.processlist").stream()
                .noneMatch(sessions::contains));
  }

  @Override
  String readOnlyStatement(boolean on) {
    return "set global read_only = " + on;
  }

  @Override
  String shortLockTimeout() {
    return "set innodb_lock_wait_timeout = 1";
  }

  @Override
  String idleTimeoutOption(int seconds) {
    return "&sessionVariables=idle_transaction_timeout=" + seconds;
  }

  @Override
  String ownSessionQuery() {
    return "select connection_id()";
  }

  @Override
  String sessionsQuery() {
    return "select id from information_schema.processlist";
  }

  @Test
  void theDriversPoolIsRefusedBecauseItSharesAnOpenConnection() throws SQLException {
    try (MariaDbPoolDataSource pooled = new MariaDbPoolDataSource(url() + "&maxPoolSize=1")) {
      XAConnection first = pooled.getXAConnection();
      first.getConnection().close();
      try (var second = pooled.getXAConnection().getConnection()) {
        assertThat(second).isSameAs(first.getConnection());
      }

      assertThatIllegalArgumentException()
          .isThrownBy(() -> Narayana.builder(directory, "pooled").database("shop", pooled))
          .withMessageContaining("Use MariaDbDataSource");
    }
  }

  @Test
  void theSqlForTheBranchOfAnotherNodeEndsIt() throws Exception {
    stopNarayana();
    List<Xid> branches = prepareForAnotherNode();
    startNarayana();
    assertThat(prepared()).isEqualTo(2);

    try (var pool = new DatabasePool("shop", shop.source, 3, Duration.ZERO);
        var recovery = pool.connectForRecovery()) {
      admin(recovery.session().completion("COMMIT", branches.get(0)).orElseThrow());
      admin(recovery.session().completion("ROLLBACK", branches.get(1)).orElseThrow());
    }

    assertBooked(1);
  }

  /** The server refuses to end the branch of the victim, although it has a rollback to do. */
  @Test
  void theVictimOfADeadlockHasAnOrdinaryFailure() {
    CyclicBarrier both = new CyclicBarrier(2);
    send(2);

    consume(
            (job, tx) -> {
              book(job, number(job));
              both.await();
              execute("update stock set sold = sold where id = " + (1 - number(job)));
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(deadLetters()).singleElement().asString().contains("Deadlock");
  }

  /** The server lists such a branch, but tells every other session that it does not exist. */
  @Test
  void aDecisionWaitsForTheSessionThatStillOwnsItsBranch() throws Exception {
    stopNarayana();
    XAConnection owner = prepare(restoreLogOf("1.0.0"));
    startNarayana();
    assertThat(narayana.recoveryStatus().pendingBranches()).isOne();
    assertThat(decisions()).hasSize(1);

    owner.close();

    assertBooked(1);
  }

  /** The server can confirm a commit or rollback without doing it, while the owner is ending. */
  @ParameterizedTest
  @CsvSource({"prepare, do 0", "commit, do 0", "commit, signal sqlstate '70100'"})
  void recoveryLeavesABranchAloneUntilItsKilledSessionIsGone(String lostStep, String firstKills)
      throws Exception {
    AtomicInteger kills = new AtomicInteger();
    List<Integer> killsAtCompletions = new CopyOnWriteArrayList<>();
    ThreadLocal<Boolean> isWorker = ThreadLocal.withInitial(() -> false);
    shop.rewritten =
        sql -> sql.startsWith("kill") && kills.incrementAndGet() < 3 ? firstKills : sql;
    restartWith(url());
    try (Relay relay = new Relay(server.port())) {
      shop.url = url().replace(":" + server.port(), ":" + relay.port()); // not for recovery
      AtomicBoolean lost = new AtomicBoolean();
      HookedSource.Hook lose =
          method -> {
            if (method.equals(lostStep) && !lost.getAndSet(true)) {
              relay.hang();
              shop.url = url();
              XAException failure = new XAException(XAException.XAER_RMFAIL);
              failure.initCause(new SQLException("no reply", "08006"));
              throw failure;
            }
          };
      catalogue.before =
          method -> {
            if (!isWorker.get() && method.matches("commit|rollback")) {
              killsAtCompletions.add(kills.get());
            } else if (method.equals("recover") && kills.get() == 1) {
              Thread.sleep(400); // the pass outlasts the hold
            }
          };
      shop.after = lostStep.equals("prepare") ? lose : method -> {};
      shop.before =
          method -> {
            catalogue.before.at(method);
            if (method.equals("commit")) {
              lose.at(method);
            } else if (method.equals("rollback") && isWorker.get()) {
              throw new XAException(XAException.XAER_RMFAIL); // instead of waiting for the relay
            }
          };
      send(1);

      consume((job, tx) -> {
        isWorker.set(true);
        return book(job, tx);
      });

      assertBooked(1);
    }
    assertThat(killsAtCompletions).singleElement(INTEGER).isGreaterThanOrEqualTo(3);
  }

  /** After a false commit, the server lists the branch again only once it has restarted. */
  @Test
  void aBranchIsCommittedAgainIfItIsListedAfterItsCommit() throws Exception {
    crashAtTheCommit(false);
    AtomicBoolean confirmed = new AtomicBoolean();
    shop.skipped =
        method ->
            method.equals("commit")
                ? !confirmed.getAndSet(true)
                : method.equals("recover") && confirmed.get();
    catalogue.skipped = method -> method.equals("recover");
    try {
      startNarayana();
      await().until(() -> decisions().isEmpty());
      stopNarayana();
    } finally {
      shop.skipped = method -> false;
      catalogue.skipped = method -> false;
    }
    assertThat(prepared()).isOne();

    server.stop();
    server.start();
    startNarayana();

    assertBooked(1);
  }

  /** With such a URL the driver reconnects by itself, also to the other server. */
  @Test
  void aFailoverUrlCostsNoAttemptAndLogsTheRightServer() throws Exception {
    try (MariaDbServer second = createServer(directory.resolve("second"))) {
      second.createUser(USER, PASSWORD);
      second.sql("create table bookings (job int); create table stock (id int, sold int)");
      String both =
          url()
              .replace("mariadb:", "mariadb:sequential:")
              .replace(":" + server.port(), ":" + server.port() + ",127.0.0.1:" + second.port());
      restartWith(both);
      send(1);
      consume(
              (job, tx) -> {
                execute("select 1");
                if (runs.get() == 1) {
                  killSessions();
                }
                return book(job, tx);
              })
          .drain();
      assertThat(deadLetters()).isEmpty();
      second.sql("delete from bookings");

      server.stop();
      shop.before =
          method -> {
            if (method.equals("commit")) {
              throw new XAException(XAException.XAER_RMFAIL);
            }
          };
      send(1);
      consume(this::book).drain();
      server.start();
      restartWith(url());
      assertThat(narayana.recoveryStatus().blockedBranches()).hasSize(1);

      shop.before = method -> {};
      restartWith(second.url(USER, PASSWORD));
      assertThat(second.sql("select count(*) from bookings").strip()).isEqualTo("1");
      restartWith(url());
    }
  }

  @Test
  void anOrphanOnAReadOnlyServerIsRolledBackOnceItIsWritable() throws SQLException {
    shop.after =
        method -> {
          if (method.equals("prepare")) {
            shop.after = any -> {};
            admin(readOnlyStatement(true));
            killSessions();
            throw new XAException(XAException.XAER_RMFAIL);
          }
        };
    send(1);
    try {
      consume(this::book);
      await().until(() -> narayana.recoveryStatus().pendingBranches() == 1);
    } finally {
      admin(readOnlyStatement(false));
    }

    assertBooked(1);
  }

  @Test
  void aWriteThatWasRefusedJustBeforeTheServerBecameWritableCostsNoAttempt() throws SQLException {
    send(1);

    consume((job, tx) -> {
      execute("select 1");
      admin(readOnlyStatement(runs.get() == 1));
      try {
        return book(job, tx);
      } finally {
        admin(readOnlyStatement(false));
      }
    });

    assertBooked(1);
    assertThat(runs).hasValue(2);
  }

  @Test
  void aFullTableIsAnOutageOnlyIfItIsOnDisk() throws SQLException {
    admin("create table scratch (n int) engine = memory max_rows = 10");
    send(1);
    consume(
            (job, tx) -> {
              execute("insert into scratch select seq from seq_1_to_9000000");
              return Settlement.ACKNOWLEDGE;
            })
        .drain();
    assertThat(deadLetters()).singleElement().asString().contains("'scratch' is full");
    store.purge(FAILED);
    send(1);

    consume((job, tx) -> {
      if (runs.get() == 2) {
        execute(
            "signal sqlstate 'HY000' set mysql_errno = 1114, message_text = \"'stock' is full\"");
      }
      return book(job, tx);
    });

    assertBooked(1);
    assertThat(runs).hasValue(3);
  }

  @Test
  void twoSourcesWithOneUrlHaveSeparateBranches() throws Exception {
    stopNarayana();
    XADataSource first = HookedSource.driver(url());
    XADataSource second = HookedSource.driver(url());
    try (Narayana both =
        Narayana.builder(directory.resolve("log"), "test")
            .database("first", first)
            .database("second", second)
            .start()) {
      both.transact(() -> {
        both.connection(first).createStatement().execute("insert into bookings values (0)");
        both.connection(second).createStatement().execute("update stock set sold = 1 limit 1");
      });
    }
    startNarayana();

    assertBooked(1);
  }
}
