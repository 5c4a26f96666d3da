package io.levee.faults.spring;

import io.levee.testkit.process.database.MariaDbServer;
import io.levee.testkit.process.database.PostgresServer;
import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The servers that the example runs on. */
enum Database {
  POSTGRESQL,
  MARIADB;

  /** The example's user name and password. */
  static final String USER = "shop";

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

  SqlServer create(Path directory, String... settings) throws IOException {
    SqlServer server =
        this == POSTGRESQL
            ? PostgresServer.create(directory, settings)
            : MariaDbServer.create(directory, settings);
    server.createUser(USER, USER);
    if (this == POSTGRESQL) {
      server.sql("grant create on schema public to " + USER);
    }
    return server;
  }

  /** Returns a table with the numbers from 1 to {@code last} in the column {@code seq}. */
  String series(int last) {
    return (this == POSTGRESQL ? "generate_series(1, %d) seq" : "seq_1_to_%d").formatted(last);
  }
}
