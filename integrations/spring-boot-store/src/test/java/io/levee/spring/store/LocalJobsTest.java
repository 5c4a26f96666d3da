package io.levee.spring.store;

import static io.levee.spring.store.Queues.count;
import static io.levee.spring.store.Queues.soon;
import static io.levee.spring.store.Queues.takeDeadLetter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_MANDATORY;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_SUPPORTS;

import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.spring.store.JobOptions.Priority;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.testkit.MemoryEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The starter without a database. Nothing listens to the queue "out". */
@Tag("slow")
final class LocalJobsTest {

  private static final JobOptions KEY = JobOptions.DEFAULT.withKey("k");
  private static final JobOptions LATER = KEY.withDelay(Duration.ofHours(1));

  public interface Body {
    void run(String payload, JobContext job) throws Exception;
  }

  public record Event(TransactionPhase phase, Runnable action) {}

  public static class Service {
    private volatile Body body;

    public void setBody(Body body) {
      this.body = body;
    }

    @Transactional
    public void inTransaction(Runnable work) {
      work.run();
    }

    @QueueListener(value = "jobs", attempts = 2, backoff = "1h")
    public void job(String payload, JobContext job) throws Exception {
      body.run(payload, job);
    }

    @QueueListener(value = "parallel", concurrency = 4, attempts = 1)
    public void parallel(String payload, JobContext job) throws Exception {
      body.run(payload, job);
    }

    @QueueListener(value = "mails", transactional = false, attempts = 1)
    public void mail(String payload, JobContext job) throws Exception {
      body.run(payload, job);
    }

    @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
    public void before(Event event) {
      runIn(TransactionPhase.BEFORE_COMMIT, event);
    }

    @TransactionalEventListener
    public void after(Event event) {
      runIn(TransactionPhase.AFTER_COMMIT, event);
    }

    @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
    public void afterRollback(Event event) {
      runIn(TransactionPhase.AFTER_ROLLBACK, event);
    }

    private static void runIn(TransactionPhase phase, Event event) {
      if (event.phase() == phase) {
        event.action().run();
      }
    }
  }

  @TempDir Path directory;
  private final List<String> ran = new CopyOnWriteArrayList<>();
  private AnnotationConfigApplicationContext context;
  private Service service;
  private QueueTemplate queues;
  private MessageStore store;

  @BeforeEach
  void start() {
    start("512mb");
  }

  private void start(String diskReserve) {
    start(diskReserve, new AnnotationConfigApplicationContext());
  }

  private void start(String diskReserve, AnnotationConfigApplicationContext prepared) {
    context = prepared;
    context.setClassLoader(
        new FilteredClassLoader(
            "org.springframework.jdbc", "org.springframework.boot.transaction"));
    TestPropertyValues.of(
            "levee.directory=" + directory,
            "levee.disk-reserve=" + diskReserve,
            "levee.listener.auto-startup=false",
            "spring.lifecycle.timeout-per-shutdown-phase=600ms")
        .applyTo(context);
    context.register(Service.class, LeveeStoreAutoConfiguration.class);
    context.refresh();
    service = context.getBean(Service.class);
    queues = context.getBean(QueueTemplate.class);
    store = context.getBean(MessageStore.class);
  }

  @AfterEach
  void close() {
    context.close();
  }

  private void listen(Body then) {
    service.setBody((payload, job) -> {
      ran.add(payload);
      then.run(payload, job);
    });
    context.getBean("leveeListeners", Lifecycle.class).start();
  }

  private TransactionTemplate template(int propagation) {
    TransactionTemplate template =
        new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
    template.setPropagationBehavior(propagation);
    return template;
  }

  private void in(int propagation, Runnable work) {
    template(propagation).executeWithoutResult(status -> work.run());
  }

  private void rolledBack(Runnable work) {
    context
        .getBean(TransactionTemplate.class)
        .executeWithoutResult(status -> {
          work.run();
          status.setRollbackOnly();
        });
  }

