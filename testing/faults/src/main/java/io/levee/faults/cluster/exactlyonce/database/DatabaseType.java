package io.levee.faults.cluster.exactlyonce.database;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.postgresql.xa.PGXADataSource;

/** The databases that the campaign can run on. */
public enum DatabaseType {
  POSTGRESQL,
  H2;

  /** Throws if this database is not installed. */
  public void checkInstalled() throws IOException {
    if (this == POSTGRESQL) {
      PostgresServer.findPrograms();
    }
  }

  /** Starts a server with an empty database in {@code directory}. */
  public DatabaseServer start(Path directory) throws IOException, SQLException {
    return this == POSTGRESQL ? new PostgresServer(directory) : new H2Server(directory);
  }

  /** Returns the driver's data source for a {@link DatabaseServer#url}. */
  public static XADataSource dataSource(String url) {
    if (url.startsWith("jdbc:h2:")) {
      JdbcDataSource source = new JdbcDataSource();
      source.setURL(url);
      source.setUser("sa");
      return source;
    }
    PGXADataSource source = new PGXADataSource();
    source.setUrl(url);
    return source;
  }
}
