package io.levee.narayana.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Optional;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Classifies a failed commit or rollback of a prepared branch. Narayana retries only after {@code
 * XAER_RMFAIL}, and takes other errors for a heuristic outcome. But PostgreSQL's driver reports
 * {@code XAER_RMERR} both for a server shutdown and for a branch that an operator has resolved, and
 * H2 sets no code at all. So this class asks the database whether the branch is still prepared.
 */
final class SecondPhase {

  /** A commit or a rollback. */
  interface Call {
    void run() throws XAException;
  }

  private static final String INSUFFICIENT_PRIVILEGE = "42501";

  private final Connector connector;
  private volatile boolean rolesChange;

  SecondPhase(Connector connector) {
    this.connector = connector;
  }

  /**
   * In PostgreSQL a branch belongs to the role that was set at its prepare, which also ends a
   * {@code SET LOCAL ROLE}. Looking up that role costs a query, so it starts with the first
   * refusal.
   */
  void runAsOwner(Connection connection, Xid xid, Call call) throws XAException {
    if (!rolesChange) {
      try {
        call.run();
        return;
      } catch (XAException e) {
        if (!(e.getCause() instanceof SQLException refusal
            && INSUFFICIENT_PRIVILEGE.equals(refusal.getSQLState()))) {
          throw e;
        }
        rolesChange = true;
      }
    }
    try {
      connection.setAutoCommit(true);
      Optional<String> owner =
          XaDialect.POSTGRESQL.list(connection, null).stream()
              .filter(branch -> same(xid, branch.xid()))
              .findAny()
              .flatMap(PreparedBranch::role);
      XaDialect.withRole(connection, owner, call);
    } catch (SQLException e) {
      throw exception(XAException.XAER_RMFAIL, "Cannot change the role; recovery retries", e);
    }
  }

  /** Returns the exception to report after {@code resource} has thrown {@code failure}. */
  XAException classify(XAResource resource, Xid xid, XAException failure) {
    if (!isAmbiguous(failure)) {
      return failure;
    }
    try {
      if (isPrepared(resource, xid)) {
        return retry(failure);
      }
      return failure.errorCode == XAResource.XA_OK ? hazard(failure) : failure;
    } catch (XAException connectionLost) {
      failure.addSuppressed(connectionLost);
    }
    try {
      return isPreparedOnNewConnection(xid) ? retry(failure) : hazard(failure);
    } catch (SQLException | XAException unreachable) {
      failure.addSuppressed(unreachable);
      return retry(failure);
    }
  }

  /** Returns whether the error code leaves open what became of the branch. */
  static boolean isAmbiguous(XAException failure) {
    return switch (failure.errorCode) {
      case XAResource.XA_OK,
          XAException.XAER_RMERR,
          XAException.XAER_PROTO,
          XAException.XAER_INVAL ->
          true;
      default -> false;
    };
  }

  static XAException retry(XAException cause) {
    return exception(
        XAException.XAER_RMFAIL, "The branch may still be prepared; recovery retries", cause);
  }

  static XAException hazard(XAException cause) {
    return exception(
        XAException.XA_HEURHAZ,
        "The outcome of the branch is unknown, and recovery cannot decide it",
        cause);
  }

  static XAException exception(int errorCode, String message, Exception cause) {
    XAException exception = new XAException(message);
    exception.errorCode = errorCode;
    exception.initCause(cause);
    return exception;
  }

  private boolean isPreparedOnNewConnection(Xid xid) throws SQLException, XAException {
    XAConnection connection = connector.open();
    try {
      new NetworkTimeout(connection.getConnection()).set(NetworkTimeout.SHORT_SECONDS);
      return isPrepared(connection.getXAResource(), xid);
    } finally {
      connection.close();
    }
  }

  static boolean isPrepared(XAResource resource, Xid xid) throws XAException {
    return Arrays.stream(recover(resource)).anyMatch(other -> same(xid, other));
  }

  static Xid[] recover(XAResource resource) throws XAException {
    Xid[] prepared = resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN);
    return prepared == null ? new Xid[0] : prepared;
  }

  /** Drivers return their own class of XID, so {@code equals} does not work. */
  private static boolean same(Xid xid, Xid other) {
    return other != null
        && xid.getFormatId() == other.getFormatId()
        && Arrays.equals(xid.getGlobalTransactionId(), other.getGlobalTransactionId())
        && Arrays.equals(xid.getBranchQualifier(), other.getBranchQualifier());
  }
}
