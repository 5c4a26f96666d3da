package io.levee.faults.spring;

import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** The administrator's connection, for queries that are too frequent to start a client for each. */
final class AdminSession implements AutoCloseable {

  /** Stops and starts the server. */
  interface Restart {
    void run() throws IOException, InterruptedException;
  }

  private final SqlServer server;
  private Connection connection;

  AdminSession(SqlServer server) throws SQLException {
    this.server = server;
    connection = connect();
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(server.url(SqlServer.ADMIN));
  }

  /** Queries of other threads wait meanwhile. */
  synchronized void reconnectAfter(Restart restart) throws Exception {
    connection.close();
    restart.run();
    connection = connect();
  }

  /** Returns the first column of each row. */
  synchronized List<Long> numbers(String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      List<Long> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getLong(1));
      }
      return values;
    }
  }

  long count(String from) throws SQLException {
    return numbers("select count(*) from " + from).get(0);
  }

  @Override
  public synchronized void close() throws SQLException {
    connection.close();
  }
}
