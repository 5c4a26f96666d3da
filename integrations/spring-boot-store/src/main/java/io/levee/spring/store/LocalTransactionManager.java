package io.levee.spring.store;

import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.SmartTransactionObject;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Spring's transactions on those of the store, for an application without a database. */
@SuppressWarnings("serial") // it is never serialized
final class LocalTransactionManager extends AbstractPlatformTransactionManager {

  /** What one transaction has done. It belongs to one thread. */
  static final class Work extends ResourceHolderSupport {
    private final Thread thread = Thread.currentThread();
    private final List<Runnable> atEnd = new ArrayList<>(0);
    private StoreTransaction writes;
    private boolean readOnly;
    private boolean committed;

    Thread thread() {
      return thread;
    }

    StoreTransaction writes(MessageStore store) {
      if (writes == null) {
        writes = store.begin();
      }
      return writes;
    }

    /** Runs {@code action} after the commit or rollback, before Spring's callbacks. */
    void atEnd(Runnable action) {
      atEnd.add(action);
    }

    boolean isCommitted() {
      return committed;
    }

    private void commit() {
      if (writes != null) {
        LocalTransactionManager.commit(writes, CommitDurability.SYNC);
      }
      committed = true;
    }

    /** Never calls the store's rollback, which would end a job's lease before it is settled. */
    private void end() {
      atEnd.forEach(Runnable::run);
      atEnd.clear();
    }
  }

  private static final class Scope implements SmartTransactionObject {
    Work work;

    @Override
    public boolean isRollbackOnly() {
      return work.isRollbackOnly();
    }
  }

  /** Spring calls a transaction active during afterCommit, which would look like a foreign one. */
  private static final TransactionSynchronization OWN = new TransactionSynchronization() {};

  LocalTransactionManager() {
    setNestedTransactionAllowed(true); // so that doBegin can say why it refuses
  }

  /** Changes {@code queue} in this thread's transaction, or in one of its own. */
  boolean write(String queue, Predicate<Work> operation) {
    Work current = current();
    if (current != null) {
      if (current.readOnly) {
        throw JobStore.refusal(queue, JobStore.READ_ONLY);
      }
      if (current.hasTimeout()) {
        current.getTimeToLiveInMillis(); // throws after the deadline
      }
      return operation.test(current);
    }
    if (TransactionSynchronizationManager.isActualTransactionActive()
        && TransactionSynchronizationManager.isSynchronizationActive()
        && !TransactionSynchronizationManager.getSynchronizations().contains(OWN)) {
      throw JobStore.refusal(queue, JobStore.FOREIGN);
    }
    Work own = new Work();
    try {
      boolean result = operation.test(own);
      own.commit();
      return result;
    } finally {
      own.end();
    }
  }

  /** Returns this thread's transaction, or null. */
  Work current() {
    return (Work) TransactionSynchronizationManager.getResource(this);
  }

  /** Ignores interrupts, which would leave the outcome unknown. */
  static void commit(StoreTransaction writes, CommitDurability durability) {
    try {
      writes.commitAsync(durability).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof StoreException refusal ? refusal.thrownHere() : e;
    }
  }

  @Override
  protected Object doGetTransaction() {
    Scope scope = new Scope();
    scope.work = current();
    return scope;
  }

  @Override
  protected boolean isExistingTransaction(Object scope) {
    return ((Scope) scope).work != null;
  }

  @Override
  protected boolean useSavepointForNestedTransaction() {
    return false;
  }

  @Override
  protected void doBegin(Object scope, TransactionDefinition definition) {
    if (current() != null) {
      throw new NestedTransactionNotSupportedException(
          "Propagation NESTED needs a savepoint, which only a database has. Use REQUIRED or REQUIRES_NEW.");
    }
    Work work = new Work();
    work.readOnly = definition.isReadOnly();
    int seconds = determineTimeout(definition);
    if (seconds != TransactionDefinition.TIMEOUT_DEFAULT) {
      work.setTimeoutInSeconds(seconds);
    }
    ((Scope) scope).work = work;
    TransactionSynchronizationManager.bindResource(this, work);
  }

  @Override
  protected void prepareSynchronization(
      DefaultTransactionStatus status, TransactionDefinition definition) {
    super.prepareSynchronization(status, definition);
    if (status.isNewSynchronization()) {
      TransactionSynchronizationManager.registerSynchronization(OWN);
    }
  }

  @Override
  protected Object doSuspend(Object scope) {
    return TransactionSynchronizationManager.unbindResource(this);
  }

  @Override
  protected void doResume(Object scope, Object suspended) {
    TransactionSynchronizationManager.bindResource(this, suspended);
  }

  @Override
  protected void doCommit(DefaultTransactionStatus status) {
    Work work = ((Scope) status.getTransaction()).work;
    try {
      if (work.hasTimeout() && work.getDeadline().toInstant().isBefore(Instant.now())) {
        throw new UnexpectedRollbackException("The transaction has timed out, and was rolled back");
      }
      work.commit();
    } catch (StoreException e) {
      throw switch (e.category()) {
        case REFUSED, RETRY ->
            new UnexpectedRollbackException(
                "The store has refused the commit: " + e.getMessage(), e);
        case UNKNOWN, FATAL ->
            new TransactionSystemException(
                "The outcome of the commit is unknown: " + e.getMessage(), e);
      };
    } finally {
      end(status);
    }
  }

  @Override
  protected void doRollback(DefaultTransactionStatus status) {
    end(status);
  }

  /** Unbinds early, so that an enqueue in an after-commit callback commits by itself. */
  private void end(DefaultTransactionStatus status) {
    TransactionSynchronizationManager.unbindResourceIfPossible(this);
    ((Scope) status.getTransaction()).work.end();
  }

  @Override
  protected void doSetRollbackOnly(DefaultTransactionStatus status) {
    ((Scope) status.getTransaction()).work.setRollbackOnly();
  }
}
