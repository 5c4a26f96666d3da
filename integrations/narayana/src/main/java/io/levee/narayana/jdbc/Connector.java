package io.levee.narayana.jdbc;

import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/**
 * Opens connections. A driver can wait for ever for a server that accepts and stays silent, but a
 * valid login can be slow too. So further attempts run beside the first, and the first to end wins.
 */
final class Connector {

  private static final System.Logger log = System.getLogger(Connector.class.getName());
  private static final int INTERVAL_SECONDS = 5;
  private static final int MAX_ATTEMPTS = 12;
  private static final String CANNOT_CONNECT = "08001";

  private Connector() {}

  /** An interrupt ends the wait only after the current interval. */
  static XAConnection open(XADataSource database) throws SQLException {
    CompletableFuture<XAConnection> first = new CompletableFuture<>();
    int attempts = 0;
    do {
      Thread attempt = new Thread(() -> connect(database, first), "levee-connect");
      attempt.setDaemon(true);
      attempt.start();
      attempts++;
    } while (!await(first) && attempts < MAX_ATTEMPTS && !Thread.currentThread().isInterrupted());
    first.completeExceptionally(
        new SQLException(
            "The server has not answered for %d s.".formatted(attempts * INTERVAL_SECONDS),
            CANNOT_CONNECT));
    Throwable failure = first.handle((connection, thrown) -> thrown).join();
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure != null) {
      throw failure instanceof SQLException e
          ? e
          : new SQLException(failure.toString(), CANNOT_CONNECT, failure);
    }
    return first.join();
  }

  private static boolean await(CompletableFuture<XAConnection> first) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(INTERVAL_SECONDS);
    boolean interrupted = false;
    try {
      while (true) {
        try {
          first.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
          return true;
        } catch (ExecutionException | TimeoutException reportedByTheCaller) {
          return first.isDone();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static void connect(XADataSource database, CompletableFuture<XAConnection> first) {
    try {
      XAConnection connection = database.getXAConnection();
      if (!first.complete(connection)) {
        connection.close();
      }
    } catch (SQLException | RuntimeException | Error e) {
      if (!first.completeExceptionally(e)) {
        log.log(Level.DEBUG, "A connection attempt that is no longer needed has failed", e);
      }
    }
  }
}
