package io.levee.faults.xa;

import io.levee.faults.harness.Option;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
import io.levee.faults.history.Item;
import io.levee.testkit.process.Ports;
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
import java.util.Optional;
import javax.sql.XADataSource;
import org.h2.engine.SysProperties;
import org.h2.jdbcx.JdbcDataSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.xa.PGXADataSource;

/**
 * The other resource, with a row for each booked order and one row that jobs share. One thread
 * reads it, outside XA. It is the topology of campaigns whose workload embeds the store.
 */
final class Database implements Topology {

  /** The servers that a campaign can start, privately and on loopback. */
  enum Type {
    POSTGRESQL("SELECT gid FROM pg_prepared_xacts"),
    MARIADB("XA RECOVER FORMAT='SQL'"),
    /** Runs in this process, so that it outlives the workers. */
    H2("SELECT transaction_name FROM information_schema.in_doubt");

    private final String inDoubt;

    Type(String inDoubt) {
      this.inDoubt = inDoubt;
    }
  }

  static final Option TYPE =
      Option.choice(
          "--database",
          "the first two need Debian's postgresql or mariadb-server",
          (Object[]) Type.values());

  /** The table, and the queue of its rows in the history. */
  static final String ROWS = "bookings";

  static final String INSERT = "INSERT INTO bookings VALUES (?)";

  /** The shared row then stays locked until the transaction ends. */
  static final String UPDATE_SHARED = "UPDATE shared SET updates = updates + 1 WHERE id = 1";

  private static final String LOOPBACK = "127.0.0.1";
  private static final String H2_FILE = "jdbc:h2:file:";
  private static final int MARIADB_NO_SUCH_SESSION = 1094;

  private final Type type;
  private final String url;
  private final Optional<SqlServer> server;
  private final Runnable stop;
  private Connection connection;

  private Database(Type type, String url, Optional<SqlServer> server, Runnable stop) {
    this.type = type;
    this.url = url;
    this.server = server;
    this.stop = stop;
  }

  /** Returns an H2 database in a file, which a child process can open while no query runs. */
  static Database inFile(Run run) {
    String url = H2_FILE + run.directory().resolve("h2") + ";WRITE_DELAY=0;USER=sa";
    return new Database(Type.H2, url, Optional.empty(), () -> {});
  }

  static void requireInstalled(Options options) throws IOException {
    Type type = options.choice(TYPE, Type.class);
    if (type == Type.POSTGRESQL && !PostgresServer.isInstalled()) {
      throw new IOException("--database postgresql " + PostgresServer.NEEDS_PACKAGE);
    }
    if (type == Type.MARIADB && !MariaDbServer.isInstalled()) {
      throw new IOException("--database mariadb " + MariaDbServer.NEEDS_PACKAGE);
    }
  }

  /** Starts the server that the options name. */
  static Database start(Run run) throws IOException, SQLException {
    return start(run, run.options().choice(TYPE, Type.class));
  }

  static Database start(Run run, Type type) throws IOException, SQLException {
    Path directory = run.directory().resolve("database");
    if (type == Type.H2) {
      return startH2(directory);
    }
    SqlServer server =
        type == Type.POSTGRESQL
            ? PostgresServer.create(directory, "max_prepared_transactions=1000")
            : MariaDbServer.create(directory);
    return new Database(type, server.url(SqlServer.ADMIN), Optional.of(server), server::close);
  }

  private static Database startH2(Path directory) throws IOException, SQLException {
    System.setProperty("h2.bindAddress", LOOPBACK);
    if (!LOOPBACK.equals(SysProperties.BIND_ADDRESS)) {
      throw new IOException(
          "H2 would listen on all addresses. Start the JVM with -Dh2.bindAddress=" + LOOPBACK);
    }
    String port = Integer.toString(Ports.free());
    org.h2.tools.Server h2 =
        org.h2.tools.Server.createTcpServer(
                "-tcpPort", port, "-baseDir", directory.toString(), "-ifNotExists")
            .start();
    String url = "jdbc:h2:tcp://%s:%s/shop;USER=sa".formatted(LOOPBACK, port);
    return new Database(Type.H2, url, Optional.empty(), h2::stop);
  }

