package io.levee.spring.patterns;

import static io.levee.spring.patterns.Service.WITHOUT_JPA;
import static io.levee.spring.patterns.Service.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.testkit.process.database.PostgresServer;
import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/** The server has no prepared transactions, as by default. */
@Tag("slow")
public final class PostgresPatternsTest extends PatternsContract {

  @Override
  Database createDatabase(Path files) throws IOException {
    assumeTrue(PostgresServer.isInstalled(), PostgresServer.NEEDS_PACKAGE);
    PostgresServer postgres = PostgresServer.create(files.resolve("postgresql"), "fsync=off");
    server = postgres;
    Database created =
        new Database(postgres.url(SqlServer.ADMIN), "select pg_sleep(600)").withTables();
    postgres.sql(
        """
        create function refuse() returns trigger language plpgsql
          as $$ begin raise 'the entries do not balance' using errcode = 'BL001'; end $$;
        create constraint trigger balanced after insert on entry initially deferred
          for each row when (new.id %% 100 = %d) execute function refuse()
        """
            .formatted(JdbcPatterns.REFUSED_ROW));
    return created;
  }

  @Test
  void closingDoesNotWaitForARequestsTransaction(@TempDir Path directory) {
    JdbcTemplate outside = database.outside();
    String sleepers = "select pid from pg_stat_activity where wait_event = 'PgSleep'";
    CompletableFuture<Void> request;
    try (Service service = Service.withStarter(database, directory, WITHOUT_JPA)) {
      Runnable work =
          () -> {
            service.queues().enqueue(Inbox.QUEUE, "uncommitted");
            service.jdbc.execute("select pg_sleep(86400)");
          };
      request = Service.inThread(() -> service.bean(Transactions.class).joining(work));
      soon().until(() -> !outside.queryForList(sleepers).isEmpty());
    }
    soon().until(request::isCompletedExceptionally);

    // The server has not noticed yet that its client is gone.
    try (Service service = Service.withStarter(database, directory, WITHOUT_JPA)) {
      service.queues().enqueue(Inbox.QUEUE, "next");
      soon().until(() -> service.isDrained(Inbox.QUEUE));
      assertThat(service.bean(Inbox.class).received).containsExactly("next");
    }
  }

  /** Cloud SQL's connector is such a factory, and reads its instance from the URL. */
  @Test
  void aSocketFactoryGetsItsParameterFromTheUrl(@TempDir Path directory) {
    String url =
        "spring.datasource.url=%s&socketFactory=%s&instance=shop-1"
            .formatted(database.url(), Sockets.class.getName());
    try (Service service = Service.withStarter(database, directory, WITHOUT_JPA, url)) {
      service.queues().enqueue(Inbox.QUEUE, "job");
      soon().until(() -> service.bean(Inbox.class).received.contains("job"));
    }

    assertThat(Sockets.INSTANCES).containsOnly("shop-1");
  }

  /** The driver uses only unconnected sockets. */
  public static final class Sockets extends SocketFactory {
    static final List<String> INSTANCES = new CopyOnWriteArrayList<>();

    public Sockets(Properties parameters) {
      INSTANCES.add(parameters.getProperty("instance"));
    }

    @Override
    public Socket createSocket() {
      return new Socket();
    }

    @Override
    public Socket createSocket(String host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
      throw new UnsupportedOperationException();
    }
  }
}
