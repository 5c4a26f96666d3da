package io.levee.spring.store.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.spring.store.JobContext;
import io.levee.spring.store.JobOptions;
import io.levee.spring.store.LeveeStoreAutoConfiguration;
import io.levee.spring.store.QueueListener;
import io.levee.spring.store.QueueTemplate;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;

/** Starts a service on the job tables that {@link ServiceRecorder} has left with 2.0.0. */
@Tag("slow")
final class RecordedJobRowsTest {

  @TempDir Path directory;

  /** Writes a row for each job. */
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
    }

    @QueueListener("orders")
    void order(RecordedServiceTest.Order order, JobContext job) {
      insert(String.valueOf(order.id()), job);
    }

    @QueueListener("waiting")
    void waiting(String text, JobContext job) {
      insert(text, job);
    }

    @QueueListener("delayed")
    void delayed(String text, JobContext job) {
      insert(text, job);
    }

    @QueueListener("retried")
    void retried(String text, JobContext job) {
      insert(text, job);
    }

    @QueueListener("hopeless")
    void hopeless(String text, JobContext job) {
      insert(text, job);
    }

    @QueueListener("reminders")
    void reminder(String text, JobContext job) {
      insert(text, job);
    }

    @QueueListener("ranked")
    void ranked(String text, JobContext job) {
      insert(text, job);
    }

    private void insert(String text, JobContext job) {
      database.update(
          "insert into events values (?)",
          "%s %s, attempt %d %s".formatted(job.queue(), text, job.attempt(), job.headers()));
    }
  }

  /** With the directory {@code lost}, the jobs come from the tables alone. */
  @ParameterizedTest
  @CsvSource({"closed, levee", "killed, levee", "closed, lost"})
  void eachJobKeepsItsStateAndRunsOnce(String ending, String levee) throws Exception {
    Recording.unpack("jobs-4e255ec", directory);
    Path recorded = directory.resolve(ending);

    try (var context =
        ServiceRecorder.start(
            Service.class,
            ServiceRecorder.APPLICATION,
            "levee.jobs.takeover-after=2s",
            "levee.directory=" + recorded.resolve(levee),
            "spring.datasource.url=jdbc:h2:" + recorded.resolve("shop"))) {
      JdbcTemplate database = context.getBean(JdbcTemplate.class);
      QueueTemplate queues = context.getBean(QueueTemplate.class);
      MessageStore store = context.getBean(MessageStore.class);

      awaitJobs(database, "delayed", "hopeless", "reminders");
      assertThat(events(database))
          .containsExactlyInAnyOrder(
              "waiting text, attempt 1 {}",
              "waiting bytes, attempt 1 {}",
              "orders 17, attempt 1 {}",
              "delayed tomorrow, attempt 1 {}",
              "retried retry, attempt 2 {}",
              "retried adopted, attempt 2 {}",
              "ranked high, attempt 1 {}",
              "ranked normal, attempt 1 {language=de}",
              "ranked low, attempt 1 {}")
          .filteredOn(event -> event.startsWith("ranked"))
          .map(event -> event.split("[ ,]", -1)[1])
          .containsExactly("high", "normal", "low");
      database.update("delete from events");

      JobOptions keyed = JobOptions.DEFAULT.withKey("order-17");
      assertThat(queues.enqueue("reminders", "dropped", keyed)).isFalse();
      assertThat(queues.cancel("reminders", "order-17")).isTrue();
      assertThat(queues.enqueue("reminders", "new", keyed)).isTrue();
      retryTheDeadLetter(store);

      awaitJobs(database, "delayed");
      assertThat(events(database))
          .containsExactlyInAnyOrder("reminders new, attempt 1 {}", "hopeless dead, attempt 1 {}");
      assertThat(database.queryForObject("select due from levee_jobs", Long.class))
          .isEqualTo(ServiceRecorder.FAR_AWAY.toEpochMilli());
    }
  }

  private static void retryTheDeadLetter(MessageStore store) throws InterruptedException {
    Destination channel = Destination.deadLetterChannel("failed");
    ServiceRecorder.await(
        () -> store.find(channel).filter(it -> it.messageCount() == 1).isPresent());
    DeadLetter letter = store.deadLetters().list("failed", 0, 1).items().getFirst();
    assertThat(letter.reason()).contains("No such product");
    StoreTransaction retry = store.begin();
    retry.restore(letter.message().position(), Optional.empty());
    retry.commit();
  }

  /** Waits until one row of each of these queues is all that is left. */
  private static void awaitJobs(JdbcTemplate database, String... queues)
      throws InterruptedException {
    ServiceRecorder.await(() ->
        database
            .queryForList("select queue from levee_jobs order by queue", String.class)
            .equals(List.of(queues)));
  }

  private static List<String> events(JdbcTemplate database) {
    return database.queryForList("select name from events order by _rowid_", String.class);
  }
}
