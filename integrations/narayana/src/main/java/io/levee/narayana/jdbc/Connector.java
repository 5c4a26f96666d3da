package io.levee.narayana.jdbc;

import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(INTERVAL_SECONDS);
  private static final int MAX_ATTEMPTS = 12;
  private static final String CANNOT_CONNECT = "08001";

  /** With so many overdue attempts, the database gets only one more per interval. */
  private static final int CROWDED = 8;

  private final XADataSource database;
  private final Map<Thread, Long> running = new ConcurrentHashMap<>(); // with their start times

  Connector(XADataSource database) {
    this.database = database;
  }

  XADataSource database() {
    return database;
  }

  /** An interrupt ends the wait only after the current interval. */
  XAConnection open() throws SQLException {
    CompletableFuture<XAConnection> first = new CompletableFuture<>();
    int attempts = 0;
    do {
      startAttempt(first);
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

  private synchronized void startAttempt(CompletableFuture<XAConnection> first) {
    long now = System.nanoTime();
    long overdue = running.values().stream().filter(start -> now - start >= INTERVAL_NANOS).count();
    if (overdue < CROWDED || overdue == running.size()) {
      Thread attempt = new Thread(() -> connect(first), "levee-connect");
      attempt.setDaemon(true);
      running.put(attempt, now);
      attempt.start();
    }
  }

  private static boolean await(CompletableFuture<XAConnection> first) {
    long deadline = System.nanoTime() + INTERVAL_NANOS;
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

  private void connect(CompletableFuture<XAConnection> first) {
    try {
      XAConnection connection = database.getXAConnection();
      running.clear(); // the server is back, so older attempts no longer count
      if (!first.complete(connection)) {
        connection.close();
      }
    } catch (SQLException | RuntimeException | Error e) {
      if (!first.completeExceptionally(e)) {
        log.log(Level.DEBUG, "A connection attempt that is no longer needed has failed", e);
      }
    } finally {
      running.remove(Thread.currentThread());
    }
  }
}
