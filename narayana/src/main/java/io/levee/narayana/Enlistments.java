package io.levee.narayana;

import com.arjuna.ats.jta.common.jtaPropertyManager;
import io.levee.dtx.XaResourceManager;
import io.levee.dtx.XaSession;
import io.levee.dtx.narayana.NamedResource;
import io.levee.narayana.ConnectionPool.Pooled;
import io.levee.store.StoreTransaction;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.IntConsumer;
import javax.transaction.xa.XAResource;

/** Enlists a resource at its first use in a transaction, and releases it when that completes. */
final class Enlistments {

  private final TransactionManager manager;
  private final TransactionSynchronizationRegistry current =
      jtaPropertyManager.getJTAEnvironmentBean().getTransactionSynchronizationRegistry();

  Enlistments(TransactionManager manager) {
    this.manager = manager;
  }

  StoreTransaction transaction(String name, XaResourceManager store) {
    requireActive(name);
    if (current.getResource(store) instanceof XaSession enlisted) {
      return enlisted.transaction();
    }
    XaSession session = store.openSession();
    enlist(name, session.resource(), status -> session.close());
    current.putResource(store, session);
    return session.transaction();
  }

  Connection connection(ConnectionPool pool) throws SQLException {
    requireActive(pool.name());
    if (current.getResource(pool) instanceof Connection enlisted) {
      return enlisted;
    }
    Pooled pooled = pool.borrow();
    enlist(
        pool.name(),
        pooled.xa().getXAResource(),
        status -> pool.release(pooled, status == Status.STATUS_COMMITTED));
    Connection connection = pooled.unclosable();
    current.putResource(pool, connection);
    return connection;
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

  private void enlist(String name, XAResource resource, IntConsumer release) {
    try {
      manager.getTransaction().registerSynchronization(new AfterCompletion(release));
    } catch (RollbackException | SystemException | IllegalStateException e) {
      release.accept(Status.STATUS_ROLLEDBACK);
      throw new IllegalStateException("Cannot enlist " + name + ": " + e.getMessage(), e);
    }
    try {
      if (!manager.getTransaction().enlistResource(new NamedResource(name, resource))) {
        throw new RollbackException("see Narayana's log for the cause");
      }
    } catch (RollbackException | SystemException e) {
      throw new IllegalStateException("Cannot enlist " + name + ": " + e.getMessage(), e);
    }
  }

  private record AfterCompletion(IntConsumer action) implements Synchronization {
    @Override
    public void beforeCompletion() {}

    @Override
    public void afterCompletion(int status) {
      action.accept(status);
    }
  }
}
