package io.levee.spring.rows;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.spring.rows.Databases.Product;
import io.levee.testkit.process.database.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class PostgresRowsTest {

  private static Databases server;

  @RegisterExtension
  static final TestInstancePostProcessor ON_SERVER = RowsCase.using(() -> server);

  @BeforeAll
  static void startServer(@TempDir Path files) throws IOException {
    assumeTrue(PostgresServer.isInstalled(), PostgresServer.NEEDS_PACKAGE);
    server =
        new Databases(
            Product.POSTGRESQL, PostgresServer.create(files.resolve("server"), "fsync=off"));
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.server().close();
    }
  }

  @Nested
  final class Takeover extends TakeoverContract {}

  @Nested
  final class Routing extends RoutingContract {}

  @Nested
  final class Transaction extends TransactionContract {}

  @Nested
  final class Key extends KeyContract {}

  @Nested
  final class Table extends TableContract {}

  @Nested
  final class Server extends ServerContract {}
}
