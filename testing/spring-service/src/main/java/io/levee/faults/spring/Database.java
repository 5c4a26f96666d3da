package io.levee.faults.spring;

import io.levee.testkit.process.database.MariaDbServer;
import io.levee.testkit.process.database.PostgresServer;
import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** What differs between the servers. Both keep their stock limit of connections. */
enum Database {
  POSTGRESQL(
      "select concat(pid, ':', client_port) from pg_stat_activity where usename = 'shop'",
      "select gid from pg_prepared_xacts"),
  MARIADB(
      "select concat(id, ':', host) from information_schema.processlist where user = 'shop'",
      "xa recover format = 'SQL'");

  /** The example's user name and password. */
  static final String USER = "shop";

  final String sessionsQuery;
  final String preparedQuery;

  Database(String sessionsQuery, String preparedQuery) {
    this.sessionsQuery = sessionsQuery;
    this.preparedQuery = preparedQuery;
  }

  Optional<String> missingPackage() {
    if (this == POSTGRESQL) {
      return PostgresServer.isInstalled()
          ? Optional.empty()
          : Optional.of(PostgresServer.NEEDS_PACKAGE);
    }
    return MariaDbServer.isInstalled()
        ? Optional.empty()
        : Optional.of(MariaDbServer.NEEDS_PACKAGE);
  }

  SqlServer create(Path directory) throws IOException {
    SqlServer server =
        this == POSTGRESQL
            ? PostgresServer.create(directory, "max_prepared_transactions=100")
            : MariaDbServer.create(directory);
    server.createUser(USER, USER);
    if (this == POSTGRESQL) {
      server.sql("grant create on schema public to " + USER);
    }
    return server;
  }
}
