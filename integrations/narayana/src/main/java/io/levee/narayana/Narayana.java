package io.levee.narayana;

import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import io.levee.dtx.XaResourceManager;
import io.levee.dtx.narayana.NamedResource;
import io.levee.dtx.narayana.NarayanaRecovery;
import io.levee.narayana.jdbc.DatabasePool;
import io.levee.store.ConnectionPoolStatus;
import io.levee.store.ConsumerOptions;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueHandler;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.XaRecoveryStatus;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import javax.sql.XADataSource;

/**
 * Narayana with a file-based transaction log and crash recovery, over registered stores and
 * databases. It opens no socket. Thread-safe; a transaction belongs to the thread that began it.
 *
 * <p>A process has one Narayana, so this class refuses to start if the application has configured
 * or used it; see {@code io.levee.dtx.narayana} for that case. Close each instance before its
 * stores. Several can run in one process, each with its own log, node identifier and transactions.
 * Narayana's static transaction manager belongs to the oldest.
 *
 * <p>Spring's {@code JtaTransactionManager} joins {@link #transact} and each job of {@link
 * #consume}; see {@link Builder#springTransactions}.
 */
public final class Narayana implements AutoCloseable {

  /** The default limit per database. Three such programs fit into a stock PostgreSQL. */
  public static final int DEFAULT_MAX_CONNECTIONS = 30;

  /** How long a thread waits at the connection limit by default. */
  public static final Duration DEFAULT_MAX_WAIT = Duration.ofSeconds(30);

  /** With what follows it, this fits into the 30 seconds that Kubernetes gives a container. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(20);

  /** The body of a transaction. */
  @FunctionalInterface
  public interface Work {
    /** Does the work. Any exception rolls the transaction back. */
    void run() throws Exception;
  }

  /**
   * Collects the resources. Each has a name, which is written to the transaction log: it must be
   * unique, and must not change while a branch is in doubt.
   */
  public static final class Builder {

    private static final int MAX_NODE_BYTES = 28;
    private static final int MIN_CONNECTIONS = 3;

    private record Limit(int maxConnections, Duration maxWait) {}

    private final Path log;
    private final String node;
    private final Set<String> names = new HashSet<>();
    private final IdentityHashMap<MessageStore, String> stores = new IdentityHashMap<>();
    private final IdentityHashMap<XADataSource, String> databases = new IdentityHashMap<>();
    private final IdentityHashMap<XADataSource, Limit> limits = new IdentityHashMap<>();
    private final IdentityHashMap<XADataSource, Boolean> reserving = new IdentityHashMap<>();
    private final List<XAResourceRecoveryHelper> others = new ArrayList<>();
    private boolean springTransactions = Demarcation.prefersSpring();

    private Builder(Path log, String node) {
      int bytes = node.getBytes(StandardCharsets.UTF_8).length;
      if (node.isBlank() || bytes > MAX_NODE_BYTES) {
        throw new IllegalArgumentException(
            "The node identifier '%s' is blank or longer than %d bytes. Choose a short, unique name."
                .formatted(node, MAX_NODE_BYTES));
      }
      this.log = log.toAbsolutePath();
      this.node = node;
    }

    /** Registers an open store. {@link Narayana#registerStore} does so after the start. */
    public Builder store(String name, MessageStore store) {
      return register(stores, name, store);
    }

    /** Registers a database with {@link #DEFAULT_MAX_CONNECTIONS} and {@link #DEFAULT_MAX_WAIT}. */
    public Builder database(String name, XADataSource database) {
      return database(name, database, DEFAULT_MAX_CONNECTIONS, DEFAULT_MAX_WAIT);
    }

    /**
     * Registers a database. Its connections are opened on demand and reused.
     *
     * @param database the driver's data source, without a pool of its own
     * @param maxConnections the limit for transactions, ordinary use and recovery together; at
     *     least 3. One is reserved for recovery. A quarter of the rest, from one to four, is
     *     reserved for threads that already hold a connection
     * @param maxWait how long a thread waits at the limit before it gets a {@link
     *     java.sql.SQLTransientConnectionException}
     * @throws IllegalArgumentException if a value is out of range, or {@code database} is a {@code
     *     MariaDbPoolDataSource}
     */
    public Builder database(
        String name, XADataSource database, int maxConnections, Duration maxWait) {
      if (maxConnections < MIN_CONNECTIONS || maxWait.isNegative()) {
        throw new IllegalArgumentException(
            ("Cannot register '%s' with %d connections and a wait of %s. Allow at least %d"
                    + " connections, and a wait of zero or more.")
                .formatted(name, maxConnections, maxWait, MIN_CONNECTIONS));
      }
      refusePooled(name, Objects.requireNonNull(database, "database"));
      register(databases, name, database);
      limits.put(database, new Limit(maxConnections, maxWait));
      return this;
    }

