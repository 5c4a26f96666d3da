package io.levee.narayana;

import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import io.levee.dtx.narayana.NamedResource;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Lets Narayana find a database's in-doubt branches. It uses its own connection, which is reused
 * between scans and replaced if it breaks.
 */
final class DatabaseRecovery implements XAResourceRecoveryHelper, AutoCloseable {

  private final String name;
  private final XADataSource database;
  private XAConnection connection; // null before the first scan; guarded by this

  /** {@code name} must be the name under which the database is enlisted. */
  DatabaseRecovery(String name, XADataSource database) {
    this.name = name;
    this.database = database;
  }

  @Override
  public boolean initialise(String parameter) {
    return true;
  }

  @Override
  public synchronized XAResource[] getXAResources() throws SQLException {
    if (connection == null || !works(connection)) {
      close();
      connection = database.getXAConnection();
    }
    return new XAResource[] {new RescanningResource(name, connection.getXAResource())};
  }

  /**
   * Works around H2 2.4.240, which rolls back only the first branch after a recovery scan. For
   * later ones it silently rolls back its own connection instead, so this class scans before every
   * rollback. Other databases only answer one more query.
   */
  private static final class RescanningResource extends NamedResource {

    RescanningResource(String name, XAResource resource) {
      super(name, resource);
    }

    @Override
    public void rollback(Xid xid) throws XAException {
      recover(TMSTARTRSCAN | TMENDRSCAN);
      super.rollback(xid);
    }
  }

  private static boolean works(XAConnection connection) {
    try (Connection sql = connection.getConnection()) {
      return sql.isValid(5);
    } catch (SQLException e) {
      return false;
    }
  }

  @Override
  public synchronized void close() throws SQLException {
    if (connection != null) {
      XAConnection last = connection;
      connection = null;
      last.close();
    }
  }
}
