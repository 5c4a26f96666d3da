package io.levee.narayana;

import static io.levee.Tasks.inBackground;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Transaction;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.jdbc.PgConnection;

/** A connection cannot outlive or escape its branch. {@link TestDatabase} chooses the database. */
@Timeout(120)
@Tag("slow")
final class DatabaseConnectionTest {

  private static final Destination QUEUE = Destination.queue("q");
  private static final String INSERT = "insert into rows_ (n) values (1)";

  @TempDir static Path directory;
  private static TestDatabase database;
  private static MessageStore store;
  private static Narayana narayana;

  @BeforeAll
  static void start() throws IOException, SQLException {
    database = new TestDatabase();
    store = LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
    narayana =
        Narayana.builder(directory.resolve("log"), "connections")
            .store("queues", store)
            .database("rows", database.source())
            .start();
  }

  @AfterAll
  static void stop() throws SQLException {
    narayana.close();
    store.close();
    database.close();
  }

  @BeforeEach
  void empty() throws SQLException {
    store.remove(QUEUE);
    store.declare(QUEUE);
    database.execute("delete from rows_");
  }

  @Test
  void timeoutCancelsARunningStatement() throws Exception {
    narayana.transactionManager().setTransactionTimeout(1);
    try {
      assertRolledBack(() -> {
        Connection connection = NarayanaTimers.startTimeoutAfter(DatabaseConnectionTest::writeBoth);
        assertThatThrownBy(() -> TestDatabase.execute(connection, TestDatabase.endlessInsert()))
            .isInstanceOf(SQLException.class);
        assertRefused(() -> TestDatabase.execute(connection, INSERT));
      });
    } finally {
      narayana.transactionManager().setTransactionTimeout(0);
    }
    narayana.transact(DatabaseConnectionTest::writeBoth);
    assertBothHold(1);
  }

  @Test
  void rollbackThatRacesWithAPreparedStatementLeavesNoRow() throws Exception {
    for (int round = 0; round < 100; round++) {
      assertRolledBack(() -> {
        PreparedStatement insert = writeBoth().prepareStatement(INSERT);
        CountDownLatch inserting = new CountDownLatch(5);
        FutureTask<Void> rollback = rollBackLikeATimeout(inserting);
        while (!rollback.isDone()) {
          Throwable failure = catchThrowable(insert::execute);
          assertThat(failure == null || failure instanceof SQLException).isTrue();
          inserting.countDown();
        }
        rollback.get();
      });
    }
  }

  @Test
  void objectsKeptAcrossATimeoutAreRefused() throws Exception {
    database.execute("insert into rows_ values (7, 7)");
    assertThatThrownBy(() ->
            narayana.transact(() -> {
              List<ThrowingCallable> uses = usesOf(writeBoth());
              rollBackLikeATimeout(new CountDownLatch(0)).get();
              uses.forEach(DatabaseConnectionTest::assertRefused);
            }))
        .isInstanceOf(RollbackException.class);
    assertThat(database.rows()).isEqualTo(1);
  }

  @Test
  void objectsKeptAcrossACommitCannotJoinTheNextBorrower() throws Exception {
    List<ThrowingCallable> uses = new ArrayList<>();
    List<Connection> kept = new ArrayList<>();
    narayana.transact(() -> {
      kept.add(writeBoth());
      uses.addAll(usesOf(kept.get(0)));
    });
    uses.forEach(DatabaseConnectionTest::assertRefused);
    narayana.transact(() -> {
      writeBoth();
      uses.forEach(DatabaseConnectionTest::assertRefused);
      assertThat(kept.get(0).isClosed()).isTrue();
      kept.get(0).close();
    });
    assertBothHold(2);
  }

  private static List<ThrowingCallable> usesOf(Connection connection) throws SQLException {
    Statement statement = connection.createStatement();
    PreparedStatement batch = connection.prepareStatement(INSERT);
    batch.addBatch();
    ResultSet rows = connection.createStatement().executeQuery("select n from rows_");
    DatabaseMetaData metaData = connection.getMetaData();
    Array array = connection.createArrayOf("integer", new Integer[] {1});
    List<ThrowingCallable> uses = new ArrayList<>();
    uses.add(() -> statement.execute(INSERT));
    uses.add(batch::executeBatch);
    uses.add(rows::next);
    uses.add(rows::deleteRow);
    uses.add(metaData::getConnection);
    uses.add(array::getResultSet);
    for (Connection route : routesTo(connection)) {
      uses.add(() -> TestDatabase.execute(route, INSERT));
    }
    return uses;
  }

  private static List<Connection> routesTo(Connection connection) throws SQLException {
    Statement statement = connection.createStatement();
    return List.of(
        connection.unwrap(Connection.class),
        connection.getMetaData().getConnection(),
        connection.getMetaData().unwrap(DatabaseMetaData.class).getConnection(),
        connection.prepareStatement(INSERT).getConnection(),
        statement.unwrap(Statement.class).getConnection(),
        statement.executeQuery("select 1").getStatement().getConnection());
  }

