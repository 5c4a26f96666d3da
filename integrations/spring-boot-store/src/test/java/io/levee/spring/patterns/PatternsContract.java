package io.levee.spring.patterns;

import static io.levee.spring.patterns.Service.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.transaction.event.TransactionPhase.AFTER_COMMIT;

import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/** The suite, which a subclass runs on its database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class PatternsContract {

  /** A subclass sets this, if its database has a server. */
  AutoCloseable server = () -> {};

  Database database;

  abstract Database createDatabase(Path files) throws IOException;

  @BeforeAll
  void startDatabase(@TempDir Path files) throws IOException {
    database = createDatabase(files);
  }

  @AfterAll
  void stopDatabase() throws Exception {
    server.close();
  }

  @ParameterizedTest(name = "JPA {0}, auto-commit {1}")
  @CsvSource({"false, true", "false, false", "true, true", "true, false"})
  void patternsGiveTheSameResultsWithTheStarter(
      boolean jpa, boolean autoCommit, @TempDir Path directory) {
    String[] properties = {
      jpa ? "spring.autoconfigure.exclude=" : Service.WITHOUT_JPA,
      "spring.datasource.hikari.auto-commit=" + autoCommit
    };
    try (Service plain = Service.plain(database, properties);
        Service starter = Service.withStarter(database, directory, properties)) {
      for (Service service : List.of(plain, starter)) {
        assertThat(service.bean(PlatformTransactionManager.class))
            .isExactlyInstanceOf(jpa ? JpaTransactionManager.class : JdbcTransactionManager.class);
        assertThat(service.bean(DataSource.class)).isExactlyInstanceOf(HikariDataSource.class);
      }

      Transactions tx = starter.bean(Transactions.class);
      enqueuesOnAFullPool(
          starter,
          enqueue ->
              tx.joining(() -> starter.publish(new Transactions.Callback(AFTER_COMMIT, enqueue))));
      enqueuesOnAFullPool(starter, enqueue -> tx.joining(() -> JdbcPatterns.afterCommit(enqueue)));

      pool(starter).setMaximumPoolSize(20); // the time-outs hold eight connections
      new Comparison(plain, starter, jpa).assertSameResults();
    }
  }

  private static HikariDataSource pool(Service service) {
    return (HikariDataSource) service.bean(DataSource.class);
  }

  /** Each request still holds its connection, so none could get a second one. */
  private static void enqueuesOnAFullPool(Service service, Consumer<Runnable> request) {
    int pool = pool(service).getMaximumPoolSize();
    assertThat(pool).isEqualTo(10);
    List<String> payloads = IntStream.range(0, pool).mapToObj(String::valueOf).toList();
    Phaser all = new Phaser(pool);
    Consumer<String> enqueueTogether =
        payload -> {
          all.arriveAndAwaitAdvance();
          service.queues().enqueue(Inbox.QUEUE, payload);
        };

    payloads.stream()
        .map(each -> Service.inThread(() -> request.accept(() -> enqueueTogether.accept(each))))
        .toList()
        .forEach(CompletableFuture::join);

    List<String> received = service.bean(Inbox.class).received;
    soon().untilAsserted(() -> assertThat(received).containsExactlyInAnyOrderElementsOf(payloads));
    received.clear();
  }
}
