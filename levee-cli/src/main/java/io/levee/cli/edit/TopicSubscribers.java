package io.levee.cli.edit;

import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.MessageCopies;
import io.levee.cli.message.Selector;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.SubscriptionInfo;
import jakarta.jms.InvalidSelectorException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.command.Message;

/**
 * The durable subscriptions of a JMS topic. As in the broker, their selectors apply at the send.
 */
final class TopicSubscribers {

  private final Destination topic;
  private final Map<Bytes, Selector> selectors = new LinkedHashMap<>();
  private final List<Bytes> all = new ArrayList<>();
  private long lastSequence;

  private TopicSubscribers(Destination topic) {
    this.topic = topic;
  }

  /** None for a queue or a missing topic. */
  static TopicSubscribers of(MessageStore store, Destination topic) throws IOException {
    TopicSubscribers subscribers = new TopicSubscribers(topic);
    subscribers.lastSequence = store.find(topic).map(DestinationInfo::lastSequence).orElse(0L);
    for (SubscriptionInfo subscription : store.subscriptions().list(topic)) {
      subscribers.add(subscription);
    }
    return subscribers;
  }

  private void add(SubscriptionInfo subscription) throws IOException {
    all.add(subscription.name());
    String selector = new JmsSubscriptions().toJms(subscription.data()).getSelector();
    // The broker applies the selector again at dispatch, so one on the body can be left to it.
    if (selector != null && !selector.isBlank() && !Selector.needsBody(selector)) {
      try {
        selectors.put(subscription.name(), Selector.parse(selector));
      } catch (InvalidSelectorException e) {
        throw new IOException("A subscription of " + topic + " has an invalid selector.", e);
      }
    }
  }

  int count() {
    return all.size();
  }

  /** The subscriptions that {@code message} is not for, or whose selectors do not match it. */
  List<Bytes> rejecting(Message message) throws IOException {
    List<Bytes> names = new ArrayList<>();
    Optional<Bytes> recipient = MessageCopies.recipient(message);
    for (Bytes name : all) {
      Selector selector = selectors.get(name);
      if (!recipient.orElse(name).equals(name)
          || (selector != null && !selector.matches(message))) {
        names.add(name);
      }
    }
    return names;
  }

  /** The edit is the only writer, so the message's sequence number is known before the commit. */
  void publish(io.levee.store.Message message, List<Bytes> rejecting, StoreTransaction tx) {
    tx.enqueue(topic, message);
    lastSequence++;
    rejecting.forEach(name -> tx.settle(topic, name, lastSequence));
  }
}
