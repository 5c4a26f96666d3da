package io.levee.activemq.lookahead;

import java.util.HashMap;
import java.util.Map;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;

/**
 * The progress of all consumers that accept the same messages. It outlives them, so a consumer that
 * reconnects does not read the backlog again.
 */
final class Selection {

  /**
   * @param selector null for none
   * @param consumer null unless more than the selector decides what it accepts
   */
  record Key(String selector, ConsumerId consumer) {
    static Key of(Subscription consumer) {
      ConsumerInfo info = consumer.getConsumerInfo();
      boolean own =
          info.isNoLocal() || consumer.getContext().getMessageAuthorizationPolicy() != null;
      return new Key(info.getSelector(), own ? info.getConsumerId() : null);
    }
  }

  /** A selection without deferred groups takes about as much heap as this many groups. */
  private static final int BASE_WEIGHT = 16;

  private final Map<Integer, Progress> byPriority = new HashMap<>();

  Progress at(int priority) {
    return byPriority.computeIfAbsent(priority, _ -> new Progress());
  }

  int weight() {
    return BASE_WEIGHT + byPriority.values().stream().mapToInt(Progress::deferredGroups).sum();
  }
}
