package io.levee.narayana;

import com.arjuna.ats.arjuna.coordinator.TxControl;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import io.levee.narayana.jdbc.DatabasePool;
import io.levee.narayana.jdbc.Outage;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;

/** The JTA transaction manager of one {@link Narayana} instance. */
final class NodeManager extends SuspendingManager {

  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
  private static final ThreadLocal<Boolean> TIMEOUT_FROM_SPRING =
      ThreadLocal.withInitial(() -> false);

  private final NarayanaRuntime runtime;
  private final List<DatabasePool> pools;

  NodeManager(NarayanaRuntime runtime, List<DatabasePool> pools) {
    this.runtime = runtime;
    this.pools = pools;
  }

  /**
   * Spring sets a timeout for one transaction, but does not reset it if the begin fails. Any other
   * caller's timeout must stay on the thread, as JTA specifies.
   */
  @Override
  public void setTransactionTimeout(int seconds) throws SystemException {
    super.setTransactionTimeout(seconds);
    TIMEOUT_FROM_SPRING.set(
        seconds > 0
            && STACK.getCallerClass().getName().startsWith("org.springframework.transaction."));
  }

  /** After a close it acts like Narayana's static manager, and so serves a restarted instance. */
  @Override
  public void begin() throws NotSupportedException, SystemException {
    if (getTransaction() != null || !runtime.isRunning()) {
      super.begin();
      return;
    }
    int seconds = getTimeout() > 0 ? getTimeout() : TxControl.getDefaultTimeout();
    List<DatabasePool> reserving =
        pools.stream().filter(pool -> pool.policy().reservesAtBegin()).toList();
    if (reserving.isEmpty()) {
      NodeTransaction.begin(runtime, seconds);
      return;
    }
    Map<DatabasePool, DatabasePool.Reservation> reservations = new HashMap<>();
    Runnable cancel = () -> reservations.values().forEach(DatabasePool.Reservation::cancel);
    try {
      for (DatabasePool pool : reserving) {
        reservations.put(pool, reserve(pool, reservations.size() == reserving.size() - 1));
      }
      NodeTransaction transaction = NodeTransaction.begin(runtime, seconds);
      transaction.reservations = reservations;
      var _ = transaction.completed.thenRun(cancel);
    } catch (SQLException | RuntimeException e) {
      cancel.run();
      if (TIMEOUT_FROM_SPRING.get()) {
        setTransactionTimeout(0);
      }
      if (getTransaction() != null) {
        rollback();
      }
      SystemException failure = new SystemException(e.getMessage());
      failure.initCause(e);
      throw failure;
    }
  }

  boolean isStopping() {
    return runtime.isStopping();
  }

  /** Returns that of this thread's transaction, or null. */
  DatabasePool.Reservation reservation(DatabasePool pool) {
    return TransactionImple.getTransaction() instanceof NodeTransaction own
        ? own.reservations.get(pool)
        : null;
  }

  private static DatabasePool.Reservation reserve(DatabasePool pool, boolean last)
      throws SQLException {
    try {
      return pool.reserve(last);
    } catch (SQLException e) {
      JobOutages.report(Outage.ofBorrow(pool.name(), e));
      throw e;
    }
  }

  /** Throws unless this instance's log will take the decision of this thread's transaction. */
  void requireOwnTransaction(String resource) {
    if (runtime.isStopping()) {
      throw new IllegalStateException("Cannot use %s: Narayana is closed.".formatted(resource));
    }
    if (!runtime.owns(TransactionImple.getTransaction())) {
      throw new IllegalStateException(
          ("Cannot use %s: the XA transaction belongs to another Narayana instance. Begin it with the"
                  + " transactionManager() of the instance that has this resource.")
              .formatted(resource));
    }
  }

  /** Narayana reports success if only a second phase fails, so this then starts recovery. */
  @Override
  public void commit()
      throws RollbackException,
          HeuristicMixedException,
          HeuristicRollbackException,
          SystemException {
    TransactionImple transaction = TransactionImple.getTransaction();
    try {
      super.commit();
    } catch (Exception e) {
      boolean rollback = e instanceof RollbackException || e instanceof HeuristicRollbackException;
      HeuristicMixedException mixed = rollback ? hiddenCommit(e) : null;
      if (transaction instanceof NodeTransaction own) {
        own.commitFailure = mixed == null ? e : mixed;
      }
      if (mixed != null) {
        throw mixed;
      }
      throw e;
    }
    if (!transaction.getDeferredThrowables().isEmpty()) {
      runtime.decisions().request();
    }
  }

  /**
   * If the first resource has rolled back instead of committing, Narayana rolls back the others. It
   * then reports a plain rollback, whatever they have returned. Returns null for a true rollback.
   */
  private static HeuristicMixedException hiddenCommit(Exception rollback) {
    if (Arrays.stream(rollback.getSuppressed()).noneMatch(NodeManager::mayHaveCommitted)) {
      return null;
    }
    HeuristicMixedException mixed =
        new HeuristicMixedException(
            "The XA transaction was rolled back, but a resource may have committed its branch."
                + " Check the databases for its writes before you repeat it.");
    mixed.initCause(rollback);
    return mixed;
  }

  private static boolean mayHaveCommitted(Throwable resourceError) {
    return resourceError instanceof XAException error
        && (error.errorCode == XAException.XA_HEURCOM
            || error.errorCode == XAException.XA_HEURMIX
            || error.errorCode == XAException.XA_HEURHAZ);
  }
}
