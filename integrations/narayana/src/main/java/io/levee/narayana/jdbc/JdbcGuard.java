package io.levee.narayana.jdbc;

import io.agroal.pool.wrapper.ConnectionWrapper;
import java.io.Closeable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.NClob;
import java.sql.PreparedStatement;
import java.sql.Ref;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stands in for a branch's connection, and for every JDBC object that is reached from it. Each call
 * passes the branch's {@link CallGate}, and calls that would complete the transaction are refused.
 */
final class JdbcGuard implements InvocationHandler {

  static final String INVALID_TRANSACTION_STATE = "25000";

  /** The types that can change the database, or lead back to the connection. */
  private static final List<Class<?>> GUARDED =
      List.of(
          Statement.class,
          PreparedStatement.class,
          CallableStatement.class,
          ResultSet.class,
          DatabaseMetaData.class,
          Array.class,
          Blob.class,
          Clob.class,
          NClob.class,
          Ref.class);

  private static final ClassValue<Class<?>[]> GUARDED_TYPES_OF =
      new ClassValue<>() {
        @Override
        protected Class<?>[] computeValue(Class<?> type) {
          return GUARDED.stream().filter(t -> t.isAssignableFrom(type)).toArray(Class<?>[]::new);
        }
      };

  private final DatabaseBranch branch;
  private final Object target;
  private final Object origin; // the proxy whose call returned the target; null for the connection

  private JdbcGuard(DatabaseBranch branch, Object target, Object origin) {
    this.branch = branch;
    this.target = target;
    this.origin = origin;
  }

  static Connection connection(DatabaseBranch branch, Connection pooled) {
    return (Connection) new JdbcGuard(branch, pooled, null).proxy(Connection.class);
  }

