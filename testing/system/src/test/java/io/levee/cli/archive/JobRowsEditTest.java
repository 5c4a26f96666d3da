package io.levee.cli.archive;

import static io.levee.Commands.succeed;
import static io.levee.cli.archive.ArchivedStoreCase.line;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.Commands;
import io.levee.cli.Levee.Result;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.spring.store.LeveeStoreAutoConfiguration;
import io.levee.spring.store.QueueListener;
import io.levee.spring.store.QueueTemplate;
import io.levee.store.Destination;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

/**
 * The job rows of a Spring service follow the {@code levee} command, and the undo that it prints.
 */
@Tag("slow")
final class JobRowsEditTest {

  final class Listeners {
    @QueueListener(value = "work", attempts = 1)
    void work(String job) {
      if (failing) {
        throw new IllegalStateException("no stock");
      }
      jdbc.update("insert into done values (?)", job);
    }

    @QueueListener("other")
    void other(String job) {
      jdbc.update("insert into done values (?)", job + " in other");
    }
  }

  @TempDir Path root;
  private Path directory;
  private JdbcTemplate jdbc;
  private AnnotationConfigApplicationContext service;
  private volatile boolean failing = true;

  /** Leaves two dead, two waiting and two delayed jobs. */
  @BeforeEach
  void fillTheStore() {
    directory = root.resolve("levee");
    jdbc = new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:rows;DB_CLOSE_DELAY=-1"));
    jdbc.execute("create table done (job varchar)");
    start();
    listeners().start();
    QueueTemplate queues = service.getBean(QueueTemplate.class);
    Stream.of("dead 1", "dead 2").forEach(job -> queues.enqueue("work", job));
    Destination failed = Destination.deadLetterChannel("failed");
    await().until(() -> store().find(failed).filter(it -> it.messageCount() == 2).isPresent());
    listeners().stop();
    failing = false;
    for (int i = 1; i <= 2; i++) {
      queues.enqueue("work", "waiting " + i);
      queues.enqueueAfter("work", "delayed " + i, Duration.ofDays(1));
    }
  }

  @AfterEach
  void stop() {
    service.close();
    jdbc.execute("drop all objects");
  }

  /** Starts the service without its listeners. */
  private void start() {
    service = new AnnotationConfigApplicationContext();
    Map<String, Object> properties =
        Map.of(
            "levee.directory", directory.toString(),
            "levee.jobs.takeover-after", "200ms",
            "levee.listener.auto-startup", "false");
    service.getEnvironment().getPropertySources().addFirst(new MapPropertySource("t", properties));
    service.registerBean(DataSource.class, jdbc::getDataSource);
    service.registerBean(
        JdbcTransactionManager.class, () -> new JdbcTransactionManager(jdbc.getDataSource()));
    service.registerBean(
        StoreOptions.class,
        () -> StoreOptions.DEFAULT.withDiskReserveBytes(0).withArchive(root.resolve("archive")));
    service.registerBean(Listeners.class, Listeners::new);
    service.register(LeveeStoreAutoConfiguration.class);
    service.refresh();
  }

  private LevelDbMessageStore store() {
    return service.getBean(LevelDbMessageStore.class);
  }

  private Lifecycle listeners() {
    return service.getBean("leveeListeners", Lifecycle.class);
  }

  private Result levee(String verb, Object... options) {
    Stream<Object> first =
        Stream.concat(Stream.of(verb.split(" ")), Stream.of(directory, "--online", "--yes"));
    return succeed(line(first, options));
  }

  private void awaitRows(String... rows) {
    String sql = "select payload, coalesce(channel, queue) from levee_jobs";
    await()
        .untilAsserted(() -> {
          List<String> found =
              jdbc.query(
                  sql, (row, n) -> new String(row.getBytes(1), UTF_8) + ": " + row.getString(2));
          assertThat(found).containsExactlyInAnyOrder(rows);
        });
  }

  private void runAll(String delayedIn, String... done) {
    listeners().start();
    levee("run-now", "queue://" + delayedIn, "--all");
    awaitRows();
    assertThat(jdbc.queryForList("select job from done", String.class))
        .containsExactlyInAnyOrder(done);
  }

  @ParameterizedTest(name = "online: {0}")
  @ValueSource(booleans = {false, true})
  void deleteMoveAndRetry(boolean online) {
    if (!online) {
      service.close();
    }

    levee("delete", "work", "--contains", "waiting 1");
    levee("delete", "work", "--contains", "delayed 1", "--delayed");
    levee("delete", "dlc://failed", "--contains", "dead 1");
    levee("move", "work", "--contains", "waiting 2", "--to", "other");
    levee("move", "work", "--all", "--delayed", "--to", "other");
    levee("dlq retry", "dlc://failed", "--all");

    if (!online) {
      start();
    }
    awaitRows("waiting 2: other", "delayed 2: other", "dead 2: work");
    runAll("other", "waiting 2 in other", "delayed 2 in other", "dead 2");
  }

  @Test
  void theEditOfAStoppedServiceSaysWhenItTakesEffect() {
    assertThat(levee("dlq retry", "--all", "--dry-run").text()).doesNotContain("takes effect");
    service.close();
    String[] notice = {"only when the service starts", "other instances may have", "--online"};

    assertThat(levee("dlq retry", "--all", "--dry-run").text()).contains(notice);
    assertThat(levee("dlq retry", "--all", "--dry-run", "--json").err())
        .singleElement()
        .asString()
        .contains(notice);
    assertThat(levee("dlq retry", "--all").text()).contains("Retried 2 messages").contains(notice);

    start();
    runAll("work", "waiting 1", "waiting 2", "delayed 1", "delayed 2", "dead 1", "dead 2");
  }

  @Test
  void aSelectorChoosesTheDeadLettersOfOneQueue() {
    assertThat(
            levee("dlq retry", "dlc://failed", "--selector", "JMSDestination = 'queue://other'")
                .text())
        .contains("Retried 0 messages");
    assertThat(
            levee("dlq retry", "dlc://failed", "--selector", "JMSDestination = 'queue://work'")
                .text())
        .contains("Retried 2 messages");

    runAll("work", "waiting 1", "waiting 2", "delayed 1", "delayed 2", "dead 1", "dead 2");
  }

  @ParameterizedTest(name = "online: {0}")
  @ValueSource(booleans = {false, true})
  void anUndonePurgeRunsItsJobs(boolean online) throws InterruptedException {
    assertThat(store().awaitArchived(Duration.ofMinutes(1))).isTrue();
    if (!online) {
      service.close();
    }
    List<List<Object[]>> undos =
        Stream.of("work", "dlc://failed")
            .map(source -> Archiving.undoCommands(levee("purge", source), root))
            .toList();
    if (!online) {
      start();
    }
    awaitRows();
    assertThat(store().awaitArchived(Duration.ofMinutes(1))).isTrue();
    service.close();

    undos.forEach(undo -> undo.forEach(Commands::succeed));

    start();
    listeners().start();
    awaitRows("delayed 1: work", "delayed 2: work", "dead 1: failed", "dead 2: failed");
    levee("dlq retry", "dlc://failed", "--all");
    runAll("work", "waiting 1", "waiting 2", "delayed 1", "delayed 2", "dead 1", "dead 2");
  }
}
