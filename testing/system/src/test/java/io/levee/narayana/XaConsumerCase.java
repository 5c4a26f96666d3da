package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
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
import io.levee.store.topic.Settlement;
import io.levee.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A store with one job, two databases and a running Narayana, for the tests of {@link
 * Narayana#consume}. The campaign {@code consumer-xa} adds kills and PostgreSQL.
 */
@Timeout(120)
@Tag("slow")
abstract class XaConsumerCase {

  static final Destination JOBS = Destination.queue("jobs");
  static final Destination RESULTS = Destination.queue("results");
  static final Destination FAILED = Destination.deadLetterChannel("failed");
  static final WorkQueueOptions THREE_ATTEMPTS =
      WorkQueueOptions.DEFAULT.backingOff(List.of(0L, 0L, 1L)).deadLetteringTo(FAILED.name(), 3);
  static final WorkQueueOptions ONE_ATTEMPT = THREE_ATTEMPTS.deadLetteringTo(FAILED.name(), 1);

  /** The store's clock, so that no lease lapses by itself. */
  static final ManualClock clock = new ManualClock(Instant.parse("2026-03-01T12:00:00Z"));

  @TempDir static Path directory;
  static TestDatabase database;
  static StubDatabase stub;
  static MessageStore store;
  static Narayana narayana;

  final List<Integer> attempts = new CopyOnWriteArrayList<>();
  final List<Throwable> failures = new CopyOnWriteArrayList<>();
  final BlockingQueue<Throwable> endings = new LinkedBlockingQueue<>();
  ConsumerOptions options = ConsumerOptions.DEFAULT;

  @BeforeAll
  static void open() throws IOException, SQLException {
    database = new TestDatabase();
    stub = new StubDatabase();
    store =
        LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT.withClock(clock));
    startNarayana();
  }

  static void startNarayana() throws IOException {
    narayana = builder().springTransactions(true).start();
  }

  static Narayana.Builder builder() {
    return Narayana.builder(directory.resolve("log"), "test")
        .store("queues", store)
        .database("rows", database.source())
        .database("stub", stub.source);
  }

  @AfterAll
  static void close() throws SQLException {
    narayana.close();
    store.close();
    database.close();
  }

  @BeforeEach
  void sendOneJob() throws SQLException {
    for (Destination each : List.of(JOBS, RESULTS, FAILED)) {
      store.remove(each);
      store.declare(each);
    }
    store.remove(Destination.deadLetterChannel("xa-unknown"));
    database.execute("delete from rows_");
    stub.down = false;
    stub.afterPrepare = () -> {};
    stub.beforeSecondPhase = () -> {};
    stub.onCancel = () -> {};
    stub.onExecute = () -> {};
    stub.outcomes.clear();
    send(store, 1);
  }

  @AfterEach
  void nothingIsLeftOver() {
    assertThat(store.dtx().list(0, 10).items()).isEmpty();
    assertThat(endings).isEmpty();
  }

  QueueConsumer start(WorkQueueOptions queue, QueueHandler handler) {
    return narayana.consume(store, store.workQueue(JOBS, queue), 4, options, recording(handler));
  }

  QueueHandler recording(QueueHandler handler) {
    return new QueueHandler() {
      @Override
      public Settlement handle(QueueDelivery job, StoreTransaction tx) throws Exception {
        attempts.add(job.attempt());
        return handler.handle(job, tx);
      }

      // A rollback must not have made the message available before it is settled.
      @Override
      public Settlement failed(QueueDelivery job, Throwable cause) {
        failures.add(cause);
        assertThat(store.workQueue(JOBS).receive(0)).isEmpty();
        return Settlement.RETRY;
      }

      @Override
      public void ended(Destination queue, Throwable reason) {
        endings.add(reason);
      }
    };
  }

  Settlement writeAll(QueueDelivery job, StoreTransaction tx) throws SQLException {
    narayana.connection(stub.source);
    tx.enqueue(RESULTS, Message.of(Bytes.EMPTY, job.readBody()));
    insert();
    return Settlement.ACKNOWLEDGE;
  }

  static Settlement writeBoth(StoreTransaction tx) throws SQLException {
    tx.enqueue(RESULTS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
    insert();
    return Settlement.ACKNOWLEDGE;
  }

  static void insert() throws SQLException {
    TestDatabase.execute(
        narayana.connection(database.source()), "insert into rows_ (n) values (1)");
  }

  static void awaitInterrupt() {
    while (!Thread.interrupted()) {
      LockSupport.park();
    }
  }

  static XAException xaError(int code, String message) {
    XAException error = new XAException(message);
    error.errorCode = code;
    return error;
  }

  static void send(MessageStore to, int jobs) {
    StoreTransaction send = to.begin();
    for (int job = 0; job < jobs; job++) {
      send.enqueue(JOBS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
    }
    send.commit();
  }

  static long count(Destination destination) {
    return store.find(destination).orElseThrow().messageCount();
  }

  static void assertCommitted(int jobs) throws SQLException {
    assertThat(count(JOBS) + count(FAILED)).isZero();
    assertThat(count(RESULTS)).isEqualTo(jobs);
    assertThat(database.rows()).isEqualTo(jobs);
  }

  /** Returns the only dead letter, whose attempts must have had no effect. */
  DeadLetter deadLetter() throws SQLException {
    assertThat(count(JOBS) + count(RESULTS) + database.rows()).isZero();
    List<DeadLetter> letters = store.deadLetters().list(FAILED.name(), 0, 10).items();
    assertThat(letters).hasSize(1);
    assertThat(letters.get(0).redeliveries()).isEqualTo(attempts.size());
    return letters.get(0);
  }
}
