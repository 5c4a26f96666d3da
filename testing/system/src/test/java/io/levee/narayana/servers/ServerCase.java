package io.levee.narayana.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.narayana.Narayana;
import io.levee.store.Bytes;
import io.levee.store.ConsumerOptions;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueueOptions;
import io.levee.store.XaRecoveryStatus;
import io.levee.store.topic.Settlement;
import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A private database server, and one store and one transaction log for all tests of a class. Each
 * job books a row and updates a shared one, and has a single attempt.
 */
@Tag("slow")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ServerCase<S extends SqlServer> {

  static final Destination JOBS = Destination.queue("jobs");
  static final Destination FAILED = Destination.deadLetterChannel("failed");
  static final String USER = "blue";
  static final String PASSWORD = "secret1";

  final AtomicInteger runs = new AtomicInteger();
  Path directory;
  S server;
  MessageStore store;
  HookedSource shop;
  HookedSource catalogue;
  Narayana narayana; // null while it is not running
  ConsumerOptions options;
  private final List<QueueConsumer> consumers = new ArrayList<>();

  /** Without this, each test would wait for the same leftover until the build gives up. */
  private boolean hasLeftovers;

  abstract S createServer(Path files) throws IOException;

  abstract String preparedQuery();

  /** Ends every session of {@link #USER}, and waits for that. */
  abstract void killSessions() throws SQLException;

  @BeforeAll
  void createServerAndStore(@TempDir Path temporary) throws IOException, SQLException {
    directory = temporary;
    server = createServer(directory.resolve("server"));
    server.createUser(USER, PASSWORD);
    admin("create table bookings (job int)");
    admin("create table stock (id int primary key, sold int)");
    admin("insert into stock values (0, 0), (1, 0), (2, 0)");
    store = LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
    shop = new HookedSource(url());
    catalogue = new HookedSource(url() + "&readOnly=true");
  }

  @BeforeEach
  void reset() throws IOException, SQLException {
    assertThat(hasLeftovers).as("an earlier test has left a branch or a lock").isFalse();
    hasLeftovers = true;
    for (Destination each : List.of(JOBS, FAILED)) {
      store.remove(each);
      store.declare(each);
    }
    admin("delete from bookings");
    admin("update stock set sold = 0");
    runs.set(0);
    options = ConsumerOptions.DEFAULT;
    if (narayana == null) {
      startNarayana();
    }
    hasLeftovers = false;
  }

  @AfterEach
  void nothingIsLeftInDoubt() throws IOException {
    if (hasLeftovers) {
      return; // the reset has failed this test
    }
    hasLeftovers = true;
    consumers.forEach(QueueConsumer::close);
    consumers.clear();
    shop.before = method -> {};
    shop.after = method -> {};
    shop.rewritten = sql -> sql;
    catalogue.before = method -> {};
    shop.url = url();
    server.start();
    await()
        .untilAsserted(() -> {
          assertThat(prepared()).isZero();
          assertThat(decisions()).isEmpty();
          assertThat(narayana.recoveryStatus())
              .isEqualTo(new XaRecoveryStatus(List.of(), 0, List.of()));
        });
    assertThat(store.dtx().list(0, 1).items()).isEmpty();
    hasLeftovers = false;
  }

  @AfterAll
  void close() throws SQLException {
    if (store != null) {
      stopNarayana();
      store.close();
      server.close();
    }
  }

  String url() {
    return server.url(USER, PASSWORD);
  }

  void startNarayana() throws IOException {
    narayana =
        Narayana.builder(directory.resolve("log"), "test")
            .store("queues", store)
            .database("shop", shop.source)
            .database("catalogue", catalogue.source)
            .start();
  }

  void stopNarayana() throws SQLException {
    if (narayana != null) {
      narayana.close();
      narayana = null;
    }
  }

  void restartWith(String url) throws IOException, SQLException {
    stopNarayana();
    shop.url = url;
    startNarayana();
  }

  /** Leaves the log and the database as a crash does before or after the database's commit. */
  void crashAtTheCommit(boolean committed) throws SQLException {
    HookedSource.Hook fail =
        method -> {
          if (method.equals("commit")) {
            shop.url = "jdbc:postgresql://unparsable:port";
            catalogue.url = shop.url;
            killSessions();
            throw new XAException(XAException.XAER_RMFAIL);
          }
        };
    if (committed) {
      shop.after = fail;
    } else {
      shop.before = fail;
    }
    send(1);
    consume(this::book).drain();
    stopNarayana();
    shop.before = method -> {};
    shop.after = method -> {};
    shop.url = url();
    catalogue.url = url() + "&readOnly=true";
    assertThat(prepared()).isEqualTo(committed ? 0 : 1);
    assertThat(decisions()).hasSize(1);
  }

  QueueConsumer consume(QueueHandler handler) {
    WorkQueueOptions once = WorkQueueOptions.DEFAULT.deadLetteringTo(FAILED.name(), 1);
    QueueConsumer consumer =
        narayana.consume(
            store,
            store.workQueue(JOBS, once),
            3,
            options,
            (job, tx) -> {
              runs.incrementAndGet();
              return handler.handle(job, tx);
            });
    consumers.add(consumer);
    return consumer;
  }

  Settlement book(QueueDelivery job, StoreTransaction tx) throws SQLException {
    return book(job, 0);
  }

  Settlement book(QueueDelivery job, int row) throws SQLException {
    execute("insert into bookings values (" + number(job) + ")");
    execute("update stock set sold = sold + 1 where id = " + row);
    return Settlement.ACKNOWLEDGE;
  }

  static int number(QueueDelivery job) {
    return Integer.parseInt(job.readBody().toUtf8());
  }

  void execute(String sql) throws SQLException {
    try (Statement statement = narayana.connection(shop.source).createStatement()) {
      statement.execute(sql);
    }
  }

  void send(int jobs) {
    StoreTransaction send = store.begin();
    for (int job = 0; job < jobs; job++) {
      send.enqueue(JOBS, Message.of(Bytes.EMPTY, Bytes.utf8("" + job)));
    }
    send.commit();
  }

  void awaitEmptyQueue() {
    await()
        .until(
            () -> store.find(JOBS).orElseThrow(),
            queue -> queue.messageCount() + queue.heldCount() == 0);
  }

  void assertBooked(int jobs) throws SQLException {
    awaitEmptyQueue();
    assertThat(deadLetters()).isEmpty();
    await().until(() -> prepared() == 0);
    assertThat(admin("select count(*) from bookings")).containsExactly("" + jobs);
    assertThat(admin("select sum(sold) from stock")).containsExactly("" + jobs);
  }

  List<String> deadLetters() {
    return store.deadLetters().list(FAILED.name(), 0, 100).items().stream()
        .map(DeadLetter::reason)
        .toList();
  }

  int prepared() throws SQLException {
    return admin(preparedQuery()).size();
  }

  List<Path> decisions() {
    // Narayana removes entries at any time, which would fail a walk.
    String[] names = entries().toFile().list();
    return Stream.ofNullable(names).flatMap(Stream::of).map(entries()::resolve).toList();
  }

  Path entries() {
    return directory.resolve(
        "log/ShadowNoFileLockStore/defaultStore/StateManager/BasicAction/TwoPhaseCoordinator/AtomicAction");
  }

  /** Returns the first column, if the statement has a result. */
  List<String> admin(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url(SqlServer.ADMIN));
        Statement statement = connection.createStatement()) {
      List<String> column = new ArrayList<>();
      if (statement.execute(sql)) {
        try (ResultSet rows = statement.getResultSet()) {
          while (rows.next()) {
            column.add(rows.getString(1));
          }
        }
      }
      return column;
    }
  }
}
