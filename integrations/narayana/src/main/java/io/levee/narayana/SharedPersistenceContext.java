package io.levee.narayana;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import jakarta.transaction.SystemException;
import java.util.ArrayList;
import java.util.List;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Keeps a persistence context bound until the end of a transaction that Spring has not begun, by
 * taking over its synchronization. Spring would close it unflushed after each
 * {@code @Transactional} call, so the next call would read stale rows and overwrite the updates.
 */
final class SharedPersistenceContext implements Demarcation.Scope, TransactionSynchronization {

  private final Thread thread = Thread.currentThread();
  private final List<TransactionSynchronization> contexts = new ArrayList<>();
  private final Demarcation.Scope direct;
  private final NodeTransaction transaction;
  private boolean unbound;
  private boolean adopting; // a provider may read the status again

  private SharedPersistenceContext(Demarcation.Scope direct, NodeTransaction transaction) {
    this.direct = direct;
    this.transaction = transaction;
  }

  static Demarcation around(Demarcation direct) {
    return seconds -> {
      Demarcation.Scope scope = direct.begin(seconds);
      if (TransactionSynchronizationManager.isSynchronizationActive() // which outlasts the calls
          || !(TransactionImple.getTransaction() instanceof NodeTransaction begun)) {
        return scope;
      }
      SharedPersistenceContext shared = new SharedPersistenceContext(scope, begun);
      begun.onStatus = shared::adopt;
      begun.onSuspend = shared::unbind;
      return shared;
    };
  }

  /** Skips a read-only call's context, in which Spring has turned flushing off. */
  private void adopt() {
    if (!thread.equals(Thread.currentThread())
        || unbound
        || adopting
        || !transaction.isActiveOnThisThread()
        || !TransactionSynchronizationManager.isSynchronizationActive()
        || TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
      return;
    }
    adopting = true;
    try {
      TransactionSynchronizationManager.registerSynchronization(this); // Spring ignores a repeat
      List<TransactionSynchronization> all =
          TransactionSynchronizationManager.getSynchronizations();
      if (contexts.addAll(all.stream().filter(SharedPersistenceContext::isJoined).toList())) {
        TransactionSynchronizationManager.clearSynchronization();
        TransactionSynchronizationManager.initSynchronization();
        all.stream()
            .filter(each -> !contexts.contains(each))
            .forEach(TransactionSynchronizationManager::registerSynchronization);
      }
    } finally {
      adopting = false;
    }
  }

  /** A synchronization shows its resource only by unbinding it. */
  private static boolean isJoined(TransactionSynchronization candidate) {
    if (!candidate.getClass().getName().endsWith("$TransactionalEntityManagerSynchronization")) {
      return false;
    }
    List<Object> own = new ArrayList<>(TransactionSynchronizationManager.getResourceMap().values());
    candidate.suspend();
    own.removeAll(TransactionSynchronizationManager.getResourceMap().values());
    candidate.resume();
    return own.stream()
        .anyMatch(
            bound ->
                bound instanceof EntityManagerHolder holder
                    && holder.getEntityManager().isJoinedToTransaction());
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
    return this::bind;
  }

  private void bind() {
    if (thread.equals(Thread.currentThread()) && unbound) {
      contexts.forEach(TransactionSynchronization::resume);
      unbound = false;
    }
  }

  @Override
  public void commit() throws Exception {
    unbind(); // an AFTER_COMMIT listener may begin a transaction of its own
    try {
      direct.commit();
    } finally {
      release();
    }
  }

  @Override
  public void rollback() throws SystemException {
    unbind();
    try {
      direct.rollback();
    } finally {
      release();
    }
  }

  private void release() {
    bind();
    int status = transaction.isCommitted() ? STATUS_COMMITTED : STATUS_ROLLED_BACK;
    TransactionSynchronizationUtils.invokeAfterCompletion(contexts, status);
    contexts.clear();
  }
}
