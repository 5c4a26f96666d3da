package io.levee.spring.patterns;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.testkit.process.database.MariaDbServer;
import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class MariaDbPatternsTest extends PatternsContract {

  @Override
  Database createDatabase(Path files) throws IOException {
    assumeTrue(MariaDbServer.isInstalled(), MariaDbServer.NEEDS_PACKAGE);
    MariaDbServer mariaDb =
        MariaDbServer.create(files.resolve("mariadb"), "innodb_flush_log_at_trx_commit=0");
    server = mariaDb;
    return new Database(mariaDb.url(SqlServer.ADMIN), "select sleep(600)")
        .afterItsFirstSeconds()
        .withTables();
  }
}
