package io.levee.spring.patterns;

import static io.levee.spring.patterns.Service.WITHOUT_JPA;
import static io.levee.spring.patterns.Service.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.core.NestedExceptionUtils.getMostSpecificCause;

import io.levee.spring.store.JobOptions;
import io.levee.spring.store.QueueTemplate;
import io.levee.store.DeadLetter;
import io.levee.store.MessageStore;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs only by name, with {@code -Dlevee.test.mysqld=PROGRAM}. No other test runs on MySQL, so this
 * one also reaches the rest of the starter's SQL.
 */
final class MySqlPatterns extends PatternsContract {

  private static final String QUICK_TAKEOVER = "levee.jobs.takeover-after=2s";

  @Override
  Database createDatabase(Path files) throws IOException {
    String program = System.getProperty("levee.test.mysqld");
    assertThat(program).as("-Dlevee.test.mysqld, the path of MySQL's server").isNotNull();
    int port = Ports.free();
    String[] mysqld = {
      program, "--no-defaults", "--user=" + System.getProperty("user.name"), "--datadir=" + files
    };
    Launcher.of(mysqld).arguments("--initialize-insecure").run();
    server =
        Launcher.of(mysqld)
            .arguments("--bind-address=127.0.0.1", "--port=" + port, "--mysqlx=off")
            .arguments("--socket=mysql.sock")
            .errorsTo(files.resolve("mysql.log"))
            .start();
    return new Database(
            "jdbc:mysql://127.0.0.1:%d/shop?user=root&createDatabaseIfNotExist=true"
                .formatted(port),
            "select sleep(600)")
        .afterItsFirstSeconds()
        .withTables();
  }

  @Test
  void theDdlThatTheStartPrintsIsEnough(@TempDir Path directory) {
    Database fresh = new Database(database.url().replace("/shop", "/fresh"), "");
    String[] properties = {WITHOUT_JPA, "levee.jobs.create-tables=false"};
    Throwable refusal = catchThrowable(() -> Service.withStarter(fresh, directory, properties));
    String message = getMostSpecificCause(refusal).getMessage();
    Stream.of(message.substring(message.indexOf("create table")).split(";"))
        .forEach(fresh.outside()::execute);

    try (Service service = Service.withStarter(fresh, directory, properties)) {
      service.queues().enqueue(Inbox.QUEUE, "job");
      soon().until(() -> service.bean(Inbox.class).received.contains("job"));
    }
  }

  @Test
  void keysDeduplicateAndCancel(@TempDir Path directory) {
    try (Service service = Service.withStarter(database, directory, WITHOUT_JPA)) {
      QueueTemplate queues = service.queues();
      JobOptions later = JobOptions.DEFAULT.withDelay(Duration.ofDays(1));
      // MySQL's default collation takes the first three for one.
      List<String> keys = List.of("key", "KEY", "kéy", "key ", "🔑");
      for (String key : keys) {
        assertThat(queues.enqueue(Inbox.QUEUE, "later", later.withKey(key))).as(key).isTrue();
        assertThat(queues.enqueue(Inbox.QUEUE, "again", later.withKey(key))).as(key).isFalse();
      }
      Runnable cancel = () -> assertThat(queues.cancel(Inbox.QUEUE, "key")).isTrue();
      assertThatIllegalStateException()
          .isThrownBy(() -> service.bean(Transactions.class).joining(Run.failAfter(cancel)));
      for (String key : keys) {
        assertThat(queues.cancel(Inbox.QUEUE, key)).as(key).isTrue();
        assertThat(queues.cancel(Inbox.QUEUE, key)).as(key).isFalse();
      }

      String large = "🔑".repeat(1 << 20);
      assertThat(queues.enqueue(Inbox.QUEUE, large, JobOptions.DEFAULT.withKey("key"))).isTrue();
      soon().until(() -> service.isDrained(Inbox.QUEUE));
      assertThat(service.bean(Inbox.class).received).containsExactly(large);
    }
  }

  @Test
  void jobsAndDeadLettersAreTakenOver(@TempDir Path first, @TempDir Path second) {
    String[] properties = {WITHOUT_JPA, QUICK_TAKEOVER, "levee.jobs.application=takeover"};
    List<String> payloads = IntStream.range(0, 1500).mapToObj(i -> "jöb 🔑" + i).toList();
    try (Service heir = Service.withStarter(database, second, properties)) {
      try (Service owner = Service.withStarter(database, first, properties)) {
        owner.queues().enqueue(Inbox.QUEUE, "bad 🔑");
        soon().until(() -> deadLetters(owner).size() == 1);
        assertThat(owner.bean(Inbox.class).received).hasSize(2);
        owner.stopListeners();
        owner
            .bean(Transactions.class)
            .joining(() -> payloads.forEach(job -> owner.queues().enqueue(Inbox.QUEUE, job)));
      }

      List<String> received = heir.bean(Inbox.class).received;
      soon().until(() -> received.size() >= payloads.size() && heir.isDrained(Inbox.QUEUE));
      DeadLetter letter = soon().until(() -> deadLetters(heir), all -> !all.isEmpty()).get(0);
      assertThat(letter.reason()).contains("Cannot process bad 🔑");
      assertThat(received).containsExactlyInAnyOrderElementsOf(payloads);
    }
  }

  private static List<DeadLetter> deadLetters(Service service) {
    return service.bean(MessageStore.class).deadLetters().list("failed", 0, 10).items();
  }
}
