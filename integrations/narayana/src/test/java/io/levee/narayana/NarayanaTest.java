package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.arjuna.ats.jta.common.jtaPropertyManager;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Transactions over a store and a database. BookOrdersTest covers crash recovery. */
@Tag("smoke")
final class NarayanaTest {

  private static final Destination QUEUE = Destination.queue("q");
  private static final JdbcDataSource DATABASE = new JdbcDataSource();

  @TempDir static Path directory;
  private static MessageStore store;
  private static Narayana narayana;

  @BeforeAll
  static void start() throws IOException, SQLException {
    DATABASE.setURL("jdbc:h2:mem:rows;DB_CLOSE_DELAY=-1");
    execute("create table rows_ (n int)");
    store = LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
    narayana =
        Narayana.builder(directory.resolve("log"), "test")
            .store("queues", store)
            .database("rows", DATABASE)
            .start();
  }

  @AfterAll
  static void stop() throws SQLException {
    narayana.close();
    store.close();
    assertThat(number("select count(*) from information_schema.sessions")).isEqualTo(1);
    assertThatIllegalStateException().isThrownBy(() -> narayana.transact(() -> {}));
  }

  @BeforeEach
  void empty() throws SQLException {
    store.remove(QUEUE);
    store.declare(QUEUE);
    execute("delete from rows_");
  }

  @AfterEach
  void nothingIsInDoubt() {
    assertThat(store.dtx().list(0, 10).items()).isEmpty();
  }

  @Test
  void commitsBothResourcesAlthoughTheWorkClosesItsConnection() throws Exception {
    narayana.transact(() -> {
      writeBoth();
      writeBoth();
    });
    assertBothHold(2);
  }

  @Test
  void anExceptionRollsBackBothAndReachesTheCaller() throws Exception {
    IOException failure = new IOException("out of apples");
    assertThatThrownBy(() ->
            narayana.transact(() -> {
              writeBoth();
              throw failure;
            }))
        .isSameAs(failure);
    assertBothHold(0);
  }

  @Test
  void aRefusalOfTheStoreRollsBackTheDatabase() throws Exception {
    assertThatThrownBy(() ->
            narayana.transact(() -> {
              writeBoth();
              store.remove(QUEUE);
            }))
        .isInstanceOf(RollbackException.class);
    assertThat(number("select count(*) from rows_")).isZero();
  }

  @Test
  void threadsRunTransactionsOfTheirOwn() throws Exception {
    // In lockstep, because a borrower can miss a connection that is just being returned.
    CyclicBarrier borrowed = new CyclicBarrier(4);
    Callable<Void> one =
        () -> {
          narayana.transact(() -> {
            writeBoth();
            borrowed.await(60, TimeUnit.SECONDS);
          });
          return null;
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      for (int round = 0; round < 10; round++) {
        for (Future<Void> done : threads.invokeAll(Collections.nCopies(4, one))) {
          done.get();
        }
      }
    }
    assertBothHold(40);
    assertThat(number("select count(*) from information_schema.sessions"))
        .as("four pooled, one for recovery, and this one")
        .isLessThanOrEqualTo(6);
  }

  @Test
  void firstUseInAnInterposedBeforeCompletionIsCommitted() throws Exception {
    Synchronization flush =
        new Synchronization() {
          @Override
          public void beforeCompletion() {
            assertThatNoException().isThrownBy(NarayanaTest::writeBoth);
          }

          @Override
          public void afterCompletion(int status) {}
        };
    narayana.transact(() ->
        jtaPropertyManager
            .getJTAEnvironmentBean()
            .getTransactionSynchronizationRegistry()
            .registerInterposedSynchronization(flush));
    assertBothHold(1);
  }

  @Test
  void requiresNewCommitsIndependentlyOfTheSuspendedTransaction() throws Exception {
    TransactionManager manager = narayana.transactionManager();
    manager.begin();
    writeBoth();
    Transaction outer = manager.suspend();
    narayana.transact(NarayanaTest::writeBoth);
    manager.resume(outer);
    writeBoth();
    manager.rollback();
    assertBothHold(1);
  }

  @Test
  void worksWithTheTransactionManagerToo() throws Exception {
    narayana.transactionManager().begin();
    writeBoth();
    narayana.transactionManager().commit();
    assertBothHold(1);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void otherUsersCannotReadTheLog() throws IOException {
    assertThat(
            PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("log"))))
        .endsWith("---");
  }

  @Test
  void misuseIsExplained() {
    assertThatIllegalStateException()
        .isThrownBy(() -> narayana.transaction(store))
        .withMessageContaining("this thread has no XA transaction");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> narayana.connection(new JdbcDataSource()))
        .withMessageContaining("Builder.database");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Narayana.builder(directory, "n".repeat(29)))
        .withMessageContaining("28 bytes");
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> Narayana.builder(directory, "n").store("a", store).database("a", DATABASE))
        .withMessageContaining("a name of its own");
    assertThatIllegalStateException()
        .isThrownBy(() -> Narayana.builder(directory, "test").start())
        .withMessageContaining("already started");
    assertThatIllegalStateException()
        .isThrownBy(() -> Narayana.builder(directory.resolve("log/."), "n").start())
        .withMessageContaining("already started");
  }

  private static void writeBoth() throws SQLException {
    narayana.transaction(store).enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("m")));
    try (Connection sql = narayana.connection(DATABASE);
        Statement insert = sql.createStatement()) {
      insert.execute("insert into rows_ values (1)");
    }
  }

  private static void assertBothHold(long count) throws SQLException {
    assertThat(store.find(QUEUE).orElseThrow().messageCount()).isEqualTo(count);
    assertThat(number("select count(*) from rows_")).isEqualTo(count);
  }

  private static void execute(String command) throws SQLException {
    try (Connection sql = DATABASE.getConnection();
        Statement statement = sql.createStatement()) {
      statement.execute(command);
    }
  }

  private static long number(String query) throws SQLException {
    try (Connection sql = DATABASE.getConnection();
        Statement statement = sql.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      rows.next();
      return rows.getLong(1);
    }
  }
}
