package io.levee.narayana;

import jakarta.transaction.NotSupportedException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;

/**
 * Begins and ends the transactions of jobs and of {@code transact}: directly, or through Spring.
 */
@FunctionalInterface
interface Demarcation {

  /** An open transaction. Its thread must call one of these methods. */
  interface Scope {
    /** Throws what {@link TransactionManager#commit} throws, or a callback after the commit. */
    void commit() throws Exception;

    /** Rolls back the thread's transaction, if it has one. */
    void rollback() throws SystemException;
  }

  /** {@code timeoutSeconds} is 0 for the thread's own timeout. */
  Scope begin(int timeoutSeconds) throws NotSupportedException, SystemException;

  /** Uses Spring if the application may have persistence contexts that Spring manages. */
  static Demarcation of(TransactionManager manager) {
    try {
      Class.forName("org.springframework.orm.ObjectRetrievalFailureException");
      return SpringTransactions.implicit(manager);
    } catch (ClassNotFoundException | LinkageError absentOrForJavax) {
      return direct(manager);
    }
  }

  static Demarcation direct(TransactionManager manager) {
    Scope scope =
        new Scope() {
          @Override
          public void commit() throws Exception {
            manager.commit();
          }

          @Override
          public void rollback() throws SystemException {
            if (manager.getStatus() != Status.STATUS_NO_TRANSACTION) {
              manager.rollback();
            }
          }
        };
    return timeoutSeconds -> {
      if (timeoutSeconds > 0) {
        manager.setTransactionTimeout(timeoutSeconds);
      }
      manager.begin();
      return scope;
    };
  }
}
