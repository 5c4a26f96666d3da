package io.levee.narayana.jdbc;

import io.levee.store.worker.ConsumerLog;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tells a connection that its borrower left idle for too long from one that an outage has ended.
 * MariaDB closes it without a reason, and PostgreSQL's reason is lost if the next write fails. So
 * this class follows the server's own timer.
 */
final class IdleTimer {

  /** After how long the server ends an idle session; 0 for never. */
  record Limits(long inTransactionMillis, long outsideMillis) {
    static final Limits NONE = new Limits(0, 0);
  }

  /** PostgreSQL's timeouts for an idle transaction, a long one, and an idle session. */
  static final Set<String> TIMEOUTS = Set.of("25P03", "25P04", "57P05");

  private final String database;
  private Limits limits;
  private long limitMillis;
  private long answeredNanos;
  private long calledNanos;
  private boolean expired;

  IdleTimer(String database, Limits limits) {
    this.database = database;
    this.limits = limits;
    answered(false);
  }

  /** Call it before a call, so that a wait for its reply does not count as idle. */
  synchronized void calling() {
    calledNanos = System.nanoTime();
  }

  /** Call it after a call that is known to have reached the server. */
  synchronized void answered(boolean inTransaction) {
    limitMillis = inTransaction ? limits.inTransactionMillis() : limits.outsideMillis();
    answeredNanos = System.nanoTime();
    calledNanos = answeredNanos;
  }

  /** Leaves only the server's own reason, because some calls cannot be seen. */
  synchronized void stop() {
    limits = Limits.NONE;
    limitMillis = 0;
  }

  /** Returns whether the borrower is to blame for the loss of the connection. */
  synchronized boolean explains(SQLException loss) {
    String state = Objects.toString(loss.getSQLState(), "");
    long idleMillis = TimeUnit.NANOSECONDS.toMillis(calledNanos - answeredNanos);
    boolean overdue = state.startsWith("08") && limitMillis > 0 && idleMillis >= limitMillis;
    if (!expired && (overdue || TIMEOUTS.contains(state))) {
      expired = true;
      ConsumerLog.warn(
          ("A timeout of the database %s has ended a connection, after %d ms without a statement."
                  + " In a job, that is a failed attempt. Do slow work before the first statement,"
                  + " or raise that timeout. The driver says: %s")
              .formatted(database, idleMillis, loss.getMessage()));
    }
    return expired;
  }
}
