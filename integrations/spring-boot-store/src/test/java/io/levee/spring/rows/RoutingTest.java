package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.store.worker.ConsumerLog;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionTemplate;

/** The contract on H2, and the cases in which the database makes no difference. */
@Tag("slow")
final class RoutingTest extends RoutingContract {

  @Test
  void aListenerThatKeepsItsTenantIsReported() {
    DataSource acme = secondDatabase(true);
    Instance a =
        instance("a")
            .listeners(Listeners.Other.class)
            .dataSource(line -> routing(line, acme, () -> tenant.get() != null))
            .start();
    on("careless", call -> tenant.set("acme"));

    // Not the console, where this logger is silent once a SpringApplication has ended.
    Logger logger = Logger.getLogger(ConsumerLog.NAME);
    List<String> log = new CopyOnWriteArrayList<>();
    logger.setFilter(entry -> log.add(entry.getMessage()));
    try {
      a.queues.enqueue("other", "careless");
      a.queues.enqueue("other", "next");

      soon().until(() -> log.stream().anyMatch(line -> line.contains("another database")));
    } finally {
      logger.setFilter(null);
    }
    a.listeners().stop();
    a.listeners().start();
    awaitOnly("careless", "next");
  }

  @Test
  void aRouterWithoutADefaultDatabaseFailsTheStart() {
    DataSource router = routing(null, pool(url), () -> tenant.get() != null);

    assertThatThrownBy(() -> instance("a").dataSource(line -> router).start())
        .hasStackTraceContaining("Cannot determine target DataSource");
  }

  @Test
  void anEnqueueInTheTransactionOfAnotherDatabaseThrows() {
    Instance a = start("a");
    var other = new TransactionTemplate(new JdbcTransactionManager(secondDatabase(false)));

    assertThatThrownBy(() -> other.executeWithoutResult(s -> a.queues.enqueue("work", "refused")))
        .isInstanceOf(IllegalTransactionStateException.class)
        .hasMessageContaining("'work'");

    a.enqueue("next");
    awaitOnly("next");
  }

  @Test
  void anEnqueueInsideAnotherDatabasesTransactionEndsWithThePrimaryOne() {
    Instance a = start("a");
    var other = new TransactionTemplate(new JdbcTransactionManager(secondDatabase(false)));
    Consumer<String> inOther =
        name -> {
          other.executeWithoutResult(s -> a.queues.enqueue("work", name + ", inner committed"));
          other.executeWithoutResult(status -> {
            a.queues.enqueue("work", name + ", inner rolled back");
            status.setRollbackOnly();
          });
        };

    a.rollBack(() -> inOther.accept("rolled back"));
    a.commit(() -> inOther.accept("committed"));

    awaitOnly("committed, inner committed", "committed, inner rolled back");
  }

  @Test
  void aSecondManagerOfTheSameDataSourceIsJoined() {
    Instance a = start("a");
    var second = new TransactionTemplate(new JdbcTransactionManager(a.jdbc.getDataSource()));

    second.executeWithoutResult(status -> {
      a.queues.enqueue("work", "rolled back");
      status.setRollbackOnly();
    });
    second.executeWithoutResult(status -> a.queues.enqueue("work", "committed"));

    awaitOnly("committed");
  }

  @Test
  void aPrimaryManagerOfAnotherDatabaseFailsTheStart() {
    DataSource other = secondDatabase(false);

    assertThatThrownBy(
            () -> instance("a").manager(own -> new JdbcTransactionManager(other)).start())
        .rootCause()
        .hasMessageContainingAll("JdbcTransactionManager", "primary DataSource", "@Primary");

    start("a").enqueue("job");
    awaitOnly("job");
  }
}
