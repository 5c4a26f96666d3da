package io.levee.faults.xa;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.h2.jdbcx.JdbcDataSource;

/** The other resource: an H2 database in a file, with a row for each booked order. */
public final class Database {

  /**
   * A row.
   *
   * @param order the number of the order
   * @param bytes the size of the booking's body
   */
  public record Row(long order, int bytes) {}

  private static final String NAME = "database";

  private final JdbcDataSource source = new JdbcDataSource();

  /** The database below {@code directory}; created by the first connection. */
  public Database(Path directory) {
    source.setURL("jdbc:h2:file:" + directory.resolve("h2").toAbsolutePath() + ";WRITE_DELAY=0");
    source.setUser("sa");
  }

  public void create() throws SQLException {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      // Without a key: a row that is there twice is for the judge to find.
      statement.execute("CREATE TABLE booked (number BIGINT, bytes INT)");
    }
  }

  /** A place of work for one thread. */
  public Desk openDesk() throws SQLException {
    return new Desk(source.getXAConnection());
  }

  /** A connection that takes part in distributed transactions. */
  public static final class Desk implements AutoCloseable {

    private final XAConnection connection;
    private final XAResource resource;
    private final PreparedStatement insert;

    private Desk(XAConnection connection) throws SQLException {
      this.connection = connection;
      resource = new AskedResource(NAME, connection.getXAResource());
      insert = connection.getConnection().prepareStatement("INSERT INTO booked VALUES (?, ?)");
    }

    public XAResource resource() {
      return resource;
    }

    public void insert(Row row) throws SQLException {
      insert.setLong(1, row.order());
      insert.setInt(2, row.bytes());
      insert.executeUpdate();
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }

  /** For the coordinator's recovery. */
  public XAResource recoveryResource() throws SQLException {
    return new RecoveryResource(source.getXAConnection().getXAResource());
  }

  /**
   * H2 rolls back the first branch that it is told to after a scan, and for the next ones rolls
   * back its own connection instead, without a word. So it scans before each.
   */
  private static final class RecoveryResource extends AskedResource {

    RecoveryResource(XAResource resource) {
      super(NAME, resource);
    }

    @Override
    public void rollback(Xid xid) throws XAException {
      recover(TMSTARTRSCAN | TMENDRSCAN);
      super.rollback(xid);
    }
  }

  public List<Row> rows() throws SQLException {
    List<Row> rows = new ArrayList<>();
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery("SELECT number, bytes FROM booked")) {
      while (found.next()) {
        rows.add(new Row(found.getLong(1), found.getInt(2)));
      }
    }
    return rows;
  }

  /** The names of the transactions that it has in doubt. */
  public List<String> inDoubt() throws SQLException {
    List<String> names = new ArrayList<>();
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement();
        ResultSet found =
            statement.executeQuery("SELECT transaction_name FROM information_schema.in_doubt")) {
      while (found.next()) {
        names.add(found.getString(1));
      }
    }
    return names;
  }
}
