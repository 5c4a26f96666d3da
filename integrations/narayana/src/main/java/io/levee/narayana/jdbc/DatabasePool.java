package io.levee.narayana.jdbc;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.AgroalDataSourceListener;
import io.agroal.api.cache.ConnectionCache;
import io.agroal.api.configuration.AgroalConnectionPoolConfiguration.ConnectionValidator;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.pool.ConnectionHandler;
import io.agroal.pool.DataSource;
import io.agroal.pool.wrapper.ConnectionWrapper;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.sql.XADataSource;

/** The Agroal pools of one database. They grow to the number of concurrent users. */
public final class DatabasePool implements AutoCloseable {

  /** What the pool knows about one of its connections. */
  record Known(Session session, NetworkTimeout timeout) {}

  private static final System.Logger log = System.getLogger(DatabasePool.class.getName());
  private static final int VALIDATION_SECONDS = 5;
  private static final Duration MAX_IDLE = Duration.ofMinutes(5);

  private final Map<ConnectionHandler, Known> known =
      Collections.synchronizedMap(new WeakHashMap<>());
  private final DatabaseHealth health = new DatabaseHealth();
  private final String name;
  private final Connector connector;
  private final AgroalDataSource pool;
  private final SecondPhase secondPhase;
  private volatile long hungAtNanos = System.nanoTime();
  private AgroalDataSource localPool; // null before its first use; guarded by this
  private boolean closed; // guarded by this

  /** Opens no connection yet. */
  public DatabasePool(String name, XADataSource database) {
    this.name = name;
    this.connector = new Connector(database);
    this.secondPhase = new SecondPhase(connector);
    this.pool = newPool(this::isUsable, new Warnings(name));
  }

  private AgroalDataSource newPool(
      ConnectionValidator validator, AgroalDataSourceListener... listeners) {
    var configuration = new AgroalDataSourceConfigurationSupplier();
    configuration
        .connectionPoolConfiguration()
        .maxSize(Integer.MAX_VALUE - 1) // none: a limit could deadlock nested transactions
        .connectionCache(ConnectionCache.none())
        .validateOnBorrow(true)
        .connectionValidator(validator)
        .reapTimeout(MAX_IDLE)
        .establishmentRetryAttempts(0)
        .connectionFactoryConfiguration()
        .connectionProviderClass(DataSourceBridge.class);
    return DataSourceBridge.during(connector, () -> new DataSource(configuration.get(), listeners));
  }

  /** Once one connection has hung, the older ones are dropped without a wait for each. */
  private boolean isUsable(Connection connection) {
    Known about = known.get(((ConnectionWrapper) connection).getHandler());
    if (about != null && about.session().createdNanos() - hungAtNanos < 0) {
      return false;
    }
    long begin = System.nanoTime();
    if (ConnectionValidator.defaultValidatorWithTimeout(VALIDATION_SECONDS).isValid(connection)) {
      return true;
    }
    if (System.nanoTime() - begin >= TimeUnit.SECONDS.toNanos(VALIDATION_SECONDS - 1)) {
      hungAtNanos = System.nanoTime();
    }
    health.report();
    return false;
  }

  public String name() {
    return name;
  }

  public DatabaseHealth health() {
    return health;
  }

  /** Borrows a connection for one branch. The caller enlists the branch and releases it. */
  public DatabaseBranch borrow() throws SQLException {
    long begin = System.nanoTime();
    try {
      ConnectionWrapper pooled = (ConnectionWrapper) pool.getConnection();
      return new DatabaseBranch(name, pooled, inspect(pooled), secondPhase, health, begin);
    } catch (SQLException e) {
      health.report();
      throw e;
    }
  }

  private Known inspect(ConnectionWrapper pooled) throws SQLException {
    ConnectionHandler handler = pooled.getHandler();
    Known about = known.get(handler);
    Connection driver = handler.rawConnection();
    try {
      if (about == null || about.session().dialect().hasMoved(driver, about.session())) {
        NetworkTimeout timeout = about == null ? new NetworkTimeout(driver) : about.timeout();
        timeout.set(NetworkTimeout.SHORT_SECONDS);
        about = new Known(Dialect.inspect(driver), timeout);
        known.put(handler, about);
      }
      return about;
    } catch (SQLException | RuntimeException e) {
      handler.setFlushOnly();
      pooled.close();
      throw e;
    }
  }

  /**
   * Borrows an ordinary connection. It comes from a pool of its own, so that its session settings
   * never reach a branch.
   *
   * @param inTransaction whether the calling thread has an XA transaction, in which the connection
   *     refuses to work
   */
  public Connection borrowLocal(BooleanSupplier inTransaction) throws SQLException {
    return LocalConnection.of(name, (ConnectionWrapper) localPool().getConnection(), inTransaction);
  }

  private synchronized AgroalDataSource localPool() throws SQLException {
    if (closed) {
      throw new SQLException("Cannot connect to %s: Narayana is closed.".formatted(name));
    }
    if (localPool == null) {
      localPool =
          newPool(
              ConnectionValidator.defaultValidatorWithTimeout(VALIDATION_SECONDS),
              new Warnings(name),
              LocalConnection.ROLLBACK_ON_RETURN);
    }
    return localPool;
  }

  public RecoveryConnection connectForRecovery() throws SQLException {
    return RecoveryConnection.open(connector, health);
  }

  /** Closes every pooled connection, also the borrowed ones. */
  @Override
  public synchronized void close() {
    closed = true;
    pool.close();
    if (localPool != null) {
      localPool.close();
    }
  }

  /** Agroal warns of statements that it had to close, and of connections that it discards. */
  private record Warnings(String database) implements AgroalDataSourceListener {
    @Override
    public void onWarning(String message) {
      log.log(Level.DEBUG, () -> "Pool of " + database + ": " + message);
    }

    @Override
    public void onWarning(Throwable failure) {
      log.log(Level.DEBUG, () -> "Pool of " + database + ": a connection failed", failure);
    }
  }
}
