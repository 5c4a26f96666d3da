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

  /**
   * Whether the application may have persistence contexts, and no locally transacted {@code
   * JmsTemplate}, whose sends a Spring transaction would defer to its end.
   */
  static boolean prefersSpring() {
    return isPresent("org.springframework.orm.ObjectRetrievalFailureException")
        && !isPresent("org.springframework.jms.JmsException")
        && hasSpring();
  }

  /** Spring 5 has the same classes, but for {@code javax}. */
  static boolean hasSpring() {
    try {
      return Class.forName("org.springframework.transaction.jta.JtaTransactionManager")
                  .getMethod("getTransactionManager")
                  .getReturnType()
              == TransactionManager.class
          && isPresent("org.springframework.jndi.JndiTemplate"); // in spring-context
    } catch (ReflectiveOperationException | LinkageError absentOrForJavax) {
      return false;
    }
  }

  static Demarcation of(TransactionManager manager, boolean throughSpring) {
    Demarcation plain = throughSpring ? SpringTransactions.implicit(manager) : direct(manager);
    return isPresent("org.springframework.orm.jpa.EntityManagerHolder")
            && isPresent("jakarta.persistence.EntityManager")
            && hasSpring()
        ? SharedPersistenceContext.around(plain, throughSpring)
        : plain;
  }

  private static boolean isPresent(String className) {
    try {
      Class.forName(className);
      return true;
    } catch (ClassNotFoundException | LinkageError absent) {
      return false;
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
