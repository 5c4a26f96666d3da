package io.levee.narayana;

import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/** The idle XA connections of one database: at most as many as transactions have run at once. */
final class ConnectionPool implements AutoCloseable {

  private static final System.Logger log = System.getLogger(Narayana.class.getName());
  private static final int VALIDATION_SECONDS = 5;

  /** A connection and its one handle. Asking for a second handle would roll back its work. */
  record Pooled(XAConnection xa, Connection sql) {

    /**
     * A handle that ignores {@code close}, which in some drivers silently rolls the branch back.
     */
    Connection unclosable() {
      return (Connection)
          Proxy.newProxyInstance(
              Connection.class.getClassLoader(),
              new Class<?>[] {Connection.class},
              (proxy, method, arguments) -> {
                try {
                  return method.getName().equals("close") ? null : method.invoke(sql, arguments);
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              });
    }
  }

  private final String name;
  private final XADataSource database;
  private final Deque<Pooled> idle = new ConcurrentLinkedDeque<>();
  private volatile boolean closed;

  ConnectionPool(String name, XADataSource database) {
    this.name = name;
    this.database = database;
  }

  String name() {
    return name;
  }

  Pooled borrow() throws SQLException {
    for (Pooled next = idle.poll(); next != null; next = idle.poll()) {
      if (next.sql().isValid(VALIDATION_SECONDS)) {
        return next;
      }
      discard(next.xa());
    }
    XAConnection xa = database.getXAConnection();
    try {
      return new Pooled(xa, xa.getConnection());
    } catch (SQLException e) {
      discard(xa);
      throw e;
    }
  }

  /** After a rollback, for example by a timeout, the borrower may still be using the connection. */
  void release(Pooled connection, boolean committed) {
    if (!committed) {
      discard(connection.xa());
      return;
    }
    idle.push(connection);
    if (closed) {
      close();
    }
  }

  private void discard(XAConnection connection) {
    try {
      connection.close();
    } catch (SQLException e) {
      log.log(Level.WARNING, "Cannot close a connection to the database " + name, e);
    }
  }

  @Override
  public void close() {
    closed = true;
    for (Pooled next = idle.poll(); next != null; next = idle.poll()) {
      discard(next.xa());
    }
  }
}
