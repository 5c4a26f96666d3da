package io.levee.spring.store;

import static org.awaitility.Awaitility.await;

import io.levee.store.Bytes;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Looks into a store, and into the application that has it. */
public final class Queues {
  private Queues() {}

  public static ConditionFactory soon() {
    return await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(1));
  }

  static long count(MessageStore store, String queue) {
    return store.find(Destination.queue(queue)).map(info -> info.messageCount()).orElse(0L);
  }

  /** Stores a job without the check of its payload, as one from an earlier release of a service. */
  static void enqueueUnchecked(MessageStore store, String queue, String body) {
    commit(
        store,
        tx -> tx.enqueue(Destination.queue(queue), Message.of(Bytes.EMPTY, Bytes.utf8(body))));
  }

  /** Waits for a dead letter, removes it, and returns its reason. */
  static String takeDeadLetter(MessageStore store) {
    List<DeadLetter> letters =
        soon()
            .until(
                () -> store.deadLetters().list("failed", 0, 1).items(), found -> !found.isEmpty());
    store.purge(Destination.deadLetterChannel("failed"));
    return letters.get(0).reason();
  }

  /** Commits {@code work} in one transaction of the store. */
  public static void commit(MessageStore store, Consumer<StoreTransaction> work) {
    StoreTransaction transaction = store.begin();
    work.accept(transaction);
    transaction.commit();
  }

  public static QueueTemplate queues(ApplicationContext context) {
    return context.getBean(QueueTemplate.class);
  }

  public static MessageStore store(ApplicationContext context) {
    return context.getBean(MessageStore.class);
  }

  static long rows(ApplicationContext context) {
    return context
        .getBean(JdbcTemplate.class)
        .queryForObject("select count(*) from levee_jobs", Long.class);
  }
}
