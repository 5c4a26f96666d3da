package io.levee.narayana.jdbc;

import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether a transaction can still commit. PostgreSQL aborts one at its first error, and
 * then turns a prepare or commit into a rollback without saying so. Until then it fails every
 * query.
 */
final class TransactionProbe {

  private static final System.Logger log = System.getLogger(TransactionProbe.class.getName());
  private static final long CHECK_MILLIS = 50;

  /** A thread may be parked for a moment for other reasons, such as a logger's lock. */
  private static final int PARKED_CHECKS = 5;

  private TransactionProbe() {}

  /** Returns the error of a portable query. */
  static Optional<SQLException> run(Connection connection) {
    try {
      connection.getSchema();
    } catch (SQLFeatureNotSupportedException e) {
      log.log(Level.DEBUG, "The driver cannot probe a transaction", e);
    } catch (SQLException e) {
      return Optional.of(e);
    }
    return Optional.empty();
  }

  /**
   * Like {@link #run}, for a connection whose driver objects may be in use. PostgreSQL's driver
   * parks every call until an open COPY ends, whereas a call that awaits the server is not parked.
   */
  static Optional<SQLException> runBesideDriverObjects(Connection connection) {
    CompletableFuture<Optional<SQLException>> result = new CompletableFuture<>();
    Thread probe =
        new Thread(
            () -> {
              try {
                result.complete(run(connection));
              } catch (RuntimeException | Error e) {
                result.complete(Optional.of(new SQLException(e.toString(), e)));
              }
            },
            "levee-probe");
    probe.setDaemon(true);
    probe.start();
    for (int parked = 0; parked < PARKED_CHECKS; ) {
      var _ = result.copy().completeOnTimeout(null, CHECK_MILLIS, TimeUnit.MILLISECONDS).join();
      if (result.isDone()) {
        return result.join();
      }
      parked = probe.getState() == Thread.State.WAITING ? parked + 1 : 0;
    }
    probe.interrupt();
    return Optional.of(
        new SQLException(
            "the connection is still in use, probably by a COPY. Finish or cancel that first."));
  }
}
