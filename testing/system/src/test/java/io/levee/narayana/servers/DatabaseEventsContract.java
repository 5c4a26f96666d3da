package io.levee.narayana.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.jta.xa.XATxConverter;
import io.levee.narayana.Narayana;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Message;
import io.levee.store.QueueConsumer;
import io.levee.store.topic.Settlement;
import io.levee.testkit.process.Relay;
import io.levee.testkit.process.database.SqlServer;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Transaction;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What happens to any database on an ordinary day costs no job an attempt, and leaves no branch.
 */
abstract class DatabaseEventsContract<S extends SqlServer> extends ServerCase<S> {

  /**
   * Returns the statement that makes the server refuse the writes of new sessions, or allow them.
   */
  abstract String readOnlyStatement(boolean on);

  /** Returns a statement that makes this transaction wait for a lock for at most a second. */
  abstract String shortLockTimeout();

  /** Returns what to append to a URL, so that the server ends a transaction that is idle. */
  abstract String idleTimeoutOption(int seconds);

  abstract String ownSessionQuery();

  abstract String sessionsQuery();

  /** Each job meets the closed connection in another call. */
  @Test
  void aConnectionThatTheJobHasLeftIdleCostsAnAttempt() throws Exception {
    useNewSessions(url() + idleTimeoutOption(1));
    send(4);

    consume(
            (job, tx) -> {
              if (number(job) == 3) {
                Transaction outer = narayana.transactionManager().suspend();
                try (Connection ordinary = narayana.dataSource(shop.source).getConnection()) {
                  ordinary.setAutoCommit(false);
                  idleUntilClosed(ordinary);
                  ordinary.createStatement().execute("select 1");
                } finally {
                  narayana.transactionManager().resume(outer);
                }
              }
              idleUntilClosed(narayana.connection(shop.source));
              if (number(job) > 0) { // a long statement fails in its write, without a reason
                execute("select '" + "x".repeat(number(job) == 1 ? 1 : 1_000_000) + "'");
              }
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(runs).hasValue(4);
    assertThat(deadLetters()).hasSize(4);
    store.purge(FAILED);
    useNewSessions(url());
    send(1);
    consume(this::book);
    assertBooked(1);
  }

  /** Reading the fetched row again and again does not reach the server. */
  private void idleUntilClosed(Connection connection) throws SQLException {
    try (var query = connection.createStatement()) {
      query.execute("select * from stock");
      ResultSet own = query.executeQuery(ownSessionQuery());
      own.next();
      // The server's timer starts first, so the client must see its whole second pass too.
      await()
          .pollInSameThread()
          .pollDelay(Duration.ofSeconds(1))
          .until(() -> !admin(sessionsQuery()).contains(own.getString(1)));
    }
  }

  @Test
  void anOutageCostsNoAttemptIfTheJobWasBusyForLongerThanTheIdleTimeout() throws Exception {
    useNewSessions(url() + idleTimeoutOption(2));
    AtomicInteger statements = new AtomicInteger();
    send(1);

    consume((job, tx) -> {
      while (runs.get() == 1) {
        execute("select * from stock");
        statements.incrementAndGet();
        Thread.sleep(100);
      }
      return book(job, tx);
    });
    await().until(() -> statements.get() > 22);
    server.crash();
    await().until(() -> runs.get() > 1 || !deadLetters().isEmpty());
    shop.url = url();
    server.start();

    assertBooked(1);
  }

  /** A job, a request and an ordinary connection wait for a lock that is never released. */
  @Test
  void aCloseRollsBackWhatOutlastsItsTimeout() throws Exception {
    String blocked = "update stock set sold = 7 where id = 0";
    CountDownLatch waiting = new CountDownLatch(4);
    CompletableFuture<Void> closed = new CompletableFuture<>();
    Narayana closing = narayana;
    Narayana.Work work =
        () -> {
          execute("insert into bookings values (7)");
          waiting.countDown();
          execute(blocked);
        };
    try (Connection holder = DriverManager.getConnection(url());
        Connection ordinary = closing.dataSource(shop.source).getConnection()) {
      holder.setAutoCommit(false);
      holder.createStatement().execute(blocked);
      ordinary.setAutoCommit(false);
      FutureTask<Void> request = onAnotherThread(() -> closing.transact(work));
      FutureTask<Void> query =
          onAnotherThread(() -> {
            waiting.countDown();
            ordinary.createStatement().execute(blocked);
          });
      send(2);
      QueueConsumer consumer =
          consume((job, tx) -> {
            if (number(job) == 0) {
              work.run();
            } else {
              execute("insert into bookings values (7)");
              waiting.countDown();
              closed.join(); // ignores the interrupt
            }
            return Settlement.ACKNOWLEDGE;
          });
      waiting.await();

      try {
        closing.close(Duration.ofMillis(300));
        for (FutureTask<Void> each : List.of(request, query)) {
          assertThatThrownBy(each::get)
              .hasMessageFindingMatch("cancel|interrupted|ended|is closed");
        }
        closing.close(); // waits only on a machine that has needed more than five seconds
        startNarayana();
      } finally {
        closed.complete(null);
      }
      consumer.close();
    }

    consume(this::book);
    assertBooked(2);
  }

  static FutureTask<Void> onAnotherThread(Narayana.Work work) {
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          work.run();
          return null;
        });
    new Thread(task).start();
    return task;
  }