    /**
     * Sets whether every transaction counts against the limit of {@code database} from its begin,
     * or only from its first use of it. By default this is on once Hibernate has connected to the
     * database, because its id generator can otherwise block all transactions at the limit until
     * one times out.
     *
     * @throws IllegalArgumentException if the database is not registered
     */
    public Builder reserveAtBegin(XADataSource database, boolean reserve) {
      if (!databases.containsKey(database)) {
        throw new IllegalArgumentException(
            "This database is not registered. Pass it to Builder.database first.");
      }
      reserving.put(database, reserve);
      return this;
    }

    /**
     * Sets whether each job and each {@link Narayana#transact} is one Spring transaction, like the
     * body of a {@code @Transactional} method. Otherwise Spring sees the transaction only inside
     * such methods. Either way, they share one persistence context.
     *
     * <p>The default is on if the class path has {@code spring-orm} but not {@code spring-jms}. In
     * a Spring transaction, a locally transacted {@code JmsTemplate} sends only after the commit.
     *
     * @throws IllegalStateException if {@code enabled} without Spring 6 or later
     */
    public Builder springTransactions(boolean enabled) {
      if (enabled && !Demarcation.hasSpring()) {
        throw new IllegalStateException(
            "Cannot begin transactions through Spring. Add spring-tx and spring-context 6 or later.");
      }
      springTransactions = enabled;
      return this;
    }

    /** That pool takes a connection back when its first handle closes, and Agroal closes one. */
    private static void refusePooled(String name, XADataSource database) {
      for (Class<?> type = database.getClass(); type != null; type = type.getSuperclass()) {
        if (type.getName().equals("org.mariadb.jdbc.MariaDbPoolDataSource")) {
          throw new IllegalArgumentException(
              ("Cannot register '%s': MariaDbPoolDataSource would give one session to several"
                      + " transactions. Use MariaDbDataSource; Levee pools its connections.")
                  .formatted(name));
        }
      }
    }

    /**
     * Registers another kind of resource for recovery. Enlist it through {@link
     * Narayana#transactionManager}, as a {@link NamedResource} with the name that {@code helper}
     * gives it.
     */
    public Builder recoverWith(XAResourceRecoveryHelper helper) {
      others.add(Objects.requireNonNull(helper, "helper"));
      return this;
    }

    private <T> Builder register(IdentityHashMap<T, String> kind, String name, T resource) {
      Objects.requireNonNull(resource, "resource");
      if (name.isBlank() || kind.containsKey(resource) || !names.add(name)) {
        throw new IllegalArgumentException(
            "Cannot register '%s': register each resource once, under a name of its own."
                .formatted(name));
      }
      kind.put(resource, name);
      return this;
    }

    /**
     * Starts Narayana and resolves the branches that an earlier run left in doubt, which takes a
     * second or more. A database that is unreachable or cannot prepare does not fail the start. It
     * is logged, shows in {@link Narayana#recoveryStatus}, and is recovered when it returns.
     *
     * @throws IOException if the log directory cannot be created or read
     * @throws IllegalStateException if a running instance has this log or node identifier, if the
     *     application has a Narayana of its own, or if a store has branches of this node in doubt
     *     and the log is missing or older than they are
     */
    public Narayana start() throws IOException {
      for (var each : stores.entrySet()) {
        if (works(each.getKey())) {
          LogCheck.require(log, node, each.getValue(), each.getKey());
        }
      }
      createLog();
      Narayana narayana = new Narayana(this, log.toRealPath());
      try {
        narayana.recover(this);
      } catch (RuntimeException | Error e) {
        try {
          narayana.close();
        } catch (SQLException | RuntimeException closeFailure) {
          e.addSuppressed(closeFailure);
        }
        throw e;
      }
      return narayana;
    }

    /** Its entries name database servers and users, so it is closed to other users. */
    private void createLog() throws IOException {
      if (log.getFileSystem().supportedFileAttributeViews().contains("posix")
          && !Files.isDirectory(log)) {
        Files.createDirectories(log.getParent());
        Files.createDirectories(
            log,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxrwx---")));
      }
      Files.createDirectories(log);
    }
  }

