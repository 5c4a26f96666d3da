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
import org.awaitility.core.ConditionFactory;

/** Looks into a store. */
final class Queues {
  private Queues() {}

  static ConditionFactory soon() {
    return await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(1));
  }

  static long count(MessageStore store, String queue) {
    return store.find(Destination.queue(queue)).map(info -> info.messageCount()).orElse(0L);
  }

  /** Stores a job without the check of its payload, as one from an earlier release of a service. */
  static void enqueueUnchecked(MessageStore store, String queue, String body) {
    StoreTransaction transaction = store.begin();
    transaction.enqueue(Destination.queue(queue), Message.of(Bytes.EMPTY, Bytes.utf8(body)));
    transaction.commit();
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
}
