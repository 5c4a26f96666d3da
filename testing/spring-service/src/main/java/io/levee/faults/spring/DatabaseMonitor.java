package io.levee.faults.spring;

import io.levee.testkit.process.database.SqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The administrator's connection, which also samples the sessions of the service. */
final class DatabaseMonitor implements AutoCloseable {

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Database database;
  private final SqlServer server;
  private final Future<?> sampling;
  private Connection connection; // null during a restart
  private Set<String> orphans = Set.of();
  private Set<String> previous = Set.of();
  private long peak;

  DatabaseMonitor(Database database, SqlServer server) {
    this.database = database;
    this.server = server;
    sampling = timer.scheduleWithFixedDelay(this::sample, 0, 100, TimeUnit.MILLISECONDS);
  }

  synchronized void connect() throws SQLException {
    if (connection == null) {
      connection = DriverManager.getConnection(server.url(SqlServer.ADMIN));
    }
  }

  synchronized void disconnect() throws SQLException {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }

  /** Returns the last column of each row. */
  synchronized List<String> query(String sql) {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      List<String> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getString(rows.getMetaData().getColumnCount()));
      }
      return values;
    } catch (SQLException e) {
      throw new IllegalStateException("Cannot run " + sql, e);
    }
  }

  long count(String table) {
    return Long.parseLong(query("select count(*) from " + table).get(0));
  }

  List<String> preparedBranches() {
    return query(database.preparedQuery);
  }

  /** The session of a killed process stays for as long as it waits for a lock. */
  synchronized void ignoreCurrentSessions() {
    orphans = Set.copyOf(query(database.sessionsQuery));
  }

  /** Counts a session from its second sample, because the server ends a closed one with a delay. */
  private synchronized void sample() {
    if (connection != null) {
      Set<String> sessions = new HashSet<>(query(database.sessionsQuery));
      sessions.removeAll(orphans);
      peak = Math.max(peak, sessions.stream().filter(previous::contains).count());
      previous = sessions;
    }
  }

  synchronized long peakSessions() throws InterruptedException, ExecutionException {
    if (sampling.isDone()) {
      sampling.get(); // throws what has ended it
    }
    return peak;
  }

  @Override
  public void close() throws SQLException {
    timer.shutdown();
    disconnect();
  }
}
