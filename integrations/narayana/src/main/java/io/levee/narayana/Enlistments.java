package io.levee.narayana;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import io.levee.dtx.XaSession;
import io.levee.dtx.narayana.NamedResource;
import io.levee.narayana.jdbc.DatabaseBranch;
import io.levee.narayana.jdbc.DatabasePool;
import io.levee.narayana.jdbc.Outage;
import io.levee.store.StoreTransaction;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.transaction.xa.XAException;

/** Enlists a resource at its first use in a transaction, and releases it when that completes. */
final class Enlistments {

  private record Databases(List<DatabaseBranch> branches) {}

  private final NodeManager manager;
  private final TransactionSynchronizationRegistry current =
      jtaPropertyManager.getJTAEnvironmentBean().getTransactionSynchronizationRegistry();

  Enlistments(NodeManager manager) {
    this.manager = manager;
  }

  /** A transaction that has timed out counts, or its remaining work would commit by itself. */
  boolean isInTransaction() {
    int status = current.getTransactionStatus();
    return status != Status.STATUS_NO_TRANSACTION && status != Status.STATUS_COMMITTED;
  }

  StoreTransaction transaction(RegisteredStore store) {
    requireActive(store.name());
    if (current.getResource(store.manager()) instanceof XaSession enlisted) {
      return enlisted.transaction();
    }
    XaSession session = store.manager().openSession();
    StoreBranch branch = new StoreBranch(store, session.resource(), databases());
    enlist(branch, session::close);
    branch.orderLast();
    current.putResource(store.manager(), session);
    return session.transaction();
  }

  /** Makes this thread's transaction a consumer's job, and returns the store's part of it. */
  JobBranch job(RegisteredStore store) {
    requireActive(store.name());
    XaSession session = store.manager().openConsumerSession();
    JobBranch job = new JobBranch(store, session.resource(), databases());
    enlist(job, session::close);
    current.putResource(store.manager(), session);
    current.putResource(JobBranch.class, job);
    return job;
  }

  /** Returns the databases of this thread's transaction, for the caller to add to. */
  private List<DatabaseBranch> databases() {
    if (current.getResource(Databases.class) instanceof Databases known) {
      return known.branches();
    }
    Databases first = new Databases(new CopyOnWriteArrayList<>());
    current.putResource(Databases.class, first);
    return first.branches();
  }

  Connection connection(DatabasePool pool) throws SQLException {
    requireActive(pool.name());
    if (current.getResource(pool) instanceof Connection enlisted) {
      return enlisted;
    }
    Optional<JobBranch> own = Optional.ofNullable((JobBranch) current.getResource(JobBranch.class));
    Optional<JobBranch> job = own.or(JobOutages::job);
    DatabaseBranch branch;
    try {
      branch = pool.borrow(manager.reservation(pool));
      if (own.isPresent()) {
        own.get().adopt(branch);
      }
    } catch (SQLException e) {
      JobOutages.report(job, Outage.ofBorrow(pool.name(), e));
      throw e;
    }
    if (!acceptsWork()) {
      String message = "The transaction has timed out while it waited for a connection to ";
      JobOutages.report(job, new Outage(message + pool.name(), null, false));
    }
    databases().add(branch);
    enlist(branch, own.isPresent() ? branch::release : watch(branch, job));
    current.putResource(pool, branch.connection());
    return branch.connection();
  }

  /** Returns what releases a branch that is not a job's own, and reports its outage. */
  private static Runnable watch(DatabaseBranch branch, Optional<JobBranch> job) {
    job.ifPresent(outer -> outer.nested().add(branch));
    return () -> {
      branch.release();
      branch.outage(false).ifPresent(outage -> JobOutages.report(job, outage));
      job.ifPresent(outer -> outer.nested().remove(branch));
    };
  }

  Connection localConnection(DatabasePool pool) throws SQLException {
    try {
      return pool.borrowLocal(this::isInTransaction, JobOutages::report);
    } catch (SQLException e) {
      JobOutages.report(Outage.ofBorrow(pool.name(), e));
      throw e;
    }
  }

  /** As with a local transaction, code that has caught a failure can still read. */
  private boolean acceptsWork() {
    return current.getTransactionStatus() == Status.STATUS_ACTIVE || rollbackOnly().isPresent();
  }

  private static Optional<NodeTransaction> rollbackOnly() {
    return TransactionImple.getTransaction() instanceof NodeTransaction own && own.isRollbackOnly()
        ? Optional.of(own)
        : Optional.empty();
  }

  private void requireActive(String name) {
    if (!acceptsWork()) {
      throw new IllegalStateException(
          current.getTransactionStatus() == Status.STATUS_NO_TRANSACTION
              ? "Cannot use %s: this thread has no XA transaction. Call it inside transact."
                  .formatted(name)
              : "Cannot use %s: the XA transaction has timed out, has ended or is marked for rollback."
                  .formatted(name));
    }
    manager.requireOwnTransaction(name);
  }

  private void enlist(NamedResource resource, Runnable release) {
    Optional<NodeTransaction> doomed = rollbackOnly();
    if (doomed.isPresent()) {
      try {
        doomed.get().startUntilRollback(resource, release);
        return;
      } catch (XAException | RuntimeException e) {
        release.run();
        throw cannotEnlist(resource, e);
      }
    }
    try {
      // Interposed, because no other kind can be added once JPA flushes in its beforeCompletion.
      current.registerInterposedSynchronization(new AfterCompletion(release));
    } catch (RuntimeException e) {
      release.run();
      throw cannotEnlist(resource, e);
    }
    try {
      if (!manager.getTransaction().enlistResource(resource)) {
        RollbackException refused = new RollbackException("see Narayana's log for the cause");
        if (resource instanceof DatabaseBranch database) {
          database.outage(false).map(Outage::cause).ifPresent(refused::initCause);
        }
        throw refused;
      }
    } catch (RollbackException | SystemException e) {
      throw cannotEnlist(resource, e);
    }
  }

  private static IllegalStateException cannotEnlist(NamedResource resource, Exception cause) {
    return new IllegalStateException(
        "Cannot enlist " + resource + ": " + cause.getMessage(), cause);
  }

  record AfterCompletion(Runnable action) implements Synchronization {
    @Override
    public void beforeCompletion() {}

    @Override
    public void afterCompletion(int status) {
      action.run();
    }
  }
}
