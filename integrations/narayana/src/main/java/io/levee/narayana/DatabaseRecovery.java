package io.levee.narayana;

import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import io.levee.dtx.narayana.NamedResource;
import io.levee.narayana.jdbc.SecondPhase;
import java.lang.System.Logger.Level;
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

  private static final System.Logger log = System.getLogger(DatabaseRecovery.class.getName());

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
      discardBrokenConnection();
      connection = database.getXAConnection();
    }
    return new XAResource[] {
      new RecoveryResource(name, connection.getXAResource(), new SecondPhase(database))
    };
  }

  private void discardBrokenConnection() {
    try {
      close();
    } catch (SQLException e) {
      log.log(Level.DEBUG, () -> "Cannot close the broken recovery connection to " + name, e);
    }
  }

  /** Its connection can break between the scan that finds a branch and the call that ends it. */
  private static final class RecoveryResource extends NamedResource {

    private final SecondPhase secondPhase;

    RecoveryResource(String name, XAResource resource, SecondPhase secondPhase) {
      super(name, resource);
      this.secondPhase = secondPhase;
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
      try {
        super.commit(xid, onePhase);
      } catch (XAException e) {
        throw secondPhase.classify(this, xid, e);
      }
    }

    /**
     * Scans first, because H2 2.4.240 rolls back only the first branch after a scan. For later ones
     * it silently rolls back its own connection instead.
     */
    @Override
    public void rollback(Xid xid) throws XAException {
      try {
        recover(TMSTARTRSCAN | TMENDRSCAN);
        super.rollback(xid);
      } catch (XAException e) {
        throw secondPhase.classify(this, xid, e);
      }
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
