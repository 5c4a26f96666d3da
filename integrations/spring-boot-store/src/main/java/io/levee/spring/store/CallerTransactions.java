package io.levee.spring.store;

import static org.springframework.transaction.support.TransactionSynchronizationManager.bindResource;
import static org.springframework.transaction.support.TransactionSynchronizationManager.getResource;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isActualTransactionActive;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isCurrentTransactionReadOnly;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isSynchronizationActive;
import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;
import static org.springframework.transaction.support.TransactionSynchronizationManager.unbindResourceIfPossible;

import io.levee.store.StoreTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionTemplate;

/** Writes rows in the caller's transaction, and changes the store once that has committed. */
final class CallerTransactions {

  /** A transaction keeps no more for the store. The reconciler reads the rest from the table. */
  private static final long MAX_PENDING_BYTES = 16 << 20;

  private static final int BYTES_PER_CHANGE = 500;
  private static final TransactionDefinition SUPPORTS =
      new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_SUPPORTS);

  private final DataSource source;
  private final PlatformTransactionManager manager;
  private final PlatformTransactionManager plain;
  private final Consumer<List<Consumer<StoreTransaction>>> committed;
  private final Runnable uncertain;

  /** The connection holders of this thread's transactions that are committing or rolling back. */
  private final ThreadLocal<Deque<Optional<Object>>> ending =
      ThreadLocal.withInitial(ArrayDeque::new);

  /**
   * Must be called before the manager is in use, because it adds a listener to it.
   *
   * @param committed applies the changes of a transaction, and throws nothing
   * @param uncertain called if rows may have committed that {@code committed} was not told of
   */
  CallerTransactions(
      DataSource source,
      PlatformTransactionManager manager,
      Consumer<List<Consumer<StoreTransaction>>> committed,
      Runnable uncertain) {
    this.source = source;
    this.manager = manager;
    this.plain = new DataSourceTransactionManager(source);
    this.committed = committed;
    this.uncertain = uncertain;
    if (manager instanceof ConfigurableTransactionManager configurable) {
      configurable.addListener(new EndWatcher());
    }
  }

  /** Runs {@code statements} in the caller's transaction, or commits them if there is none. */
  boolean write(String queue, Function<Pending, Boolean> statements) {
    if (isActualTransactionActive() && !isSynchronizationActive()) { // an AFTER_COMMIT listener
      if (hasEnded() && !isCurrentTransactionReadOnly()) {
        return alone(statements); // a second connection could exhaust the pool
      }
      TransactionTemplate own = new TransactionTemplate(manager);
      own.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
      return own.execute(status -> statements.apply(pending()));
    }
    // Another manager on the same DataSource is as good as the primary one.
    for (PlatformTransactionManager candidate : List.of(manager, plain)) {
      TransactionStatus status = candidate.getTransaction(SUPPORTS);
      try {
        if (status.hasTransaction()) {
          if (isCurrentTransactionReadOnly()) {
            throw JobStore.refusal(queue, JobStore.READ_ONLY);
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
    return alone(statements);
  }

  /** Leaves the application's manager out, which would flush an open JPA view. */
  private boolean alone(Function<Pending, Boolean> statements) {
    Pending pending = new Pending();
    boolean result;
    try {
      result =
          getResource(source) == null
              ? new TransactionTemplate(plain).execute(status -> statements.apply(pending))
              : commitBound(statements.apply(pending));
    } catch (RuntimeException e) {
      if (!pending.changes.isEmpty()) {
        uncertain.run();
      }
      throw e;
    }
    pending.publish();
    return result;
  }

  private boolean commitBound(boolean result) {
    return new JdbcTemplate(source)
        .execute(
            (ConnectionCallback<Boolean>)
                connection -> {
                  if (!connection.getAutoCommit()) {
                    connection.commit();
                  }
                  return result;
                });
  }

  /** Whether the thread's connection belongs to the transaction that is ending. */
  private boolean hasEnded() {
    Optional<Object> holder = Optional.ofNullable(getResource(source));
    return holder.isPresent() && holder.equals(ending.get().peek());
  }

  private Pending pending() {
    if (getResource(this) instanceof Pending bound) {
      return bound;
    }
    Pending pending = new Pending();
    if (isSynchronizationActive()) { // otherwise the sweep finds the row
      registerSynchronization(pending);
      pending.resume();
    }
    return pending;
  }

  /** What one transaction will change in the store. */
  final class Pending implements TransactionSynchronization {
    private final List<Consumer<StoreTransaction>> changes = new ArrayList<>();
    private Map<Object, Integer> savepoints;
    private long bytes;
    private boolean published;

    void add(long size, Consumer<StoreTransaction> change) {
      bytes += size + BYTES_PER_CHANGE;
      if (changes.isEmpty() || bytes <= MAX_PENDING_BYTES) {
        changes.add(change);
      }
    }

    private void publish() {
      published = true;
      committed.accept(changes);
      if (bytes > MAX_PENDING_BYTES) {
        uncertain.run();
      }
    }

    /** First, so that an enqueue in another synchronization's callback starts anew. */
    @Override
    public int getOrder() {
      return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
      unbindResourceIfPossible(CallerTransactions.this);
    }

    @Override
    public void resume() {
      if (!published) {
        bindResource(CallerTransactions.this, this);
      }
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
      suspend();
      publish();
    }

    @Override
    public void afterCompletion(int status) {
      if (published) {
        return;
      }
      suspend();
      if (status == STATUS_COMMITTED) { // enqueued in an afterCommit callback
        if (hasEnded()) {
          commitBound(true);
        }
        publish();
      } else if (status == STATUS_UNKNOWN) {
        uncertain.run();
      }
    }
  }

  /** Spring calls the synchronizations between a listener's {@code before} and {@code after}. */
  private final class EndWatcher implements TransactionExecutionListener {
    @Override
    public void beforeCommit(TransactionExecution transaction) {
      if (transaction.isNewTransaction()) {
        ending.get().push(Optional.ofNullable(getResource(source)));
      }
    }

    @Override
    public void afterCommit(TransactionExecution transaction, Throwable failure) {
      if (transaction.isNewTransaction()) {
        ending.get().poll();
      }
    }

    @Override
    public void beforeRollback(TransactionExecution transaction) {
      beforeCommit(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, Throwable failure) {
      afterCommit(transaction, failure);
    }
  }
}
