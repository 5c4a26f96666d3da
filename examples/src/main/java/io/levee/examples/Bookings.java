package io.levee.examples;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/**
 * The bookings table. Its primary key is the order's sequence in the queue, so an order cannot be
 * booked twice.
 */
final class Bookings {

  private Bookings() {}

  static void createTable(XADataSource database) throws SQLException {
    XAConnection connection = database.getXAConnection();
    try (Statement statement = connection.getConnection().createStatement()) {
      statement.execute(
          "create table if not exists bookings"
              + " (order_number bigint primary key, description varchar(40) not null)");
    } finally {
      connection.close();
    }
  }

  static void add(Connection sql, long orderNumber, String description) throws SQLException {
    try (PreparedStatement insert = sql.prepareStatement("insert into bookings values (?, ?)")) {
      insert.setLong(1, orderNumber);
      insert.setString(2, description);
      insert.executeUpdate();
    }
  }
}