  private void send(String payload) {
    queues.enqueue("out", payload);
  }

  private List<String> stored(String queue) {
    return count(store, queue) == 0
        ? List.of()
        : store.browse(Destination.queue(queue), PageRequest.first(1_000)).items().stream()
            .map(message -> store.readBody(message).toUtf8())
            .toList();
  }

  private long delayed(String queue) {
    return store.find(Destination.queue(queue)).orElseThrow().delayedCount();
  }

  private StoreTransaction makeDue(String name) {
    Destination queue = Destination.queue(name);
    StoreTransaction due = store.begin();
    due.runJobNow(queue, store.delays().jobs(queue, 1).items().get(0).key());
    return due;
  }

  private void awaitRetries(String queue, long retries) {
    soon().until(() -> store.delays().retryCount(Destination.queue(queue)) == retries);
  }

  /** Returns once {@code call} waits on another thread, or has ended. */
  private static <T> Future<T> blocked(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread thread = new Thread(task);
    thread.start();
    soon().until(() -> thread.getState() == Thread.State.WAITING || task.isDone());
    return task;
  }

  private static void afterCommit(Runnable action) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            action.run();
          }
        });
  }

  @Test
  void theEnqueuesOfATransactionCommitTogetherOrNotAtAll() {
    Runnable failing =
        () -> {
          send("thrown");
          throw new ArithmeticException();
        };
    assertThatThrownBy(() -> service.inTransaction(failing))
        .isInstanceOf(ArithmeticException.class);
    assertThatThrownBy(() ->
            service.inTransaction(() -> assertThatThrownBy(() -> service.inTransaction(failing))))
        .isInstanceOf(UnexpectedRollbackException.class);
    assertThatThrownBy(() ->
            service.inTransaction(() -> {
              send("refused");
              queues.enqueue("removed", "refused");
              store.remove(Destination.queue("removed"));
            }))
        .isInstanceOf(UnexpectedRollbackException.class)
        .hasMessageContaining("UNKNOWN_DESTINATION");

    service.inTransaction(() -> {
      send("a");
      send("b");
      assertThat(stored("out")).isEmpty();
      Thread.currentThread().interrupt();
    });

    assertThat(Thread.interrupted()).isTrue();
    close();
    start();
    assertThat(stored("out")).containsExactly("a", "b");
  }

  @Test
  void propagationsJoinOrSuspend() {
    rolledBack(() -> {
      in(PROPAGATION_REQUIRED, () -> send("required"));
      in(PROPAGATION_SUPPORTS, () -> send("supports"));
      in(PROPAGATION_MANDATORY, () -> send("mandatory"));
      in(PROPAGATION_REQUIRES_NEW, () -> send("new"));
      in(PROPAGATION_NOT_SUPPORTED, () -> send("outside"));
      assertThatThrownBy(() -> in(PROPAGATION_NESTED, () -> send("nested")))
          .isInstanceOf(NestedTransactionNotSupportedException.class)
          .hasMessageContaining("REQUIRES_NEW");
      send("resumed");
    });
    in(PROPAGATION_SUPPORTS, () -> send("alone"));
    in(PROPAGATION_NESTED, () -> send("outermost"));

    assertThat(stored("out")).containsExactly("new", "outside", "alone", "outermost");
  }

  @Test
  void readOnlyAndForeignTransactionsAreRefused() {
    TransactionTemplate readOnly = template(PROPAGATION_REQUIRED);
    readOnly.setReadOnly(true);
    TransactionTemplate foreign =
        new TransactionTemplate(
            new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));

    Map.of("read-only", readOnly, "another transaction manager", foreign)
        .forEach((reason, template) ->
            template.executeWithoutResult(status -> {
              for (Runnable call :
                  List.<Runnable>of(() -> send("no"), () -> queues.cancel("out", "k"))) {
                assertThatThrownBy(call::run)
                    .isInstanceOf(IllegalTransactionStateException.class)
                    .hasMessageContaining(reason);
              }
              in(PROPAGATION_REQUIRES_NEW, () -> send("new"));
              context.publishEvent(new Event(TransactionPhase.AFTER_COMMIT, () -> send("after")));
            }));

    assertThat(stored("out")).containsExactly("new", "after", "new", "after");
  }

  @Test
  void aTransactionThatTimesOutCommitsNothing() {
    TransactionTemplate brief = template(PROPAGATION_REQUIRED);
    brief.setTimeout(1);
    Consumer<TransactionStatus> slow =
        status -> {
          queues.enqueue("other", "lost");
          Instant late = Instant.now().plusMillis(1_001);
          soon().until(() -> Instant.now().isAfter(late));
        };
    assertThatThrownBy(() -> brief.executeWithoutResult(slow))
        .isInstanceOf(UnexpectedRollbackException.class)
        .hasMessageContaining("timed out");

    service.inTransaction(() -> {
      queues.enqueue("out", "first", KEY);
      assertThat(
              CompletableFuture.runAsync(() -> brief.execute(status -> queues.cancel("out", "k"))))
          .failsWithin(Duration.ofMinutes(1))
          .withThrowableThat()
          .withCauseInstanceOf(TransactionTimedOutException.class);
    });

    assertThat(stored("other")).isEmpty();
    assertThat(stored("out")).containsExactly("first");
  }

  @Test
  void transactionEventsEnqueue() {
    Runnable publish =
        () -> {
          for (TransactionPhase phase : TransactionPhase.values()) {
            context.publishEvent(new Event(phase, () -> send(phase.name())));
          }
          afterCommit(() -> send("callback"));
          afterCommit(() -> service.inTransaction(() -> send("new transaction")));
        };

    service.inTransaction(publish);
    rolledBack(publish);

    assertThat(stored("out"))
        .containsExactly(
            "BEFORE_COMMIT", "callback", "new transaction", "AFTER_COMMIT", "AFTER_ROLLBACK");
  }

  @Test
  void aListenersEnqueuesCommitWithItsAcknowledgement() {
    List.of("throws", "marks", "callback throws", "returns")
        .forEach(job -> queues.enqueue("jobs", job));

    listen((payload, job) -> {
      send(payload);
      switch (payload) {
        case "throws" -> throw new Exception("checked");
        case "marks" ->
            service.inTransaction(
                () -> TransactionAspectSupport.currentTransactionStatus().setRollbackOnly());
        case "callback throws" ->
            afterCommit(() -> {
              throw new StoreException(StoreException.Code.DISK_RESERVE, "full");
            });
        default -> {}
      }
    });

    soon().until(() -> count(store, "jobs") == 2);
    assertThat(stored("jobs")).containsExactly("throws", "marks");
    store.flush(); // a commit shows in one queue after the other
    assertThat(stored("out")).containsExactly("callback throws", "returns");
    assertThat(ran).containsExactly("throws", "marks", "callback throws", "returns");
    awaitRetries("jobs", 2);
  }

  @Test
  void anEnqueueAndAnAcknowledgementAreEachSynced() {
    send("declares the queue");
    listen((payload, job) -> {});
    long before = store.metrics().syncs().count();

    service.inTransaction(() -> send("joined"));
    assertThat(store.metrics().syncs().count()).isGreaterThan(before);
    queues.enqueue("jobs", "alone");

    soon().until(() -> count(store, "jobs") == 0);
    assertThat(store.metrics().syncs().count()).isGreaterThanOrEqualTo(before + 3);
  }

  @Test
  void atTheDiskReserveAJobThatEnqueuesWaitsWithoutLosingAnAttempt() throws IOException {
    send("declares the queue");
    queues.enqueue("parallel", "job", KEY);
    listen((payload, job) -> new CountDownLatch(1).await()); // declares the other queues
    soon().until(() -> ran.size() == 1);
    close();
    start(String.valueOf(Files.getFileStore(directory).getUsableSpace() * 3 / 2));

    listen((payload, job) -> send(payload));
    soon().until(() -> ran.size() >= 3);

    close();
    start();
    listen((payload, job) -> send("attempt " + job.attempt()));
    soon().until(() -> count(store, "parallel") == 0);
    store.flush(); // a commit shows in one queue after the other
    assertThat(stored("out")).containsExactly("declares the queue", "attempt 1");
  }

  @Test
  void aListenerOutsideATransactionCommitsEachEnqueueAndCountsEveryFailure() {
    queues.enqueue("mails", "mail");

    listen((payload, job) -> {
      send("in a transaction: " + TransactionSynchronizationManager.isActualTransactionActive());
      throw new StoreException(StoreException.Code.DISK_RESERVE, "full");
    });

    assertThat(takeDeadLetter(store)).contains("DISK_RESERVE");
    assertThat(stored("out")).containsExactly("in a transaction: false");
  }

  @Test
  void aListenerOutsideATransactionIsNotCalledAgainWhileTheDiskIsFull() {
    close();
    AtomicInteger refusals = new AtomicInteger();
    Engine engine =
        new ForwardingEngine(MemoryEngine.open()) {
          @Override
          public long usableDiskBytes() {
            return refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0 ? 0 : 1L << 40;
          }
        };
    AnnotationConfigApplicationContext prepared = new AnnotationConfigApplicationContext();
    prepared.registerBean(
        MessageStore.class, () -> LevelDbMessageStore.open(engine, StoreOptions.DEFAULT));
    start("512mb", prepared);
    queues.enqueue("mails", "earlier");
    queues.enqueue("mails", "mail");
    queues.enqueue("mails", "later");

    CountDownLatch declared = new CountDownLatch(1); // the other listeners' queues need room
    listen((payload, job) -> {
      declared.await();
      refusals.set(ran.size() == 2 ? 3 : 0);
    });
    declared.countDown();

    soon().until(() -> count(store, "mails") == 0);
    assertThat(ran).containsExactly("earlier", "mail", "later");
  }

  @Test
  void optionsOrderAndDelayTheJobs() {
    JobOptions options = JobOptions.DEFAULT;
    Instant due = Instant.now().plus(Duration.ofDays(1)).plusNanos(1);
    queues.enqueueAt("jobs", "tomorrow", due);
    queues.enqueue("jobs", "low", options.withPriority(Priority.LOW));
    queues.enqueueAt("jobs", "normal", Instant.MIN);
    queues.enqueue("jobs", "high", KEY.withPriority(Priority.HIGH).withHeader("tenant", "ä&="));
    queues.enqueue(
        "jobs", "soon", options.withPriority(Priority.LOW).withDelay(Duration.ofMillis(50)));
    List<Map<String, String>> headers = new CopyOnWriteArrayList<>();

    listen((payload, job) -> headers.add(job.headers()));

    soon().until(() -> headers.size() == 4);
    assertThat(ran).containsExactly("high", "normal", "low", "soon");
    assertThat(headers.get(0)).isEqualTo(Map.of("tenant", "ä&="));
    assertThat(store.delays().jobs(Destination.queue("jobs"), 9).items())
        .singleElement()
        .satisfies(job -> assertThat(job.key().dueAtMillis()).isEqualTo(due.toEpochMilli() + 1));
  }

  @Test
  void aKeyIsTakenUntilItsJobIsCancelledOrDead() {
    assertThat(queues.cancel("undeclared", "k")).isFalse();
    assertThat(queues.enqueue("out", "another queue", KEY)).isTrue();
    assertThat(queues.enqueue("out", "a long key", KEY.withKey("k".repeat(5_000)))).isTrue();
    for (JobOptions options : List.of(KEY, LATER)) {
      assertThat(queues.enqueue("jobs", "cancelled", options)).isTrue();
      close();
      start();
      assertThat(queues.enqueue("jobs", "duplicate", KEY)).isFalse();
      assertThat(queues.enqueue("jobs", "duplicate", LATER)).isFalse();
      assertThat(queues.cancel("jobs", "k")).isTrue();
      assertThat(queues.cancel("jobs", "k")).isFalse();
    }
    listen((payload, job) -> {
      throw new Exception(payload);
    });

    queues.enqueue("jobs", "retried", KEY);
    awaitRetries("jobs", 1);
    assertThat(queues.enqueue("jobs", "duplicate", KEY)).isFalse();
    assertThat(queues.cancel("jobs", "k")).isTrue();
    for (String payload : List.of("dead", "dead again")) {
      assertThat(queues.enqueue("parallel", payload, KEY)).isTrue();
      soon().until(() -> count(store, "parallel") == 0);
      assertThat(queues.cancel("parallel", "k")).isFalse();
    }

    assertThat(ran).containsExactly("retried", "dead", "dead again");
    assertThat(count(store, "jobs") + delayed("jobs")).isZero();
  }

  @Test
  void keysFollowTheCallersTransaction() {
    queues.enqueue("out", "original", LATER);
    rolledBack(() -> assertThat(queues.cancel("out", "k")).isTrue());
    assertThat(delayed("out")).isOne();

    service.inTransaction(() -> {
      assertThat(queues.cancel("out", "k")).isTrue();
      assertThat(queues.cancel("out", "k")).isFalse();
      assertThat(queues.enqueue("out", "withdrawn", KEY)).isTrue();
      assertThat(queues.cancel("out", "k")).isTrue();
      assertThat(queues.enqueue("out", "replacement", KEY)).isTrue();
      assertThat(queues.enqueue("out", "duplicate", KEY)).isFalse();
    });

    assertThat(stored("out")).containsExactly("replacement");
    assertThat(delayed("out")).isZero();
  }

  @Test
  void anUncommittedKeyMakesOthersWaitForTheOutcome() throws Exception {
    List<Future<Boolean>> others = new CopyOnWriteArrayList<>();
    rolledBack(() -> {
      queues.enqueue("out", "rolled back", KEY);
      others.add(blocked(() -> queues.enqueue("out", "second", KEY)));
    });
    assertThat(others.get(0).get()).isTrue();
    service.inTransaction(() -> {
      queues.enqueue("out", "committed", KEY.withKey("other"));
      others.add(blocked(() -> queues.enqueue("out", "duplicate", KEY.withKey("other"))));
    });

    assertThat(others.get(1).get()).isFalse();
    assertThat(stored("out")).containsExactly("second", "committed");
  }

  @Test
  void aDeadlockFailsOneTransaction() throws Exception {
    List<Future<Boolean>> others = new CopyOnWriteArrayList<>();
    queues.enqueue("out", "declares the queue");
    rolledBack(() -> {
      queues.enqueue("out", "victim", KEY);
      assertThatThrownBy(() -> in(PROPAGATION_REQUIRES_NEW, () -> queues.cancel("out", "k")))
          .isInstanceOf(CannotAcquireLockException.class);
      others.add(
          blocked(() ->
              template(PROPAGATION_REQUIRED)
                  .execute(status ->
                      queues.enqueue("out", "a", KEY.withKey("other"))
                          && queues.enqueue("out", "b", KEY))));
      assertThatThrownBy(() -> queues.cancel("out", "other"))
          .isInstanceOf(CannotAcquireLockException.class)
          .hasMessageContaining("Deadlock");
    });

    assertThat(others.get(0).get()).isTrue();
    assertThat(stored("out")).endsWith("a", "b").hasSize(3);
  }

  @Test
  void aRunningJobLeavesItsKeyToOneSuccessorThatRunsAfterIt() {
    Semaphore finish = new Semaphore(0);
    listen((payload, job) -> {
      finish.acquire();
      if (payload.equals("second")) {
        assertThat(queues.enqueue("parallel", "its own successor", KEY)).isTrue();
      }
    });
    queues.enqueue("parallel", "first", KEY);
    soon().until(() -> ran.size() == 1);

    assertThat(queues.cancel("parallel", "k")).isFalse();
    assertThat(queues.enqueue("parallel", "second", KEY)).isTrue();
    assertThat(queues.enqueue("parallel", "duplicate", KEY)).isFalse();
    awaitRetries("parallel", 1); // a worker has had it, and put it back
    assertThat(ran).containsExactly("first");

    finish.release(3);
    soon().until(() -> count(store, "parallel") == 0);
    assertThat(ran).containsExactly("first", "second", "its own successor");
  }

  @Test
  void aJobThatAStopInterruptedHasItsKeyAgain() {
    listen((payload, job) -> new CountDownLatch(1).await());
    queues.enqueue("jobs", "interrupted", KEY);
    soon().until(() -> ran.size() == 1);

    context.getBean("leveeListeners", Lifecycle.class).stop();

    soon().until(() -> queues.cancel("jobs", "k"));
    assertThat(count(store, "jobs")).isZero();
  }

  @Test
  void aJobDoesNotRunWhileItsCancellationIsOpen() {
    queues.enqueue("jobs", "spared", KEY);
    rolledBack(() -> {
      assertThat(queues.cancel("jobs", "k")).isTrue();
      listen((payload, job) -> assertThat(job.attempt()).isOne());
      awaitRetries("jobs", 1);
      assertThat(ran).isEmpty();
    });
    soon().until(() -> count(store, "jobs") == 0);

    queues.enqueue("jobs", "cancelled", LATER);
    service.inTransaction(() -> {
      assertThat(queues.cancel("jobs", "k")).isTrue();
      makeDue("jobs").commit();
      awaitRetries("jobs", 1);
    });

    assertThat(count(store, "jobs")).isZero();
    assertThat(ran).containsExactly("spared");
  }

  @Test
  void aKeyStaysTakenWhileItsJobBecomesDue() throws Exception {
    queues.enqueue("out", "job", LATER);
    StoreTransaction due = makeDue("out");
    Semaphore confirm = new Semaphore(0);
    due.beforeVisible(receipt -> confirm.acquireUninterruptibly());
    Future<?> committed = CompletableFuture.runAsync(due::commit);
    soon().until(confirm::hasQueuedThreads);

    Future<Boolean> duplicate = blocked(() -> queues.enqueue("out", "duplicate", KEY));
    confirm.release();

    assertThat(duplicate.get()).isFalse();
    committed.get();
    assertThat(stored("out")).containsExactly("job");
  }

  @Test
  void everyAcceptedJobRunsOnceOrIsCancelledOnce() throws Exception {
    AtomicInteger left = new AtomicInteger();
    listen((payload, job) -> {});

    race(thread -> {
      for (int i = 0; i < 200; i++) {
        String key = "key " + i % 3;
        if ((i + thread) % 4 == 0) {
          left.addAndGet(queues.cancel("parallel", key) ? -1 : 0);
        } else {
          JobOptions options = KEY.withKey(key).withDelay(Duration.ofMillis(i % 2));
          left.addAndGet(queues.enqueue("parallel", thread + " " + i, options) ? 1 : 0);
        }
      }
    });

    soon().until(() -> delayed("parallel") == 0 && count(store, "parallel") == 0);
    assertThat(ran).doesNotHaveDuplicates().hasSize(left.get());
  }

  private static void race(IntConsumer work) throws Exception {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Object> result :
          threads.invokeAll(
              IntStream.range(0, 4)
                  .mapToObj(i -> Executors.callable(() -> work.accept(i)))
                  .toList())) {
        result.get();
      }
    }
  }
}
