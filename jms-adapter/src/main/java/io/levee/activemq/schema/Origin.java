package io.levee.activemq.schema;

import io.levee.store.Bytes;
import java.util.Optional;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.util.SubscriptionKey;

/**
 * The queue, or the subscription of a topic, that a message was taken from.
 *
 * @param subscription the {@linkplain JmsSubscriptions#name stored name} of a durable subscription
 */
public record Origin(ActiveMQDestination destination, Optional<Bytes> subscription) {

  /** Stands for a subscriber of a topic that has no durable subscription. */
  public static final Bytes NON_DURABLE = Bytes.EMPTY;

  public static Origin of(ActiveMQDestination destination) {
    return new Origin(destination, Optional.empty());
  }

  /**
   * The origin of a message that {@code consumer} gave up.
   *
   * @param destination where the message is, which need not be the destination that it names
   * @param consumer may be null
   */
  public static Origin of(ActiveMQDestination destination, Subscription consumer) {
    if (consumer instanceof DurableTopicSubscription durable) {
      SubscriptionKey key = durable.getSubscriptionKey();
      return new Origin(destination, Optional.of(JmsSubscriptions.name(key)));
    }
    return consumer != null && destination.isTopic()
        ? new Origin(destination, Optional.of(NON_DURABLE))
        : of(destination);
  }
}
