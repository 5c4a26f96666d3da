package io.levee.activemq.destination;

import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.schema.Origin;
import io.levee.store.Bytes;
import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.Message;

/**
 * Delivers a retried dead letter to the one durable subscription that failed. The store keeps a
 * topic's message for every subscription, so the others acknowledge it in place of the dispatch, as
 * they do what their selectors leave out. If a crash comes first, they do so when they page it in.
 */
final class SubscriptionRetries {

  private SubscriptionRetries() {}

  /** Call under the topic's lock, before a retry is stored. Does nothing for other messages. */
  static void prepare(Message message) throws IOException {
    Optional<Bytes> recipient = MessageCopies.recipient(message);
    if (recipient.isPresent() && message.getRegionDestination() instanceof Topic topic) {
      DurableTopicSubscription subscription =
          topic.getDurableTopicSubs().values().stream()
              .filter(each -> recipient.equals(name(each, message)))
              .findAny()
              .orElse(null);
      if (subscription == null || !TopicStoreAdapter.selects(subscription, message)) {
        throw new IOException(
            "The subscription %s %s. Move the message to a queue."
                .formatted(
                    JmsSubscriptions.readable(recipient.get()),
                    subscription == null ? "no longer exists" : "does not select the message"));
      }
      subscription.getPending().rollback(message.getMessageId()); // it may be a second retry
      DispatchBarrier.install(topic);
    }
  }

  /** Replaces the topic's dispatch if {@code message} is a retry, and then returns true. */
  static boolean dispatch(Message message) throws Exception {
    Optional<Bytes> recipient = MessageCopies.recipient(message);
    if (recipient.isEmpty() || !(message.getRegionDestination() instanceof Topic topic)) {
      return false;
    }
    for (DurableTopicSubscription subscription : topic.getDurableTopicSubs().values()) {
      if (recipient.equals(name(subscription, message))) {
        subscription.add(message);
      } else {
        subscription.unmatched(message);
      }
    }
    return true;
  }

  /** Whether {@code message} is a retry for a subscription other than this one. */
  static boolean isForAnother(Message message, Subscription subscription) throws IOException {
    Optional<Bytes> recipient = MessageCopies.recipient(message);
    return recipient.isPresent() && !recipient.equals(name(subscription, message));
  }

  private static Optional<Bytes> name(Subscription subscription, Message message) {
    return Origin.of(message.getDestination(), subscription).subscription();
  }
}
