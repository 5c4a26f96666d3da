package io.levee.narayana.jdbc;

import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Limits how long a connection waits for a reply. Nothing else ends a read from a hung socket in
 * every driver: MariaDB's {@code abort} waits for that read.
 */
final class NetworkTimeout {

  /** For calls that are quick, and that recovery or a retry can repeat. */
  static final int SHORT_SECONDS = 10;

  private static final System.Logger log = System.getLogger(NetworkTimeout.class.getName());

  private final Connection connection;
  private final int configuredMillis; // 0 for none; negative if the driver has no such timeout

  NetworkTimeout(Connection connection) {
    this.connection = connection;
    this.configuredMillis = configured(connection);
  }

  private static int configured(Connection connection) {
    try {
      return connection.getNetworkTimeout();
    } catch (SQLException | AbstractMethodError e) {
      log.log(Level.DEBUG, "The driver has no network timeout", e);
      return -1;
    }
  }

  /** Sets the limit, unless the data source has a lower one. 0 leaves only that of the source. */
  void set(long seconds) {
    if (configuredMillis < 0) {
      return;
    }
    int millis = seconds > Integer.MAX_VALUE / 1_000 ? 0 : (int) seconds * 1_000;
    if (millis == 0 || (configuredMillis > 0 && configuredMillis < millis)) {
      millis = configuredMillis;
    }
    try {
      connection.setNetworkTimeout(Runnable::run, millis);
    } catch (SQLException e) {
      log.log(Level.DEBUG, "Cannot set a network timeout; the connection may be closed", e);
    }
  }
}
