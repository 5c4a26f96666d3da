package io.levee.spring.store;

import io.levee.store.PlainText;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The application's database: where Levee's tables are, and transactions of Levee's own on it. */
final class ApplicationDatabase {

  private static final Logger LOG = LoggerFactory.getLogger(ApplicationDatabase.class);

  private final JdbcTemplate jdbc;
  private final TransactionTemplate transactions;
  private final Dialect dialect;
  private final String schema;
  private final Optional<Method> driverState;
  private final Set<String> urls = ConcurrentHashMap.newKeySet();

  /**
   * Finds or creates the tables, and checks that the manager's transactions cover them. The thread
   * must have no transaction and no tenant.
   */
  ApplicationDatabase(DataSource source, PlatformTransactionManager manager, boolean create) {
    jdbc = new JdbcTemplate(source);
    transactions = new TransactionTemplate(manager);
    dialect = transact(() -> jdbc.execute((ConnectionCallback<Dialect>) Dialect::of));
    if (dialect == Dialect.MYSQL && !(manager instanceof JtaTransactionManager)) {
      // Gap locks would make the application's inserts wait.
      transactions.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
    }
    ClassLoader loader = ApplicationDatabase.class.getClassLoader();
    driverState =
        Optional.of("org.postgresql.core.BaseConnection")
            .filter(type -> dialect == Dialect.POSTGRESQL && ClassUtils.isPresent(type, loader))
            .map(type -> ClassUtils.resolveClassName(type, loader))
            .map(type -> ClassUtils.getMethodIfAvailable(type, "getTransactionState"));
    String name = transact(() -> jdbc.queryForObject(dialect.currentSchema(), String.class));
    if (name == null) {
      throw new IllegalStateException(
          "The DataSource has no default schema for Levee's tables. Name one in its URL.");
    }
    schema = dialect.quote(name);
    if (!hasTables(name)) {
      createTables(name, create);
    }
    checkAtomicity(manager);
    urls.add(transact(() -> jdbc.execute((ConnectionCallback<String>) ApplicationDatabase::url)));
  }

  private boolean hasTables(String name) {
    String sql = "SELECT TABLE_NAME FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_SCHEMA = ?";
    return transact(() -> jdbc.queryForList(sql, String.class, name)).stream()
        .map(table -> table.toLowerCase(Locale.ROOT))
        .toList()
        .containsAll(Dialect.TABLES);
  }

  private void createTables(String name, boolean allowed) {
    List<String> ddl = dialect.ddl(schema);
    String remedy = " Create them with:\n" + String.join(";\n", ddl) + ";";
    if (!allowed) {
      throw new IllegalStateException(
          "Levee's tables are missing, and levee.jobs.create-tables is false." + remedy);
    }
    for (int attempt = 1; ; attempt++) {
      try {
        run(() -> ddl.forEach(jdbc::execute));
        LOG.info("Created the tables {} in the schema {}", Dialect.TABLES, PlainText.of(name));
        return;
      } catch (DataAccessException e) {
        if (hasTables(name)) { // another instance has created them at the same time
          return;
        }
        if (attempt == 3) {
          throw new IllegalStateException("Cannot create Levee's tables." + remedy, e);
        }
      }
    }
  }

  private void checkAtomicity(PlatformTransactionManager manager) {
    String id = JobIds.random();
    String table = table("levee_adopted");
    for (boolean commit : List.of(false, true)) {
      transactions.executeWithoutResult(status -> {
        jdbc.update("insert into " + table + " (id, adopted_at) values (?, 0)", id);
        if (!commit) {
          status.setRollbackOnly();
        }
      });
      boolean stored =
          transact(() -> jdbc.update("delete from " + table + " where id = ?", id)) > 0;
      if (stored != commit) {
        throw new IllegalStateException(
            ("The primary transaction manager, a %s, does not %s the primary DataSource, so a job"
                    + " would not commit with its transaction. Make a manager and its DataSource"
                    + " @Primary.")
                .formatted(manager.getClass().getName(), commit ? "commit" : "roll back"));
      }
    }
  }

  private static String url(Connection connection) throws SQLException {
    return String.valueOf(connection.getMetaData().getURL());
  }

