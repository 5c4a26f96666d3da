package io.levee.narayana.jdbc;

import io.agroal.pool.wrapper.ConnectionWrapper;
import io.levee.dtx.narayana.NamedResource;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;

/**
 * A pooled connection for the duration of one XA branch. The transaction manager uses this object,
 * from any thread, and the application uses {@link #connection} until the branch ends.
 */
public final class DatabaseBranch extends NamedResource {

  private static final System.Logger log = System.getLogger(DatabaseBranch.class.getName());
  private static final String TRANSACTION_ROLLBACK_CLASS = "40"; // of SQL states

  private final ConnectionWrapper pooled;
  private final SecondPhase secondPhase;
  private final CallGate gate = new CallGate();
  private final Connection connection;
  private final AtomicReference<SQLException> rollbackCause = new AtomicReference<>();
  private final AtomicBoolean released = new AtomicBoolean();
  private volatile boolean hasStatements;
  private volatile boolean callFailed;
  private volatile boolean cancelled; // a late cancel could hit the next borrower's statement
  private volatile boolean exposed; // the application holds a driver object that bypasses the gate
  private volatile boolean settingChanged;
  private volatile boolean disconnected;
  private volatile boolean prepared;
  private volatile boolean completed;
  private volatile boolean missingIsHazard;

  DatabaseBranch(String name, ConnectionWrapper pooled, SecondPhase secondPhase) {
    super(name, pooled.getHandler().getXaResource());
    this.pooled = pooled;
    this.secondPhase = secondPhase;
    this.connection = JdbcGuard.connection(this, pooled);
  }

  public Connection connection() {
    return connection;
  }

  /**
   * Reports a prepared branch that is missing at its commit as an unknown outcome. Narayana would
   * take it for rolled back and roll back the other resources, but it may have been committed.
   */
  public void reportMissingAsHazard() {
    missingIsHazard = true;
  }

  CallGate gate() {
    return gate;
  }

  void statementCreated() {
    hasStatements = true;
  }

  boolean hasStatements() {
    return hasStatements;
  }

  void driverObjectExposed() {
    exposed = true;
  }

  /** The connection is not reused. Restoring a schema, for one, would cut short a search path. */
  void settingChanged() {
    settingChanged = true;
  }

  /** After a deadlock, for example, the database has undone the earlier statements as well. */
  void callFailed(SQLException failure) {
    callFailed = true;
    String state = failure.getSQLState();
    if (state != null && state.startsWith(TRANSACTION_ROLLBACK_CLASS)) {
      setRollbackOnly(failure);
    }
  }

  void setRollbackOnly(SQLException cause) {
    rollbackCause.compareAndSet(null, cause);
  }

  /**
   * PostgreSQL's driver stays in auto-commit mode in a branch, and then refuses large objects and
   * ignores the fetch size. This bypasses the pool, whose reset would commit an unfinished branch.
   */
  @Override
  public void start(Xid xid, int flags) throws XAException {
    try {
      if (flags == TMNOFLAGS) {
        driverConnection().setAutoCommit(false);
      }
    } catch (SQLException e) {
      throw SecondPhase.exception(XAException.XAER_RMFAIL, "Cannot start a branch in " + this, e);
    }
    super.start(xid, flags);
  }

  @Override
  public void end(Xid xid, int flags) throws XAException {
    closeGate();
    if (flags == TMFAIL && exposed && !disconnected) {
      disconnect(); // the database rolls back, and the driver never returns to auto-commit
    }
    if (disconnected) {
      if (flags == TMFAIL) {
        return;
      }
      throw cannotCommit(new SQLException("a call was still running, and had to be aborted"));
    }
    if (flags != TMFAIL && (callFailed || exposed)) {
      probeTransaction();
    }
    super.end(xid, flags);
    SQLException cause = rollbackCause.get();
    if (flags != TMFAIL && cause != null) {
      throw cannotCommit(cause);
    }
  }

  private XAException cannotCommit(SQLException cause) {
    String message = "The branch in %s cannot commit: %s".formatted(this, cause.getMessage());
    return SecondPhase.exception(XAException.XA_RBROLLBACK, message, cause);
  }

