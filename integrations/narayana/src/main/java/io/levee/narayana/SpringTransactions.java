package io.levee.narayana;

import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import java.util.List;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Begins transactions through Spring. Only this class and {@link SharedPersistenceContext} need it.
 */
final class SpringTransactions {

  private SpringTransactions() {}

  /** Spring's state belongs to the thread, so the application's own manager joins this one. */
  static Demarcation implicit(TransactionManager manager) {
    JtaTransactionManager spring = new JtaTransactionManager(manager);
    return seconds -> {
      SpringScope scope = new SpringScope(manager, spring, seconds);
      scope.transaction.onSuspend = scope::suspend;
      return scope;
    };
  }

  /**
   * Returns what resumes them. Code that suspends through JTA, as Spring cannot know, must not get
   * the suspended transaction's connection or persistence context.
   */
  static Runnable suspendSynchronizations() {
    List<TransactionSynchronization> all = TransactionSynchronizationManager.getSynchronizations();
    String name = TransactionSynchronizationManager.getCurrentTransactionName();
    boolean readOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    all.forEach(TransactionSynchronization::suspend);
    TransactionSynchronizationManager.clear();
    return () -> {
      TransactionSynchronizationManager.initSynchronization();
      TransactionSynchronizationManager.setActualTransactionActive(true);
      TransactionSynchronizationManager.setCurrentTransactionName(name);
      TransactionSynchronizationManager.setCurrentTransactionReadOnly(readOnly);
      all.forEach(TransactionSynchronization::resume);
      all.forEach(TransactionSynchronizationManager::registerSynchronization);
    };
  }

  private static final class SpringScope implements Demarcation.Scope {

    private final Thread thread = Thread.currentThread();
    private final PlatformTransactionManager spring;
    private final TransactionStatus status;
    private final NodeTransaction transaction;
    private Runnable suspended; // null unless suspended through JTA

    SpringScope(TransactionManager manager, PlatformTransactionManager spring, int timeoutSeconds)
        throws NotSupportedException, SystemException {
      if (manager.getTransaction() != null) {
        throw new NotSupportedException("This thread already has a transaction. Suspend it first.");
      }
      DefaultTransactionDefinition timed = new DefaultTransactionDefinition();
      if (timeoutSeconds > 0) {
        timed.setTimeout(timeoutSeconds);
      }
      this.spring = spring;
      status = spring.getTransaction(timed);
      if (!(manager.getTransaction() instanceof NodeTransaction begun)) {
        spring.rollback(status);
        throw new NotSupportedException(
            spring + " does not use the transactionManager() of a running Narayana.");
      }
      transaction = begun;
    }

    Runnable suspend() {
      if (thread.equals(Thread.currentThread())
          && TransactionSynchronizationManager.isSynchronizationActive()) {
        suspended = suspendSynchronizations();
      }
      return this::resume;
    }

    private void resume() {
      if (thread.equals(Thread.currentThread()) && suspended != null) {
        suspended.run();
        suspended = null;
      }
    }

    @Override
    public void commit() throws Exception {
      resume();
      try {
        spring.commit(status);
      } catch (OutOfMemoryError e) {
        throw e;
      } catch (RuntimeException | Error e) {
        if (transaction.commitFailure != null) {
          throw transaction.commitFailure;
        }
        if (transaction.isRolledBack()) {
          RollbackException rollback = new RollbackException("The commit has failed");
          rollback.initCause(e);
          throw rollback;
        }
        throw e;
      }
    }

    @Override
    public void rollback() {
      resume();
      spring.rollback(status);
    }
  }
}
