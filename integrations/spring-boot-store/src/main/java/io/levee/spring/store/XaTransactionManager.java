package io.levee.spring.store;

import io.levee.narayana.Narayana;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import java.sql.SQLException;
import java.util.Optional;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.jta.JtaTransactionObject;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** Spring's JTA manager on Narayana, with the behaviour of {@code JpaTransactionManager}. */
@SuppressWarnings("serial") // it cannot be looked up in JNDI, so it is never serialized
class XaTransactionManager extends JtaTransactionManager {

  private final Narayana narayana;

  XaTransactionManager(Narayana narayana) {
    super(narayana.transactionManager());
    this.narayana = narayana;
    narayana.reserveConnectionsAtBegin();
    setAllowCustomIsolationLevels(true);
    setAutodetectTransactionSynchronizationRegistry(false);
  }

  /** Returns the JTA status of this thread's transaction. */
  static int status(Narayana narayana) {
    try {
      return narayana.transactionManager().getStatus();
    } catch (SystemException e) {
      throw new TransactionSystemException("Cannot read the status of the XA transaction", e);
    }
  }

  @Override
  protected void doJtaBegin(JtaTransactionObject transaction, TransactionDefinition definition)
      throws NotSupportedException, SystemException {
    if (isExistingTransaction(transaction)) {
      throw new NestedTransactionNotSupportedException(
          "Propagation NESTED needs a savepoint, which an XA transaction does not have. Use REQUIRED or REQUIRES_NEW.");
    }
    try {
      super.doJtaBegin(transaction, definition);
    } catch (SystemException e) {
      doCleanupAfterCompletion(transaction); // resets the thread's timeout
      throw new CannotCreateTransactionException(e.getMessage(), e);
    }
    narayana.configureConnections(definition.isReadOnly(), definition.getIsolationLevel());
  }

  @Override
  protected void doCommit(DefaultTransactionStatus status) {
    if (status(narayana) == Status.STATUS_MARKED_ROLLBACK) { // the superclass would blame a timeout
      doRollback(status);
      throw new UnexpectedRollbackException(
          "Transaction rolled back because it has been marked as rollback-only");
    }
    try {
      super.doCommit(status);
    } catch (UnexpectedRollbackException e) {
      Throwable rollback = e.getCause();
      if (rollback == null) {
        throw e;
      }
      if (rollback.getCause() instanceof RuntimeException flushFailure) {
        throw translateFlushFailure(flushFailure).orElse(e);
      }
      throw rollback.getSuppressed().length == 0 ? e : translateRefusal(rollback);
    }
  }

  /** Returns Spring's exception for one that a JTA synchronization threw before the prepare. */
  Optional<RuntimeException> translateFlushFailure(RuntimeException failure) {
    return Optional.empty();
  }

  /** Deferred constraints and serializable transactions fail at the prepare. */
  private static RuntimeException translateRefusal(Throwable rollback) {
    Throwable refusal = NestedExceptionUtils.getMostSpecificCause(rollback.getSuppressed()[0]);
    String message = "The transaction was rolled back at its commit: " + refusal;
    String state = refusal instanceof SQLException sql ? String.valueOf(sql.getSQLState()) : "";
    if (state.equals("23505")) {
      return new DuplicateKeyException(message, refusal);
    }
    if (state.startsWith("23")) {
      return new DataIntegrityViolationException(message, refusal);
    }
    return state.startsWith("40")
        ? new CannotAcquireLockException(message, refusal)
        : new UnexpectedRollbackException(message, rollback);
  }
}