  private final List<RegisteredStore> stores = new CopyOnWriteArrayList<>();
  private final IdentityHashMap<XADataSource, DatabasePool> pools = new IdentityHashMap<>();
  private final IdentityHashMap<XADataSource, DataSource> dataSources = new IdentityHashMap<>();
  private final List<QueueConsumer> consumers = new CopyOnWriteArrayList<>();
  private final RunningWork running = new RunningWork();
  private final Path log;
  private final LogCounter counter;
  private final NarayanaRuntime runtime;
  private final NodeManager manager;
  private final Demarcation demarcation;
  private final Enlistments enlistments;
  private Shutdown shutdown; // null before the first close; guarded by consumers
  private volatile boolean closed;
  private volatile boolean stopped; // closed, and the running transactions have completed

  private Narayana(Builder builder, Path log) {
    this.log = log;
    counter = new LogCounter(log);
    builder.databases.forEach((source, name) -> {
      Builder.Limit limit = builder.limits.get(source);
      pools.put(source, new DatabasePool(name, source, limit.maxConnections(), limit.maxWait()));
    });
    try {
      runtime = NarayanaRuntime.start(log, builder.node, pools.values());
    } catch (RuntimeException | Error e) {
      pools.values().forEach(DatabasePool::close);
      throw e;
    }
    builder.reserving.forEach((source, reserve) -> pools.get(source).policy().configure(reserve));
    manager = new NodeManager(runtime, List.copyOf(pools.values()));
    demarcation = Demarcation.of(manager, builder.springTransactions);
    enlistments = new Enlistments(manager);
    pools.forEach((source, pool) ->
        dataSources.put(source, new JoiningDataSource(source, pool, enlistments)));
  }

  private void recover(Builder builder) {
    builder.stores.forEach((store, name) -> add(name, store));
    builder.others.forEach(runtime::recoverWith);
    runtime.startRecovery();
  }

  private void add(String name, MessageStore store) {
    XaResourceManager branches =
        new XaResourceManager(store, InstantSource.system(), counter::next);
    NarayanaRecovery recovery = new NarayanaRecovery(name, branches);
    runtime.decisions().stores().register(name, store);
    runtime.recoverWith(recovery);
    stores.add(new RegisteredStore(name, store, branches, recovery));
  }

  /**
   * Returns a builder on which to register the stores and databases.
   *
   * @param log the directory of the transaction log. Protect it like the data, and use it from one
   *     process at a time
   * @param node identifies this process in each XID; at most 28 bytes. Processes that share a
   *     resource need different identifiers, or they roll back each other's branches. Do not change
   *     it while a branch is in doubt
   */
  public static Builder builder(Path log, String node) {
    return new Builder(log, node);
  }

  /**
   * Registers a store that was opened after the start: a reopened store, or the store of a new
   * leadership. It replaces the closed or failed store of that name, and must hold the same data.
   * If it has branches in doubt, this method runs recovery, which takes two seconds or more.
   *
   * @throws IllegalArgumentException if the name is blank or belongs to a database or to a store
   *     that still works, or if this store is already registered
   * @throws IllegalStateException if this instance is closed, or if the log is older than the
   *     branches of this node that the store has in doubt
   * @throws StoreException if {@code store} is closed or has failed
   */
  public synchronized void registerStore(String name, MessageStore store) {
    if (closed) {
      throw new IllegalStateException("Narayana is closed, and cannot register a store.");
    }
    boolean inDoubt = !store.dtx().list(0, 1).items().isEmpty();
    List<RegisteredStore> replaced =
        stores.stream().filter(known -> known.name().equals(name)).toList();
    if (name.isBlank()
        || find(store) != null
        || pools.values().stream().anyMatch(pool -> pool.name().equals(name))
        || replaced.stream().anyMatch(known -> works(known.store()))) {
      throw new IllegalArgumentException(
          ("Cannot register '%s': register each resource once, under a name of its own."
                  + " Close a store before you replace it.")
              .formatted(name));
    }
    try {
      LogCheck.require(log, runtime.node(), name, store);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the transaction log in " + log, e);
    }
    replaced.forEach(known -> runtime.stopRecoveringWith(known.recovery()));
    stores.removeAll(replaced);
    add(name, store);
    if (inDoubt) {
      runtime.recoverNow();
    }
  }

