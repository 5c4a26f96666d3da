package io.levee.narayana.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTimeoutException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Collects what went wrong in one branch, and decides whether the database is to blame. */
final class BranchFaults {

  /** A job that has waited less for the database did not time out because of it. */
  private static final long NOTABLE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final Set<String> SESSION_ENDED =
      Set.of("57P01", "57P02", "57P03", "57P04", "25S03");
  private static final String PROTOCOL_VIOLATION = "08P01"; // also caused by a bad parameter
  private static final Set<String> DISK_FAULT = Set.of("53100", "58030");
  private static final String NO_SLOT_TO_PREPARE = "53200";
  private static final String READ_ONLY = "25006";
  private static final Set<String> WAIT_ENDED = Set.of("55P03", "57014", "70100", "HYT00");

  private static final int MARIADB_SESSION_KILLED = 1927;
  private static final int MARIADB_DISK_FULL = 1021;
  private static final int MARIADB_TABLE_FULL = 1114;
  private static final Set<Integer> MARIADB_READ_ONLY = Set.of(1290, 1836);
  private static final int MARIADB_LOCK_TIMEOUT = 1205;

  /** Error 1290 names the option that forbids a statement, which can also be another. */
  private static final Pattern READ_ONLY_OPTION = Pattern.compile("read[-_]only");

  private final String database;
  private final XaDialect dialect;
  private final boolean connectedReadOnly;
  private final boolean cannotPrepare;
  private final DatabaseHealth health;
  private final IdleTimer idle;
  private final long beginNanos;
  private long waitedNanos;
  private SQLException lost;
  private boolean lostWhileIdle;
  private SQLException serverFault;
  private SQLException refusedWrite;
  private SQLException fullTable;
  private SQLException endedWait;
  private boolean workEnded;
  private boolean blockedAtEnd;
  private boolean troubledAtEnd;

  /** {@code beginNanos} is the time before the connection was borrowed. */
  BranchFaults(
      String database,
      ServerSession session,
      DatabaseHealth health,
      IdleTimer idle,
      long beginNanos) {
    this.database = database;
    this.dialect = session.dialect();
    this.connectedReadOnly = session.isReadOnly();
    this.cannotPrepare = session.cannotPrepare().isPresent();
    this.health = health;
    this.idle = idle;
    this.beginNanos = beginNanos;
    this.waitedNanos = System.nanoTime() - beginNanos;
  }

  /** Notes the error of a JDBC or XA call. */
  synchronized void note(Throwable failure) {
    sqlErrors(failure).forEach(this::classify);
  }

  synchronized void notePrepare(Throwable failure) {
    note(failure);
    sqlErrors(failure)
        .filter(error -> cannotPrepare || NO_SLOT_TO_PREPARE.equals(error.getSQLState()))
        .forEach(error -> serverFault = error);
  }

  private static Stream<SQLException> sqlErrors(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(5)
        .filter(SQLException.class::isInstance)
        .map(SQLException.class::cast);
  }

  private void classify(SQLException error) {
    String state = Objects.toString(error.getSQLState(), "");
    int code = dialect == XaDialect.MARIADB ? error.getErrorCode() : 0;
    if (isConnectionError(error, state) || code == MARIADB_SESSION_KILLED) {
      noteLost(error);
    } else if (DISK_FAULT.contains(state) || code == MARIADB_DISK_FULL) {
      serverFault = error;
    } else if (state.equals(READ_ONLY) || MARIADB_READ_ONLY.contains(code)) {
      refusedWrite = error;
    } else if (code == MARIADB_TABLE_FULL) {
      fullTable = error;
    } else if (WAIT_ENDED.contains(state)
        || code == MARIADB_LOCK_TIMEOUT
        || error instanceof SQLTimeoutException) {
      endedWait = error;
    }
  }

  private static boolean isConnectionError(SQLException error, String state) {
    return (state.startsWith("08") && !state.equals(PROTOCOL_VIOLATION))
        || SESSION_ENDED.contains(state)
        || IdleTimer.TIMEOUTS.contains(state)
        || error instanceof SQLRecoverableException
        || error instanceof SQLNonTransientConnectionException;
  }

  synchronized void noteLost(SQLException cause) {
    if (lost == null) {
      lost = cause;
      lostWhileIdle = idle.explains(cause);
    }
  }

  /** Notes that an error only had the SQL state of a lost connection. */
  synchronized void noteStillConnected() {
    lost = null;
  }

  synchronized boolean isLost() {
    return lost != null;
  }

  /** Asks the server about errors that a job can also cause by itself, after the rollback. */
  synchronized void askServer(Connection connection) {
    try {
      if (refusedWrite != null && (wasReadOnly() || XaDialect.inspect(connection).isReadOnly())) {
        serverFault = refusedWrite;
      } else if (fullTable != null && dialect.meansFullDisk(connection, fullTable)) {
        serverFault = fullTable;
      }
    } catch (SQLException e) {
      note(e);
    }
  }

  /** The server may be writable again by the time it is asked. */
  private boolean wasReadOnly() {
    return connectedReadOnly
        || (dialect == XaDialect.MARIADB
            && MARIADB_READ_ONLY.contains(refusedWrite.getErrorCode())
            && READ_ONLY_OPTION.matcher(Objects.toString(refusedWrite.getMessage(), "")).find());
  }

  /** Returns why the server refuses the writes of every job. */
  synchronized Optional<String> serverFault() {
    return Optional.ofNullable(serverFault)
        .map(error -> "The database %s cannot write: %s".formatted(database, error.getMessage()));
  }

  /** Call it before this branch reports trouble of its own. */
  synchronized void noteEndOfWork(long inCallsNanos) {
    if (!workEnded) {
      workEnded = true;
      waitedNanos += inCallsNanos;
      blockedAtEnd = health.isBlocking();
      troubledAtEnd = health.hadTroubleSince(beginNanos);
    }
  }

  /** {@code timedOut} is whether the job has exceeded its maximum run time. */
  synchronized Optional<Outage> outage(boolean timedOut) {
    if (serverFault != null) {
      return serverFault().map(message -> new Outage(message, serverFault, true));
    }
    if (lost != null && !lostWhileIdle) {
      String message =
          "A connection has failed in the database %s: %s".formatted(database, lost.getMessage());
      return Optional.of(new Outage(message, lost, false));
    }
    if (troubledAtEnd && (endedWait != null || (timedOut && waitedNanos >= NOTABLE_WAIT_NANOS))) {
      String message =
          "The job has waited for the database %s, where an in-doubt XA branch may hold a lock."
              .formatted(database);
      return Optional.of(new Outage(message, endedWait, blockedAtEnd));
    }
    return Optional.empty();
  }
}
