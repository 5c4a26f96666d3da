package io.levee.narayana.servers;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.xa.PGXADataSource;

/** A real driver's data source, with a URL that can change and hooks around its XA calls. */
final class HookedSource {

  interface Hook {
    void at(String xaMethod) throws Exception;
  }

  final XADataSource source = proxy(XADataSource.class, this::connect);
  volatile String url;
  volatile Hook before = method -> {};
  volatile Hook after = method -> {};

  /** The XA methods that report success without reaching the server. */
  volatile Predicate<String> skipped = method -> false;

  /** Replaces the plain statements of recovery. */
  volatile UnaryOperator<String> rewritten = sql -> sql;

  HookedSource(String url) {
    this.url = url;
  }

  static XADataSource driver(String url) throws SQLException {
    if (url.startsWith("jdbc:mariadb")) {
      return new MariaDbDataSource(url);
    }
    PGXADataSource postgresql = new PGXADataSource();
    postgresql.setUrl(url);
    return postgresql;
  }

  private Object connect(Object proxy, Method method, Object[] arguments) throws Throwable {
    Object result = call(driver(url), method, arguments);
    if (!(result instanceof XAConnection connection)) {
      return result;
    }
    return proxy(
        XAConnection.class,
        (self, called, values) ->
            switch (called.getName()) {
              case "getXAResource" -> hooked(connection.getXAResource());
              case "getConnection" ->
                  isRecovery() ? filtered(connection.getConnection()) : connection.getConnection();
              default -> call(connection, called, values);
            });
  }

  private static boolean isRecovery() {
    return Thread.currentThread().getName().matches("levee-xa-(scan|recovery).*");
  }

  private Connection filtered(Connection connection) {
    return proxy(
        Connection.class,
        (self, method, arguments) -> {
          Object result = call(connection, method, arguments);
          return method.getName().equals("createStatement") ? filtered((Statement) result) : result;
        });
  }

  private Statement filtered(Statement statement) {
    return proxy(
        Statement.class,
        (self, method, arguments) ->
            method.getName().equals("execute") && arguments.length == 1
                ? statement.execute(rewritten.apply((String) arguments[0]))
                : call(statement, method, arguments));
  }

  private XAResource hooked(XAResource resource) {
    return proxy(
        XAResource.class,
        (self, method, arguments) -> {
          before.at(method.getName());
          Object result = skipped.test(method.getName()) ? null : call(resource, method, arguments);
          after.at(method.getName());
          return result;
        });
  }

  private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            HookedSource.class.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
