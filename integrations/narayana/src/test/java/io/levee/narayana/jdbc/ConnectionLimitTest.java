package io.levee.narayana.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.store.ConnectionPoolStatus;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ConnectionLimitTest {

  private static final Duration FOREVER = Duration.ofDays(1);

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @Test
  void nestedUseOfTwoDatabasesNeitherDeadlocksNorExceedsTheLimit() throws Exception {
    try (Database first = new Database(9, FOREVER);
        Database second = new Database(9, FOREVER)) {
      List<Future<?>> users = new ArrayList<>();
      for (int seed = 0; seed < 40; seed++) {
        Random random = new Random(seed);
        users.add(
            threads.submit(() -> {
              for (int i = 0; i < 10; i++) {
                nest(List.of(first, second), random, 3);
              }
              return null;
            }));
      }
      for (Future<?> user : users) {
        user.get();
      }

      for (Database database : List.of(first, second)) {
        assertThat(database.peak).hasValueBetween(2, 8);
        assertThat(database.pool.status().active()).isZero();
      }
    }
  }

  private static void nest(List<Database> databases, Random random, int depth) throws Exception {
    Database database = databases.get(random.nextInt(2));
    AutoCloseable held = random.nextInt(4) > 0 ? database.local() : database.pool.borrow()::release;
    Thread.sleep(1);
    if (depth > 1) {
      nest(databases, random, depth - 1);
    }
    held.close();
  }

  @Test
  void aThreadTimesOutAtTheLimitWhileNestedUseAndRecoveryContinue() throws Exception {
    try (Database database = new Database(3, Duration.ofMillis(50))) {
      Connection held = database.local();

      assertThatThrownBy(() -> threads.submit(database::local).get())
          .cause()
          .isInstanceOf(SQLTransientConnectionException.class)
          .hasMessageContainingAll("shop", "50 ms", "limit is 3", "maxConnections");

      assertThat(database.pool.status()).isEqualTo(new ConnectionPoolStatus(3, 1, 1, 0, 1));
      database
          .local()
          .createStatement()
          .executeQuery("select 1")
          .getStatement()
          .getConnection()
          .close();
      database.pool.connectForRecovery().close();
      held.getMetaData().getConnection().close();
      threads.submit(database::local).get().close();
      assertThat(database.peak).hasValue(3);
    }
  }

  /** The thread that has the first reserved connection may be waiting for this one's row lock. */
  @Test
  void nestedUseTakesADeeperReserveRatherThanTimingOut() throws Exception {
    try (Database database = new Database(9, Duration.ofMillis(200))) {
      Connection outer = database.local();
      threads
          .submit(() -> {
            for (int i = 0; i < 6; i++) {
              database.local();
            }
            return null;
          })
          .get();

      database.local().close();

      outer.close();
      assertThat(database.peak).hasValue(8);
    }
  }

  @Test
  void nestingDeeperThanTheLimitFailsAtOnce() throws SQLException {
    try (Database database = new Database(3, FOREVER)) {
      Connection outer = database.local();
      Connection inner = database.local();

      assertThatThrownBy(database::local).hasMessageContaining("this thread holds 2");

      inner.close();
      outer.close();
      database.pool.borrow().release(); // in place of an idle ordinary connection
      assertThat(database.peak).hasValue(2);
    }
  }

  @Test
  void aConnectionThatBreaksDuringItsSetUpIsClosed() throws SQLException {
    try (Database database = new Database(3, Duration.ZERO)) {
      database.breaking = true;
      for (int i = 0; i < 5; i++) {
        assertThatThrownBy(database::local).hasMessage("broken");
      }
      assertThat(database.open).hasValue(0);

      database.breaking = false;
      database.local().close();
    }
  }

  /** Counts the driver's open connections. */
  private static final class Database implements AutoCloseable {
    final AtomicInteger open = new AtomicInteger();
    final AtomicInteger peak = new AtomicInteger();
    final DatabasePool pool;
    volatile boolean breaking;

    Database(int limit, Duration wait) {
      JdbcDataSource h2 = new JdbcDataSource();
      h2.setURL("jdbc:h2:mem:" + UUID.randomUUID());
      XADataSource source =
          proxy(
              XADataSource.class,
              (self, method, arguments) -> {
                Object result = method.invoke(h2, arguments);
                return result instanceof XAConnection connection ? counted(connection) : result;
              });
      pool = new DatabasePool("shop", source, limit, wait);
    }

    private XAConnection counted(XAConnection connection) {
      peak.accumulateAndGet(open.incrementAndGet(), Math::max);
      return proxy(
          XAConnection.class,
          (self, method, arguments) -> {
            if (method.getName().equals("close")) {
              open.decrementAndGet();
            } else if (breaking) {
              throw new SQLException("broken");
            }
            return method.invoke(connection, arguments);
          });
    }

    Connection local() throws SQLException {
      return pool.borrowLocal(() -> false, outage -> {});
    }

    @Override
    public void close() {
      pool.close();
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
