package io.levee.spring.store;

import static io.levee.spring.store.Queues.count;
import static io.levee.spring.store.Queues.queues;
import static io.levee.spring.store.Queues.rows;
import static io.levee.spring.store.Queues.soon;
import static io.levee.spring.store.Queues.store;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.InPlaceRepair;
import io.levee.leveldb.StoreOptions;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/** The row is the good copy of a job that the disk has damaged. */
class RepairedJobsTest extends LedgerCase {

  /** Makes a job large enough for a segment file, where the test can find it. */
  private static final String PADDING = " ".repeat(1_000);

  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);

  static class Skipping {
    @Bean
    StoreOptions options() {
      return OPTIONS.withSkipDamagedMessages(true);
    }
  }

  private void givenDamagedJobs() throws IOException {
    try (ConfigurableApplicationContext service = start("a", PAUSED)) {
      queues(service).enqueueAfter("ledger", "tomorrow" + PADDING, Duration.ofDays(1));
      Stream.of("first", "damaged", "last")
          .forEach(entry -> queues(service).enqueue("ledger", entry + PADDING));
    }
    damage("damaged");
    damage("tomorrow");
  }

  private void damage(String entry) throws IOException {
    int found = 0;
    try (Stream<Path> files = Files.list(root.resolve("a/store"))) {
      for (Path file : files.filter(it -> it.toString().contains("segment-")).toList()) {
        byte[] content = Files.readAllBytes(file);
        int at = new String(content, ISO_8859_1).indexOf(entry + PADDING);
        if (at >= 0) {
          content[at] ^= 1;
          Files.write(file, content);
          found++;
        }
      }
    }
    assertThat(found).isOne();
  }

  private void repair() {
    InPlaceRepair repair = new InPlaceRepair(root.resolve("a/store"));
    assertThat(repair.writeCopy(OPTIONS, NameResolver.NONE, ProgressListener.NONE).lost())
        .isEqualTo(2);
    repair.install();
  }

  /** Returns the entries once only the delayed job is left, in the table and in the store. */
  private static List<String> awaitEnd(ConfigurableApplicationContext service) {
    soon()
        .until(() ->
            rows(service) <= 1
                && count(store(service), "ledger") == 0
                && store(service).find(QUEUE).orElseThrow().delayedCount() == rows(service));
    assertThat(rows(service)).isOne();
    return entries(service);
  }

  @Test
  void jobsThatARepairLosesComeBackFromTheirRows() throws IOException {
    givenDamagedJobs();
    repair();

    try (ConfigurableApplicationContext service = start("a")) {
      assertThat(awaitEnd(service)).containsExactlyInAnyOrder("first", "damaged", "last");
    }
  }

  @Test
  void jobsThatRanElsewhereDuringTheRepairDoNotRunAgain() throws IOException {
    givenDamagedJobs();
    try (ConfigurableApplicationContext other = start("b")) {
      awaitEnd(other);
    }
    repair();

    try (ConfigurableApplicationContext service = start("a")) {
      assertThat(awaitEnd(service)).containsExactlyInAnyOrder("first", "damaged", "last");
    }
  }

  @Test
  void skippedJobsKeepTheirRowsAndHoldUpNoOther() throws IOException {
    givenDamagedJobs();
    try (ConfigurableApplicationContext service =
        start("a", "spring.main.sources=" + Skipping.class.getName())) {
      JdbcTemplate jdbc = service.getBean(JdbcTemplate.class);
      assertThat(awaitEntries(service, 2)).containsExactly("first", "last");
      // The reconciler meets both damaged jobs, and then a row whose copy a crash has prevented.
      jdbc.update("update levee_jobs set due = 1");
      jdbc.update(
          "insert into levee_jobs (id, application, queue, owner, due, priority, attempts, headers,"
              + " payload) select ?, application, queue, owner, 2, priority, 0, headers, ?"
              + " from levee_jobs limit 1",
          new JobIds().next(),
          "uncopied".getBytes(ISO_8859_1));

      assertThat(awaitEntries(service, 3)).endsWith("uncopied");
      assertThat(rows(service)).isEqualTo(2);
    }
    repair();
    try (ConfigurableApplicationContext service = start("a")) {
      assertThat(awaitEntries(service, 5))
          .containsExactlyInAnyOrder("first", "last", "uncopied", "damaged", "tomorrow");
    }
  }
}
