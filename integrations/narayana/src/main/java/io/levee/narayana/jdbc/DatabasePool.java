package io.levee.narayana.jdbc;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.AgroalDataSourceListener;
import io.agroal.api.cache.ConnectionCache;
import io.agroal.api.configuration.AgroalConnectionPoolConfiguration.ConnectionValidator;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.pool.ConnectionHandler;
import io.agroal.pool.DataSource;
import io.agroal.pool.wrapper.ConnectionWrapper;
import io.levee.store.ConnectionPoolStatus;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.sql.XADataSource;

/** The Agroal pools of one database, for branches and for ordinary use, under one limit. */
public final class DatabasePool implements AutoCloseable {

  /** What the pool knows about one of its connections. */
  record Known(ServerSession session, NetworkTimeout timeout) {}

  private static final System.Logger log = System.getLogger(DatabasePool.class.getName());
  private static final int VALIDATION_SECONDS = 5;
  private static final Duration MAX_IDLE = Duration.ofMinutes(5);

  private final Map<ConnectionHandler, Known> known =
      Collections.synchronizedMap(new WeakHashMap<>());
  private final CallGate statements = new CallGate(); // those of the ordinary connections
  private final DatabaseHealth health = new DatabaseHealth();
  private final String name;
  private final Connector connector;
  private final BorrowLimit limit;
  private final OpenConnections connections;
  private final AgroalDataSource pool;
  private final SecondPhase secondPhase;
  private volatile long hungAtNanos = System.nanoTime();
  private AgroalDataSource localPool; // null before its first use; guarded by this
  private boolean closed; // guarded by this

  /** Opens no connection yet. */
  public DatabasePool(String name, XADataSource database, int maxConnections, Duration maxWait) {
    this.name = name;
    this.connector = new Connector(database);
    this.secondPhase = new SecondPhase(connector);
    this.limit = new BorrowLimit(name, maxConnections, maxWait);
    this.connections = new OpenConnections(connector, limit.size());
    this.pool = newPool(connections, new Warnings(name));
  }

  private AgroalDataSource newPool(AgroalDataSourceListener... listeners) {
    var configuration = new AgroalDataSourceConfigurationSupplier();
    configuration
        .connectionPoolConfiguration()
        .maxSize(Integer.MAX_VALUE - 1) // none of its own
        .connectionCache(ConnectionCache.none())
        .validateOnBorrow(true)
        .connectionValidator(this::isUsable)
        .reapTimeout(MAX_IDLE)
        .establishmentRetryAttempts(0)
        .connectionFactoryConfiguration()
        .connectionProviderClass(DataSourceBridge.class);
    return DataSourceBridge.during(
        connections, () -> new DataSource(configuration.get(), listeners));
  }

  /** Once one connection has hung, the older ones are dropped without a wait for each. */
  private boolean isUsable(Connection connection) {
    Known about = known.get(((ConnectionWrapper) connection).getHandler());
    if (about != null && about.session().createdNanos() - hungAtNanos < 0) {
      return false;
    }
    long begin = System.nanoTime();
    if (ConnectionValidator.defaultValidatorWithTimeout(VALIDATION_SECONDS).isValid(connection)) {
      return true;
    }
    if (System.nanoTime() - begin >= TimeUnit.SECONDS.toNanos(VALIDATION_SECONDS - 1)) {
      hungAtNanos = System.nanoTime();
    }
    health.report();
    return false;
  }

  public String name() {
    return name;
  }

  public DatabaseHealth health() {
    return health;
  }

  /** Returns how long this thread has waited at the limit of any database. */
  public static long waitedNanos() {
    return BorrowLimit.WAITED_NANOS.get();
  }

  public ConnectionPoolStatus status() {
    return limit.status(connections.count());
  }

  public ReservationPolicy policy() {
    return limit.policy;
  }

  /**
   * A transaction's place under the limit. It outlasts a failed borrow, because it also carries the
   * thread's depth of nesting.
   */
  public static final class Reservation {
    private final BorrowLimit.Permit permit;
    private Object loan; // null unless a connection has the place; guarded by this
    private boolean cancelled; // guarded by this

    private Reservation(BorrowLimit.Permit permit) {
      this.permit = permit;
    }

    /** Frees the place as soon as no connection has it. */
    public synchronized void cancel() {
      cancelled = true;
      if (loan == null) {
        permit.release();
      }
    }

    /** Returns what gives the place back, or null if it is not available. */
    private synchronized Runnable lend() {
      if (cancelled || loan != null) {
        return null;
      }
      Object next = new Object();
      loan = next;
      return () -> giveBack(next);
    }

