package io.levee.narayana.jdbc;

import io.agroal.api.AgroalDataSourceListener;
import io.agroal.pool.wrapper.ConnectionWrapper;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Adds to a pooled connection outside XA what users expect of a pool, and Agroal does not do. */
final class LocalConnection implements InvocationHandler {

  private static final System.Logger log = System.getLogger(LocalConnection.class.getName());

  /** The setters that Agroal does not undo. */
  private static final Set<String> LASTING =
      Set.of("setSchema", "setCatalog", "setClientInfo", "setTypeMap", "setNetworkTimeout");

  /** Agroal turns auto-commit back on, which would commit an unfinished transaction. */
  static final AgroalDataSourceListener ROLLBACK_ON_RETURN =
      new AgroalDataSourceListener() {
        @Override
        public void beforeConnectionReturn(Connection connection) {
          try {
            if (!connection.getAutoCommit()) {
              connection.rollback();
            }
          } catch (SQLException e) {
            log.log(Level.DEBUG, "Cannot roll back a returned connection; it is broken", e);
          }
        }
      };

  private final ConnectionWrapper pooled;

  private LocalConnection(ConnectionWrapper pooled) {
    this.pooled = pooled;
  }

  static Connection of(String database, ConnectionWrapper pooled, BooleanSupplier inTransaction) {
    pooled
        .getHandler()
        .transactionCheckCallback(
            () -> {
              if (inTransaction.getAsBoolean()) {
                throw new SQLException(
                    ("This connection to %s was opened outside the XA transaction, and cannot join"
                            + " it. Get a connection inside the transaction.")
                        .formatted(database),
                    JdbcGuard.INVALID_TRANSACTION_STATE);
              }
              return false;
            });
    return (Connection)
        Proxy.newProxyInstance(
            LocalConnection.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            new LocalConnection(pooled));
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("equals")) {
      return proxy == arguments[0];
    }
    if (LASTING.contains(method.getName()) && !pooled.isClosed()) {
      pooled.getHandler().setFlushOnly();
    }
    try {
      return method.invoke(pooled, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
