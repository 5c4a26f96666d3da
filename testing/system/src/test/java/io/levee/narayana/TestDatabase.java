package io.levee.narayana;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.postgresql.xa.PGXADataSource;

/**
 * A database with the empty table {@code rows_}. It is H2, unless {@code -Dlevee.test.postgresql}
 * gives the JDBC URL of a scratch database whose {@code max_prepared_transactions} is above 0.
 */
final class TestDatabase implements AutoCloseable {

  static final String POSTGRESQL = System.getProperty("levee.test.postgresql");

  private final XADataSource source;
  private final Connection observer;

  TestDatabase() throws SQLException {
    if (POSTGRESQL == null) {
      JdbcDataSource h2 = new JdbcDataSource();
      h2.setURL("jdbc:h2:mem:" + UUID.randomUUID());
      source = h2;
      observer = h2.getConnection();
    } else {
      PGXADataSource postgresql = new PGXADataSource();
      postgresql.setUrl(POSTGRESQL);
      source = postgresql;
      observer = DriverManager.getConnection(POSTGRESQL);
    }
    execute("create table rows_ (n int, id int unique)");
  }

  XADataSource source() {
    return source;
  }

  long rows() throws SQLException {
    return number(observer, "select count(*) from rows_");
  }

  void execute(String command) throws SQLException {
    execute(observer, command);
  }

  static void execute(Connection connection, String command) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(command);
    }
  }

  static long sessionOf(Connection connection) throws SQLException {
    return number(
        connection, POSTGRESQL == null ? "select session_id()" : "select pg_backend_pid()");
  }

  void kill(long session) throws SQLException {
    execute(
        (POSTGRESQL == null ? "select abort_session(%d)" : "select pg_terminate_backend(%d, 5000)")
            .formatted(session));
  }

  /** An insert that runs for many minutes. */
  static String endlessInsert() {
    return POSTGRESQL == null
        ? "insert into rows_ (n) select count(*) from system_range(1, 1e12) where rand() > 2"
        : "insert into rows_ (n) select 1 from pg_sleep(600)";
  }

  private static long number(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(query)) {
      result.next();
      return result.getLong(1);
    }
  }

  @Override
  public void close() throws SQLException {
    try (observer) {
      execute("drop table rows_");
    }
  }
}
