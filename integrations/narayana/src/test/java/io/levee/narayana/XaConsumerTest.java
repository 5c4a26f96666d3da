package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import io.levee.dtx.narayana.NamedResource;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.ConsumerOptions;
import io.levee.store.Content;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.DiskHolder;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import io.levee.store.worker.ConsumerLog;
import io.levee.store.worker.UnknownOutcomeException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link Narayana#consume}. {@code scripts/exactly-once} adds kills and PostgreSQL. */
@Timeout(60)
final class XaConsumerTest {

  private static final Destination JOBS = Destination.queue("jobs");
  private static final Destination RESULTS = Destination.queue("results");
  private static final Destination FAILED = Destination.deadLetterChannel("failed");
  private static final WorkQueueOptions THREE_ATTEMPTS =
      WorkQueueOptions.DEFAULT.backingOff(List.of(0L, 0L, 1L)).deadLetteringTo(FAILED.name(), 3);
  private static final WorkQueueOptions ONE_ATTEMPT =
      THREE_ATTEMPTS.deadLetteringTo(FAILED.name(), 1);

  @TempDir static Path directory;
  private static TestDatabase database;
  private static StubDatabase stub;
  private static MessageStore store;
  private static Narayana narayana;

  private final List<Integer> attempts = new CopyOnWriteArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final BlockingQueue<Throwable> endings = new LinkedBlockingQueue<>();
  private ConsumerOptions options = ConsumerOptions.DEFAULT;

  @BeforeAll
  static void open() throws IOException, SQLException {
    database = new TestDatabase();
    stub = new StubDatabase();
    store = LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
    startNarayana();
  }