  private Object proxy(Class<?>... types) {
    return Proxy.newProxyInstance(types[0].getClassLoader(), types, this);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getDeclaringClass() == Object.class) {
      return switch (method.getName()) {
        case "equals" -> proxy == arguments[0];
        case "hashCode" -> System.identityHashCode(proxy);
        default -> target.toString();
      };
    }
    var call =
        new CallGate.Call(Thread.currentThread(), cancellable(), target instanceof ResultSet);
    if (!branch.gate().enter(call)) {
      return afterBranch(method);
    }
    try {
      if (method.getDeclaringClass() == Wrapper.class) {
        Class<?> type = (Class<?>) arguments[0];
        return method.getName().equals("unwrap") ? unwrap(proxy, type) : wraps(proxy, type);
      }
      if (target instanceof Connection connection) {
        if (isIgnored(connection, method, arguments)) {
          return null;
        }
        if (method.getName().startsWith("set") && !isUndone(method.getName())) {
          branch.settingChanged();
        }
      }
      return guard(proxy, method, arguments, call(method, arguments));
    } finally {
      branch.gate().exit(call);
    }
  }

  /** A result set is cancelled through its statement. */
  private Object cancellable() {
    return target instanceof ResultSet && origin instanceof Statement
        ? ((JdbcGuard) Proxy.getInvocationHandler(origin)).target
        : target;
  }

  private Object afterBranch(Method method) throws SQLException {
    return switch (method.getName()) {
      case "close", "free" -> null;
      case "isClosed" -> true;
      case "isValid" -> false;
      default ->
          throw refusal(
              method.getName(),
              "the XA transaction has timed out or ended. Get a new connection in a new"
                  + " transaction.");
    };
  }

  /** Returns whether the call has nothing to do, and throws if it could split the transaction. */
  private boolean isIgnored(Connection connection, Method method, Object[] arguments)
      throws SQLException {
    String name = method.getName();
    return switch (name) {
      case "close" -> true; // some drivers would roll the branch back
      case "commit" -> throw refusal(name, "only the transaction manager commits.");
      case "rollback", "abort" -> {
        if (name.equals("rollback") && arguments != null) {
          yield false; // to a savepoint
        }
        SQLException refusal =
            refusal(name, "only the transaction manager rolls back. It will now refuse to commit.");
        branch.setRollbackOnly(refusal);
        throw refusal;
      }
      case "setAutoCommit" -> {
        if ((boolean) arguments[0]) {
          throw refusal(name, "only the transaction manager commits.");
        }
        yield true;
      }
      case "setTransactionIsolation" -> {
        if (!branch.hasStatements()) {
          yield false;
        }
        if (connection.getTransactionIsolation() != (int) arguments[0]) {
          throw refusal(name, "some drivers would commit. Call it before the first statement.");
        }
        yield true;
      }
      default -> false;
    };
  }

  /** Returns whether a setter of the connection leaves nothing behind for the next borrower. */
  private boolean isUndone(String setter) {
    return switch (setter) {
      case "setSavepoint" -> true;
      case "setTransactionIsolation", "setReadOnly", "setHoldability" ->
          target instanceof ConnectionWrapper; // the pool resets them, unless unwrap bypassed it
      default -> false;
    };
  }

  private Object call(Method method, Object[] arguments) throws Throwable {
    for (int i = 0; arguments != null && i < arguments.length; i++) {
      if (arguments[i] instanceof Proxy
          && Proxy.getInvocationHandler(arguments[i]) instanceof JdbcGuard guard
          && guard.branch == branch) {
        arguments[i] = guard.target; // drivers cast their own arrays and large objects
      }
    }
    branch.idle().calling();
    try {
      Object result = method.invoke(target, arguments);
      if (hasReachedServer(method.getName(), result)) {
        branch.idle().answered(true);
      }
      return result;
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof SQLException failure) {
        branch.callFailed(failure);
        branch.idle().answered(true);
      }
      throw e.getCause();
    }
  }

  /** Most calls stay in the driver, also the reading of rows that it has fetched in one piece. */
  private boolean hasReachedServer(String call, Object result) throws SQLException {
    return switch (call) {
      case "isValid" -> Boolean.TRUE.equals(result);
      case "next" ->
          Boolean.TRUE.equals(result)
              && target instanceof ResultSet rows
              && rows.getFetchSize() > 0;
      default -> call.startsWith("execute");
    };
  }

  private Object guard(Object proxy, Method method, Object[] arguments, Object result) {
    if (result == null || method.getReturnType().isPrimitive()) {
      return result;
    }
    Object guarded = standIn(proxy, result);
    if (guarded != null && expectedType(method, arguments).isInstance(guarded)) {
      return guarded;
    }
    boolean extension = method.getDeclaringClass().getModule() != Connection.class.getModule();
    boolean driverObject = result.getClass().getClassLoader() != null && !(result instanceof Enum);
    boolean largeObjectStream =
        (target instanceof Blob || target instanceof Clob) && result instanceof Closeable;
    if (guarded != null || (extension && driverObject) || largeObjectStream) {
      branch.driverObjectExposed(); // such as PostgreSQL's CopyManager, which is a class
    }
    return result;
  }

  /** Returns null for a plain value. */
  private Object standIn(Object proxy, Object result) {
    if (result instanceof Connection) {
      return branch.connection();
    }
    if (result instanceof Statement) {
      if (origin instanceof Statement) {
        return origin; // ResultSet.getStatement
      }
      branch.statementCreated();
    }
    Class<?>[] types = GUARDED_TYPES_OF.get(result.getClass());
    return types.length == 0 ? null : new JdbcGuard(branch, result, proxy).proxy(types);
  }

  /** {@code getObject} takes the type as its last argument. */
  private static Class<?> expectedType(Method method, Object[] arguments) {
    return arguments != null && arguments[arguments.length - 1] instanceof Class<?> type
        ? type
        : method.getReturnType();
  }

  private boolean wraps(Object proxy, Class<?> type) throws SQLException {
    return type.isInstance(proxy) || (type.isInterface() && ((Wrapper) target).isWrapperFor(type));
  }

  private Object unwrap(Object proxy, Class<?> type) throws SQLException {
    if (type.isInstance(proxy)) {
      return proxy;
    }
    if (!type.isInterface()) {
      throw refusal(
          "unwrap",
          "an instance of %s could outlive the transaction. Unwrap to an interface."
              .formatted(type.getName()));
    }
    Object unwrapped = ((Wrapper) target).unwrap(type);
    Stream<Class<?>> standard =
        Stream.of(proxy.getClass().getInterfaces())
            .filter(t -> t.getModule() == Connection.class.getModule() && t.isInstance(unwrapped));
    return new JdbcGuard(branch, unwrapped, origin)
        .proxy(Stream.concat(Stream.of(type), standard).toArray(Class<?>[]::new));
  }

  private SQLException refusal(String call, String reason) {
    return new SQLException(
        "Cannot call %s in %s: %s".formatted(call, branch, reason), INVALID_TRANSACTION_STATE);
  }
}
