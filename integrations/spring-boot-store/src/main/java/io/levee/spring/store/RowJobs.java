package io.levee.spring.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.spring.store.CallerTransactions.Change;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.QueueConsumer;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps each job as a row of the application's database, and lets the store dispatch a copy.
 * Deleting the row in the job's transaction is the whole proof that it commits once, so all else
 * may be late or repeated. Nothing is created before the start or the first enqueue.
 */
final class RowJobs implements JobStore, SmartLifecycle, DisposableBean {

  private static final Logger LOG = LoggerFactory.getLogger(RowJobs.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_PAYLOAD_BYTES = 64 << 20;

  /** Leaves room for the prefix of the marks' collection within the store's limit for names. */
  private static final int MAX_NAME_BYTES = Dialect.MAX_NAME_BYTES - 24;

  /**
   * The settings.
   *
   * @param temporary whether the jobs end with this context, as in a test
   * @param maxConnections how many connections the running jobs may hold together
   * @param directory names the place of the store, once it is open
   */
  record Settings(
      String application,
      boolean temporary,
      LeveeProperties.Jobs jobs,
      IntSupplier maxConnections,
      Supplier<String> directory) {}

  private final Supplier<MessageStore> store;
  private final DataSource source;
  private final PlatformTransactionManager manager;
  private final Settings settings;
  private final CallerTransactions callers;
  private final AtomicBoolean copyFailed = new AtomicBoolean();
  private final Object connecting = new Object();
  private volatile List<ListenerMethod> listeners = List.of();
  private volatile List<String> declared = List.of();
  private volatile Rows rows;
  private volatile String unreachable;
  private volatile boolean running;
  private boolean reconciling; // guarded by connecting
  private Semaphore connections; // guarded by this
  private CompletableFuture<Void> attempt; // guarded by this
  private CompletableFuture<Void> limitedAttempt; // guarded by this

  RowJobs(
      Supplier<MessageStore> store,
      DataSource source,
      PlatformTransactionManager manager,
      Settings settings) {
    this.store = store;
    this.source = source;
    this.manager = manager;
    this.settings = settings;
    requireStorable("levee.jobs.application", settings.application());
    callers =
        new CallerTransactions(source, manager, this::copy, () -> rows.reconciler().checkAll());
  }

  /** Lets jobs commit with the transactions that another manager has on the DataSource. */
  void watch(PlatformTransactionManager other) {
    if (!other.equals(manager)) {
      callers.watch(other);
    }
  }

  private static void requireStorable(String what, String name) {
    if (name.indexOf('\0') >= 0
        || (name.length() > MAX_NAME_BYTES / 3 && name.getBytes(UTF_8).length > MAX_NAME_BYTES)) {
      throw new IllegalArgumentException(
          "%s must have at most %,d bytes and no NUL character: '%.80s'"
              .formatted(what, MAX_NAME_BYTES, PlainText.of(name)));
    }
  }

  @Override
  public boolean enqueue(OutgoingJob job) {
    requireStorable("A queue's name", job.queue());
    if (job.body().size() > MAX_PAYLOAD_BYTES) {
      throw new IllegalArgumentException(
          "The payload for queue '%s' has %,d bytes, and the limit is 64 MiB. Enqueue a reference."
              .formatted(PlainText.of(job.queue()), job.body().size()));
    }
    Rows open = rows();
    return callers.write(
        job.queue(),
        pending -> {
          open.database().requireSame(job.queue(), open.membership().holder());
          String id = open.ids().next();
          JobRow row = JobRow.of(id, job, System.currentTimeMillis());
          if (!open.table().insert(row, open.owner(), job.options().key())) {
            return false;
          }
          pending.add(job.header().size() + job.body().size(), new NewCopy(open, id, job));
          return true;
        });
  }

  private record NewCopy(Rows open, String id, OutgoingJob job) implements Change {
    @Override
    public boolean addTo(StoreTransaction transaction) {
      JobRow committed = JobRow.of(id, job, System.currentTimeMillis());
      open.copies().put(transaction, committed);
      return open.copies().hasBacklog(committed.destination());
    }

    @Override
    public void submitted() {
      if (open.copies().wasCancelled(id)) {
        StoreTransaction transaction = open.store().begin();
        open.copies().drop(transaction, id, Destination.queue(job.queue()));
        LocalCopies.commit(transaction);
      }
    }
  }

  @Override
  public boolean cancel(String queue, String key) {
    Rows open = rows();
    return callers.write(
        queue,
        pending -> {
          open.database().requireSame(queue, open.membership().holder());
          Optional<String> id =
              open.database().atomically(() -> open.table().cancel(queue, key, open.owner()));
          id.ifPresent(it ->
              pending.add(
                  0,
                  to -> {
                    open.copies().noteCancel(it);
                    open.copies().drop(to, it, Destination.queue(queue));
                    return false;
                  }));
          return id.isPresent();
        });
  }

  /** The rows have committed, so a failure here only delays their jobs. */
  private void copy(List<Change> changes) {
    try {
      StoreTransaction transaction = rows.store().begin();
      boolean lazily = true;
      for (Change change : changes) {
        lazily &= change.addTo(transaction);
      }
      if (lazily) {
        var _ = transaction.commitLazily().whenComplete((receipt, e) -> copied(e));
      } else {
        LocalCopies.commit(transaction);
        copied(null);
      }
      changes.forEach(Change::submitted);
    } catch (StoreException e) {
      copied(e);
    }
  }

  private void copied(Throwable failure) {
    if (failure == null) {
      copyFailed.lazySet(false);
      return;
    }
    rows.reconciler().checkAll();
    if (!copyFailed.getAndSet(true)) {
      LOG.warn(
          "The store does not take new jobs, so they wait in the database for it or for another"
              + " instance. {}",
          PlainText.of(String.valueOf(failure.getMessage())));
    }
  }

  @Override
  public void declare(List<String> queues) {
    declared = queues;
  }

  @Override
  public void listening(List<ListenerMethod> listeners) {
    for (ListenerMethod listener : listeners) {
      requireStorable("A queue's name", listener.queue());
      requireStorable("A dead-letter channel's name", listener.deadLetters());
    }
    boolean changed = !listeners.equals(this.listeners);
    this.listeners = List.copyOf(listeners);
    if (changed && !listeners.isEmpty() && rows != null) {
      rows.reconciler().wake();
    }
  }

  private Set<String> listened() {
    return listeners.stream()
        .filter(listener -> listener.failure().isEmpty())
        .map(ListenerMethod::queue)
        .collect(Collectors.toSet());
  }

  /** One listener never gets all of the jobs' connections, so a slow one stalls no other. */
  @Override
  public synchronized QueueConsumer consume(ListenerMethod listener) {
    int limit = settings.maxConnections().getAsInt();
    if (connections == null) {
      connections = new Semaphore(limit, true);
    }
    int workers = listener.concurrency();
    if (listener.transaction().isPresent()) {
      long sharing = listeners.stream().filter(it -> it.transaction().isPresent()).count();
      workers = Math.min(workers, sharing > 1 ? Math.max(1, limit - 1) : limit);
    }
    if (workers < listener.concurrency()) {
      LOG.warn(
          "{} runs {} jobs at once and not {}, because all jobs together may hold {} connections."
              + " Enlarge the pool, set levee.listener.max-connections, or give a listener for"
              + " mail or HTTP transactional = false.",
          listener,
          workers,
          listener.concurrency(),
          limit);
    }
    return new RowListener(listener, this::rows, manager, connections).start(store.get(), workers);
  }

  @Override
  public PlatformTransactionManager transactionManager() {
    return manager;
  }

  @Override
  public Optional<String> owner() {
    return Optional.ofNullable(rows).map(Rows::owner);
  }

  @Override
  public Optional<String> problem() {
    Rows open = rows;
    return open == null ? Optional.ofNullable(unreachable) : open.reconciler().problem();
  }

  /** Connects on a thread of its own, which has no transaction and no tenant. */
  private Rows rows() {
    if (rows == null) {
      MessageStore opened = store.get(); // on this thread, which may be creating beans
      try {
        sharedAttempt(opened).join();
      } catch (CompletionException e) {
        if (e.getCause() instanceof TimeoutException) {
          throw new TransientDataAccessResourceException(
              "The database was down at the start, and Levee still waits for a connection to it."
                  + " Try again.",
              e.getCause());
        }
        ReflectionUtils.rethrowRuntimeException(e.getCause());
      }
    }
    return rows;
  }

  /**
   * Requests that wait here may hold the whole pool, so they give up together, and new ones at once
   * until the attempt has had its connections.
   */
  private synchronized CompletableFuture<Void> sharedAttempt(MessageStore opened) {
    if (attempt == null || attempt.isDone()) {
      attempt = inBackground("levee-connect", () -> connect(opened));
      limitedAttempt = null;
    }
    if (unreachable == null || !TransactionSynchronizationManager.isActualTransactionActive()) {
      return attempt;
    }
    if (limitedAttempt == null) {
      limitedAttempt = attempt.copy().orTimeout(CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
    return limitedAttempt;
  }

  private void connect(MessageStore opened) {
    synchronized (connecting) {
      if (rows == null) {
        ApplicationDatabase database =
            new ApplicationDatabase(source, manager, settings.jobs().createTables());
        Duration takeoverAfter = settings.jobs().takeoverAfter();
        Rows open =
            Rows.of(
                opened,
                database,
                settings.application(),
                takeoverAfter,
                this::listened,
                () -> declared);
        callers.readPoolSettings();
        open.reconciler().start();
        reconciling = true;
        rows = open;
        LOG.info(
            "The jobs in {} have the owner {} in levee_jobs.",
            PlainText.of(settings.directory().get()),
            open.owner());
        if (!settings.temporary()) {
          open.membership().warnOfAbandonedJobs();
        }
      } else if (running && !reconciling) {
        rows.reconciler().start();
        reconciling = true;
      }
    }
  }

  /** Like the rest of the application, it starts while the database is down. */
  @Override
  public void start() {
    MessageStore opened = store.get();
    running = true;
    if (!tryToConnect(opened, true)) {
      LOG.warn("Jobs wait until the database is up. {}", PlainText.of(unreachable));
      daemon("levee-connect", () -> keepConnecting(opened));
    }
  }

  private boolean tryToConnect(MessageStore opened, boolean starting) {
    try {
      connect(opened);
      rows.adoption().adoptAll(declared); // before the web server, so that new jobs come later
      return true;
    } catch (RuntimeException e) {
      if (starting && !ApplicationDatabase.isUnreachable(e)) {
        running = false;
        throw e;
      }
      String reason = "Cannot use the job table: " + NestedExceptionUtils.getMostSpecificCause(e);
      if (!ApplicationDatabase.isUnreachable(e) && !reason.equals(unreachable)) {
        LOG.error("Cannot use the job table", PlainText.trace(e));
      }
      unreachable = reason;
      return false;
    }
  }

  private void keepConnecting(MessageStore opened) {
    try {
      do {
        Thread.sleep(settings.jobs().takeoverAfter().toMillis() / 4);
      } while (running && !tryToConnect(opened, false));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Does not wait long for the database. The others then take over after its silence. */
  @Override
  public void stop() {
    running = false;
    awaitBriefly(this::leave);
  }

  private void leave() {
    synchronized (connecting) {
      if (reconciling && !running) { // a start may have overtaken a stop that gave up waiting
        reconciling = false;
        try {
          boolean ended = rows.reconciler().stop(STOP_TIMEOUT.dividedBy(2));
          rows.membership().leave(ended && rows.reconciler().isInStep());
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  @Override
  public void destroy() {
    stop(); // an enqueue may have connected in a context that never started
    if (settings.temporary() && rows != null) {
      awaitBriefly(() -> {
        rows.database().run(rows.table()::deleteAll);
        rows.membership().remove();
      });
    }
  }

  private static void awaitBriefly(Runnable work) {
    try {
      inBackground("levee-stop", work).get(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.info(
          "Cannot tell the database that this instance stops: {}",
          PlainText.of(NestedExceptionUtils.getMostSpecificCause(e).toString()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static CompletableFuture<Void> inBackground(String name, Runnable work) {
    return CompletableFuture.runAsync(work, task -> daemon(name, task));
  }

  /** The thread inherits no thread-local values, such as a tenant. */
  private static void daemon(String name, Runnable work) {
    Thread thread = new Thread(null, work, name, 0, false);
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  /** Starts before the web server and the listeners, and stops after them. */
  @Override
  public int getPhase() {
    return 0;
  }
}
