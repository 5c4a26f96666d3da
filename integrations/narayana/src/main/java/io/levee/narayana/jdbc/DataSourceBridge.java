package io.levee.narayana.jdbc;

import java.io.PrintWriter;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.logging.Logger;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/** Passes an existing data source to Agroal, which only instantiates one from its class. */
public final class DataSourceBridge implements XADataSource {

  private static final ThreadLocal<OpenConnections> NEXT = new ThreadLocal<>();

  private final OpenConnections connections = Objects.requireNonNull(NEXT.get(), "data source");
  private final XADataSource database = connections.connector().database();

  /** Called by Agroal, inside {@link #during}. */
  public DataSourceBridge() {}

  /** Every bridge that {@code construction} creates on this thread uses {@code connections}. */
  static <T> T during(OpenConnections connections, Supplier<T> construction) {
    NEXT.set(connections);
    try {
      return construction.get();
    } finally {
      NEXT.remove();
    }
  }

  @Override
  public XAConnection getXAConnection() throws SQLException {
    return connections.open();
  }

  @Override
  public XAConnection getXAConnection(String user, String password) throws SQLException {
    return database.getXAConnection(user, password);
  }

  @Override
  public int getLoginTimeout() throws SQLException {
    return database.getLoginTimeout();
  }

  /** Ignored: Agroal would overwrite the application's setting with its own default. */
  @Override
  public void setLoginTimeout(int seconds) {}

  @Override
  public PrintWriter getLogWriter() throws SQLException {
    return database.getLogWriter();
  }

  @Override
  public void setLogWriter(PrintWriter writer) throws SQLException {
    database.setLogWriter(writer);
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    return database.getParentLogger();
  }
}
