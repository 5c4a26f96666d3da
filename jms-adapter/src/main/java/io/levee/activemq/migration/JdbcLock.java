package io.levee.activemq.migration;

import io.levee.activemq.access.AdapterLog;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.store.jdbc.Statements;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the row lock of a JDBC store, which keeps out brokers with the database locker and with the
 * lease locker. It writes nothing. ActiveMQ's lockers are not used, because they retry forever.
 */
final class JdbcLock {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final int WAIT_SECONDS = 3;
  private static final Duration DEFAULT_PERIOD = Duration.ofSeconds(30);

  private final JdbcDatabase database;
  private final Statements statements;
  private final Duration period;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("levee-jdbc-lock").factory());
  private Connection connection; // null while the lock is not held

  private JdbcLock(JdbcDatabase database, Statements statements, Duration period) {
    this.database = database;
    this.statements = statements;
    this.period = period;
  }

  /**
   * Throws if another broker has the lock or a lease.
   *
   * @param keepAliveMillis the store's {@code lockKeepAlivePeriod}, at which a broker renews its
   *     lease and this lock is checked
   */
  static JdbcLock take(JdbcDatabase database, Statements statements, long keepAliveMillis)
      throws IOException {
    Duration period = keepAliveMillis > 0 ? Duration.ofMillis(keepAliveMillis) : DEFAULT_PERIOD;
    JdbcLock lock = new JdbcLock(database.brief(), statements, period);
    lock.acquire();
    var _ =
        lock.timer.scheduleWithFixedDelay(
            lock::keepAlive, period.toMillis(), period.toMillis(), TimeUnit.MILLISECONDS);
    return lock;
  }

  private synchronized void acquire() throws IOException {
    connection = database.connect();
    try {
      limitNetworkWait();
      connection.setAutoCommit(false);
      lockRow();
      database.query(connection, statements.getLeaseOwnerStatement(), this::requireNoLease);
    } catch (SQLException e) {
      disconnect();
      throw new IOException(
          "Cannot lock the table %s within %d s. Stop every broker that uses this database. It reported: %s."
              .formatted(statements.getFullLockTableName(), WAIT_SECONDS, JdbcText.describe(e)));
    } catch (IOException | RuntimeException e) {
      disconnect();
      throw e;
    }
  }

  /** A query timeout needs an answer from the server, which a dropped connection never gives. */
  private void limitNetworkWait() throws SQLException {
    try {
      connection.setNetworkTimeout(
          Runnable::run, Math.toIntExact(database.queryTimeout().toMillis()));
    } catch (SQLFeatureNotSupportedException | AbstractMethodError e) {
      LOG.debug("The driver has no network timeout: {}", JdbcText.describe(e));
    }
  }

  private void lockRow() throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(WAIT_SECONDS);
      if (statement.execute(statements.getLockCreateStatement())) {
        try (ResultSet rows = statement.getResultSet()) {
          while (rows.next()) {
            // Some databases lock a row only when it is read.
          }
        }
      }
    }
  }

  /** By default a lease lasts 10 s and is renewed every 30 s. A clean stop clears the owner. */
  private void requireNoLease(ResultSet lease) throws SQLException, IOException {
    String owner = lease.getString(1);
    Instant end = Instant.ofEpochMilli(lease.getLong(2)).plus(period);
    if (owner != null && end.isAfter(Instant.now())) {
      throw new IOException(
          "The broker '%s' holds its lease until %s. Stop every broker that uses this database, or wait until then."
              .formatted(owner, end));
    }
  }

  /** A timeout or a restart of the database ends the transaction, and with it the lock. */
  private synchronized void keepAlive() {
    if (timer.isShutdown() || isHeld()) {
      return;
    }
    try {
      acquire();
      LOG.info("Locked the database in copyFrom again");
    } catch (IOException | RuntimeException e) {
      if (!timer.isShutdown()) {
        LOG.error(
            "Cannot lock the database in copyFrom again. Another broker may deliver its messages a second time. The next attempt is in {} ms. {}",
            period.toMillis(),
            JdbcText.describe(e));
      }
    }
  }

  private boolean isHeld() {
    if (connection != null) {
      try {
        lockRow();
      } catch (SQLException | RuntimeException e) {
        LOG.warn("Lost the lock of the database in copyFrom: {}", JdbcText.describe(e));
        disconnect();
      }
    }
    return connection != null;
  }

  /** A connection that was lost has released the lock already, so this does not throw. */
  void release() {
    timer.shutdownNow(); // ends a wait for a connection
    disconnect();
  }

  private synchronized void disconnect() {
    try (Connection held = connection) {
      connection = null;
      if (held != null && !held.isClosed()) {
        held.rollback();
      }
    } catch (SQLException e) {
      LOG.warn("Cannot release the lock of the database in copyFrom: {}", JdbcText.describe(e));
    }
  }
}
