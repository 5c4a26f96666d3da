package io.levee.narayana.jdbc;

import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A connection that lists and completes prepared branches. Not thread-safe. */
public final class RecoveryConnection implements AutoCloseable {

  private static final System.Logger log = System.getLogger(RecoveryConnection.class.getName());

  private final XAConnection physical;
  private final Connection sql;
  private final XAResource resource;
  private final DatabaseHealth health;
  private ServerSession session;

  private RecoveryConnection(XAConnection physical, DatabaseHealth health) throws SQLException {
    this.physical = physical;
    this.health = health;
    sql = physical.getConnection();
    resource = physical.getXAResource();
    new NetworkTimeout(sql).set(NetworkTimeout.SHORT_SECONDS);
    sql.setAutoCommit(true);
    session = XaDialect.inspect(sql);
  }

  static RecoveryConnection open(Connector connector, DatabaseHealth health) throws SQLException {
    XAConnection physical = connector.open();
    try {
      return new RecoveryConnection(physical, health);
    } catch (SQLException | RuntimeException e) {
      close(physical);
      throw e;
    }
  }

  public ServerSession session() {
    return session;
  }

  /** Inspects the server again. Returns false if the connection is broken. */
  public boolean refresh() {
    try {
      session = XaDialect.inspect(sql);
      return sql.isValid(NetworkTimeout.SHORT_SECONDS);
    } catch (SQLException e) {
      log.log(Level.DEBUG, "A recovery connection is broken, and will be replaced", e);
      return false;
    }
  }

  /** Ends the sessions that transactions have abandoned, which releases their locks. */
  public void terminateAbandoned() throws SQLException {
    for (DatabaseHealth.Abandoned abandoned : health.abandoned()) {
      try {
        if (session.dialect().terminate(sql, abandoned.session())
            && abandoned.branch().isPresent()) {
          continue;
        }
      } catch (SQLException e) {
        if (!sql.isValid(NetworkTimeout.SHORT_SECONDS)) {
          throw e;
        }
        log.log(Level.DEBUG, "Cannot end a session; it may have just ended by itself", e);
        if (abandoned.branch().isPresent() && session.dialect() == XaDialect.MARIADB) {
          continue; // only a session that is seen gone has let go of its branch
        }
      } finally {
        abandoned.branch().ifPresent(health::holdBack);
      }
      health.terminated(abandoned);
    }
  }

  public List<PreparedBranch> list() throws SQLException, XAException {
    List<PreparedBranch> branches = session.dialect().list(sql, resource);
    if (session.dialect().hasMoved(sql, session)) {
      throw new SQLException("The driver has reconnected, perhaps to another server.");
    }
    return branches;
  }

  public void commit(PreparedBranch branch) throws SQLException, XAException {
    complete(branch, () -> resource.commit(branch.xid(), false));
  }

  public void rollback(PreparedBranch branch) throws SQLException, XAException {
    // H2 2.4.240 rolls back only the first branch after a scan, and then its own connection.
    SecondPhase.recover(resource);
    complete(branch, () -> resource.rollback(branch.xid()));
  }

  private void complete(PreparedBranch branch, SecondPhase.Call call)
      throws SQLException, XAException {
    try {
      XaDialect.withRole(sql, branch.role(), call);
    } catch (XAException e) {
      // MariaDB drops a branch without writes when its session ends, but lists it until now.
      if (session.dialect() != XaDialect.MARIADB || e.errorCode != XAException.XA_RBROLLBACK) {
        throw e;
      }
    }
  }

  public void forget(Xid xid) throws XAException {
    resource.forget(xid);
  }

  @Override
  public void close() {
    close(physical);
  }

  private static void close(XAConnection physical) {
    try {
      physical.close();
    } catch (SQLException e) {
      log.log(Level.DEBUG, "Cannot close a recovery connection", e);
    }
  }
}
