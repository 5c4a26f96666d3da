package io.levee.perf.peer;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import javax.sql.ConnectionPoolDataSource;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.jdbc.JDBCAdapter;
import org.apache.activemq.store.jdbc.JDBCPersistenceAdapter;
import org.apache.activemq.store.jdbc.adapter.H2JDBCAdapter;
import org.apache.activemq.store.jdbc.adapter.PostgresqlJDBCAdapter;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.postgresql.ds.PGConnectionPoolDataSource;

/** ActiveMQ's JDBC store, with a large connection pool. */
final class Databases {

  private static final int MOST_CONNECTIONS = 100;

  private Databases() {}

  /** H2 in this process. It does not sync, so a power cut loses confirmed messages. */
  static PersistenceAdapter h2(Path directory) {
    JdbcDataSource source = new JdbcDataSource();
    source.setURL("jdbc:h2:file:" + directory.resolve("h2").toAbsolutePath());
    return store(source, new H2JDBCAdapter());
  }

  /**
   * An external server. The tables are in a schema named after the directory. A new directory
   * recreates the schema, and the end of a run does not drop it.
   */
  static PersistenceAdapter postgresql(Path directory) throws SQLException {
    String place = directory.getFileName().toString().replaceAll("[^A-Za-z0-9]", "_");
    String schema = "levee_perf_" + place.toLowerCase(Locale.ROOT);
    PGConnectionPoolDataSource source = new PGConnectionPoolDataSource();
    source.setUrl(System.getProperty(Participation.POSTGRESQL));
    if (!Files.exists(directory)) {
      try (Connection connection = source.getConnection();
          Statement statement = connection.createStatement()) {
        statement.execute("DROP SCHEMA IF EXISTS " + schema + " CASCADE");
        statement.execute("CREATE SCHEMA " + schema);
      }
    }
    source.setCurrentSchema(schema);
    return store(source, new PostgresqlJDBCAdapter());
  }

  private static PersistenceAdapter store(ConnectionPoolDataSource source, JDBCAdapter dialect) {
    JdbcConnectionPool pool = JdbcConnectionPool.create(source);
    pool.setMaxConnections(MOST_CONNECTIONS);
    JDBCPersistenceAdapter store = new JDBCPersistenceAdapter();
    store.setDataSource(pool);
    store.setAdapter(dialect);
    return store;
  }
}
