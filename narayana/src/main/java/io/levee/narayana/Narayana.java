package io.levee.narayana;

import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import io.levee.dtx.XaResourceManager;
import io.levee.dtx.narayana.NamedResource;
import io.levee.dtx.narayana.NarayanaRecovery;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import javax.sql.XADataSource;

/**
 * Narayana with a file-based transaction log and crash recovery, over registered stores and
 * databases. It opens no socket. Thread-safe; a transaction belongs to the thread that began it.
 *
 * <p>Narayana keeps its state in static fields, so a process can start one instance, once, before
 * any other use of Narayana. Close it before the stores.
 */
public final class Narayana implements AutoCloseable {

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

    private final Path log;
    private final String node;
    private final Set<String> names = new HashSet<>();
    private final IdentityHashMap<MessageStore, String> stores = new IdentityHashMap<>();
    private final IdentityHashMap<XADataSource, String> databases = new IdentityHashMap<>();
    private final List<XAResourceRecoveryHelper> others = new ArrayList<>();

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

    /** Registers an open store. */
    public Builder store(String name, MessageStore store) {
      return register(stores, name, store);
    }

    /** Registers a database. Its connections are opened on demand and reused. */
    public Builder database(String name, XADataSource database) {
      return register(databases, name, database);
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
     * second or more. It then scans every two minutes, so a database that is unreachable now is
     * recovered later.
     *
     * @throws IOException if the log directory cannot be created
     * @throws IllegalStateException if this process has already started an instance
     */
    public Narayana start() throws IOException {
      Files.createDirectories(log);
      return new Narayana(this);
    }
  }

  private record Store(String name, XaResourceManager manager) {}

  private final IdentityHashMap<MessageStore, Store> stores = new IdentityHashMap<>();
  private final IdentityHashMap<XADataSource, ConnectionPool> pools = new IdentityHashMap<>();
  private final List<DatabaseRecovery> recoveries = new ArrayList<>();
  private final NarayanaRuntime runtime;
  private final TransactionManager manager;
  private final Enlistments enlistments;
  private volatile boolean closed;

  private Narayana(Builder builder) {
    runtime = new NarayanaRuntime(builder.log, builder.node);
    manager = com.arjuna.ats.jta.TransactionManager.transactionManager();
    enlistments = new Enlistments(manager);
    builder.stores.forEach(
        (store, name) -> {
          XaResourceManager branches = new XaResourceManager(store);
          stores.put(store, new Store(name, branches));
          runtime.recoverWith(new NarayanaRecovery(name, branches));
        });
    builder.databases.forEach(
        (database, name) -> {
          pools.put(database, new ConnectionPool(name, database));
          recoveries.add(new DatabaseRecovery(name, database));
        });
    recoveries.forEach(runtime::recoverWith);
    builder.others.forEach(runtime::recoverWith);
    runtime.startRecovery();
  }

  /**
   * Begins the set-up.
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
    manager.begin();
    try {
      work.run();
    } catch (Exception | Error e) {
      try {
        manager.rollback();
      } catch (SystemException | RuntimeException rollbackFailure) {
        e.addSuppressed(rollbackFailure);
      }
      throw e;
    }
    manager.commit();
  }

  /**
   * Returns the part of this thread's XA transaction that changes {@code store}. Do not commit or
   * roll it back.
   *
   * @throws IllegalArgumentException if the store is not registered
   * @throws IllegalStateException if the thread has no active transaction
   */
  public StoreTransaction transaction(MessageStore store) {
    Store registered = registered(stores.get(store), "store");
    return enlistments.transaction(registered.name(), registered.manager());
  }

  /**
   * Returns the connection to {@code database} of this thread's XA transaction. Do not use it after
   * the transaction. Closing it has no effect.
   *
   * @throws IllegalArgumentException if the database is not registered
   * @throws IllegalStateException if the thread has no active transaction
   */
  public Connection connection(XADataSource database) throws SQLException {
    return enlistments.connection(registered(pools.get(database), "database"));
  }

  private static <T> T registered(T found, String kind) {
    if (found == null) {
      throw new IllegalArgumentException(
          "This %1$s is not registered, so it could not be recovered. Pass it to Builder.%1$s."
              .formatted(kind));
    }
    return found;
  }

  /** Returns the JTA transaction manager, for code that begins and commits by itself. */
  public TransactionManager transactionManager() {
    return manager;
  }

  /** Stops recovery and closes the database connections. The stores must still be open. */
  @Override
  public synchronized void close() throws SQLException {
    if (closed) {
      return;
    }
    closed = true;
    runtime.stop();
    pools.values().forEach(ConnectionPool::close);
    for (DatabaseRecovery recovery : recoveries) {
      recovery.close();
    }
  }
}
