package io.levee.narayana;

import io.levee.narayana.jdbc.DatabasePool;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.logging.Logger;
import javax.sql.DataSource;
import javax.sql.XADataSource;

/** See {@link Narayana#dataSource}. */
final class JoiningDataSource implements DataSource {

  private static final String INVALID_TRANSACTION_STATE = "25000";

  private final XADataSource database;
  private final DatabasePool pool;
  private final Enlistments enlistments;

  JoiningDataSource(XADataSource database, DatabasePool pool, Enlistments enlistments) {
    this.database = database;
    this.pool = pool;
    this.enlistments = enlistments;
  }

  @Override
  public Connection getConnection() throws SQLException {
    if (!enlistments.isInTransaction()) {
      return enlistments.localConnection(pool);
    }
    try {
      return enlistments.connection(pool);
    } catch (IllegalStateException e) {
      throw new SQLException(e.getMessage(), INVALID_TRANSACTION_STATE, e);
    }
  }

  @Override
  public Connection getConnection(String user, String password) throws SQLException {
    throw new SQLFeatureNotSupportedException(
        ("Cannot connect to %s with other credentials, because recovery would not have them. Set"
                + " them on the XADataSource, and on no framework that uses this DataSource.")
            .formatted(pool.name()));
  }

  @Override
  public PrintWriter getLogWriter() throws SQLException {
    return database.getLogWriter();
  }

  @Override
  public void setLogWriter(PrintWriter writer) throws SQLException {
    database.setLogWriter(writer);
  }

  @Override
  public int getLoginTimeout() throws SQLException {
    return database.getLoginTimeout();
  }

  @Override
  public void setLoginTimeout(int seconds) throws SQLException {
    database.setLoginTimeout(seconds);
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    return database.getParentLogger();
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    if (!isWrapperFor(type)) {
      throw new SQLException("The data source of %s is not a %s.".formatted(this, type.getName()));
    }
    return type.cast(this);
  }

  @Override
  public boolean isWrapperFor(Class<?> type) {
    return type.isInstance(this);
  }

  @Override
  public String toString() {
    return pool.name();
  }
}