  /**
   * PostgreSQL aborts a transaction at its first error, and then turns a prepare or commit into a
   * rollback without saying so. Until then it fails every query, such as this portable one.
   */
  private void probeTransaction() {
    try {
      pooled.getSchema();
    } catch (SQLFeatureNotSupportedException e) {
      log.log(Level.DEBUG, () -> "Cannot probe the transaction in " + this, e);
    } catch (SQLException e) {
      setRollbackOnly(e);
    }
  }

  @Override
  public int prepare(Xid xid) throws XAException {
    try {
      int vote = super.prepare(xid);
      prepared = vote == XA_OK;
      completed = vote == XA_RDONLY;
      return vote;
    } catch (XAException e) {
      throw withErrorCode(e);
    }
  }

  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {
    try {
      super.commit(xid, onePhase);
      completed = true;
    } catch (XAException e) {
      throw onePhase ? withErrorCode(e) : failedCommit(xid, e);
    }
  }

  /**
   * H2, which sets no error code, rolls a prepared branch back when the pool closes its working
   * connection. Recovery would take the missing branch for committed.
   */
  private XAException failedCommit(Xid xid, XAException failure) {
    if (failure.errorCode == XA_OK && pooled.getHandler().isValid()) {
      return SecondPhase.hazard(failure);
    }
    XAException classified = secondPhase.classify(this, xid, failure);
    return missingIsHazard && SecondPhase.isAmbiguous(classified)
        ? SecondPhase.hazard(failure)
        : classified;
  }

  /** H2 sets no error code, and Narayana would then report a failed one-phase commit as done. */
  private static XAException withErrorCode(XAException failure) {
    if (failure.errorCode == XA_OK) {
      failure.errorCode = XAException.XAER_RMFAIL;
    }
    return failure;
  }

  @Override
  public void rollback(Xid xid) throws XAException {
    closeGate();
    if (disconnected) {
      return;
    }
    try {
      super.rollback(xid);
      completed = true;
    } catch (XAException e) {
      if (prepared) {
        XAException classified = secondPhase.classify(this, xid, e);
        // Narayana takes both codes for a hazard, but only one is clear to a job's transactor.
        throw missingIsHazard && classified.errorCode == XAException.XAER_RMERR
            ? SecondPhase.hazard(e)
            : classified;
      }
      // After a failed prepare, Narayana would report a heuristic outcome. If the database has
      // prepared the branch all the same, recovery rolls it back.
      throw SecondPhase.isAmbiguous(e) ? SecondPhase.retry(e) : e;
    }
  }

  /** Returns the connection to the pool, or discards it if its state is uncertain. */
  public void release() {
    if (released.getAndSet(true)) {
      return;
    }
    closeGate();
    if (exposed && !disconnected) {
      disconnect();
    }
    if (!completed || cancelled || exposed || settingChanged || !restoreAutoCommit()) {
      pooled.getHandler().setFlushOnly();
    }
    try {
      pooled.close();
    } catch (SQLException e) {
      log.log(Level.WARNING, "Cannot return a connection to the pool of " + this, e);
    }
  }

  /** Otherwise the pool's validation could begin a local transaction. Returns false on failure. */
  private boolean restoreAutoCommit() {
    try {
      driverConnection().setAutoCommit(true);
      return true;
    } catch (SQLException e) {
      log.log(Level.DEBUG, () -> "Cannot reset a connection to " + this, e);
      return false;
    }
  }

  /**
   * Cancels a call that has run for a second, and waits for it. The connection then refuses further
   * calls, but the transaction manager still decides the outcome.
   */
  public synchronized void cancelIfBlocked() {
    if (gate.closeIfBlocked()) {
      cancelled = true;
      closeGate();
    }
  }

  /** Synchronized, so that a cancel from another thread cannot overlap the prepare or commit. */
  private synchronized void closeGate() {
    if (gate.close(this::disconnect)) {
      cancelled = true;
    }
  }

  private Connection driverConnection() {
    return pooled.getHandler().rawConnection();
  }

  /** Immediate, whereas the pool closes a discarded connection in the background. */
  private void disconnect() {
    try {
      driverConnection().abort(Runnable::run);
      disconnected = driverConnection().isClosed(); // H2 ignores an abort, and needs the rollback
    } catch (SQLException | RuntimeException e) {
      log.log(Level.WARNING, "Cannot abort a connection to " + this + "; the pool closes it", e);
    }
  }
}
