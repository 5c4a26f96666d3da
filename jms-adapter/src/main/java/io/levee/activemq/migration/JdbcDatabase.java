package io.levee.activemq.migration;

import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;

/**
 * Runs SQL on a data source. A failure becomes an {@link IOException} without a password, and
 * therefore without the driver's exception as its cause.
 */
record JdbcDatabase(DataSource source, Duration connectTimeout, Duration queryTimeout) {

  private static final int FETCH_ROWS = 10_000;
  private static final String CANCELLED = "57014";

  /** Work in one transaction. */
  interface Work<E extends Exception> {
    void on(Connection connection) throws SQLException, E;
  }

  /** Reads the current row. */
  interface RowReader<E extends Exception> {
    void read(ResultSet row) throws SQLException, E;
  }

  JdbcDatabase(DataSource source) {
    this(source, Duration.ofSeconds(30));
  }

  /** Scans of a large table get sixty times as long as {@code timeout}. */
  JdbcDatabase(DataSource source, Duration timeout) {
    this(source, timeout, timeout.multipliedBy(60));
  }

  /** For statements that touch a few rows, and so are slow only if they wait for a lock. */
  JdbcDatabase brief() {
    return new JdbcDatabase(source, connectTimeout, connectTimeout);
  }

  /** Tries once. Pools and drivers may wait forever, and the login timeout is not ours to set. */
  Connection connect() throws IOException {
    CompletableFuture<Connection> connecting = new CompletableFuture<>();
    Thread.ofPlatform().daemon().name("levee-jdbc-connect").start(() -> connect(connecting));
    try {
      return connecting.orTimeout(connectTimeout.toMillis(), TimeUnit.MILLISECONDS).get();
    } catch (ExecutionException e) {
      throw cannotConnect(
          e.getCause() instanceof TimeoutException
              ? "no answer within " + connectTimeout.toSeconds() + " s"
              : JdbcText.describe(e.getCause()));
    } catch (InterruptedException e) {
      connecting.cancel(false);
      Thread.currentThread().interrupt();
      throw cannotConnect("interrupted");
    }
  }

  private void connect(CompletableFuture<Connection> connecting) {
    try {
      Connection connection = source.getConnection();
      if (!connecting.complete(connection)) {
        connection.close();
      }
    } catch (SQLException | RuntimeException | LinkageError e) {
      connecting.completeExceptionally(e);
    }
  }

  static IOException cannotConnect(String reason) {
    return new IOException(
        ("Cannot connect to the database in copyFrom: %s. Check the URL, user and password of its"
                + " dataSource, that the database runs, and that the driver's jar is in lib/extra.")
            .formatted(reason));
  }

  /** Commits {@code work}, or rolls it back. PostgreSQL streams rows only in a transaction. */
  <E extends Exception> void transact(Work<E> work) throws IOException, E {
    try (Connection connection = connect()) {
      connection.setAutoCommit(false);
      try {
        work.on(connection);
        connection.commit();
      } catch (Exception e) {
        try {
          connection.rollback();
        } catch (SQLException rollback) {
          e.addSuppressed(new IOException(JdbcText.describe(rollback)));
        }
        throw e;
      }
    } catch (SQLException e) {
      throw new IOException(
          "The database reported: %s.%s".formatted(JdbcText.describe(e), timeoutAdvice(e)));
    }
  }

  private String timeoutAdvice(SQLException failure) {
    return failure instanceof SQLTimeoutException || CANCELLED.equals(failure.getSQLState())
        ? " Levee waits %d s for this statement. Check whether another session has locked the table."
            .formatted(queryTimeout.toSeconds())
        : "";
  }

  <E extends Exception> void query(String sql, RowReader<E> reader, Object... parameters)
      throws IOException, E {
    this.<E>transact(connection -> query(connection, sql, reader, parameters));
  }

  <E extends Exception> void query(
      Connection connection, String sql, RowReader<E> reader, Object... parameters)
      throws SQLException, E {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setFetchSize(FETCH_ROWS);
      prepare(statement, parameters);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          reader.read(rows);
        }
      }
    }
  }

  void update(Connection connection, String sql, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      prepare(statement, parameters);
      statement.executeUpdate();
    }
  }

  private void prepare(PreparedStatement statement, Object... parameters) throws SQLException {
    statement.setQueryTimeout(Math.toIntExact(queryTimeout.toSeconds()));
    for (int index = 0; index < parameters.length; index++) {
      statement.setObject(index + 1, parameters[index]);
    }
  }

  /** The data source's own text may hold its password. */
  @Override
  public String toString() {
    return source.getClass().getName();
  }
}
