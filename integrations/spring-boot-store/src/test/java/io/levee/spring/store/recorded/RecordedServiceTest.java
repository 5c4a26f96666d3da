package io.levee.spring.store.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.spring.store.LeveeStoreAutoConfiguration;
import io.levee.spring.store.QueueListener;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/** Starts a service on what {@link ServiceRecorder} has left with an earlier release. */
@Tag("slow")
final class RecordedServiceTest {
  private static final List<String> JOBS_THAT_ARE_DUE =
      List.of("waiting text", "waiting bytes", "order 17", "delayed tomorrow", "retried retry");

  @TempDir Path directory;

  record Order(int id) {}

  /** Writes a row for each job, and exits when none is due. */
  @ImportAutoConfiguration({
    DataSourceAutoConfiguration.class,
    DataSourceTransactionManagerAutoConfiguration.class,
    JdbcTemplateAutoConfiguration.class,
    LeveeStoreAutoConfiguration.class
  })
  static class Service {
    private final JdbcTemplate database;

    Service(JdbcTemplate database) {
      this.database = database;
      // A migration at this point would wait for the locks of a prepared branch.
      assertThat(database.queryForList("select * from information_schema.in_doubt")).isEmpty();
    }

    public static void main(String[] args) throws InterruptedException {
      try (var context = ServiceRecorder.start(Service.class)) {
        MessageStore store = context.getBean(MessageStore.class);
        JdbcTemplate database = context.getBean(JdbcTemplate.class);
        // The job that is due far away stays. So does the dead one, whose queue has no listener.
        ServiceRecorder.await(() ->
            database.queryForObject("select count(*) from levee_jobs", Long.class) == 1
                && store.destinations().stream()
                        .mapToLong(each -> each.messageCount() + each.delayedCount())
                        .sum()
                    == 2);
      }
    }

    @QueueListener("waiting")
    void waiting(String text) {
      insert("waiting " + text);
    }

    @QueueListener("orders")
    void order(Order order) {
      insert("order " + order.id());
    }

    @QueueListener("delayed")
    void delayed(String text) {
      insert("delayed " + text);
    }

    @QueueListener("retried")
    void retried(String text) {
      insert("retried " + text);
    }

    @QueueListener("jobs")
    void job(String step) {
      insert("second run " + step);
    }

    @QueueListener("placed")
    void placed(String step) {
      insert("placed " + step);
    }

    private void insert(String name) {
      database.update("insert into events values (?)", name);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = "closed-0432d9b")
  void eachDueJobRunsOnceAndTheOthersStay(String recording) throws IOException {
    Recording.unpack(recording, directory);

    assertThat(rowsAfterARun()).containsExactlyInAnyOrderElementsOf(JOBS_THAT_ARE_DUE);
    assertTheOtherJobsStay();
  }

  @ParameterizedTest
  @ValueSource(strings = "in-doubt-0432d9b")
  void eachBranchEndsAsTheLogHasDecided(String recording) throws IOException {
    Recording.unpack(recording, directory);
    try (MessageStore store = openStore()) {
      assertThat(store.dtx().list(0, 9).items()).hasSize(5);
    }

    List<String> expected = new ArrayList<>(JOBS_THAT_ARE_DUE);
    expected.add("second run PREPARED");
    for (String committed : List.of("DECIDED", "HALF")) {
      Stream.of("first run ", "producer ", "placed ").forEach(row -> expected.add(row + committed));
    }
    assertThat(rowsAfterARun()).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(query("select transaction_name from information_schema.in_doubt")).isEmpty();
    assertTheOtherJobsStay();

    // A copy finds the database's branches ended, and the jobs done.
    Recording.unpack(recording, directory.resolve("copy"));
    FileSystemUtils.deleteRecursively(directory.resolve("levee"));
    Files.move(directory.resolve("copy/levee"), directory.resolve("levee"));
    assertThat(rowsAfterARun()).containsExactlyInAnyOrderElementsOf(expected);
    assertTheOtherJobsStay();
  }

  @ImportAutoConfiguration(LeveeStoreAutoConfiguration.class)
  static class WithoutDatabase {
    final List<String> jobs = new CopyOnWriteArrayList<>();

    @QueueListener("waiting")
    void waiting(String text) {
      jobs.add(text);
    }
  }

  @Test
  void aServiceWithoutADatabaseKeepsItsJobs() throws Exception {
    Recording.unpack(Recording.CLOSED, directory);
    Path levee = directory.resolve("levee");
    assertThat(BrokerLayout.isServicesStore(levee.resolve("store"))).isTrue();

    try (var context = ServiceRecorder.start(WithoutDatabase.class, "levee.directory=" + levee)) {
      List<String> jobs = context.getBean(WithoutDatabase.class).jobs;
      ServiceRecorder.await(() -> jobs.size() == 2);
      assertThat(jobs).containsExactly("text", "bytes");
    }

    assertThat(levee.toFile().list())
        .containsExactlyInAnyOrder("store", "service", "node-id.old", "transaction-log.old");
    assertThat(BrokerLayout.isServicesStore(levee.resolve("store"))).isTrue();
    assertTheOtherJobsStay();
  }

  private void assertTheOtherJobsStay() {
    try (MessageStore store = openStore()) {
      assertThat(store.delays().jobs(Destination.queue("delayed"), 9).items())
          .extracting(job -> job.body().orElseThrow().toUtf8(), job -> job.key().dueAtMillis())
          .containsExactly(tuple("far away", ServiceRecorder.FAR_AWAY.toEpochMilli()));
      List<DeadLetter> dead = store.deadLetters().list("failed", 0, 9).items();
      assertThat(dead)
          .extracting(DeadLetter::origin, letter -> store.readBody(letter.message()).toUtf8())
          .containsExactly(tuple(Destination.queue("hopeless"), "dead"));
      assertThat(dead.get(0).reason()).contains("No such product");
    }
  }

  private List<String> rowsAfterARun() throws IOException {
    Launcher.testJvm(List.of(), Service.class).directory(directory).run();
    return query("select name from events");
  }

  private List<String> query(String sql) {
    return new JdbcTemplate(
            new DriverManagerDataSource("jdbc:h2:" + directory.resolve("shop"), "shop", ""))
        .queryForList(sql, String.class);
  }

  private MessageStore openStore() {
    return LevelDbMessageStore.openReadOnly(directory.resolve("levee/store"), StoreOptions.DEFAULT);
  }
}
