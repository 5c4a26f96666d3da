package io.levee.spring.store.recorded;

import io.levee.spring.store.JobOptions;
import io.levee.spring.store.QueueListener;
import io.levee.spring.store.QueueTemplate;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** A service that leaves {@code levee} and an H2 database in its working directory. */
@EnableAutoConfiguration
class ServiceRecorder {

  /** Relative, because the transaction log of 1.2.0 records it. */
  static final String URL = "jdbc:h2:./shop;WRITE_DELAY=0";

  static final String APPLICATION = "spring.application.name=shop";

  static final Instant FAR_AWAY = Instant.parse("3000-01-01T00:00:00Z");

  private final ApplicationContext beans;

  ServiceRecorder(ApplicationContext beans) {
    this.beans = beans;
  }

  static ConfigurableApplicationContext start(Class<?> service, String... properties) {
    return new SpringApplicationBuilder(service)
        .web(WebApplicationType.NONE)
        .properties("levee.directory=levee", "levee.disk-reserve=0", "spring.flyway.enabled=false")
        .properties("spring.datasource.url=" + URL, "spring.datasource.username=shop")
        .properties(properties)
        .run();
  }

  /** The argument is {@code closed} or {@code killed}. */
  public static void main(String[] args) throws Exception {
    try (var context = start(ServiceRecorder.class, APPLICATION, "levee.listener.backoff=1h")) {
      context.getBean(ServiceRecorder.class).leaveJobs();
      if (args[0].equals("killed")) {
        Runtime.getRuntime().halt(0);
      }
    }
  }

  private void leaveJobs() throws InterruptedException {
    beans.getBean(JdbcTemplate.class).execute("create table events (name varchar)");
    QueueTemplate queues = beans.getBean(QueueTemplate.class);
    queues.enqueue("waiting", "text");
    queues.enqueue("waiting", "bytes".getBytes(StandardCharsets.UTF_8));
    queues.enqueue("orders", Map.of("id", 17));
    queues.enqueueAfter("delayed", "tomorrow", Duration.ofDays(1));
    queues.enqueueAt("delayed", "far away", FAR_AWAY);
    queues.enqueue("retried", "retry");
    queues.enqueue("hopeless", "dead");
    JobOptions options = JobOptions.DEFAULT;
    queues.enqueue("reminders", "keyed", options.withKey("order-17").withDueTime(FAR_AWAY));
    queues.enqueue("ranked", "low", options.withPriority(JobOptions.Priority.LOW));
    queues.enqueue("ranked", "normal", options.withKey("due").withHeader("language", "de"));
    queues.enqueue("ranked", "high", options.withPriority(JobOptions.Priority.HIGH));
    MessageStore store = beans.getBean(MessageStore.class);
    await(() -> store.delays().retryCount(Destination.queue("retried")) == 1);
    await(() -> store.deadLetters().list("failed", 0, 1).items().size() == 1);
    StoreTransaction withoutRow = store.begin();
    withoutRow.enqueue(
        Destination.queue("retried"), Message.of(Bytes.EMPTY, Bytes.utf8("adopted")));
    withoutRow.commit();
    await(() -> count("levee_adopted") == 1 && count("levee_jobs where attempts = 1") == 3);
  }

  private int count(String rows) {
    return beans
        .getBean(JdbcTemplate.class)
        .queryForObject("select count(*) from " + rows, Integer.class);
  }

  static void await(BooleanSupplier condition) throws InterruptedException {
    for (int waited = 0; !condition.getAsBoolean(); waited++) {
      if (waited == 1200) {
        throw new IllegalStateException("The service has not done its work in a minute");
      }
      Thread.sleep(50);
    }
  }

  @QueueListener("retried")
  void failOnce(String job) {
    throw new IllegalStateException("Not yet");
  }

  @QueueListener(value = "hopeless", attempts = 1)
  void fail(String job) {
    throw new IllegalStateException("No such product");
  }
}