  /**
   * Returns whether the thread's connection leads to this database. A routing {@code DataSource}
   * may lead to another, where a row would never be found.
   *
   * @param holder a value that only this database has, in {@code levee_instances}
   */
  boolean isReachedBy(String holder) {
    String url = onConnection(ApplicationDatabase::url);
    if (urls.contains(url)) {
      return true;
    }
    String sql = "select owner from " + table("levee_instances") + " where holder = ?";
    try {
      if (jdbc.queryForList(sql, String.class, holder).isEmpty()) {
        return false;
      }
    } catch (BadSqlGrammarException e) {
      LOG.debug("The connection's database lacks Levee's tables", e);
      return false;
    }
    urls.add(url);
    return true;
  }

  /** Throws unless {@link #isReachedBy}. */
  void requireSame(String queue, String holder) {
    if (!isReachedBy(holder)) {
      throw new IllegalStateException(
          ("Cannot enqueue or cancel a job of '%s': the DataSource has routed this thread to another"
                  + " database than its default one, which has the jobs. Call QueueTemplate on the"
                  + " default route, and pass the tenant in a header.")
              .formatted(PlainText.of(queue)));
    }
  }

  /** Returns whether the server is unreachable, or has started within {@code time}. */
  boolean wasDownWithin(Supplier<Duration> time) {
    try {
      return transact(() ->
          jdbc.query(
              dialect.uptime().orElse("select " + Long.MAX_VALUE),
              row ->
                  row.next()
                      && row.getDouble(row.getMetaData().getColumnCount())
                          <= time.get().toMillis() / 1e3 + (dialect == Dialect.MYSQL ? 1 : 0)));
    } catch (DataAccessException | TransactionException e) {
      LOG.debug("The database cannot be reached", e);
      return true;
    }
  }

  /**
   * Returns whether PostgreSQL's driver knows that the thread's transaction has had no error. That
   * saves each job a round trip.
   */
  boolean isKnownIntact() {
    return driverState.isPresent()
        && onConnection(connection -> {
          Class<?> type = driverState.get().getDeclaringClass();
          return connection.isWrapperFor(type)
              && ReflectionUtils.invokeMethod(driverState.get(), connection.unwrap(type))
                  .toString()
                  .equals("OPEN");
        });
  }

  /**
   * Commits the statements together also if the thread's bound connection is in auto-commit mode,
   * as it is after a JPA transaction.
   */
  <T> T atomically(Supplier<T> statements) {
    return onConnection(connection -> {
      if (!connection.getAutoCommit()) {
        return statements.get();
      }
      connection.setAutoCommit(false);
      T result;
      try {
        result = statements.get();
      } catch (RuntimeException | Error e) {
        try {
          connection.rollback();
          connection.setAutoCommit(true);
        } catch (SQLException broken) {
          e.addSuppressed(broken);
        }
        throw e;
      }
      connection.setAutoCommit(true); // commits
      return result;
    });
  }

  /** Spares each job the proxy that {@code JdbcTemplate} makes for a callback. */
  private <T> T onConnection(ConnectionCallback<T> callback) {
    Connection connection = DataSourceUtils.getConnection(jdbc.getDataSource());
    try {
      return callback.doInConnection(connection);
    } catch (SQLException e) {
      throw new DataAccessResourceFailureException("The connection is unusable.", e);
    } finally {
      DataSourceUtils.releaseConnection(connection, jdbc.getDataSource());
    }
  }

  /** Its statements join the thread's transaction. */
  JdbcTemplate jdbc() {
    return jdbc;
  }

  Dialect dialect() {
    return dialect;
  }

  /** Returns the name with its schema, since a tenant's connection may have another default. */
  String table(String name) {
    return schema + "." + name;
  }

  <T> T transact(Supplier<T> work) {
    return transactions.execute(status -> work.get());
  }

  void run(Runnable work) {
    transactions.executeWithoutResult(status -> work.run());
  }

  /** Whether no connection could be made or kept. */
  static boolean isUnreachable(Throwable failure) {
    return ListenerMethod.causes(failure)
        .anyMatch(cause ->
            cause instanceof SQLTransientConnectionException
                || (cause instanceof SQLException sql
                    && Stream.of("08", "57P0", "53300")
                        .anyMatch(Objects.toString(sql.getSQLState(), "")::startsWith)));
  }

  /**
   * Whether a call of the database has failed, for whatever reason. The listener may have swallowed
   * that error, so a failed rollback counts too, which is a suppressed exception.
   */
  static boolean involvesDatabase(Throwable failure) {
    return ListenerMethod.causes(failure)
        .flatMap(cause -> Stream.concat(Stream.of(cause), Stream.of(cause.getSuppressed())))
        .anyMatch(cause ->
            cause instanceof SQLException
                || cause instanceof DataAccessException
                || cause instanceof TransactionException);
  }
}
