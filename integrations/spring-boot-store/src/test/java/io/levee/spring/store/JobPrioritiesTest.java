package io.levee.spring.store;

import static io.levee.spring.store.JobOptions.Priority.HIGH;
import static io.levee.spring.store.JobOptions.Priority.LOW;
import static io.levee.spring.store.JobOptions.Priority.NORMAL;
import static io.levee.spring.store.Queues.commit;
import static io.levee.spring.store.Queues.queues;
import static io.levee.spring.store.Queues.store;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.Bytes;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;

class JobPrioritiesTest extends LedgerCase {

  private static void enqueue(
      ConfigurableApplicationContext service, String entry, JobOptions.Priority priority) {
    queues(service).enqueue(QUEUE.name(), entry, JobOptions.DEFAULT.withPriority(priority));
  }

  private static void enqueueAll(ConfigurableApplicationContext service) {
    enqueue(service, "normal 1", NORMAL);
    enqueue(service, "low 1", LOW);
    enqueue(service, "high 1", HIGH);
    enqueue(service, "normal 2", NORMAL);
    enqueue(service, "low 2", LOW);
    enqueue(service, "high 2", HIGH);
  }

  private static final List<String> IN_ORDER =
      List.of("high 1", "high 2", "normal 1", "normal 2", "low 1", "low 2");

  @Test
  void aRunningListenerTakesHighJobsFirstAndLowOnesLast() throws InterruptedException {
    try (ConfigurableApplicationContext service = start("a")) {
      Ledger ledger = service.getBean(Ledger.class);
      enqueue(service, Ledger.SLOW, NORMAL);
      ledger.slowStarted.await();
      assertThat(store(service).find(QUEUE).orElseThrow().options())
          .isEqualTo(DestinationOptions.DEFAULT);

      enqueueAll(service);
      ledger.slowMayEnd.countDown();

      assertThat(awaitEntries(service, 7)).startsWith(Ledger.SLOW).containsSequence(IN_ORDER);
    }
  }

  /** The second start is a restart, or a takeover by an instance with another directory. */
  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void theOrderOutlivesTheInstance(String directory) throws InterruptedException {
    try (ConfigurableApplicationContext service = start("a", PAUSED)) {
      enqueue(service, Ledger.SLOW, HIGH);
      enqueueAll(service);
    }
    try (ConfigurableApplicationContext service = start(directory)) {
      Ledger ledger = service.getBean(Ledger.class);
      ledger.slowStarted.await();
      store(service).declare(QUEUE);
      ledger.slowMayEnd.countDown();

      assertThat(awaitEntries(service, 7)).startsWith(Ledger.SLOW).containsSequence(IN_ORDER);
    }
  }

  @Test
  void aQueueWithLanesOfItsOwnKeepsTheirOrder() {
    try (ConfigurableApplicationContext service = start("a", PAUSED)) {
      MessageStore store = store(service);
      store.remove(QUEUE);
      store.declare(QUEUE, DestinationOptions.DEFAULT.withLanes(3));
      commit(store, tx -> tx.enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("own")).inLane(1)));
      enqueue(service, "low", LOW);
      enqueue(service, "normal", NORMAL);
      enqueue(service, "high", HIGH);
    }
    try (ConfigurableApplicationContext service = start("a")) {
      assertThat(awaitEntries(service, 4)).containsExactly("normal", "high", "own", "low");
    }
  }
}
