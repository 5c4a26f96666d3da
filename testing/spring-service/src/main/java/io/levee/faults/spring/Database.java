package io.levee.faults.spring;

import io.levee.faults.harness.Option;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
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

/**
 * The example's database server. It keeps an administrator's connection, for queries that are too
 * frequent to start a client for each.
 */
final class Database implements Topology {
  static final Option TYPE =
      Option.choice(
          "--database", "needs Debian's postgresql or mariadb-server", "postgresql", "mariadb");

  /** The example's user name and password. */
  static final String USER = "shop";

  final boolean postgres;
  final Path directory;
  final SqlServer server;
  private Connection connection; // null while the server is down

  Database(Run run, String... settings) throws IOException {
    postgres = isPostgres(run.options());
    directory = run.directory().resolve("database");
    server =
        postgres
            ? PostgresServer.create(directory, settings)
            : MariaDbServer.create(directory, settings);
  }

  static boolean isPostgres(Options options) {
    return options.text(TYPE).equals("postgresql");
  }

  static void requireInstalled(Options options) throws IOException {
    if (isPostgres(options) && !PostgresServer.isInstalled()) {
      throw new IOException("--database postgresql " + PostgresServer.NEEDS_PACKAGE);
    }
    if (!isPostgres(options) && !MariaDbServer.isInstalled()) {
      throw new IOException("--database mariadb " + MariaDbServer.NEEDS_PACKAGE);
    }
  }

  @Override
  public void start() throws IOException, SQLException {
    server.createUser(USER, USER);
    if (postgres) {
      server.sql("grant create on schema public to " + USER);
    }
    resume();
  }

  /** Ends the server. Queries wait for {@link #resume}. */
  synchronized void stop(boolean crash) throws IOException, SQLException {
    connection.close();
    connection = null;
    if (crash) {
      server.crash();
    } else {
      server.stop();
    }
  }

  /** Returns false if the server was up already. */
  synchronized boolean resume() throws IOException, SQLException {
    if (connection != null) {
      return false;
    }
    server.start();
    connection = DriverManager.getConnection(server.url(SqlServer.ADMIN));
    notifyAll();
    return true;
  }

  /** Returns the first column of each row. */
  synchronized List<Long> numbers(String sql) throws SQLException, InterruptedException {
    while (connection == null) {
      wait();
    }
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      List<Long> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getLong(1));
      }
      return values;
    }
  }

  long count(String from) throws SQLException, InterruptedException {
    return numbers("select count(*) from " + from).getFirst();
  }

  /** Returns a table with the numbers from 1 to {@code last} in the column {@code seq}. */
  String series(int last) {
    return (postgres ? "generate_series(1, %d) seq" : "seq_1_to_%d").formatted(last);
  }

  /** The end of the server also ends the connection. */
  @Override
  public void close() {
    server.close();
  }
}