  private static boolean works(MessageStore store) {
    try {
      return store.status().failure().isEmpty();
    } catch (StoreException closedOrFailed) {
      return false;
    }
  }

  @SuppressWarnings("ReferenceEquality") // like the builder
  private RegisteredStore find(MessageStore store) {
    for (RegisteredStore known : stores) {
      if (known.store() == store) {
        return known;
      }
    }
    return null;
  }

  /**
   * Runs {@code work} in a new XA transaction and commits it. Narayana's default timeout is 60
   * seconds; change it through {@link #transactionManager}.
   *
   * @throws RollbackException if the commit was refused; nothing was changed
   * @throws Exception what {@code work} threw, after a rollback. After any other exception from the
   *     commit, the outcome is unknown until recovery or an operator resolves it
   */
  public void transact(Work work) throws Exception {
    if (closed) {
      throw new IllegalStateException("Narayana is closed, and cannot begin a transaction.");
    }
    Demarcation.Scope scope = demarcation.begin(0);
    Transaction transaction = manager.getTransaction();
    running.enter(transaction);
    try {
      work.run();
    } catch (Exception | Error e) {
      try {
        scope.rollback();
      } catch (SystemException | RuntimeException rollbackFailure) {
        e.addSuppressed(rollbackFailure);
      }
      throw e;
    } finally {
      running.leave(transaction);
    }
    scope.commit();
  }

  /**
   * Starts a {@link QueueConsumer} that runs each job in an XA transaction. If the handler returns
   * {@code ACKNOWLEDGE}, its writes to its store transaction and to any {@link #connection} commit
   * together with the acknowledgement. Any other result rolls them all back.
   *
   * <ul>
   *   <li>A rollback is one failed attempt, also if a resource refuses to prepare or the handler
   *       marks the transaction rollback-only.
   *   <li>No attempt is counted if a database is to blame: it is unreachable, cannot prepare or
   *       write, has lost the connection, or holds an in-doubt branch of this node while the job
   *       waits. That includes the handler's own transactions and ordinary connections, and a
   *       timeout at the connection limit. The worker pauses for up to four seconds, and calls the
   *       handler again. A job that loses its connection in ten runs is taken for the cause. {@code
   *       REJECT} always applies.
   *   <li>A connection that the server has ended because the job left it idle is a failed attempt.
   *   <li>The transaction times out one to two seconds after {@link ConsumerOptions#maxRunMillis},
   *       which cancels a running statement.
   *   <li>Once {@link QueueConsumer#close(java.time.Duration)} has interrupted a handler, any call
   *       on the job's connections that has run for a second is cancelled.
   *   <li>A job whose outcome is unknown is not retried, whatever {@link QueueHandler#failed}
   *       returns. Unless its acknowledgement has committed, it moves to the queue's dead-letter
   *       channel, or without one to the channel {@code xa-unknown}. It can run again if the store
   *       is reopened, or another consumer takes it over, before that move.
   * </ul>
   *
   * @param queue a work queue of {@code store}
   * @param workers how many jobs run at once, at least 1
   * @throws IllegalArgumentException if the store is not registered
   * @throws IllegalStateException if this instance is closed
   */
  public synchronized QueueConsumer consume(
      MessageStore store,
      WorkQueue queue,
      int workers,
      ConsumerOptions options,
      QueueHandler handler) {
    RegisteredStore registered = registered(find(store), "store", "Builder.store or registerStore");
    XaTransactor transactor =
        new XaTransactor(
            manager,
            demarcation,
            enlistments,
            running,
            () -> closed,
            registered,
            options.maxRunMillis());
    QueueConsumer consumer =
        QueueConsumer.start(
            store, queue, workers, options, transactor, transactor.observing(handler));
    consumers.removeIf(earlier -> !earlier.isRunning());
    consumers.add(consumer);
    return consumer;
  }

  /**
   * Returns the part of this thread's XA transaction that changes {@code store}. Do not commit or
   * roll it back. It commits after the other resources. If a registered database fails to commit,
   * the store's new messages and values stay invisible until recovery has committed there.
   *
   * @throws IllegalArgumentException if the store is not registered
   * @throws IllegalStateException if the thread has no active transaction
   */
  public StoreTransaction transaction(MessageStore store) {
    RegisteredStore registered = registered(find(store), "store", "Builder.store or registerStore");
    return enlistments.transaction(registered);
  }

