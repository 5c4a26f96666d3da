package io.levee.spring.store;

import static io.levee.spring.store.Queues.soon;

import io.levee.store.Destination;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Instances of a service that books each job's text, in order, in a database that they share. */
@Timeout(120)
abstract class LedgerCase {

  static final Destination QUEUE = Destination.queue("ledger");
  static final String PAUSED = "levee.listener.auto-startup=false";

  @EnableAutoConfiguration
  static class Ledger {
    /** The job that keeps the one worker busy. */
    static final String SLOW = "slow";

    final CountDownLatch slowStarted = new CountDownLatch(1);
    final CountDownLatch slowMayEnd = new CountDownLatch(1);
    private final JdbcTemplate jdbc;

    Ledger(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
      jdbc.execute("create table if not exists ledger (n int auto_increment, entry varchar)");
    }

    @QueueListener(value = "ledger", concurrency = 1)
    void book(String entry) throws InterruptedException {
      if (entry.equals(SLOW)) {
        slowStarted.countDown();
        slowMayEnd.await();
      }
      jdbc.update("insert into ledger (entry) values (?)", entry.strip());
    }
  }

  @TempDir Path root;
  private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

  ConfigurableApplicationContext start(String directory, String... properties) {
    return new SpringApplicationBuilder(Ledger.class)
        .web(WebApplicationType.NONE)
        .bannerMode(Banner.Mode.OFF)
        .properties(
            "spring.datasource.url=" + url,
            "spring.flyway.enabled=false",
            "levee.directory=" + root.resolve(directory),
            "levee.disk-reserve=0",
            "levee.jobs.application=ledger",
            "levee.jobs.takeover-after=400ms")
        .properties(properties)
        .run();
  }

  static List<String> entries(ConfigurableApplicationContext service) {
    return service
        .getBean(JdbcTemplate.class)
        .queryForList("select entry from ledger order by n", String.class);
  }

  static List<String> awaitEntries(ConfigurableApplicationContext service, int count) {
    return soon().until(() -> entries(service), entries -> entries.size() >= count);
  }
}
