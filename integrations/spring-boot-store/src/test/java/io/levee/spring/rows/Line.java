package io.levee.spring.rows;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** What lies between an instance and its pool. It pauses, breaks or loses a reply on request. */
final class Line extends DelegatingDataSource {

  private final AtomicInteger cuts = new AtomicInteger();
  private final AtomicInteger heartbeats = new AtomicInteger();
  private final Set<Thread> refused = ConcurrentHashMap.newKeySet();
  private final Map<Thread, String> statements = new ConcurrentHashMap<>();
  private final Map<Thread, Runnable> lostReplies = new ConcurrentHashMap<>();
  private final Map<String, Runnable> beforeStatements = new ConcurrentHashMap<>();
  private final Map<String, Runnable> afterCommits = new ConcurrentHashMap<>();
  private volatile boolean down;
  private volatile Gate afterClaim = Gate.opened();
  private volatile Predicate<String> fatal = sql -> false;
  private volatile Gate beforeBegin = Gate.opened();
  private volatile Gate beforeHeartbeatCommit = Gate.opened();

  Line(DataSource pool) {
    super(pool);
  }

  /** Holds each new transaction, so that the others see a paused process. */
  void pause() {
    beforeBegin = new Gate();
  }

  /** Returns once a heartbeat is held with its row locked. */
  void pauseInHeartbeat() {
    beforeHeartbeatCommit = new Gate();
    beforeHeartbeatCommit.awaitArrivals(1);
  }

  /** Holds each worker that has claimed a row, before it calls the listener. */
  void holdClaims(Gate gate) {
    afterClaim = gate;
  }

  /** The open connections are rolled back at their next use, and stay broken. */
  void breakConnections() {
    cuts.incrementAndGet();
  }

  /** Breaks the connections when such a statement is prepared. */
  void breakBefore(Predicate<String> statement) {
    fatal = statement;
  }

  /** Also refuses new connections. */
  void cut() {
    down = true;
    breakConnections();
  }

  void resume() {
    down = false;
    beforeBegin.open();
    beforeHeartbeatCommit.open();
  }

  /** This thread's next commit succeeds, calls {@code then}, and throws. */
  void loseCommitReply(Runnable then) {
    lostReplies.put(Thread.currentThread(), then);
  }

  /** The next commit whose last statement matches calls {@code then} before it returns. */
  void afterCommitOf(String statement, Runnable then) {
    afterCommits.put(statement, then);
  }

  /** The next statement that matches calls {@code first} before it is prepared. */
  void before(String statement, Runnable first) {
    beforeStatements.put(statement, first);
  }

  private void runOnce(Map<String, Runnable> hooks) {
    hooks.forEach((statement, hook) -> {
      if (lastStatement(Thread.currentThread()).matches(statement)
          && hooks.remove(statement, hook)) {
        hook.run();
      }
    });
  }

  boolean hasRefused(Thread thread) {
    return refused.contains(thread);
  }

  String lastStatement(Thread thread) {
    return statements.getOrDefault(thread, "");
  }

  int heartbeats() {
    return heartbeats.get();
  }

  @Override
  public Connection getConnection() throws SQLException {
    beforeBegin.pass();
    int cutsBefore = cuts.get();
    if (down) {
      refused.add(Thread.currentThread());
      throw new SQLTransientConnectionException("The line is cut", "08001");
    }
    return (Connection)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Connection.class},
            new Session(super.getConnection(), cutsBefore));
  }

  private final class Session implements InvocationHandler {
    private final Connection connection;
    private final int cutsBefore;
    private boolean beats;

    Session(Connection connection, int cutsBefore) {
      this.connection = connection;
      this.cutsBefore = cutsBefore;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
      String name = method.getName();
      if (name.equals("equals")) {
        return proxy == arguments[0];
      }
      if (name.equals("commit") && beats) {
        beforeHeartbeatCommit.pass();
      }
      if (name.equals("prepareStatement") && fatal.test((String) arguments[0])) {
        breakConnections();
      }
      if (cuts.get() != cutsBefore && !Set.of("close", "hashCode", "toString").contains(name)) {
        if (!connection.getAutoCommit()) {
          connection.rollback();
        }
        throw new SQLException("The line was cut", "08006");
      }
      if (name.equals("prepareStatement") && arguments[0] instanceof String sql) {
        statements.put(Thread.currentThread(), sql);
        beats |= sql.startsWith("update") && sql.contains("levee_instances");
        runOnce(beforeStatements);
      }
      Object result;
      try {
        result = method.invoke(connection, arguments);
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
      if (name.equals("commit")) {
        committed();
      }
      return result instanceof PreparedStatement statement && isClaim((String) arguments[0])
          ? held(statement)
          : result;
    }

    private static boolean isClaim(String sql) {
      return !sql.startsWith("select") && sql.endsWith("owner = ? and channel is null");
    }

    private Object held(PreparedStatement claim) {
      return Proxy.newProxyInstance(
          getClass().getClassLoader(),
          new Class<?>[] {PreparedStatement.class},
          (proxy, method, arguments) -> {
            try {
              return method.invoke(claim, arguments);
            } catch (InvocationTargetException e) {
              throw e.getCause();
            } finally {
              if (method.getName().equals("close")) {
                afterClaim.pass();
              }
            }
          });
    }

    private void committed() throws SQLException {
      if (beats) {
        heartbeats.incrementAndGet();
      }
      runOnce(afterCommits);
      Runnable then = lostReplies.remove(Thread.currentThread());
      if (then != null) {
        then.run();
        throw new SQLException("The commit's reply was lost", "08007");
      }
    }
  }
}