  @Test
  void noRouteToTheConnectionCommitsEarly() throws Exception {
    assertRolledBack(() -> {
      for (Connection route : routesTo(writeBoth())) {
        assertRefused(route::commit);
        assertRefused(() -> route.setAutoCommit(true));
        assertRefused(() -> route.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE));
        route.setAutoCommit(false);
        route.setTransactionIsolation(route.getTransactionIsolation());
        route.close();
        TestDatabase.execute(route, INSERT);
      }
      narayana.transactionManager().setRollbackOnly();
    });
  }

  @Test
  void closingAnyRouteKeepsTheWork() throws Exception {
    narayana.transact(() -> {
      for (Connection route : routesTo(writeBoth())) {
        route.close();
      }
      writeBoth();
    });
    assertBothHold(2);
  }

  @Test
  void unwrapToADriverClassIsRefused() throws Exception {
    Class<?> driver = TestDatabase.POSTGRESQL == null ? JdbcConnection.class : PgConnection.class;
    narayana.transact(() -> {
      Connection connection = writeBoth();
      assertThat(connection.isWrapperFor(driver)).isFalse();
      assertRefused(() -> connection.unwrap(driver));
    });
    assertBothHold(1);
  }

  @Test
  void refusedRollbackPreventsTheCommit() throws Exception {
    assertRolledBack(() -> assertRefused(writeBoth()::rollback));
    assertRolledBack(() -> assertRefused(() -> writeBoth().abort(Runnable::run)));
    assertRolledBack( // one phase
        () -> {
          TestDatabase.execute(connection(), INSERT);
          assertRefused(connection()::rollback);
        });
  }

  @Test
  void failedStatementLeavesTheTransactionWholeOrRollsItBack() throws Exception {
    database.execute("insert into rows_ values (7, 7)");
    Throwable failure =
        catchThrowable(() ->
            narayana.transact(() -> {
              Connection connection = writeBoth();
              assertThatThrownBy(
                      () -> TestDatabase.execute(connection, "insert into rows_ values (7, 7)"))
                  .isInstanceOf(SQLException.class);
            }));
    database.execute("delete from rows_ where id = 7");
    if (TestDatabase.POSTGRESQL == null) {
      assertThat(failure).isNull();
      assertBothHold(1);
    } else {
      assertThat(failure).isInstanceOf(RollbackException.class);
      assertBothHold(0);
    }
  }

  @Test
  void deadlockVictimCannotCommitItsLaterStatements() throws Exception {
    database.execute("insert into rows_ values (0, 1), (0, 2)");
    CountDownLatch locked = new CountDownLatch(2);
    FutureTask<Throwable> other = new FutureTask<>(() -> updateInOrder(2, 1, locked));
    new Thread(other).start();
    List<Throwable> failures = new ArrayList<>();
    failures.add(updateInOrder(1, 2, locked));
    failures.add(other.get());

    assertThat(failures).filteredOn(RollbackException.class::isInstance).hasSize(1);
    assertThat(failures).containsNull();
    database.execute("delete from rows_ where id is not null");
    assertBothHold(1);
  }

  private static Throwable updateInOrder(int first, int second, CountDownLatch locked) {
    return catchThrowable(() ->
        narayana.transact(() -> {
          Connection connection = writeBoth();
          if (TestDatabase.POSTGRESQL == null) {
            TestDatabase.execute(connection, "set lock_timeout 60000");
          }
          TestDatabase.execute(connection, "update rows_ set n = 1 where id = " + first);
          locked.countDown();
          locked.await();
          try {
            TestDatabase.execute(connection, "update rows_ set n = 1 where id = " + second);
          } catch (SQLException deadlock) {
            assertThat(deadlock.getSQLState()).startsWith("40");
          }
        }));
  }

  @Test
  void lostConnectionIsNotReportedAsCommitted() throws Exception {
    assertRolledBack(() -> database.kill(TestDatabase.sessionOf(writeBoth())));
    assertThatThrownBy( // one phase
            () ->
                narayana.transact(() -> {
                  TestDatabase.execute(connection(), INSERT);
                  database.kill(TestDatabase.sessionOf(connection()));
                }))
        .isInstanceOfAny(RollbackException.class, HeuristicMixedException.class);
    assertBothHold(0);
  }

  @Test
  void connectionIsReusedWithItsIsolationRestored() throws Exception {
    List<Long> sessions = new ArrayList<>();
    narayana.transact(() -> {
      if (TestDatabase.POSTGRESQL == null) { // PostgreSQL's driver refuses it in a branch
        connection().setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
      }
      sessions.add(TestDatabase.sessionOf(writeBoth()));
    });
    narayana.transact(() -> {
      assertThat(connection().getTransactionIsolation())
          .isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
      sessions.add(TestDatabase.sessionOf(writeBoth()));
    });
    assertThat(sessions.get(1)).isEqualTo(sessions.get(0));
    assertBothHold(2);
  }

  @Test
  void schemaDoesNotReachTheNextBorrower() throws Exception {
    List<String> schemas = new ArrayList<>();
    narayana.transact(() -> {
      schemas.add(writeBoth().getSchema());
      connection().setSchema(TestDatabase.POSTGRESQL == null ? "INFORMATION_SCHEMA" : "pg_catalog");
      assertThat(connection().getSchema()).isNotEqualTo(schemas.get(0));
    });
    narayana.transact(() -> assertThat(writeBoth().getSchema()).isEqualTo(schemas.get(0)));
    assertBothHold(2);
  }

  @Test
  void connectionIsNotReusedAfterALargeObjectStream() throws Exception {
    List<Long> sessions = new ArrayList<>();
    narayana.transact(() -> {
      sessions.add(TestDatabase.sessionOf(writeBoth()));
      assertThat(largeObject().getBinaryStream()).hasContent("abc");
    });
    narayana.transact(() -> sessions.add(TestDatabase.sessionOf(writeBoth())));
    assertThat(sessions).doesNotHaveDuplicates();
    assertBothHold(2);
  }

  @Test
  void rollbackAfterALargeObjectStreamLeavesNoRow() throws Exception {
    assertRolledBack(() -> {
      if (TestDatabase.POSTGRESQL == null) { // H2 commits when the pool resets the isolation
        connection().setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
      }
      writeBoth();
      largeObject().getBinaryStream().close();
      narayana.transactionManager().setRollbackOnly();
    });
  }

  private static Blob largeObject() throws SQLException {
    String value =
        TestDatabase.POSTGRESQL == null ? "cast(X'616263' as blob)" : "lo_from_bytea(0, 'abc')";
    ResultSet result = connection().createStatement().executeQuery("select " + value);
    result.next();
    return result.getBlob(1);
  }

  @Test
  void brokenIdleConnectionIsReplaced() throws Exception {
    List<Long> sessions = new ArrayList<>();
    narayana.transact(() -> sessions.add(TestDatabase.sessionOf(connection())));
    database.kill(sessions.get(0));

    narayana.transact(DatabaseConnectionTest::writeBoth);
    assertBothHold(1);
  }

  @Test
  void savepointsAndArraysWork() throws Exception {
    narayana.transact(() -> {
      Connection connection = writeBoth();
      if (TestDatabase.POSTGRESQL == null) {
        Savepoint savepoint = connection.setSavepoint();
        TestDatabase.execute(connection, INSERT);
        connection.rollback(savepoint);
      } // PostgreSQL's driver allows savepoints in XA only as SQL
      TestDatabase.execute(connection, "savepoint before_error");
      assertThatThrownBy(() -> TestDatabase.execute(connection, "select * from missing"))
          .isInstanceOf(SQLException.class);
      TestDatabase.execute(connection, "rollback to savepoint before_error");

      PreparedStatement query = connection.prepareStatement("select 1 where 2 = any(?)");
      query.setArray(1, connection.createArrayOf("integer", new Integer[] {1, 2}));
      ResultSet result = query.executeQuery();
      assertThat(result.next()).isTrue();
      assertThat(result.getStatement()).isSameAs(query);
    });
    assertBothHold(1);
  }

  /** Narayana's reaper also rolls back from another thread, but not before a whole second. */
  private static FutureTask<Void> rollBackLikeATimeout(CountDownLatch ready) throws Exception {
    Transaction transaction = narayana.transactionManager().getTransaction();
    return inBackground(() -> {
      assertThat(ready.await(60, TimeUnit.SECONDS)).isTrue();
      transaction.rollback();
    });
  }

  private static Connection connection() throws SQLException {
    return narayana.connection(database.source());
  }

  private static Connection writeBoth() throws SQLException {
    Connection connection = connection();
    narayana.transaction(store).enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("m")));
    TestDatabase.execute(connection, INSERT);
    return connection;
  }

  private static void assertRolledBack(Narayana.Work work) throws SQLException {
    assertThatThrownBy(() -> narayana.transact(work)).isInstanceOf(RollbackException.class);
    assertBothHold(0);
  }

  private static void assertRefused(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("25000"));
  }

  private static void assertBothHold(long count) throws SQLException {
    assertThat(database.rows()).as("rows").isEqualTo(count);
    assertThat(store.find(QUEUE).orElseThrow().messageCount()).as("messages").isEqualTo(count);
    assertThat(store.dtx().list(0, 1).items()).as("in doubt").isEmpty();
  }
}
