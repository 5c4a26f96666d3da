package io.levee.spring.store;

import static io.levee.spring.store.Queues.commit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** Runs the manual's examples of {@link JobOptions} and of a listener outside a transaction. */
final class RemindersTest {

  @TempDir Path directory;

  @Test
  void aRescheduledReminderIsSentOnce() {
    try (var context =
        new SpringApplicationBuilder(Application.class)
            .web(WebApplicationType.NONE)
            .properties("levee.directory=" + directory, "levee.disk-reserve=0")
            .run()) {
      context.getBean(Reminders.class).remind(7);
      context.getBean(Reminders.class).remind(7);

      MessageStore store = context.getBean(MessageStore.class);
      Destination queue = Destination.queue("reminders");
      // The start's sweep can copy the cancelled job, and then drops it.
      List<DelayedJob> delayed =
          await().until(() -> store.delays().jobs(queue, 10).items(), jobs -> jobs.size() == 1);
      commit(store, tx -> tx.runJobNow(queue, delayed.get(0).key()));

      JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
      await().until(() -> jdbc.queryForList("select id from levee_jobs").isEmpty());
      assertThat(context.getBean(Mailer.class).sent).containsExactly("7 in en");
    }
  }

  @EnableAutoConfiguration
  @Import({Reminders.class, Mailer.class})
  static final class Application {}

  static final class Mailer {
    final List<String> sent = new CopyOnWriteArrayList<>();

    void send(long order, String language) {
      sent.add(order + " in " + language);
    }
  }

  static class Reminders {
    private final QueueTemplate queues;
    private final Mailer mailer;

    Reminders(QueueTemplate queues, Mailer mailer) {
      this.queues = queues;
      this.mailer = mailer;
    }

    @Transactional
    public void remind(long order) {
      queues.cancel("reminders", "order-" + order);
      queues.enqueue(
          "reminders",
          order,
          JobOptions.DEFAULT
              .withKey("order-" + order)
              .withDelay(Duration.ofDays(1))
              .withPriority(JobOptions.Priority.LOW)
              .withHeader("language", "en"));
    }

    @QueueListener(
        value = "reminders",
        transactional = false,
        backoff = "10s,1m,1h",
        noRetryFor = IllegalArgumentException.class)
    public void send(long order, JobContext job) {
      mailer.send(order, job.headers().get("language"));
    }
  }
}