  @Test
  void aRollbackOnlyTransactionCanBeginToUseAResourceButLeavesNothing() throws Exception {
    Narayana.Work work =
        () -> {
          narayana.transactionManager().setRollbackOnly();
          execute("insert into bookings values (7)");
          execute("update stock set sold = 7");
          narayana.transaction(store).enqueue(JOBS, Message.of(Bytes.EMPTY, Bytes.utf8("7")));
        };

    assertThatThrownBy(() -> narayana.transact(work)).isInstanceOf(RollbackException.class);

    assertThat(narayana.poolStatus(shop.source).active()).isZero();
    send(1);
    consume(this::book);
    assertBooked(1);
  }

  private void useNewSessions(String url) throws SQLException {
    shop.url = url;
    killSessions();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"start", "statement", "end", "prepare", "prepared", "commit", "committed"})
  void aDroppedConnectionCostsNoAttempt(String step) throws SQLException {
    AtomicBoolean dropped = new AtomicBoolean();
    HookedSource.Hook drop =
        at -> {
          if (at.equals(step) && !dropped.getAndSet(true)) {
            killSessions();
            if (step.endsWith("ed")) { // only the reply is lost
              XAException lost = new XAException(XAException.XAER_RMFAIL);
              lost.initCause(new SQLException("no reply", "08006"));
              throw lost;
            }
          }
        };
    shop.before = drop;
    shop.after = method -> drop.at(method.equals("commit") ? "committed" : method + "d");
    send(6);

    consume((job, tx) -> {
      narayana.connection(shop.source);
      drop.at("statement");
      return book(job, tx);
    });

    assertBooked(6);
    assertThat(dropped).isTrue();
  }

  /** The first run loses its connection, and the second cannot connect. */
  @ParameterizedTest
  @ValueSource(strings = {"nested", "ordinary", "nested on a thread", "ordinary on a thread"})
  void anOutageOutsideTheJobsTransactionCostsNoAttempt(String kind) throws SQLException {
    Narayana.Work query =
        () -> {
          shop.url = runs.get() == 2 ? server.url("unknown") : url();
          try (Connection connection = narayana.dataSource(shop.source).getConnection()) {
            if (runs.get() == 1) {
              killSessions();
            }
            connection.createStatement().execute("select 1");
          }
        };
    Narayana.Work audit = kind.startsWith("nested") ? () -> narayana.transact(query) : query;
    send(1);

    consume((job, tx) -> {
      if (kind.endsWith("thread")) {
        onAnotherThread(audit).get();
        return book(job, tx);
      }
      Transaction outer = narayana.transactionManager().suspend();
      try {
        audit.run();
      } catch (SQLException hiddenFromTheConsumer) {
        return Settlement.RETRY;
      } finally {
        narayana.transactionManager().resume(outer);
      }
      return book(job, tx);
    });

    assertBooked(1);
    assertThat(runs).hasValue(3);
  }

  @Test
  void aDatabaseThatCrashesAndStartsAfterTheServiceIsRecovered() throws Exception {
    crashAtTheCommit(false);
    server.crash();
    startNarayana();
    assertThat(narayana.recoveryStatus().unavailableDatabases()).hasSize(2);
    assertThat(narayana.recoveryStatus().pendingBranches()).isOne();
    assertThat(narayana.recoveryStatus().blockedBranches()).isEmpty();
    send(3);
    consume(this::book);
    await().until(() -> runs.get() > 6);

    server.start();

    assertBooked(4);
  }

  @Test
  void recoveryContinuesOnceTheSourceHasTheNewPassword() throws Exception {
    crashAtTheCommit(false);
    server.changePassword(USER, "secret2");
    try {
      startNarayana();
      assertThat(prepared()).isOne();

      shop.url = server.url(USER, "secret2");

      assertBooked(1);
    } finally {
      server.changePassword(USER, PASSWORD);
    }
  }

  @Test
  void aDecisionOutlastsAStartWithAnotherServer() throws Exception {
    crashAtTheCommit(false);
    try (S other = createServer(directory.resolve("other"))) {
      catalogue.url = other.url(SqlServer.ADMIN);
      restartWith(catalogue.url);

      assertThat(decisions()).hasSize(1);
      assertThat(narayana.recoveryStatus().blockedBranches())
          .singleElement()
          .asString()
          .contains(":" + server.port(), "as user " + USER, ":" + other.port())
          .contains(decisions().get(0).getFileName().toString());
      assertThat(Files.readAllBytes(decisions().get(0))).asString().doesNotContain(PASSWORD);
      stopNarayana();
    }
    catalogue.url = url() + "&readOnly=true";
    restartWith(url());

    assertBooked(1);
  }

  @Test
  void aCommittedBranchIsRecognizedUnderAnotherUrlAndUser() throws Exception {
    crashAtTheCommit(true);

    restartWith(server.url(SqlServer.ADMIN).replace("127.0.0.1", "localhost"));

    assertThat(decisions()).isEmpty();
    assertBooked(1);
    restartWith(url());
  }

  @Test
  void aJobThatWaitsForAnInDoubtBranchIsNotChargedButABadOneIs() throws Exception {
    AtomicBoolean refusing = new AtomicBoolean(true);
    CountDownLatch inDoubt = new CountDownLatch(1);
    shop.before =
        method -> {
          if (method.equals("commit") && refusing.get()) {
            inDoubt.countDown();
            throw new XAException(XAException.XAER_RMFAIL);
          }
        };
    catalogue.before = shop.before;
    send(3);
    consume((job, tx) -> {
      if (number(job) == 1) {
        inDoubt.await(); // a timeout on a branch that is only slow to prepare is charged
      }
      execute(shortLockTimeout());
      if (number(job) == 2) {
        execute("insert into missing values (1)");
      }
      return book(job, tx);
    });
    await().until(this::deadLetters, letters -> letters.size() == 1 && runs.get() > 4);

    refusing.set(false);

    awaitEmptyQueue();
    assertThat(deadLetters()).singleElement().asString().contains("missing");
    store.purge(FAILED);
    assertBooked(2);
  }

  @Test
  void aReadOnlySourceLeavesNoBranch() throws SQLException {
    AtomicBoolean dropped = new AtomicBoolean();
    catalogue.before =
        method -> {
          if (method.equals("commit") && !dropped.getAndSet(true)) {
            killSessions();
          }
        };
    send(6);

    consume((job, tx) -> {
      try (var query = narayana.connection(catalogue.source).createStatement()) {
        query.execute("select * from stock");
      }
      return book(job, tx);
    });

    assertBooked(6);
    assertThat(dropped).isTrue();
  }

  @Test
  void aServerThatIsReadOnlyPausesTheJobs() throws SQLException {
    admin(readOnlyStatement(true));
    try {
      killSessions();
      send(3);
      consume(this::book).drain();
      assertThat(runs).hasValueBetween(1, 3);
      await()
          .untilAsserted(() ->
              assertThat(narayana.recoveryStatus().unavailableDatabases())
                  .singleElement()
                  .asString()
                  .contains("shop cannot write"));
    } finally {
      admin(readOnlyStatement(false));
    }

    consume(this::book);

    assertBooked(3);
  }

  @Test
  void anOrdinaryConnectionNeitherEscapesATransactionNorLeavesOne() throws SQLException {
    DataSource source = narayana.dataSource(shop.source);
    try (Connection local = source.getConnection();
        PreparedStatement early = local.prepareStatement("insert into bookings values (0)")) {
      assertThatThrownBy(() -> narayana.transact(early::execute))
          .hasMessageContaining("opened outside the XA transaction");
      local.createStatement().execute("begin");
      early.execute();
    }

    try (Connection next = source.getConnection()) {
      next.createStatement().execute("insert into bookings values (1)");
    }

    assertThat(admin("select job from bookings")).containsExactly("1");
  }

  /** Each hung session keeps its row locked in the server, and a later job needs that row. */
  @Test
  void hungSocketsLeaveNoWorkerAndNoLock() throws Exception {
    List<String> steps = List.of("statement", "prepare", "commit");
    try (Relay relay = new Relay(server.port())) {
      restartWith(url().replace(":" + server.port(), ":" + relay.port()));
      options = options.withMaxRunMillis(3_000);
      CyclicBarrier together = new CyclicBarrier(steps.size(), relay::hang);
      Set<String> hung = ConcurrentHashMap.newKeySet();
      ThreadLocal<String> stepOfJob = new ThreadLocal<>();
      shop.before =
          at -> {
            if (at.equals(stepOfJob.get()) && hung.add(at)) {
              together.await();
            }
          };
      send(6);

      consume((job, tx) -> {
        stepOfJob.set(steps.get(number(job) % 3));
        book(job, number(job) % 3);
        shop.before.at("statement");
        execute("select 1");
        return Settlement.ACKNOWLEDGE;
      });

      assertBooked(6);
      assertThat(hung).hasSize(3);
      stopNarayana();
    }
    restartWith(url());
  }

  /** The branch of each fixture is prepared here again, so its logged location does not match. */
  @ParameterizedTest
  @ValueSource(strings = {"1.0.0", "1.1.0"})
  void theTransactionLogOfAReleaseIsRecovered(String release) throws Exception {
    stopNarayana();
    prepare(restoreLogOf(release)).close();
    killSessions(); // a program's sessions have ended long before its next start

    startNarayana();

    assertBooked(1);
  }

  /** Prepares a booking of each of two rows, as the node "gone" would. */
  List<Xid> prepareForAnotherNode() throws SQLException, XAException {
    List<Xid> branches = new ArrayList<>();
    for (int row = 0; row < 2; row++) {
      ByteBuffer global = ByteBuffer.allocate(Uid.UID_SIZE + 4);
      global.put(new Uid().getBytes()).put(Bytes.utf8("gone").toArray());
      var branch =
          new BranchId(XATxConverter.FORMAT_ID, Bytes.copyOf(global.array()), Bytes.utf8("b"));
      prepare(branch, row).close();
      branches.add(new FixtureXid(branch));
    }
    killSessions();
    return branches;
  }

  /** Prepares one booking, and returns the open connection. */
  XAConnection prepare(BranchId branch) throws SQLException, XAException {
    return prepare(branch, 0);
  }

  private XAConnection prepare(BranchId branch, int row) throws SQLException, XAException {
    Xid xid = new FixtureXid(branch);
    XAConnection connection = HookedSource.driver(url()).getXAConnection();
    try (var statement = connection.getConnection().createStatement()) {
      connection.getXAResource().start(xid, XAResource.TMNOFLAGS);
      statement.execute("insert into bookings values (0)");
      statement.execute("update stock set sold = 1 where id = " + row);
      connection.getXAResource().end(xid, XAResource.TMSUCCESS);
      connection.getXAResource().prepare(xid);
    }
    return connection;
  }

  /** Copies a fixture into the log, and returns its branch in the database. */
  BranchId restoreLogOf(String release) throws IOException {
    Properties fixture = new Properties();
    try (InputStream about = getClass().getResourceAsStream("/logs/" + release + ".properties");
        InputStream entry = getClass().getResourceAsStream("/logs/" + release + ".entry")) {
      fixture.load(about);
      Files.copy(entry, Files.createDirectories(entries()).resolve(fixture.getProperty("file")));
    }
    return BranchId.parse(fixture.getProperty("branch"));
  }

  private record FixtureXid(BranchId id) implements Xid {
    @Override
    public int getFormatId() {
      return id.formatId();
    }

    @Override
    public byte[] getGlobalTransactionId() {
      return id.globalId().toArray();
    }

    @Override
    public byte[] getBranchQualifier() {
      return id.qualifier().toArray();
    }
  }
}
