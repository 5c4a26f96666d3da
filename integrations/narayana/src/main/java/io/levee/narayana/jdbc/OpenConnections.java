package io.levee.narayana.jdbc;

import io.agroal.api.AgroalDataSourceListener;
import io.agroal.pool.ConnectionHandler;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import javax.sql.XAConnection;

/**
 * Keeps the physical connections of a database's pools under one limit. Agroal limits each pool by
 * itself, and does not count the connections that it has yet to close in the background.
 */
final class OpenConnections implements AgroalDataSourceListener {

  private static final System.Logger log = System.getLogger(OpenConnections.class.getName());
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** Agroal reports the result of a creation on the same thread. */
  private static final ThreadLocal<Physical> OPENING = new ThreadLocal<>();

  private final class Physical {
    final XAConnection connection;
    final AtomicBoolean closing = new AtomicBoolean();

    /** The next borrower may have the connection before Agroal reports its return. */
    final Queue<Runnable> releases = new ConcurrentLinkedQueue<>();

    volatile ConnectionHandler handler; // null before the first borrow
    volatile boolean discarded;

    Physical(XAConnection connection) {
      this.connection = connection;
    }

    void discard() {
      discarded = true;
      releases.forEach(Runnable::run);
    }

    void close() {
      if (closing.getAndSet(true)) {
        return;
      }
      try {
        connection.close();
      } catch (SQLException e) {
        log.log(Level.DEBUG, "Cannot close a connection; it is broken", e);
      } finally {
        forget(this);
        room.release();
        discard();
      }
    }
  }

  private final IdentityHashMap<Connection, Physical> open =
      new IdentityHashMap<>(); // guarded by this
  private final Connector connector;
  private final Semaphore room;

  OpenConnections(Connector connector, int limit) {
    this.connector = connector;
    this.room = new Semaphore(limit);
  }

  Connector connector() {
    return connector;
  }

  /** Opens a connection for Agroal. */
  XAConnection open() throws SQLException {
    makeRoom();
    Physical physical;
    try {
      physical = new Physical(connector.open());
    } catch (SQLException | RuntimeException | Error e) {
      room.release();
      throw e;
    }
    OPENING.set(physical);
    return (XAConnection)
        Proxy.newProxyInstance(
            OpenConnections.class.getClassLoader(),
            new Class<?>[] {XAConnection.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("close")) {
                physical.close();
                return null;
              }
              try {
                return method.invoke(physical.connection, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  /** The borrower has a permit, so at the limit some connection is idle, discarded or closing. */
  private void makeRoom() throws SQLException {
    long begin = System.nanoTime();
    while (!room.tryAcquire()) {
      if (closeUnused()) {
        continue;
      }
      if (System.nanoTime() - begin > TimeUnit.SECONDS.toNanos(NetworkTimeout.SHORT_SECONDS)) {
        throw new SQLException("At the limit, an unused connection does not close.", "08001");
      }
      LockSupport.parkNanos(CHECK_NANOS);
    }
  }

  private boolean closeUnused() throws SQLException {
    List<Physical> all = list();
    for (Physical each : all) {
      if (each.discarded && !each.closing.get()) {
        each.close();
        return true;
      }
    }
    for (Physical each : all) {
      ConnectionHandler handler = each.handler;
      if (handler != null && handler.acquire()) {
        handler.setFlushOnly();
        each.close();
        handler.connectionWrapper().close();
        return true;
      }
    }
    return false;
  }

  /**
   * Runs {@code release}, at least once, when the connection returns to its pool, by whichever
   * call.
   */
  synchronized void lend(ConnectionHandler handler, Runnable release) {
    Physical physical = open.get(handler.rawConnection());
    if (physical == null) {
      release.run(); // the pool has just been closed
    } else {
      physical.handler = handler;
      physical.releases.add(release);
    }
  }

  synchronized int count() {
    return open.size();
  }

  private synchronized List<Physical> list() {
    return List.copyOf(open.values());
  }

  private synchronized Optional<Physical> find(Connection connection) {
    return Optional.ofNullable(open.get(connection));
  }

  private synchronized void forget(Physical physical) {
    open.values().remove(physical);
  }

  @Override
  public synchronized void onConnectionCreation(Connection connection) {
    open.put(connection, OPENING.get());
    OPENING.remove();
  }

  /** Agroal does not close a connection whose set-up has failed. */
  @Override
  public void onConnectionCreationFailure(SQLException failure) {
    Optional<Physical> opened = Optional.ofNullable(OPENING.get());
    OPENING.remove();
    opened.ifPresent(Physical::close);
  }

  @Override
  public void onConnectionReturn(Connection connection) {
    find(connection).map(each -> each.releases.poll()).ifPresent(Runnable::run);
  }

  @Override
  public void onConnectionFlush(Connection connection) {
    find(connection).ifPresent(Physical::discard);
  }

  @Override
  public void onConnectionInvalid(Connection connection) {
    onConnectionFlush(connection);
  }

  @Override
  public void onConnectionReap(Connection connection) {
    onConnectionFlush(connection);
  }
}
