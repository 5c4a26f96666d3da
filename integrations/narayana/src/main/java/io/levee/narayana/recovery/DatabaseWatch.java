package io.levee.narayana.recovery;

import io.levee.narayana.jdbc.DatabaseHealth;
import io.levee.narayana.jdbc.DatabasePool;
import io.levee.narayana.jdbc.RecoveryConnection;
import io.levee.store.worker.ConsumerLog;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Keeps recovery's connection to one database, and logs when the database goes and returns. */
final class DatabaseWatch {

  private final DatabasePool pool;
  private final Object lock; // guards the connection and its use, but not a connection attempt
  private final RecoveryTimer timer;
  private RecoveryConnection connection; // null while the database is unreachable
  private boolean closed;
  private volatile boolean reconnecting;
  private volatile Optional<String> problem = Optional.empty();

  /** {@code pass} runs after each connection attempt, and returns whether branches remain. */
  DatabaseWatch(DatabasePool pool, Object lock, BooleanSupplier pass) {
    this.pool = pool;
    this.lock = lock;
    timer = new RecoveryTimer("levee-xa-recovery " + pool.name(), () -> recover(pass));
    pool.health().onReport(timer::request);
    timer.request();
  }

  private boolean recover(BooleanSupplier pass) {
    connect();
    boolean remaining = pass.getAsBoolean();
    synchronized (lock) {
      // A primary that cannot prepare is about to be restarted.
      return remaining
          || connection == null
          || (problem.isPresent() && !connection.session().isReplica());
    }
  }

  RecoveryTimer timer() {
    return timer;
  }

  String name() {
    return pool.name();
  }

  DatabaseHealth health() {
    return pool.health();
  }

  /** Returns why the database cannot take part in transactions. */
  Optional<String> problem() {
    return problem
        .or(() ->
            reconnecting
                ? Optional.of("XA recovery is reconnecting to " + name())
                : Optional.empty())
        .or(health()::writeFault);
  }

  /** The caller holds the lock. */
  Optional<RecoveryConnection> connection() {
    return Optional.ofNullable(connection);
  }

  /**
   * Connects, unless the connection still works. One to a replica may find the primary now.
   * Synchronized, because the connection limit has room for one.
   */
  synchronized void connect() {
    synchronized (lock) {
      if (closed
          || (connection != null && connection.refresh() && !connection.session().isReplica())) {
        return;
      }
      reconnecting |= connection != null && !connection.session().isReplica();
      disconnect();
    }
    try {
      RecoveryConnection opened = pool.connectForRecovery();
      synchronized (lock) {
        if (closed) {
          opened.close();
        } else {
          connection = opened;
        }
      }
    } catch (SQLException | RuntimeException e) {
      synchronized (lock) {
        if (!closed) {
          failed(e);
        }
      }
    }
  }

  /** Notes that the connection has listed the branches. The caller holds the lock. */
  void succeeded() {
    Optional<String> now =
        connection
            .session()
            .cannotPrepare()
            .map(
                why -> "The database %s cannot prepare XA transactions: %s".formatted(name(), why));
    if (now.isPresent() && !now.equals(problem)) {
      ConsumerLog.error(now.get(), null);
    } else if (now.isEmpty() && problem.isPresent()) {
      ConsumerLog.info("The database %s is available.".formatted(name()));
    }
    problem = now;
    reconnecting = false;
  }

  /** The caller holds the lock. */
  void failed(Exception cause) {
    disconnect();
    String message =
        "XA recovery cannot reach the database %s, and keeps trying: %s"
            .formatted(name(), Problems.describe(cause));
    if (problem.isEmpty()) {
      ConsumerLog.warn(message);
      timer.request(); // another thread may have noticed
    }
    problem = Optional.of(message);
  }

  private void disconnect() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }

  void close() {
    synchronized (lock) {
      closed = true;
      disconnect();
    }
  }
}
