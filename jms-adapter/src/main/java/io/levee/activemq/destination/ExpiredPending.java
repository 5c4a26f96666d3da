package io.levee.activemq.destination;

import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.MessageCopies;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.StoredMessage;
import io.levee.store.Subscriptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.util.SubscriptionKey;

/** Collects, for each of some durable subscriptions, the expired messages that it waits for. */
final class ExpiredPending {

  private final Destination topic;
  private final DestinationStore source;
  private final Set<SubscriptionKey> subscriptions;
  private final Map<SubscriptionKey, List<Message>> bySubscription = new HashMap<>();
  private final long nowMillis = System.currentTimeMillis();
  private long bytes;

  ExpiredPending(Destination topic, DestinationStore source, Set<SubscriptionKey> subscriptions) {
    this.topic = topic;
    this.source = source;
    this.subscriptions = subscriptions;
  }

  /**
   * Adds {@code stored} where it belongs, and tells {@code listener} once if it belongs anywhere.
   */
  void consider(StoredMessage stored, MessageRecoveryListener listener) throws Exception {
    if (stored.expiresAtMillis() == 0 || stored.expiresAtMillis() > nowMillis) {
      return;
    }
    List<SubscriptionKey> waiting =
        source.read(store -> waitingFor(store.subscriptions(), stored.position().sequence()));
    if (waiting.isEmpty()) {
      return;
    }
    Optional<Message> message = source.toJms(stored);
    if (message.isPresent()) {
      // After a crash, other subscriptions can still wait for a retry that is not theirs.
      Optional<Bytes> recipient = MessageCopies.recipient(message.get());
      recipient.ifPresent(
          only -> waiting.removeIf(key -> !JmsSubscriptions.name(key).equals(only)));
      waiting.forEach(key -> expiredOf(key).add(message.get()));
      if (!waiting.isEmpty()) {
        bytes += stored.countedBytes();
        listener.recoverMessage(message.get());
      }
    }
  }

  /** The size of the collected messages, which the broker does not count. */
  long bytes() {
    return bytes;
  }

  Map<SubscriptionKey, List<Message>> bySubscription() {
    return bySubscription;
  }

  private List<Message> expiredOf(SubscriptionKey key) {
    return bySubscription.computeIfAbsent(key, fresh -> new ArrayList<>());
  }

  private List<SubscriptionKey> waitingFor(Subscriptions stored, long sequence) {
    List<SubscriptionKey> waiting = new ArrayList<>();
    for (SubscriptionKey key : subscriptions) {
      if (stored.isPending(topic, JmsSubscriptions.name(key), sequence)) {
        waiting.add(key);
      }
    }
    return waiting;
  }
}
