package io.levee.spring.rows;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.spring.rows.Databases.Product;
import io.levee.testkit.process.database.MariaDbServer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("series")
final class MariaDbRowsTest {

  private static Databases server;

  @BeforeAll
  static void startServer(@TempDir Path files) throws IOException {
    assumeTrue(MariaDbServer.isInstalled(), MariaDbServer.NEEDS_PACKAGE);
    server =
        new Databases(
            Product.MARIADB,
            MariaDbServer.create(files.resolve("server"), "innodb_flush_log_at_trx_commit=2"));
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.server().close();
    }
  }

  @Nested
  final class Takeover extends TakeoverContract {
    Takeover() {
      super(server);
    }
  }

  @Nested
  final class Claim extends ClaimContract {
    Claim() {
      super(server);
    }
  }

  @Nested
  final class Routing extends RoutingContract {
    Routing() {
      super(server);
    }
  }

  @Nested
  final class Transaction extends TransactionContract {
    Transaction() {
      super(server);
    }
  }

  @Nested
  final class Key extends KeyContract {
    Key() {
      super(server);
    }
  }

  @Nested
  final class Table extends TableContract {
    Table() {
      super(server);
    }
  }

  @Nested
  final class Server extends ServerContract {
    Server() {
      super(server);
    }
  }
}
