package io.levee.faults.cluster.exactlyonce.database;

import io.levee.testkit.process.database.MariaDbServer;
import io.levee.testkit.process.database.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.xa.PGXADataSource;

/** The databases that the campaign can run on. */
public enum DatabaseType {
  POSTGRESQL,
  MARIADB,
  H2;

  /** Throws if this database is not installed. */
  public void checkInstalled() throws IOException {
    if (this == POSTGRESQL && !PostgresServer.isInstalled()) {
      throw new IOException("--database postgresql " + PostgresServer.NEEDS_PACKAGE);
    }
    if (this == MARIADB && !MariaDbServer.isInstalled()) {
      throw new IOException("--database mariadb " + MariaDbServer.NEEDS_PACKAGE);
    }
  }

  /** Starts a server with an empty database in {@code directory}. */
  public DatabaseServer start(Path directory) throws IOException, SQLException {
    return switch (this) {
      case POSTGRESQL -> ExternalServer.postgresql(directory);
      case MARIADB -> ExternalServer.mariadb(directory);
      case H2 -> new H2Server(directory);
    };
  }

  /** Returns the driver's data source for a {@link DatabaseServer#url}. */
  public static XADataSource dataSource(String url) throws SQLException {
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
}
