package io.levee.spring.store.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.testkit.process.database.MariaDbServer;
import io.levee.testkit.process.database.PostgresServer;
import io.levee.testkit.process.database.SqlServer;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.xa.PGXADataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The recorded store and log, with their database branches prepared by a server's XA driver. */
@Tag("slow")
final class InDoubtOnServersTest extends InDoubtCase {

  /** The last bytes of the UIDs of the two prepared transactions that have a log entry. */
  private static final String DECIDED = "2c\n45";

  @Test
  void postgresql() throws Exception {
    assumeTrue(PostgresServer.isInstalled(), PostgresServer.NEEDS_PACKAGE);
    try (PostgresServer server =
        PostgresServer.create(
            directory.resolve("server"), "max_prepared_transactions=9", "fsync=off")) {
      server.sql("create table events (name varchar(9)); create user shop; create user next");
      server.sql("grant all on events to shop");
      PGXADataSource driver = new PGXADataSource();
      driver.setUrl(server.url("shop"));
      prepareBranches(driver);
      String system = server.sql("select system_identifier from pg_control_system()").strip();

      Recording.relocate(levee, "shop", address(server), "17", "17/1.0", "1");
      assertRefused(database(server.url("shop")), "earlier database and user");
      Recording.relocate(levee, "shop", address(server), system, system + "/1.0", "1");
      assertRefused(
          database(server.url("shop").replace("/postgres?", "/template1?")),
          "prepared in the database postgres");
      assertRefused(database(server.url("next")), "Connect as the user who has prepared");
      server.sql("grant shop to next");
      upgrade(database(server.url("next")));

      assertThat(server.sql("select name from events order by 1").strip()).isEqualTo(DECIDED);
      assertThat(server.sql("select gid from pg_prepared_xacts")).hasLineCount(1);
      assertTheStoreHasItsOutcome();
    }
  }

  @Test
  void mariaDb() throws Exception {
    assumeTrue(MariaDbServer.isInstalled(), MariaDbServer.NEEDS_PACKAGE);
    try (MariaDbServer server = MariaDbServer.create(directory.resolve("server"))) {
      server.sql("create table events (name varchar(9))");
      String url = server.url(SqlServer.ADMIN);
      prepareBranches(new MariaDbDataSource(url));

      Recording.relocate(levee, "shop", "jdbc:mariadb://earlier/levee", "", "earlier", "0");
      assertRefused(database(url), "earlier database and user");
      Recording.relocate(levee, "shop", address(server), "", "earlier", "0");
      server.sql("set global read_only = 1");
      assertRefused(database(url), "Connect to the primary");
      server.sql("set global read_only = 0");
      upgrade(database(url));

      assertThat(server.sql("select name from events order by 1").strip()).isEqualTo(DECIDED);
      assertThat(server.sql("xa recover format = 'SQL'")).hasLineCount(1);
      assertTheStoreHasItsOutcome();
    }
  }

  private static String address(SqlServer server) {
    return server.url("").replaceFirst("\\?.*", "");
  }

  private static DataSource database(String url) {
    return new DriverManagerDataSource(url);
  }

  /** Prepares the recorded branches, and one of another node. */
  private void prepareBranches(XADataSource server) throws SQLException, XAException {
    XAConnection recorded = h2.getXAConnection();
    Xid[] branches = recorded.getXAResource().recover(XAResource.TMSTARTRSCAN);
    recorded.close();
    assertThat(branches).hasSize(4);
    for (Xid branch : branches) {
      prepare(server, branch);
    }
    byte[] global = Arrays.copyOf(branches[0].getGlobalTransactionId(), 40);
    prepare(server, new Foreign(131077, global, branches[0].getBranchQualifier()));
  }

  private static void prepare(XADataSource server, Xid branch) throws SQLException, XAException {
    XAConnection connection = server.getXAConnection();
    try (Statement sql = connection.getConnection().createStatement()) {
      XAResource resource = connection.getXAResource();
      resource.start(branch, XAResource.TMNOFLAGS);
      sql.execute(
          "insert into events values ('%x')".formatted(branch.getGlobalTransactionId()[27]));
      resource.end(branch, XAResource.TMSUCCESS);
      resource.prepare(branch);
    } finally {
      connection.close();
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Foreign(int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier)
      implements Xid {}
}