  /**
   * Returns the connection to {@code database} of this thread's XA transaction. Closing it has no
   * effect. When the transaction times out or ends, a running call is cancelled or aborted, and the
   * connection and its statements, result sets and large objects throw {@link SQLException}.
   *
   * <p>{@code commit}, {@code setAutoCommit(true)}, a change of isolation after the first statement
   * and {@code unwrap} to a class throw {@code SQLException}. So do {@code rollback()} and {@code
   * abort}, after which the transaction cannot commit. SQL is not inspected: do not execute
   * statements that commit, such as {@code COMMIT} or, in some databases, DDL.
   *
   * @throws IllegalArgumentException if the database is not registered
   * @throws IllegalStateException if the thread has no active transaction
   */
  public Connection connection(XADataSource database) throws SQLException {
    return enlistments.connection(registered(pools.get(database), "database", "Builder.database"));
  }

  /**
   * Returns a pooling data source for {@code database}, for frameworks such as {@code JdbcTemplate}
   * and Hibernate. In an XA transaction, its {@code getConnection} returns the transaction's {@link
   * #connection}, and throws {@link SQLException} once that transaction has timed out or ended.
   *
   * <p>Outside a transaction it returns an ordinary connection in auto-commit mode, which the
   * caller must close. That rolls back unfinished work. Such a connection never joins an XA
   * transaction, and throws if it is used in one.
   *
   * @throws IllegalArgumentException if the database is not registered
   */
  public DataSource dataSource(XADataSource database) {
    return registered(dataSources.get(database), "database", "Builder.database");
  }

  /**
   * Returns the use of the connections to {@code database}, also after a close.
   *
   * @throws IllegalArgumentException if the database is not registered
   */
  public ConnectionPoolStatus poolStatus(XADataSource database) {
    DatabasePool pool = pools.get(database);
    if (pool == null) {
      throw new IllegalArgumentException(
          "This database is not registered. Pass it to Builder.database.");
    }
    return pool.status();
  }

  /** Returns what recovery last found in the databases. It does not contact them. */
  public XaRecoveryStatus recoveryStatus() {
    return runtime.decisions().status();
  }

  private <T> T registered(T found, String kind, String method) {
    if (stopped) {
      throw new IllegalStateException("Narayana is closed. Use the instance that is running.");
    }
    if (found == null) {
      throw new IllegalArgumentException(
          "This %s is not registered, so it could not be recovered. Pass it to %s."
              .formatted(kind, method));
    }
    return found;
  }

  /** Returns the JTA transaction manager, for code that begins and commits by itself. */
  public TransactionManager transactionManager() {
    return manager;
  }

  /** Calls {@link #close(Duration)} with 20 seconds. */
  @Override
  public void close() throws SQLException {
    close(CLOSE_TIMEOUT);
  }

  /**
   * Closes the {@linkplain #consume consumers}, waits for the running transactions, stops recovery
   * and closes the database connections. A new instance can then use its log and node identifier.
   * If a handler or a {@link Work} has called {@code System.exit}, its transaction is rolled back,
   * so a shutdown hook may call this method. After five seconds, and then every minute, it logs
   * what it is waiting for.
   *
   * <p>After {@code timeout}, or an interrupt, it interrupts the handlers and rolls back every
   * transaction that has not begun to prepare. Their jobs use up no attempt. It returns at most
   * five seconds later. If a resource has still not answered, it logs that, and the close continues
   * in the background.
   *
   * @throws IllegalStateException if a handler or a {@link Work} calls it; nothing is closed
   */
  public void close(Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    if (running.includesThisThread()) {
      throw new IllegalStateException(
          "Cannot close Narayana in a handler or inside transact: it would wait for this thread's"
              + " own transaction. Close it from another thread. A handler may close its consumer.");
    }
    Thread watcher = running.watchClose();
    try {
      shutdown().await(timeout);
    } finally {
      watcher.interrupt();
    }
  }

  /** Avoids this object's lock, which a slow {@link #registerStore} may hold. */
  private Shutdown shutdown() {
    synchronized (consumers) {
      if (shutdown == null) {
        shutdown = new Shutdown(consumers, runtime, this::stop);
      }
      return shutdown;
    }
  }

  private synchronized void stop() {
    closed = true;
    running.await();
    runtime.stop();
    stopped = true;
    pools.values().forEach(DatabasePool::close);
  }
}
