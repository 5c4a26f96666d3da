package io.levee.narayana.jdbc;

import io.agroal.api.AgroalDataSourceListener;
import io.agroal.pool.wrapper.ConnectionWrapper;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Adds to a pooled connection outside XA what users expect of a pool, and Agroal does not do. */
final class LocalConnection {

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
            connection.setAutoCommit(false); // a transaction may have begun in SQL
            connection.rollback();
            connection.setAutoCommit(true);
          } catch (SQLException e) {
            log.log(Level.DEBUG, "Cannot roll back a returned connection; it is broken", e);
          }
        }
      };

  private final String database;
  private final ConnectionWrapper pooled;
  private final IdleTimer idle;
  private final CallGate statements;
  private final BooleanSupplier inTransaction;
  private final Consumer<SQLException> failures;
  private final AtomicBoolean returned = new AtomicBoolean();
  private final Connection connection;
  private volatile SQLException lastFailure;

  private LocalConnection(
      String database,
      ConnectionWrapper pooled,
      IdleTimer idle,
      CallGate statements,
      BooleanSupplier inTransaction,
      Consumer<SQLException> failures) {
    this.database = database;
    this.pooled = pooled;
    this.idle = idle;
    this.statements = statements;
    this.inTransaction = inTransaction;
    this.failures = failures;
    this.connection = (Connection) guard(Connection.class, pooled);
  }

  static Connection of(
      String database,
      ConnectionWrapper pooled,
      IdleTimer idle,
      CallGate statements,
      BooleanSupplier inTransaction,
      Consumer<SQLException> failures) {
    return new LocalConnection(database, pooled, idle, statements, inTransaction, failures)
        .connection;
  }

  @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
  private Object guard(Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        LocalConnection.class.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) ->
            method.getName().equals("equals")
                ? proxy == arguments[0]
                : call(target, method, arguments));
  }

  private void reportAtClose() {
    try {
      if (pooled.getHandler().rawConnection().isClosed()) { // result sets are not guarded
        failures.accept(new SQLException("the driver has closed it", "08006"));
      } else if (lastFailure != null && !pooled.isClosed()) {
        // PostgreSQL does not answer questions about an error until its transaction has ended.
        ROLLBACK_ON_RETURN.beforeConnectionReturn(pooled);
        failures.accept(lastFailure);
      }
    } catch (SQLException e) {
      failures.accept(e);
    }
  }

  private Object call(Object target, Method method, Object[] arguments) throws Throwable {
    String name = method.getName();
    boolean createsStatement = Statement.class.isAssignableFrom(method.getReturnType());
    if ((createsStatement || name.startsWith("execute")) && inTransaction.getAsBoolean()) {
      throw new SQLException(
          ("This connection to %s was opened outside the XA transaction, and cannot join it. Get a"
                  + " connection inside the transaction.")
              .formatted(database),
          JdbcGuard.INVALID_TRANSACTION_STATE);
    }
    if (LASTING.contains(name) && !pooled.isClosed()) {
      pooled.getHandler().setFlushOnly();
    }
    if (target instanceof Connection && (name.equals("close") || name.equals("abort"))) {
      if (returned.getAndSet(true)) {
        return null; // Agroal would return it again, from under its next borrower
      }
      if (name.equals("close")) {
        reportAtClose();
      }
    }
    boolean ends = name.equals("commit") || name.equals("rollback");
    boolean reachesServer = ends || name.startsWith("execute");
    if (reachesServer) {
      idle.calling();
    }
    Object result;
    try {
      result =
          name.startsWith("execute")
              ? execute(target, method, arguments)
              : method.invoke(target, arguments);
      if (reachesServer) {
        idle.answered(!ends && !pooled.getAutoCommit());
      }
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof SQLException failure && !returned.get()) {
        lastFailure = failure;
        failures.accept(failure);
      }
      throw e.getCause();
    }
    if (createsStatement || method.getReturnType() == DatabaseMetaData.class) {
      return guard(method.getReturnType(), result);
    }
    return method.getReturnType() == Connection.class ? connection : result;
  }

  private Object execute(Object statement, Method method, Object[] arguments) throws Throwable {
    var call = new CallGate.Call(Thread.currentThread(), statement, false);
    if (!statements.enter(call)) {
      throw new SQLException("Cannot use %s: Narayana is closed.".formatted(database), "08003");
    }
    try {
      return method.invoke(statement, arguments);
    } finally {
      statements.exit(call);
    }
  }
}