  /** Returns the driver's data source for a {@link #url}. */
  static XADataSource dataSource(String url) throws SQLException {
    if (url.startsWith("jdbc:h2:")) {
      JdbcDataSource source = new JdbcDataSource();
      source.setURL(url);
      source.setUser("sa");
      return source;
    }
    if (url.startsWith("jdbc:mariadb:")) {
      return new MariaDbDataSource(url);
    }
    PGXADataSource source = new PGXADataSource();
    source.setUrl(url);
    return source;
  }

  /** Returns the query for the server's number of the session that runs it. */
  static String sessionQuery(String url) {
    return url.startsWith("jdbc:mariadb:") ? "SELECT CONNECTION_ID()" : "SELECT pg_backend_pid()";
  }

  /** Runs a statement, and returns the last column of its result, if it has one. */
  static List<String> execute(Connection connection, String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        ResultSet found = statement.getResultSet();
        while (found.next()) {
          values.add(found.getString(found.getMetaData().getColumnCount()));
        }
      }
    }
    return values;
  }

  List<String> execute(String sql) throws SQLException {
    if (connection == null) {
      connection = DriverManager.getConnection(url);
    }
    List<String> values = execute(connection, sql);
    if (url.startsWith(H2_FILE)) {
      disconnect();
    }
    return values;
  }

  private void disconnect() throws SQLException {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }

  /** The bookings have no key, which would hide an order that is booked twice. */
  void createTables() throws SQLException {
    execute("CREATE TABLE bookings (item VARCHAR(200))");
    execute("CREATE TABLE shared (id INT PRIMARY KEY, updates BIGINT)");
    execute("INSERT INTO shared VALUES (1, 0)");
  }

  /** Returns the administrator's JDBC URL. */
  String url() {
    return url;
  }

  /** Returns the server's process. H2 has none. */
  Optional<SqlServer> server() {
    return server;
  }

  /** Starts the server's process after it was stopped. */
  void restart() throws IOException, SQLException {
    server.orElseThrow().start();
    disconnect();
  }

  List<Item> rows() throws SQLException {
    return execute("SELECT item FROM bookings").stream().map(Item::parse).toList();
  }

  long sharedUpdates() throws SQLException {
    return Long.parseLong(execute("SELECT updates FROM shared").get(0));
  }

  /** Returns whether a transaction or a prepared branch holds the shared row. */
  boolean isSharedRowLocked() throws SQLException {
    return execute("SELECT id FROM shared FOR UPDATE SKIP LOCKED").isEmpty();
  }

  /** Returns the names of the prepared branches. */
  List<String> prepared() throws SQLException {
    return execute(type.inDoubt);
  }

  List<String> sessionsOf(String user) throws SQLException {
    return execute(
        type == Type.POSTGRESQL
            ? "SELECT pid FROM pg_stat_activity WHERE usename = '" + user + "'"
            : "SELECT id FROM information_schema.processlist WHERE user = '" + user + "'");
  }

  /** Makes the server close these sessions, unless they have ended. */
  void end(List<String> sessions) throws SQLException {
    for (String session : sessions) {
      try {
        execute(
            type == Type.POSTGRESQL
                ? "SELECT pg_terminate_backend(" + session + ")"
                : "KILL CONNECTION " + session);
      } catch (SQLException e) {
        if (e.getErrorCode() != MARIADB_NO_SUCH_SESSION) {
          throw e;
        }
      }
    }
  }

  /** Stops the server. Its files stay. */
  @Override
  public void close() throws IOException {
    try {
      disconnect();
    } catch (SQLException e) {
      throw new IOException("Cannot close the connection to " + url, e);
    } finally {
      stop.run();
    }
  }
}
