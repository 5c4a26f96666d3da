package io.levee.faults.cluster.exactlyonce.database;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** The table of bookings and the row that jobs share, read outside XA. Used by one thread. */
public final class Bookings implements AutoCloseable {

  private final DatabaseServer server;
  private Connection connection;

  /**
   * Creates the tables. The bookings have no key, which would hide an order that is booked twice.
   */
  public Bookings(DatabaseServer server) throws SQLException {
    this.server = server;
    connection = DriverManager.getConnection(server.url());
    try (Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE bookings (order_number BIGINT, written_by VARCHAR(100))");
      statement.execute("CREATE TABLE shared (id INT PRIMARY KEY, updates BIGINT)");
      statement.execute("INSERT INTO shared VALUES (1, 0)");
    }
  }

  /** Returns a statement that inserts {@code booking} when it is executed. */
  public static PreparedStatement prepareInsert(Connection connection, Booking booking)
      throws SQLException {
    PreparedStatement insert = connection.prepareStatement("INSERT INTO bookings VALUES (?, ?)");
    insert.setLong(1, booking.order());
    insert.setString(2, booking.transaction());
    return insert;
  }

  /** Adds one to the shared row, which stays locked until the transaction ends. */
  public static void updateSharedRow(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("UPDATE shared SET updates = updates + 1 WHERE id = 1");
    }
  }

  /** Replaces the connection after a restart of the server. */
  public void reconnect() throws SQLException {
    connection.close();
    connection = DriverManager.getConnection(server.url());
  }

  /** Returns the number of committed rows. */
  public long count() throws SQLException {
    return number("SELECT COUNT(*) FROM bookings");
  }

  /** Returns the number of committed updates of the shared row. */
  public long sharedCount() throws SQLException {
    return number("SELECT updates FROM shared");
  }

  /** Returns whether a transaction or a prepared branch holds the shared row. */
  public boolean isSharedRowLocked() throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet free = statement.executeQuery("SELECT id FROM shared FOR UPDATE SKIP LOCKED")) {
      return !free.next();
    }
  }

  private long number(String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery(query)) {
      found.next();
      return found.getLong(1);
    }
  }

  /** Returns the committed rows. */
  public List<Booking> rows() throws SQLException {
    List<Booking> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery("SELECT order_number, written_by FROM bookings")) {
      while (found.next()) {
        rows.add(new Booking(found.getLong(1), found.getString(2)));
      }
    }
    return rows;
  }

  /** Returns the names of the prepared branches. */
  public List<String> inDoubt() throws SQLException {
    List<String> names = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery(server.inDoubtQuery())) {
      while (found.next()) {
        names.add(found.getString(found.getMetaData().getColumnCount()));
      }
    }
    return names;
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
