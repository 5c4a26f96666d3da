package io.levee.narayana.jdbc;

import io.agroal.pool.wrapper.ConnectionWrapper;
import io.levee.dtx.narayana.NamedResource;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * A pooled connection for the duration of one XA branch. The transaction manager uses this object,
 * from any thread, and the application uses {@link #connection} until the branch ends.
 */
public final class DatabaseBranch extends NamedResource {

  private static final System.Logger log = System.getLogger(DatabaseBranch.class.getName());
  private static final String TRANSACTION_ROLLBACK_CLASS = "40"; // of SQL states
  private static final String CONNECTION_FAILURE = "08006";
  private static final String IDLE_IN_TRANSACTION = "25P03";

  /** Lets a transaction's timeout cancel a statement before the socket's timeout does. */
  private static final int CANCEL_MARGIN_SECONDS = 5;

  private final ConnectionWrapper pooled;
  private final ServerSession session;
  private final NetworkTimeout networkTimeout;
  private final SecondPhase secondPhase;
  private final DatabaseHealth health;
  private final IdleTimer idle;
  private final BranchFaults faults;
  private final CallGate gate = new CallGate();
  private final Connection connection;
  private final AtomicReference<SQLException> rollbackCause = new AtomicReference<>();
  private final AtomicBoolean released = new AtomicBoolean();
  private volatile boolean hasStatements;
  private volatile boolean callFailed;
  private volatile boolean cancelled; // a late cancel could hit the next borrower's statement
  private volatile boolean closing; // the consumer's close has cancelled a call
  private volatile boolean exposed; // the application holds a driver object that bypasses the gate
  private volatile boolean settingChanged;
  private volatile boolean aborted; // later errors are not the fault of the database
  private volatile boolean disconnected;
  private volatile boolean started;
  private volatile Xid prepareSent; // null until then
  private volatile boolean prepared;
  private volatile boolean refused; // the database has rolled back instead of preparing
  private volatile boolean completed;
  private volatile boolean committed;
  private volatile boolean awaitsRecovery;
  private volatile boolean missingIsHazard;
  private volatile long workSeconds; // the network timeout of the application's calls; 0 for none
  private volatile long xaSeconds; // that of the XA calls, if it is lower

  DatabaseBranch(
      String name,
      ConnectionWrapper pooled,
      DatabasePool.Known known,
      SecondPhase secondPhase,
      DatabaseHealth health,
      long beginNanos) {
    super(name, pooled.getHandler().getXaResource());
    this.pooled = pooled;
    this.session = known.session();
    this.networkTimeout = known.timeout();
    this.secondPhase = secondPhase;
    this.health = health;
    this.idle = new IdleTimer(name, session.idleLimits());
    this.faults = new BranchFaults(name, session, health, idle, beginNanos);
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

  /** Gives up the connection if an XA call takes longer. The caller must be able to retry. */
  public void limitXaCalls(long seconds) {
    xaSeconds = seconds;
  }

  /** Returns whether the commit has failed, and recovery will repeat it. */
  public boolean awaitsRecovery() {
    return awaitsRecovery;
  }

  /** Releases this branch and throws if its server cannot prepare. */
  public void requireTwoPhaseCommit() throws SQLException {
    Optional<String> problem = session.cannotPrepare();
    if (problem.isPresent()) {
      release();
      health.report();
      throw new SQLException("The server cannot prepare XA transactions: " + problem.get());
    }
  }

  /** Returns where this branch runs, in the form that {@link Location#parse} reads. */
  public String loggedLocation() {
    return session.logged();
  }

  /**
   * Returns why the database is to blame for the failure of this branch's transaction, which must
   * have ended. Synchronized, to wait for a timeout that is still cancelling.
   *
   * @param timedOut whether the work has exceeded its maximum run time
   */
  public synchronized Optional<Outage> outage(boolean timedOut) {
    return faults.outage(timedOut);
  }

  CallGate gate() {
    return gate;
  }

  IdleTimer idle() {
    return idle;
  }

  void statementCreated() {
    hasStatements = true;
  }

  boolean hasStatements() {
    return hasStatements;
  }

  void driverObjectExposed() {
    exposed = true;
    idle.stop();
  }

  /** The connection is not reused. Restoring a schema, for one, would cut short a search path. */
  void settingChanged() {
    settingChanged = true;
  }

  /** After a deadlock, for example, the database has undone the earlier statements as well. */
  void callFailed(SQLException failure) {
    callFailed = true;
    if (!aborted) {
      faults.note(failure);
    }
    String state = failure.getSQLState();
    if (state != null && state.startsWith(TRANSACTION_ROLLBACK_CLASS)) {
      setRollbackOnly(failure);
    }
  }

  void setRollbackOnly(SQLException cause) {
    rollbackCause.compareAndSet(null, cause);
  }

  @Override
  public boolean setTransactionTimeout(int seconds) throws XAException {
    workSeconds = seconds == 0 ? 0 : (long) seconds + CANCEL_MARGIN_SECONDS;
    return super.setTransactionTimeout(seconds);
  }

  /** MariaDB's driver claims the same manager for equal URLs, but its server refuses to join. */
  @Override
  public boolean isSameRM(XAResource other) throws XAException {
    return session.dialect() == XaDialect.MARIADB ? equals(other) : super.isSameRM(other);
  }

  /**
   * PostgreSQL's driver stays in auto-commit mode in a branch, and then refuses large objects and
   * ignores the fetch size. This bypasses the pool, whose reset would commit an unfinished branch.
   */
  @Override
  public void start(Xid xid, int flags) throws XAException {
    limitXaCall();
    started = true;
    try {
      if (flags == TMNOFLAGS) {
        driverConnection().setAutoCommit(false);
      }
      super.start(xid, flags);
    } catch (SQLException e) {
      faults.note(e);
      throw SecondPhase.exception(XAException.XAER_RMFAIL, "Cannot start a branch in " + this, e);
    } catch (XAException e) {
      faults.note(e);
      throw e;
    }
    idle.answered(
        session.dialect() == XaDialect.MARIADB); // PostgreSQL begins at the first statement
    networkTimeout.set(workSeconds);
  }

  private void limitXaCall() {
    boolean lower = xaSeconds > 0 && (workSeconds == 0 || xaSeconds < workSeconds);
    networkTimeout.set(lower ? xaSeconds : workSeconds);
  }

  /** Reports any failure as a rollback. Narayana takes MariaDB's error code 0 for a hazard. */
  @Override
  public void end(Xid xid, int flags) throws XAException {
    closeGate();
    if (flags != TMFAIL && !disconnected && (callFailed || exposed)) {
      probeTransaction();
    }
    if (flags != TMFAIL && !disconnected && rollbackCause.get() == null) {
      requireSameSession();
    }
    if (exposed && (flags == TMFAIL || rollbackCause.get() != null)) {
      disconnect(); // the database rolls back, and the driver never returns to auto-commit
    }
    if (disconnected) {
      setRollbackOnly(new SQLException("a call was still running, and had to be aborted"));
    } else {
      try {
        super.end(xid, flags);
      } catch (XAException e) {
        faults.note(e);
        setRollbackOnly(new SQLException(e.getMessage(), e));
      }
    }
    SQLException cause = rollbackCause.get();
    if (flags != TMFAIL && cause != null) {
      String message = "The branch in %s cannot commit: %s".formatted(this, cause.getMessage());
      throw SecondPhase.exception(XAException.XA_RBROLLBACK, message, cause);
    }
  }

  /** The log would name the wrong server for a branch that the driver has moved. */
  private void requireSameSession() {
    try {
      if (session.dialect().hasMoved(driverConnection(), session)) {
        throw new SQLException("the driver has reconnected during the branch", CONNECTION_FAILURE);
      }
    } catch (SQLException e) {
      faults.note(e);
      setRollbackOnly(e);
    }
  }

  private void probeTransaction() {
    Optional<SQLException> failure =
        exposed ? TransactionProbe.runBesideDriverObjects(pooled) : TransactionProbe.run(pooled);
    failure.ifPresent(faults::note);
    failure.ifPresent(this::setRollbackOnly);
  }

  /** PostgreSQL's driver votes read-only for such a connection, but has prepared the branch. */
  @Override
  public int prepare(Xid xid) throws XAException {
    prepareSent = xid;
    try {
      int vote = super.prepare(xid);
      if (vote == XA_RDONLY
          && session.dialect() == XaDialect.POSTGRESQL
          && SecondPhase.isPrepared(this, xid)) {
        vote = XA_OK;
      }
      prepared = vote == XA_OK;
      completed = vote == XA_RDONLY;
      return vote;
    } catch (XAException e) {
      holdBack();
      faults.notePrepare(e);
      noteRefusal(e);
      throw withErrorCode(e);
    }
  }

  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {
    try {
      complete(xid, () -> super.commit(xid, onePhase));
      completed = true;
      committed = true;
    } catch (XAException e) {
      holdBack();
      faults.note(e);
      if (onePhase) {
        noteRefusal(e);
        throw withErrorCode(e);
      }
      XAException failure = failedCommit(xid, e);
      awaitsRecovery =
          failure.errorCode == XAException.XAER_RMFAIL || failure.errorCode == XAException.XA_RETRY;
      throw failure;
    } catch (RuntimeException e) {
      awaitsRecovery = !onePhase;
      throw e;
    }
  }

  /**
   * PostgreSQL has rolled back after a serialization failure or a deferred trigger's error, but its
   * driver reports that like a lost connection. In one phase, Narayana would log an unknown
   * outcome. A trigger can choose any SQL state, so what counts is that the session lives on.
   */
  private void noteRefusal(XAException failure) {
    if (session.dialect() == XaDialect.POSTGRESQL
        && failure.errorCode == XAException.XAER_RMFAIL
        && failure.getCause() instanceof SQLException error) {
      if (isAnswerOfOpenSession(error)) {
        faults.noteStillConnected();
        failure.errorCode = XAException.XA_RBROLLBACK;
      } else if (IDLE_IN_TRANSACTION.equals(error.getSQLState())) {
        failure.errorCode = XAException.XA_RBROLLBACK; // before the commit arrived
      }
    }
    refused =
        failure.errorCode >= XAException.XA_RBBASE && failure.errorCode <= XAException.XA_RBEND;
  }

  /** The driver closes its connection after an error that ends the session. */
  private boolean isAnswerOfOpenSession(SQLException error) {
    try {
      return error.getClass().getMethod("getServerErrorMessage").invoke(error) != null
          && !driverConnection().isClosed();
    } catch (ReflectiveOperationException | SQLException e) {
      log.log(Level.DEBUG, "The driver does not tell whether an error is from the server", e);
      return false;
    }
  }

  private void complete(Xid xid, SecondPhase.Call call) throws XAException {
    if (prepared && session.dialect() == XaDialect.POSTGRESQL) {
      secondPhase.runAsOwner(driverConnection(), xid, call);
    } else {
      call.run();
    }
  }

  /**
   * H2, which sets no error code, rolls a prepared branch back when the pool closes its working
   * connection. Recovery would take the missing branch for committed.
   */
  private XAException failedCommit(Xid xid, XAException failure) {
    if (faults.isLost()) {
      return SecondPhase.retry(failure);
    }
    if (failure.errorCode == XA_OK
        && session.dialect() == XaDialect.OTHER
        && pooled.getHandler().isValid()) {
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
      complete(xid, () -> super.rollback(xid));
      completed = true;
    } catch (XAException e) {
      holdBack();
      faults.note(e);
      if (prepareSent == null) {
        log.log(Level.DEBUG, () -> "Cannot roll back in " + this + "; closing the connection", e);
        return;
      }
      throw failedRollback(xid, e);
    }
  }

  private XAException failedRollback(Xid xid, XAException failure) {
    if (faults.isLost()) {
      return SecondPhase.retry(failure);
    }
    if (prepared) {
      XAException classified = secondPhase.classify(this, xid, failure);
      // Narayana takes both codes for a hazard, but only one is clear to a job's transactor.
      return missingIsHazard && classified.errorCode == XAException.XAER_RMERR
          ? SecondPhase.hazard(failure)
          : classified;
    }
    // After a failed prepare, Narayana would report a heuristic outcome. If the database has
    // prepared the branch all the same, recovery rolls it back.
    return SecondPhase.isAmbiguous(failure) ? SecondPhase.retry(failure) : failure;
  }

  /**
   * Returns the connection to the pool, or discards it if its state is uncertain. If the branch may
   * still exist, this starts recovery.
   */
  public void release() {
    if (released.getAndSet(true)) {
      return;
    }
    if (!completed) {
      holdBack();
    }
    closeGate();
    if (exposed) {
      disconnect();
    }
    boolean reusable =
        completed && !cancelled && !exposed && !settingChanged && restoreAutoCommit();
    if (completed && !disconnected) {
      faults.askServer(driverConnection());
    }
    Optional<String> serverFault = faults.serverFault();
    if ((serverFault.isPresent() && session.cannotPrepare().isEmpty()) || committed) {
      health.setWriteFault(serverFault);
    }
    if (!reusable || serverFault.isPresent()) { // a new connection may reach another server
      pooled.getHandler().setFlushOnly();
    }
    try {
      pooled.close();
    } catch (SQLException e) {
      log.log(Level.WARNING, "Cannot return a connection to the pool of " + this, e);
    }
    if (started && !completed && !refused) {
      health.abandon(session, tiedToSession());
    }
  }

  /** Returns the branch if it may be prepared, and only this session can complete it. */
  private Optional<Xid> tiedToSession() {
    return session.dialect() == XaDialect.MARIADB
        ? Optional.ofNullable(prepareSent)
        : Optional.empty();
  }

  private void holdBack() {
    tiedToSession().ifPresent(health::holdBack);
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
      closing = true;
      closeGate();
    }
  }

  /** Synchronized, so that a cancel from another thread cannot overlap the prepare or commit. */
  private synchronized void closeGate() {
    if (gate.close(this::disconnect)) {
      cancelled = true;
    }
    if (gate.wasCancelIgnored() && !closing) {
      faults.noteLost(new SQLException("the server did not answer a cancel"));
    }
    faults.noteEndOfWork(gate.busyNanos());
    idle.calling();
    if (!disconnected) {
      limitXaCall();
    }
  }

  private Connection driverConnection() {
    return pooled.getHandler().rawConnection();
  }

  /**
   * Immediate, whereas the pool closes a discarded connection in the background. Returns whether it
   * is closed.
   */
  private boolean disconnect() {
    if (disconnected) {
      return true;
    }
    try {
      if (driverConnection().isClosed()) { // in a call that bypassed the gate
        faults.noteLost(new SQLException("the driver has closed it"));
      }
      aborted = true;
      driverConnection().abort(Runnable::run);
      disconnected = driverConnection().isClosed(); // H2 ignores an abort, and needs the rollback
    } catch (SQLException | RuntimeException e) {
      log.log(Level.WARNING, "Cannot abort a connection to " + this + "; the pool closes it", e);
    }
    return disconnected;
  }
}