    private synchronized void giveBack(Object ended) {
      if (ended.equals(loan)) {
        loan = null;
        if (cancelled) {
          permit.release();
        }
      }
    }
  }

  /**
   * Reservations in several pools need a fixed order. Only the last counts as a level of nesting.
   */
  public Reservation reserve(boolean last) throws SQLException {
    return new Reservation(limit.acquire(last ? 1 : 0));
  }

  /** Borrows a connection for one branch. The caller enlists the branch and releases it. */
  public DatabaseBranch borrow() throws SQLException {
    return borrow(null);
  }

  /**
   * Like {@link #borrow()}, but uses {@code reservation} unless it is null, in use or cancelled.
   */
  public DatabaseBranch borrow(Reservation reservation) throws SQLException {
    long begin = System.nanoTime();
    Runnable reserved = reservation == null ? null : reservation.lend();
    ConnectionWrapper pooled = take(pool, reserved != null ? reserved : acquire());
    return new DatabaseBranch(name, pooled, inspect(pooled), secondPhase, health, begin);
  }

  private Runnable acquire() throws SQLException {
    limit.policy.noteBorrower();
    return limit.acquire(1)::release;
  }

  private ConnectionWrapper take(AgroalDataSource source, Runnable release) throws SQLException {
    try {
      ConnectionWrapper pooled = (ConnectionWrapper) source.getConnection();
      connections.lend(pooled.getHandler(), release);
      return pooled;
    } catch (SQLException | RuntimeException | Error e) {
      release.run();
      health.report();
      throw e;
    }
  }

  private Known inspect(ConnectionWrapper pooled) throws SQLException {
    ConnectionHandler handler = pooled.getHandler();
    Known about = known.get(handler);
    Connection driver = handler.rawConnection();
    try {
      if (about == null || about.session().dialect().hasMoved(driver, about.session())) {
        NetworkTimeout timeout = about == null ? new NetworkTimeout(driver) : about.timeout();
        timeout.set(NetworkTimeout.SHORT_SECONDS);
        about = new Known(XaDialect.inspect(driver), timeout);
        timeout.set(0);
        known.put(handler, about);
      }
      return about;
    } catch (SQLException | RuntimeException e) {
      health.report();
      handler.setFlushOnly();
      pooled.close();
      throw e;
    }
  }

  /**
   * Borrows an ordinary connection. It comes from a pool of its own, so that its session settings
   * never reach a branch.
   *
   * @param inTransaction whether the calling thread has an XA transaction, in which the connection
   *     refuses to work
   * @param outages called on the thread whose call has met one
   */
  public Connection borrowLocal(BooleanSupplier inTransaction, Consumer<Outage> outages)
      throws SQLException {
    long begin = System.nanoTime();
    ConnectionWrapper pooled = take(localPool(), acquire());
    ServerSession session = inspect(pooled).session();
    IdleTimer idle = new IdleTimer(name, session.idleLimits());
    Consumer<SQLException> failures =
        failure -> {
          BranchFaults faults = new BranchFaults(name, session, health, idle, begin);
          faults.note(failure);
          faults.noteEndOfWork(0);
          faults.askServer(pooled);
          if (faults.serverFault().isPresent()) {
            pooled.getHandler().setFlushOnly(); // a new connection may reach another server
          }
          faults.outage(false).ifPresent(outages);
        };
    return LocalConnection.of(name, pooled, idle, statements, inTransaction, failures);
  }

  private synchronized AgroalDataSource localPool() throws SQLException {
    if (closed) {
      throw new SQLException("Cannot connect to %s: Narayana is closed.".formatted(name));
    }
    if (localPool == null) {
      localPool = newPool(connections, new Warnings(name), LocalConnection.ROLLBACK_ON_RETURN);
    }
    return localPool;
  }

  public RecoveryConnection connectForRecovery() throws SQLException {
    return RecoveryConnection.open(connector, health);
  }

  /** Closes every pooled connection, also the borrowed ones, whose statements it cancels. */
  @Override
  public synchronized void close() {
    closed = true;
    statements.close(() -> false); // the drivers wait for a running one before they close
    pool.close();
    if (localPool != null) {
      localPool.close();
    }
  }

  /** Agroal warns of statements that it had to close, and of connections that it discards. */
  private record Warnings(String database) implements AgroalDataSourceListener {
    @Override
    public void onWarning(String message) {
      log.log(Level.DEBUG, () -> "Pool of " + database + ": " + message);
    }

    @Override
    public void onWarning(Throwable failure) {
      log.log(Level.DEBUG, () -> "Pool of " + database + ": a connection failed", failure);
    }
  }
}
