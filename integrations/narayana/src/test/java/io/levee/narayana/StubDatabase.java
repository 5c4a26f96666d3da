package io.levee.narayana;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Behaves like PostgreSQL's driver where H2 does not. Every XA failure is {@code XAER_RMERR}, a
 * branch leaves auto-commit on, and only an abort ends {@code ResultSet.next}.
 */
final class StubDatabase {

  final Set<Xid> prepared = ConcurrentHashMap.newKeySet();
  final List<String> outcomes = new CopyOnWriteArrayList<>();
  final Semaphore fetching = new Semaphore(0);
  final XADataSource source = (XADataSource) proxy(this::connect, XADataSource.class);

  volatile boolean down;
  volatile int errorCode = XAException.XAER_RMERR;
  volatile Narayana.Work afterPrepare = () -> {};
  volatile Narayana.Work beforeSecondPhase = () -> {};
  volatile Narayana.Work onCancel = () -> {};
  volatile Narayana.Work onExecute = () -> {};

  private final List<Session> sessions = new CopyOnWriteArrayList<>();

  void terminateSessions() {
    sessions.forEach(session -> session.ended.countDown());
  }

  private Object connect(Object proxy, Method method, Object[] arguments) throws SQLException {
    if (!method.getName().equals("getXAConnection")) {
      return defaultResult(proxy, method, arguments);
    }
    if (down) {
      throw new SQLException("Connection refused", "08001");
    }
    Session session = new Session();
    sessions.add(session);
    return proxy(session::defaults, XAConnection.class);
  }

  private final class Session {

    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean autoCommit = true;

    private Object defaults(Object proxy, Method method, Object[] arguments) {
      Class<?> type = method.getReturnType();
      if (type == XAResource.class) {
        return proxy(this::xa, type);
      }
      return List.of(Connection.class, Statement.class, ResultSet.class, DatabaseMetaData.class)
              .contains(type)
          ? proxy(this::jdbc, type)
          : defaultResult(proxy, method, arguments);
    }

    private Object jdbc(Object proxy, Method method, Object[] arguments) throws Exception {
      switch (method.getName()) {
        case "isValid" -> {
          return ended.getCount() > 0;
        }
        case "isClosed" -> {
          return ended.getCount() == 0;
        }
        case "getAutoCommit" -> {
          return autoCommit;
        }
        case "next" -> {
          fetching.release();
          ended.await();
          throw new SQLException("Socket closed", "08006");
        }
        case "setAutoCommit" -> autoCommit = (boolean) arguments[0];
        case "cancel" -> onCancel.run();
        case "execute" -> onExecute.run();
        case "abort" -> ended.countDown();
        default -> {}
      }
      return defaults(proxy, method, arguments);
    }

    private Object xa(Object proxy, Method method, Object[] arguments) throws Exception {
      switch (method.getName()) {
        case "prepare" -> {
          prepared.add((Xid) arguments[0]);
          afterPrepare.run();
        }
        case "commit", "rollback" -> {
          beforeSecondPhase.run();
          require(ended.getCount() > 0 && prepared.remove((Xid) arguments[0]));
          outcomes.add(method.getName());
        }
        case "recover" -> {
          require(ended.getCount() > 0);
          return prepared.toArray(Xid[]::new);
        }
        default -> {}
      }
      return defaultResult(proxy, method, arguments);
    }

    private void require(boolean condition) throws XAException {
      if (!condition) {
        throw new XAException(errorCode);
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
  private static Object defaultResult(Object proxy, Method method, Object[] arguments) {
    return switch (method.getName()) {
      case "equals" -> proxy == arguments[0];
      case "hashCode" -> System.identityHashCode(proxy);
      case "toString" -> "stub";
      default -> {
        if (method.getReturnType() == boolean.class) {
          yield false;
        }
        yield method.getReturnType() == int.class ? 0 : null;
      }
    };
  }

  private static Object proxy(InvocationHandler handler, Class<?> type) {
    return Proxy.newProxyInstance(
        StubDatabase.class.getClassLoader(), new Class<?>[] {type}, handler);
  }
}