  private static void startNarayana() throws IOException {
    narayana =
        Narayana.builder(directory.resolve("log"), "test")
            .store("queues", store)
            .database("rows", database.source())
            .database("stub", stub.source)
            .start();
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

  @Test
  void jobsThatShareAKeyCommitOnceEachWithoutAFailure() throws SQLException {
    options = options.withMaxRunMillis(Long.MAX_VALUE);
    send(store, 39);
    store.collections().declare("counts");
    Bytes key = Bytes.utf8("jobs");

    start(
            ONE_ATTEMPT,
            (job, tx) -> {
              int before =
                  tx.get("counts", key).map(text -> Integer.valueOf(text.toUtf8())).orElse(0);
              narayana.transaction(store).put("counts", key, Bytes.utf8("" + (before + 1)));
              return writeBoth(tx);
            })
        .drain();

    assertCommitted(40);
    assertThat(store.collections().get("counts", key)).contains(Bytes.utf8("40"));
    assertThat(failures).isEmpty();
  }

  @Test
  void anExceptionRollsBackAndBecomesTheReason() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              writeBoth(tx);
              Content body = store.writeContents(List.of(Bytes.utf8("streamed"))).get(0);
              tx.enqueue(RESULTS, Message.of(Bytes.EMPTY, body));
              throw new IOException("out of apples");
            })
        .drain();

    assertThat(attempts).containsExactly(1, 2, 3);
    assertThat(deadLetter().reason()).isEqualTo("java.io.IOException: out of apples");
    assertThat(store.diskUse(100).holders())
        .noneMatch(holder -> holder.kind() == DiskHolder.Kind.UNFINISHED_BODIES);
  }

  @Test
  void retryAndRejectRollBack() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              writeBoth(tx);
              return job.attempt() == 1 ? Settlement.RETRY : Settlement.REJECT;
            })
        .drain();

    assertThat(attempts).containsExactly(1, 2);
    assertThat(deadLetter().reason()).isEqualTo("the handler returned REJECT");
  }

  @Test
  void rollbackOnlyIsAFailedAttempt() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              writeBoth(tx);
              narayana.transactionManager().setRollbackOnly();
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(attempts).containsExactly(1, 2, 3);
    assertThat(deadLetter().reason()).startsWith(RollbackException.class.getName());
  }

  @Test
  void aDatabaseThatRefusesToPrepareGivesTheReason() throws SQLException {
    List<Integer> preparedInTheStore = new CopyOnWriteArrayList<>();
    stub.afterPrepare =
        () -> {
          preparedInTheStore.add(store.dtx().list(0, 10).items().size());
          stub.prepared.clear();
          throw xaError(XAException.XA_RBINTEGRITY, "deferred constraint");
        };

    start(THREE_ATTEMPTS, this::writeAll).drain();

    assertThat(attempts).containsExactly(1, 2, 3);
    assertThat(preparedInTheStore).containsExactly(0, 0, 0);
    assertThat(deadLetter().reason()).containsOnlyOnce("deferred constraint");
  }

  @Test
  void aStoreThatRefusesToPrepareGivesTheReason() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              tx.enqueue(Destination.queue("missing"), Message.of(Bytes.EMPTY, Bytes.EMPTY));
              return writeBoth(tx);
            })
        .drain();

    assertThat(attempts).containsExactly(1, 2, 3);
    assertThat(deadLetter().reason()).startsWith(StoreException.class.getName());
    assertThat(deadLetter().reason().split("; caused by ")).doesNotHaveDuplicates();
  }

  @Test
  void aHandlerMayMoveItsMessage() throws SQLException {
    start(
            ONE_ATTEMPT,
            (job, tx) -> {
              insert();
              tx.move(job.position(), RESULTS);
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertCommitted(1);
  }

  @Test
  void aHandlerThatSuspendsItsTransactionFails() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              writeBoth(tx);
              narayana.transactionManager().suspend();
              narayana.transactionManager().begin();
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(attempts).containsExactly(1, 2, 3);
    assertThat(deadLetter().reason()).contains("ended or suspended");
  }

  @Test
  void theTimeoutEndsAJdbcCallThatIgnoresTheInterrupt() throws SQLException {
    options = options.withMaxRunMillis(200);

    start(
            ONE_ATTEMPT,
            (job, tx) -> {
              writeBoth(tx);
              try (var query = narayana.connection(stub.source).createStatement();
                  var rows = query.executeQuery("endless")) {
                try {
                  rows.next();
                } catch (RuntimeException interrupted) {
                  rows.next();
                }
              }
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(failures).singleElement().isInstanceOf(TimeoutException.class);
    assertThat(deadLetter().reason()).contains("ran for over 200 ms", "SQLException");
  }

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
    inAnOutage(
        (job, tx) -> {
          if (throwing) {
            throw new IOException("without the cause");
          }
          return Settlement.RETRY;
        });

    assertThat(endings.poll()).hasMessageContaining("Cannot connect to the database stub");
    assertThat(store.workQueue(JOBS).receive(0).orElseThrow().attempt()).isOne();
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
  void aHandlerCannotCloseNarayana() throws SQLException {
    options = options.withMaxRunMillis(5_000);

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
  void aJobWaitsOnlyForTheBranchThatHoldsItsKey() throws Exception {
    store.collections().declare("held");
    BranchId unrelated = hold("other key");
    BranchId holder = hold("key");
    Thread test = Thread.currentThread();
    BlockingQueue<Thread> workers = new LinkedBlockingQueue<>();
    QueueConsumer consumer =
        start(
            ONE_ATTEMPT,
            (job, tx) -> {
              workers.add(Thread.currentThread());
              while (attempts.size() == 1
                  && !Arrays.toString(test.getStackTrace()).contains("drain")) {
                Thread.sleep(1);
              }
              tx.put("held", Bytes.utf8("key"), Bytes.EMPTY);
              return writeBoth(tx);
            });
    Thread worker = workers.take();
    Thread resolver =
        new Thread(
            () -> {
              while (worker.isAlive()
                  && !Arrays.toString(worker.getStackTrace()).contains("afterHold")) {
                LockSupport.parkNanos(1_000_000);
              }
              store.dtx().rollback(holder);
            });
    resolver.start();

    consumer.drain();
    resolver.join();
    store.dtx().rollback(unrelated);

    assertThat(attempts).containsExactly(1, 1);
    assertCommitted(1);
  }

  private static BranchId hold(String key) {
    BranchId branch = new BranchId(1, Bytes.utf8(key), Bytes.EMPTY);
    StoreTransaction work = store.begin();
    work.put("held", Bytes.utf8(key), Bytes.EMPTY);
    store.dtx().prepare(branch, work);
    return branch;
  }

  @Test
  void aJobWithAnUnknownOutcomeStaysLeasedIfItCannotBeDeadLettered() {
    StoreException refusal = new StoreException(StoreException.Code.DISK_RESERVE, "disk is full");
    MessageStore refusing =
        (MessageStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {MessageStore.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("workQueue")) {
                    throw refusal;
                  }
                  return method.invoke(store, arguments);
                });
    WorkQueue queue = store.workQueue(JOBS, THREE_ATTEMPTS.withLeaseMillis(300));

    QueueConsumer.start(
            refusing,
            queue,
            1,
            options,
            work -> {
              throw new UnknownOutcomeException("may have committed in part", null);
            },
            recording(this::writeAll))
        .drain();

    assertThat(endings.poll()).isSameAs(refusal);
    assertThat(queue.receive(600)).isEmpty();
    assertThat(count(JOBS)).isOne();
  }

  @Test
  void recoveryCommitsForADatabaseThatFailsAfterThePrepare() throws SQLException {
    stub.beforeSecondPhase = stub::terminateSessions;
    start(THREE_ATTEMPTS, this::writeAll).drain();
    stub.beforeSecondPhase = () -> {};

    RecoveryManager.manager().scan();

    assertThat(stub.outcomes).containsExactly("commit");
    assertThat(attempts).containsExactly(1);
    assertCommitted(1);
  }

  @Test
  void aJobIsNotRepeatedIfItsPreparedBranchWasResolvedByHand() {
    stub.beforeSecondPhase = stub.prepared::clear;

    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              narayana.connection(stub.source);
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(attempts).containsExactly(1);
    assertThat(failures).singleElement().asString().contains("may have committed in part");
    assertThat(count(JOBS)).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"failed", "xa-unknown"})
  void aJobWithAHeuristicCommitIsDeadLetteredAtOnce(String channel) throws SQLException {
    NamedResource heuristic =
        new NamedResource("heuristic", stub.source.getXAConnection().getXAResource()) {
          @Override
          public int prepare(Xid xid) {
            return XA_OK;
          }

          @Override
          public void rollback(Xid xid) throws XAException {
            throw xaError(XAException.XA_HEURCOM, "committed by hand");
          }
        };

    start(
            channel.equals(FAILED.name()) ? THREE_ATTEMPTS : WorkQueueOptions.DEFAULT,
            (job, tx) -> {
              narayana.transactionManager().getTransaction().enlistResource(heuristic);
              tx.enqueue(Destination.queue("missing"), Message.of(Bytes.EMPTY, Bytes.EMPTY));
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(attempts).containsExactly(1);
    assertThat(count(JOBS)).isZero();
    assertThat(store.deadLetters().list(channel, 0, 10).items())
        .singleElement()
        .extracting(DeadLetter::reason)
        .asString()
        .contains("may have committed in part");
  }

  @Test
  void anInterruptDuringTheCommitChangesNothing() throws SQLException {
    stub.afterPrepare = () -> Thread.currentThread().interrupt();
    stub.beforeSecondPhase = stub.afterPrepare;

    start(ONE_ATTEMPT, this::writeAll).drain();

    assertThat(attempts).containsExactly(1);
    assertCommitted(1);
  }

  @Test
  void aOnePhaseCommitWaitsThroughAnInterrupt() throws InterruptedException {
    Semaphore writer = new Semaphore(0);
    BlockingQueue<Thread> workers = new LinkedBlockingQueue<>();
    QueueConsumer consumer =
        start(
            ONE_ATTEMPT,
            (job, tx) -> {
              StoreTransaction blocker = store.begin();
              blocker.enqueue(RESULTS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
              blocker.beforeVisible(receipt -> writer.acquireUninterruptibly());
              var unused = blocker.commitAsync(CommitDurability.BUFFERED);
              while (!writer.hasQueuedThreads()) {
                Thread.sleep(1);
              }
              workers.add(Thread.currentThread());
              return Settlement.ACKNOWLEDGE;
            });
    Thread worker = workers.take();
    try {
      while (worker.getState() != Thread.State.WAITING
          || !Arrays.toString(worker.getStackTrace()).contains("commitOnePhase")) {
        Thread.sleep(1);
      }
      worker.interrupt();
      while (worker.isInterrupted()) {
        Thread.sleep(1);
      }
    } finally {
      writer.release();
    }
    consumer.close();

    assertThat(failures).isEmpty();
    assertThat(count(JOBS) + count(FAILED)).isZero();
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
    options = options.withMaxRunMillis(15_000); // ends the statement if the close does not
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
    options = options.withMaxRunMillis(15_000);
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

  private static void awaitInterrupt() {
    while (!Thread.interrupted()) {
      LockSupport.park();
    }
  }

  @Test
  void closingNarayanaLogsTheJobThatItWaitsForAndLetsItCommit() throws Exception {
    CountDownLatch running = new CountDownLatch(1);
    CountDownLatch logged = new CountDownLatch(1);
    Logger log = Logger.getLogger(ConsumerLog.NAME);
    log.setFilter(
        entry -> {
          if (entry.getMessage().matches("Narayana.close.. has waited .*levee-consumer.*jobs.*")) {
            logged.countDown();
          }
          return true;
        });
    start(
        ONE_ATTEMPT,
        (job, tx) -> {
          running.countDown();
          assertThat(logged.await(15, TimeUnit.SECONDS)).isTrue();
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
        recording(
            (job, tx) -> {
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

  private QueueConsumer start(WorkQueueOptions queue, QueueHandler handler) {
    return narayana.consume(store, store.workQueue(JOBS, queue), 4, options, recording(handler));
  }

  private QueueHandler recording(QueueHandler handler) {
    return new QueueHandler() {
      @Override
      public Settlement handle(QueueDelivery job, StoreTransaction tx) throws Exception {
        attempts.add(job.attempt());
        return handler.handle(job, tx);
      }

      /** A rollback must not have made the message available before it is settled. */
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

  private Settlement writeAll(QueueDelivery job, StoreTransaction tx) throws SQLException {
    narayana.connection(stub.source);
    tx.enqueue(RESULTS, Message.of(Bytes.EMPTY, job.readBody()));
    insert();
    return Settlement.ACKNOWLEDGE;
  }

  private static Settlement writeBoth(StoreTransaction tx) throws SQLException {
    tx.enqueue(RESULTS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
    insert();
    return Settlement.ACKNOWLEDGE;
  }

  private static void insert() throws SQLException {
    TestDatabase.execute(
        narayana.connection(database.source()), "insert into rows_ (n) values (1)");
  }

  private static XAException xaError(int code, String message) {
    XAException error = new XAException(message);
    error.errorCode = code;
    return error;
  }

  private static void send(MessageStore to, int jobs) {
    StoreTransaction send = to.begin();
    for (int job = 0; job < jobs; job++) {
      send.enqueue(JOBS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
    }
    send.commit();
  }

  private static long count(Destination destination) {
    return store.find(destination).orElseThrow().messageCount();
  }

  private static void assertCommitted(int jobs) throws SQLException {
    assertThat(count(JOBS) + count(FAILED)).isZero();
    assertThat(count(RESULTS)).isEqualTo(jobs);
    assertThat(database.rows()).isEqualTo(jobs);
  }

  /** Returns the only dead letter, whose attempts must have had no effect. */
  private DeadLetter deadLetter() throws SQLException {
    assertThat(count(JOBS) + count(RESULTS) + database.rows()).isZero();
    List<DeadLetter> letters = store.deadLetters().list(FAILED.name(), 0, 10).items();
    assertThat(letters).hasSize(1);
    assertThat(letters.get(0).redeliveries()).isEqualTo(attempts.size());
    return letters.get(0);
  }
}
