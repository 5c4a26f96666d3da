package io.levee.faults.cluster.exactlyonce.database;

import io.levee.testkit.process.database.MariaDbServer;
import io.levee.testkit.process.database.PostgresServer;
import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** PostgreSQL or MariaDB, in a process that the campaign can stop and whose sessions it can end. */
public final class ExternalServer implements DatabaseServer {

  private record Dialect(String inDoubt, String sessionsOfUser, String endSession) {}

  private static final Dialect POSTGRESQL =
      new Dialect(
          "SELECT gid FROM pg_prepared_xacts",
          "SELECT pid FROM pg_stat_activity WHERE usename = '%s'",
          "SELECT pg_terminate_backend(%d)");
  private static final Dialect MARIADB =
      new Dialect(
          "XA RECOVER FORMAT='SQL'",
          "SELECT id FROM information_schema.processlist WHERE user = '%s'",
          "KILL CONNECTION %d");
  private static final int MARIADB_NO_SUCH_SESSION = 1094;

  private final SqlServer process;
  private final Dialect dialect;

  private ExternalServer(SqlServer process, Dialect dialect) {
    this.process = process;
    this.dialect = dialect;
  }

  static ExternalServer postgresql(Path directory) throws IOException {
    return new ExternalServer(
        PostgresServer.create(directory, "max_prepared_transactions=1000"), POSTGRESQL);
  }

  static ExternalServer mariadb(Path directory) throws IOException {
    return new ExternalServer(MariaDbServer.create(directory), MARIADB);
  }

  /** Returns the server, for its restarts and its users. */
  public SqlServer process() {
    return process;
  }

  @Override
  public String url() {
    return process.url(SqlServer.ADMIN);
  }

  @Override
  public String inDoubtQuery() {
    return dialect.inDoubt();
  }

  /** Returns the server's number for the session of {@code connection}. */
  public static long sessionOf(Connection connection) throws SQLException {
    boolean postgresql = connection.getMetaData().getDatabaseProductName().equals("PostgreSQL");
    return numbers(connection, postgresql ? "SELECT pg_backend_pid()" : "SELECT CONNECTION_ID()")
        .get(0);
  }

  /** Returns the open sessions of a user. */
  public List<Long> sessionsOf(String user) throws SQLException {
    try (Connection admin = DriverManager.getConnection(url())) {
      return numbers(admin, dialect.sessionsOfUser().formatted(user));
    }
  }

  /** Makes the server close these sessions, unless they have ended. */
  public void end(List<Long> sessions) throws SQLException {
    try (Connection admin = DriverManager.getConnection(url());
        Statement statement = admin.createStatement()) {
      for (long session : sessions) {
        try {
          statement.execute(dialect.endSession().formatted(session));
        } catch (SQLException e) {
          if (e.getErrorCode() != MARIADB_NO_SUCH_SESSION) {
            throw e;
          }
        }
      }
    }
  }

  private static List<Long> numbers(Connection connection, String query) throws SQLException {
    List<Long> numbers = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery(query)) {
      while (found.next()) {
        numbers.add(found.getLong(1));
      }
    }
    return numbers;
  }

  @Override
  public void close() {
    process.close();
  }
}
