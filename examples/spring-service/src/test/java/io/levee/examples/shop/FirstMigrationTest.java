package io.levee.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.spring.store.LeveeStoreAutoConfiguration;
import io.levee.spring.store.QueueListener;
import io.levee.spring.store.QueueTemplate;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;

/** Flyway refuses a schema that has tables and no history, so Levee's tables must come second. */
@Tag("slow")
@SpringBootTest(classes = FirstMigrationTest.EarlyBird.class)
class FirstMigrationTest {

  /** Enqueues while it is created, which is before any auto-configured bean. */
  @ImportAutoConfiguration({
    DataSourceAutoConfiguration.class,
    DataSourceTransactionManagerAutoConfiguration.class,
    FlywayAutoConfiguration.class,
    LeveeStoreAutoConfiguration.class
  })
  static class EarlyBird {
    final List<String> received = new CopyOnWriteArrayList<>();

    EarlyBird(QueueTemplate queues) {
      queues.enqueue("early", "job");
    }

    @QueueListener("early")
    void receive(String job) {
      received.add(job);
    }
  }

  @Test
  void flywayFindsAnEmptySchema(@Autowired Flyway flyway, @Autowired EarlyBird early) {
    assertThat(flyway.info().applied()).extracting(it -> it.getType().name()).containsOnly("SQL");

    await().untilAsserted(() -> assertThat(early.received).containsExactly("job"));
  }
}
