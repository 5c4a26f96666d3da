package io.levee.spring.store;

import static org.springframework.transaction.support.TransactionSynchronizationManager.getResource;
import static org.springframework.transaction.support.TransactionSynchronizationManager.getSynchronizations;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isActualTransactionActive;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isCurrentTransactionReadOnly;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isSynchronizationActive;
import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;

import io.levee.store.StoreTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.transaction.support.TransactionTemplate;

/** Writes rows in the caller's transaction, and changes the store once that has committed. */
final class CallerTransactions {

  /** A transaction keeps no more for the store. The reconciler reads the rest from the table. */
  private static final long MAX_PENDING_BYTES = 16 << 20;

  private static final String UNWATCHED =
      "may have ended, and its manager is not a bean, so nothing would commit the job. Declare the"
          + " manager as a bean, or use REQUIRES_NEW with one that is.";

  private static final int BYTES_PER_CHANGE = 500;
  private static final int MAX_ATTEMPTS = 20;
  private static final TransactionDefinition SUPPORTS =
      new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_SUPPORTS);
  private static final TransactionDefinition REQUIRES_NEW =
      new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

  private final DataSource source;
  private final PlatformTransactionManager manager;
  private final PlatformTransactionManager plain;
  private final Consumer<List<Change>> committed;
  private final Runnable uncertain;

  /** The thread's innermost transaction that a {@link Watcher} has seen. */
  @SuppressWarnings("ThreadLocalUsage") // each application context has its own
  private final ThreadLocal<Watched> innermost = new ThreadLocal<>();

  /** Whether the pool's connections commit what is written after their transaction. */
  private volatile boolean poolAutoCommits;

  /**
   * Must be called before the manager is in use, because it adds a listener to it.
   *
   * @param committed applies the changes of a transaction, and throws nothing
   * @param uncertain called if rows may have committed that {@code committed} was not told of
   */
  CallerTransactions(
      DataSource source,
      PlatformTransactionManager manager,
      Consumer<List<Change>> committed,
      Runnable uncertain) {
    this.source = source;
    this.manager = manager;
    this.plain = new DataSourceTransactionManager(source);
    this.committed = committed;
    this.uncertain = uncertain;
    watch(manager);
  }

  /** Follows the transactions that {@code candidate} has on the DataSource, if any. */
  void watch(PlatformTransactionManager candidate) {
    if (candidate instanceof ConfigurableTransactionManager configurable) {
      configurable.addListener(new Watcher(candidate));
    }
  }

  /** The thread must have no transaction. */
  void readPoolSettings() {
    poolAutoCommits = onConnection(Connection::getAutoCommit);
  }

  /** Runs {@code statements} in the caller's transaction, or commits them if there is none. */
  @SuppressWarnings("ReferenceEquality") // a transaction is an identity
  boolean write(String queue, Function<Pending, Boolean> statements) {
    Watched current = innermost.get();
    if (current == null || current.holder == null || current.holder != getResource(source)) {
      return writeUnwatched(queue, statements);
    }
    if (!current.ended) {
      if (current.transaction.isReadOnly()) {
        throw JobStore.refusal(queue, JobStore.READ_ONLY);
      }
      return statements.apply(current);
    }
    // The caller still holds its connection, and to wait for a second could exhaust the pool.
    return current.isReusable()
        ? alone(statements, this::commitBound)
        : alone(statements, inNewTransaction(current.owner));
  }

  /** Without a transaction, or in one of JTA or of a manager that is not a bean. */
  private boolean writeUnwatched(String queue, Function<Pending, Boolean> statements) {
    if (isActualTransactionActive() && !isSynchronizationActive()) { // an AFTER_COMMIT listener
      return alone(statements, inNewTransaction(getResource(source) == null ? manager : plain));
    }
    // Another manager on the same DataSource is as good as the primary one.
    for (PlatformTransactionManager candidate : List.of(manager, plain)) {
      TransactionStatus status = candidate.getTransaction(SUPPORTS);
      try {
        if (status.hasTransaction()) {
          if (isCurrentTransactionReadOnly()) {
            throw JobStore.refusal(queue, JobStore.READ_ONLY);
          }
          if (!poolAutoCommits && !(candidate instanceof JtaTransactionManager) && isInCallback()) {
            throw JobStore.refusal(queue, UNWATCHED);
          }
          return statements.apply(pending());
        }
      } finally {
        candidate.commit(status); // ends only this scope
      }
    }
    if (isActualTransactionActive()) {
      throw JobStore.refusal(queue, JobStore.FOREIGN);
    }
    // The application's manager would flush an open JPA view. A connection that a scope without a
    // transaction has bound is used only if that commits no statement of the caller's.
    boolean autoCommits = getResource(source) != null && onConnection(Connection::getAutoCommit);
    return alone(statements, autoCommits ? Supplier::get : inNewTransaction(plain));
  }

  /** Nothing else tells an unwatched transaction that has ended from one that is open. */
  private static boolean isInCallback() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames.anyMatch(frame ->
                frame.getClassName().equals(TransactionSynchronizationUtils.class.getName())
                    && frame.getMethodName().startsWith("invokeAfter")));
  }

  /** InnoDB can deadlock on one key, and only Levee knows that this transaction can be repeated. */
  private boolean alone(Function<Pending, Boolean> statements, Committer committer) {
    for (int attempt = 1; ; attempt++) {
      Pending pending = new Pending();
      try {
        boolean result = committer.commit(() -> statements.apply(pending));
        pending.publish();
        return result;
      } catch (RuntimeException e) {
        pending.afterCompletion(TransactionSynchronization.STATUS_UNKNOWN);
        if (attempt == MAX_ATTEMPTS
            || !(NestedExceptionUtils.getMostSpecificCause(e) instanceof SQLException sql
                && "40001".equals(sql.getSQLState()))) {
          throw e;
        }
      }
    }
  }

  private static Committer inNewTransaction(PlatformTransactionManager of) {
    return work -> new TransactionTemplate(of, REQUIRES_NEW).execute(status -> work.get());
  }

  private boolean commitBound(Supplier<Boolean> work) {
    boolean result = work.get();
    return onConnection(connection -> {
      if (!connection.getAutoCommit()) {
        connection.commit();
      }
      return result;
    });
  }

  private boolean onConnection(ConnectionCallback<Boolean> work) {
    return new JdbcTemplate(source).execute(work);
  }

  private Pending pending() {
    Pending pending = new Pending();
    if (!isSynchronizationActive()) {
      return pending; // the sweep finds the row
    }
    for (TransactionSynchronization each : getSynchronizations()) {
      if (each instanceof Pending known && known.isOpenIn(this)) {
        return known;
      }
    }
    registerSynchronization(pending);
    return pending;
  }

  /** What one transaction will change in the store. */
  class Pending implements TransactionSynchronization {
    private final List<Change> changes = new ArrayList<>();
    private IdentityHashMap<Object, Integer> savepoints;
    private long bytes;
    boolean ended;

    void add(long size, Change change) {
      bytes += size + BYTES_PER_CHANGE;
      if (changes.isEmpty() || bytes <= MAX_PENDING_BYTES) {
        changes.add(change);
      }
    }

    private boolean isOpenIn(CallerTransactions callers) {
      return !ended && callers == CallerTransactions.this;
    }

    private void publish() {
      ended = true;
      if (!changes.isEmpty()) {
        committed.accept(changes);
      }
      if (bytes > MAX_PENDING_BYTES) {
        uncertain.run();
      }
    }

    /** First, so that an enqueue in another synchronization's callback finds it ended. */
    @Override
    public int getOrder() {
      return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void savepoint(Object savepoint) {
      if (savepoints == null) {
        savepoints = new IdentityHashMap<>();
      }
      savepoints.put(savepoint, changes.size());
    }

    @Override
    public void savepointRollback(Object savepoint) {
      int kept = savepoints == null ? 0 : savepoints.getOrDefault(savepoint, 0);
      changes.subList(Math.min(kept, changes.size()), changes.size()).clear();
    }

    @Override
    public void afterCommit() {
      publish();
    }

    @Override
    public void afterCompletion(int status) {
      if (status == STATUS_COMMITTED && !ended) { // Spring has skipped afterCommit
        publish();
      } else if (status == STATUS_UNKNOWN && !changes.isEmpty()) {
        uncertain.run();
      }
      ended = true;
    }
  }

  /**
   * A transaction that is followed from its begin. Spring's thread-local flags cannot tell whether
   * it is open: they describe the innermost scope, which may be a second database's transaction, or
   * may have joined this one after its commit.
   */
  private final class Watched extends Pending {
    final PlatformTransactionManager owner;
    final TransactionExecution transaction;
    final Watched outer = innermost.get();
    ConnectionHolder holder;
    private boolean outcomeUnknown;

    Watched(PlatformTransactionManager owner, TransactionExecution transaction) {
      this.owner = owner;
      this.transaction = transaction;
    }

    @Override
    public void afterCompletion(int status) {
      outcomeUnknown = status == STATUS_UNKNOWN;
      super.afterCompletion(status);
    }

    /** Whether its connection can write and commit after its end. The deadline still applies. */
    boolean isReusable() {
      return !outcomeUnknown
          && !transaction.isReadOnly()
          && !(holder.hasTimeout()
              && holder.getDeadline().toInstant().isBefore(Instant.now().plusSeconds(1)));
    }
  }

  /** Spring calls a transaction's synchronizations before {@code afterCommit} of a listener. */
  private final class Watcher implements TransactionExecutionListener {
    private final PlatformTransactionManager owner;

    Watcher(PlatformTransactionManager owner) {
      this.owner = owner;
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
      if (transaction.isNewTransaction() && getResource(source) == null) {
        innermost.set(new Watched(owner, transaction));
      }
    }

    @Override
    public void afterBegin(TransactionExecution transaction, Throwable failure) {
      if (isInnermost(transaction)
          && failure == null
          && isSynchronizationActive()
          && getResource(source) instanceof ConnectionHolder holder) {
        innermost.get().holder = holder;
        registerSynchronization(innermost.get());
      } else {
        forget(transaction);
      }
    }

    @Override
    public void afterCommit(TransactionExecution transaction, Throwable failure) {
      forget(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, Throwable failure) {
      forget(transaction);
    }

    @SuppressWarnings("ReferenceEquality") // a transaction is an identity
    private boolean isInnermost(TransactionExecution transaction) {
      return innermost.get() != null && innermost.get().transaction == transaction;
    }

    private void forget(TransactionExecution transaction) {
      if (isInnermost(transaction)) {
        innermost.set(innermost.get().outer);
      }
    }
  }

  /** What the store must do once a statement has committed. */
  interface Change {
    /** Returns whether it may be committed lazily. */
    boolean addTo(StoreTransaction transaction);

    /** Called once any later commit of the store comes after that transaction. */
    default void submitted() {}
  }

  /** Runs statements and commits them. */
  private interface Committer {
    boolean commit(Supplier<Boolean> work);
  }
}
