package io.levee.narayana;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import io.levee.dtx.XaResourceManager;
import io.levee.dtx.XaSession;
import io.levee.dtx.narayana.NamedResource;
import io.levee.narayana.jdbc.DatabaseBranch;
import io.levee.narayana.jdbc.DatabasePool;
import io.levee.store.StoreTransaction;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.sql.Connection;
import java.sql.SQLException;

/** Enlists a resource at its first use in a transaction, and releases it when that completes. */
final class Enlistments {

  private final TransactionManager manager;
  private final Runnable requestRecovery;
  private final TransactionSynchronizationRegistry current =
      jtaPropertyManager.getJTAEnvironmentBean().getTransactionSynchronizationRegistry();

  Enlistments(TransactionManager manager, Runnable requestRecovery) {
    this.manager = manager;
    this.requestRecovery = requestRecovery;
  }

  /** Commits this thread's transaction. Narayana reports success if only a second phase fails. */
  void commit()
      throws RollbackException,
          HeuristicMixedException,
          HeuristicRollbackException,
          SystemException {
    Transaction transaction = manager.getTransaction();
    manager.commit();
    if (transaction instanceof TransactionImple own && !own.getDeferredThrowables().isEmpty()) {
      requestRecovery.run();
    }
  }

  /** A transaction that has timed out counts, or its remaining work would commit by itself. */
  boolean isInTransaction() {
    int status = current.getTransactionStatus();
    return status != Status.STATUS_NO_TRANSACTION && status != Status.STATUS_COMMITTED;
  }

  StoreTransaction transaction(String name, XaResourceManager store) {
    requireActive(name);
    if (current.getResource(store) instanceof XaSession enlisted) {
      return enlisted.transaction();
    }
    XaSession session = store.openSession();
    enlist(new NamedResource(name, session.resource()), session::close);
    current.putResource(store, session);
    return session.transaction();
  }

  /** Makes this thread's transaction a consumer's job, and returns the store's part of it. */
  JobBranch job(String name, XaResourceManager store) {
    XaSession session = store.openConsumerSession();
    JobBranch job = new JobBranch(name, session.resource());
    enlist(job, session::close);
    current.putResource(store, session);
    current.putResource(JobBranch.class, job);
    return job;
  }

  Connection connection(DatabasePool pool) throws SQLException {
    requireActive(pool.name());
    if (current.getResource(pool) instanceof Connection enlisted) {
      return enlisted;
    }
    DatabaseBranch branch =
        current.getResource(JobBranch.class) instanceof JobBranch job
            ? job.borrow(pool)
            : pool.borrow();
    enlist(branch, branch::release);
    current.putResource(pool, branch.connection());
    return branch.connection();
  }

  private void requireActive(String name) {
    int status = current.getTransactionStatus();
    if (status == Status.STATUS_NO_TRANSACTION) {
      throw new IllegalStateException(
          "Cannot use %s: this thread has no XA transaction. Call it inside transact."
              .formatted(name));
    }
    if (status != Status.STATUS_ACTIVE) {
      throw new IllegalStateException(
          "Cannot use %s: the XA transaction has timed out, has ended or is marked for rollback."
              .formatted(name));
    }
  }

  private void enlist(NamedResource resource, Runnable release) {
    try {
      // Interposed, because no other kind can be added once JPA flushes in its beforeCompletion.
      current.registerInterposedSynchronization(new AfterCompletion(release));
    } catch (RuntimeException e) {
      release.run();
      throw cannotEnlist(resource, e);
    }
    try {
      if (!manager.getTransaction().enlistResource(resource)) {
        throw new RollbackException("see Narayana's log for the cause");
      }
    } catch (RollbackException | SystemException e) {
      throw cannotEnlist(resource, e);
    }
  }

  private static IllegalStateException cannotEnlist(NamedResource resource, Exception cause) {
    return new IllegalStateException(
        "Cannot enlist " + resource + ": " + cause.getMessage(), cause);
  }

  private record AfterCompletion(Runnable action) implements Synchronization {
    @Override
    public void beforeCompletion() {}

    @Override
    public void afterCompletion(int status) {
      action.run();
    }
  }
}
