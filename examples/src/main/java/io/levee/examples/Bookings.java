package io.levee.examples;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;

/**
 * The bookings table. Its primary key is the order's sequence in the queue, so an order cannot be
 * booked twice.
 *
 * <p>The connection stays open until {@link #close}: closing it before the commit would roll the
 * work back.
 */
final class Bookings implements AutoCloseable {

  private final XAConnection connection;
  private final Connection sql;

  Bookings(XADataSource database) throws SQLException {
    connection = database.getXAConnection();
    sql = connection.getConnection();
    try (Statement statement = sql.createStatement()) {
      statement.execute(
          "create table if not exists bookings"
              + " (order_number bigint primary key, description varchar(40) not null)");
    }
  }

  /** The resource to enlist with the transaction manager. */
  XAResource resource() throws SQLException {
    return connection.getXAResource();
  }

  void add(long orderNumber, String description) throws SQLException {
    try (PreparedStatement insert = sql.prepareStatement("insert into bookings values (?, ?)")) {
      insert.setLong(1, orderNumber);
      insert.setString(2, description);
      insert.executeUpdate();
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
