package io.levee.spring.store;

import static org.awaitility.Awaitility.await;

import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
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
