package io.levee.narayana;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import jakarta.persistence.EntityManager;
import jakarta.persistence.FlushModeType;
import jakarta.transaction.SystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Keeps a persistence context bound until the end of a transaction, by taking over its
 * synchronization. If Spring has not begun the transaction, it would close the context unflushed
 * after each {@code @Transactional} call, so the next call would read stale rows and overwrite the
 * updates. If it has, it would swap the context for another during a transaction of a second
 * manager, and never flush that one if that transaction is read-only.
 */
final class SharedPersistenceContext implements Demarcation.Scope, TransactionSynchronization {

  private final Thread thread = Thread.currentThread();
  private final List<TransactionSynchronization> contexts = new ArrayList<>();
  private final Demarcation.Scope scope;
  private final boolean throughSpring;
  private final NodeTransaction transaction;
  private final Supplier<Runnable> suspendScope;
  private Runnable resumeCall = () -> {};
  private boolean unbound;
  private boolean adopting; // a provider may read the status again
  private boolean returned; // Spring completes the contexts

  private SharedPersistenceContext(
      Demarcation.Scope scope, boolean throughSpring, NodeTransaction transaction) {
    this.scope = scope;
    this.throughSpring = throughSpring;
    this.transaction = transaction;
    this.suspendScope = transaction.onSuspend;
  }

  static Demarcation around(Demarcation plain, boolean throughSpring) {
    return seconds -> {
      Demarcation.Scope scope = plain.begin(seconds);
      // An outer synchronization outlasts the calls.
      if ((!throughSpring && TransactionSynchronizationManager.isSynchronizationActive())
          || !(TransactionImple.getTransaction() instanceof NodeTransaction begun)) {
        return scope;
      }
      SharedPersistenceContext shared = new SharedPersistenceContext(scope, throughSpring, begun);
      begun.onStatus = shared::adopt;
      begun.onSuspend = shared::unbind;
      return shared;
    };
  }

  private void adopt() {
    if (!thread.equals(Thread.currentThread())
        || unbound
        || adopting
        || returned
        || !transaction.isActiveOnThisThread()
        || !TransactionSynchronizationManager.isSynchronizationActive()) {
      return;
    }
    adopting = true;
    try {
      TransactionSynchronizationManager.registerSynchronization(this); // Spring ignores a repeat
      if (boundContexts() <= contexts.size()) {
        return; // spares each call of the provider a sort of all synchronizations
      }
      List<TransactionSynchronization> all =
          TransactionSynchronizationManager.getSynchronizations();
      for (TransactionSynchronization each : all) {
        EntityManager entities = entityManagerOf(each);
        if (entities != null && entities.isJoinedToTransaction()) {
          contexts.add(each);
          if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            entities.setFlushMode(FlushModeType.AUTO); // later calls may write
          }
          TransactionSynchronizationManager.clearSynchronization();
          TransactionSynchronizationManager.initSynchronization();
          all.stream()
              .filter(other -> !contexts.contains(other))
              .forEach(TransactionSynchronizationManager::registerSynchronization);
        }
      }
    } finally {
      adopting = false;
    }
  }

  private static long boundContexts() {
    return TransactionSynchronizationManager.getResourceMap().values().stream()
        .filter(EntityManagerHolder.class::isInstance)
        .count();
  }

  /** Returns null for another kind. A synchronization shows its resource only by unbinding it. */
  private static EntityManager entityManagerOf(TransactionSynchronization candidate) {
    if (!candidate.getClass().getName().endsWith("$TransactionalEntityManagerSynchronization")) {
      return null;
    }
    List<Object> own = new ArrayList<>(TransactionSynchronizationManager.getResourceMap().values());
    candidate.suspend();
    own.removeAll(TransactionSynchronizationManager.getResourceMap().values());
    candidate.resume();
    return !own.isEmpty() && own.get(0) instanceof EntityManagerHolder holder
        ? holder.getEntityManager()
        : null;
  }

  @Override
  public void flush() {
    contexts.forEach(TransactionSynchronization::flush);
  }

  /** Covers a provider that has not read the status since it joined. */
  @Override
  public void beforeCommit(boolean readOnly) {
    adopt();
  }

  private Runnable unbind() {
    if (!thread.equals(Thread.currentThread()) || unbound) {
      return () -> {};
    }
    contexts.forEach(TransactionSynchronization::suspend);
    unbound = true;
    resumeCall =
        !contexts.isEmpty() && TransactionSynchronizationManager.isSynchronizationActive()
            ? SpringTransactions.suspendSynchronizations()
            : suspendScope.get();
    return this::bind;
  }

  private void bind() {
    if (thread.equals(Thread.currentThread()) && unbound) {
      contexts.forEach(TransactionSynchronization::resume);
      resumeCall.run();
      unbound = false;
    }
  }

  @Override
  public void commit() throws Exception {
    try {
      leave();
      scope.commit();
    } finally {
      release();
    }
  }

  @Override
  public void rollback() throws SystemException {
    try {
      leave();
      scope.rollback();
    } finally {
      release();
    }
  }

  private void leave() {
    if (throughSpring) {
      bind(); // a BEFORE_COMMIT listener shares the contexts
      returned = true;
      contexts.forEach(TransactionSynchronizationManager::registerSynchronization);
      contexts.clear();
    } else {
      unbind(); // an AFTER_COMMIT listener may begin a transaction of its own
    }
  }

  private void release() {
    bind();
    int status = transaction.isCommitted() ? STATUS_COMMITTED : STATUS_ROLLED_BACK;
    TransactionSynchronizationUtils.invokeAfterCompletion(contexts, status);
    contexts.clear();
  }
}
