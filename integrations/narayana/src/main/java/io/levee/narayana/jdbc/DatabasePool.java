package io.levee.narayana.jdbc;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.AgroalDataSourceListener;
import io.agroal.api.cache.ConnectionCache;
import io.agroal.api.configuration.AgroalConnectionPoolConfiguration.ConnectionValidator;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.pool.DataSource;
import io.agroal.pool.wrapper.ConnectionWrapper;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.XADataSource;

/** The Agroal pool of one database. It grows to the number of concurrent transactions. */
public final class DatabasePool implements AutoCloseable {

  private static final System.Logger log = System.getLogger(DatabasePool.class.getName());
  private static final int VALIDATION_SECONDS = 5;
  private static final Duration MAX_IDLE = Duration.ofMinutes(5);

  private final String name;
  private final AgroalDataSource pool;
  private final SecondPhase secondPhase;

  /** Opens no connection yet. */
  public DatabasePool(String name, XADataSource database) {
    this.name = name;
    this.secondPhase = new SecondPhase(database);
    var configuration = new AgroalDataSourceConfigurationSupplier();
    configuration
        .connectionPoolConfiguration()
        .maxSize(Integer.MAX_VALUE - 1) // none: a limit could deadlock nested transactions
        .connectionCache(ConnectionCache.none())
        .validateOnBorrow(true)
        .connectionValidator(ConnectionValidator.defaultValidatorWithTimeout(VALIDATION_SECONDS))
        .reapTimeout(MAX_IDLE)
        .establishmentRetryAttempts(0)
        .connectionFactoryConfiguration()
        .connectionProviderClass(DataSourceBridge.class);
    pool =
        DataSourceBridge.during(
            database, () -> new DataSource(configuration.get(), new Warnings(name)));
  }

  public String name() {
    return name;
  }

  /** Borrows a connection for one branch. The caller enlists the branch and releases it. */
  public DatabaseBranch borrow() throws SQLException {
    return new DatabaseBranch(name, (ConnectionWrapper) pool.getConnection(), secondPhase);
  }

  /** Closes every connection, also the borrowed ones. */
  @Override
  public void close() {
    pool.close();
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
