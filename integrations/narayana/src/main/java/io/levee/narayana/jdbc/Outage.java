package io.levee.narayana.jdbc;

import java.sql.SQLException;

/**
 * A reason to blame a database for a failed transaction.
 *
 * @param cause may be null
 * @param certain false if the transaction's own work could have had the same effect, as with a
 *     statement that makes the server close the connection
 */
public record Outage(String message, Throwable cause, boolean certain) {

  public static Outage ofBorrow(String database, SQLException failure) {
    if (failure instanceof BorrowLimit.ExceededException exceeded) {
      return new Outage(failure.getMessage(), failure, !exceeded.deadlock);
    }
    return new Outage(
        "Cannot connect to the database %s: %s".formatted(database, failure.getMessage()),
        failure,
        true);
  }

  /** Returns whether it should end a drain. At the connection limit, other jobs make progress. */
  public boolean isLasting() {
    return certain && !(cause instanceof BorrowLimit.ExceededException);
  }
}
