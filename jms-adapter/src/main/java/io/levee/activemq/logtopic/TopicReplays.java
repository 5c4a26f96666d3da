package io.levee.activemq.logtopic;

import io.levee.activemq.access.PlainLogger;
import io.levee.store.topic.Seek;
import jakarta.jms.InvalidSelectorException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.TopicSubscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConsumerId;
import org.slf4j.Logger;

/** The subscriptions of one topic that read from its log. */
final class TopicReplays {

  private static final Logger LOG = PlainLogger.of(TopicReplays.class);

  /** Nothing that waits is thrown away: what a consumer does not take yet stays in the log. */
  private static final int NO_LIMIT = -1;

  private final Destination topic;
  private final ActiveMQDestination destination;
  private final StoredTopicLog log;
  private final ReplayingConsumers replaying;
  private final Map<ConsumerId, ConsumerReplay> replays = new ConcurrentHashMap<>();

  TopicReplays(Destination topic, StoredTopicLog log, ReplayingConsumers replaying) {
    this.topic = topic;
    this.destination = topic.getActiveMQDestination();
    this.log = log;
    this.replaying = replaying;
  }

  boolean isEmpty() {
    return replays.isEmpty();
  }

  void wake() {
    replays.values().forEach(ConsumerReplay::wake);
  }

  List<Subscription> plus(List<Subscription> others) {
    List<Subscription> all = new ArrayList<>(others);
    replays.values().forEach(replay -> all.add(replay.subscription()));
    return all;
  }

  /** Returns false if the subscription did not ask for a replay. */
  boolean add(ConnectionContext context, Subscription subscription) throws Exception {
    ConsumerId id = subscription.getConsumerInfo().getConsumerId();
    Optional<ReplayingConsumer> consumer = replaying.find(id);
    if (consumer.isPresent() && !replays.containsKey(id)) {
      replay(context, subscription, consumer.get());
    }
    return consumer.isPresent();
  }

  private void replay(
      ConnectionContext context, Subscription subscription, ReplayingConsumer consumer)
      throws Exception {
    if (destination.equals(subscription.getActiveMQDestination()) && !destination.isPattern()) {
      requireInLog(consumer.from());
    }
    if (subscription instanceof TopicSubscription patient) {
      patient.setMaximumPendingMessages(NO_LIMIT);
    }
    ConsumerId id = subscription.getConsumerInfo().getConsumerId();
    Optional<ReplayCursor> before = consumer.cursorIn(destination);
    ReplayCursor cursor =
        before.isPresent()
            ? before.get()
            : new ReplayCursor(log, destination, id.toString(), consumer.from());
    ConsumerReplay replay =
        new ConsumerReplay(log, topic, subscription, cursor, consumer.given(), replaying.threads());
    subscription.add(context, topic);
    topic.getDestinationStatistics().getConsumers().increment();
    replays.put(id, replay);
    consumer.add(destination, replay);
    replay.wake();
  }

  /** A position beyond the end comes from another log, and its consumer would miss messages. */
  private void requireInLog(Seek from) throws IOException, InvalidSelectorException {
    if (from.from() != Seek.From.POSITION) {
      return;
    }
    long last = log.read(destination, Seek.end(), 1).next().offset();
    if (from.offset() > last) {
      throw new InvalidSelectorException(
          "The log of %s ends at position %d, so a replay cannot start at position %d."
              .formatted(destination, last, from.offset() + 1));
    }
  }

  void remove(ConnectionContext context, Subscription subscription) {
    ConsumerId id = subscription.getConsumerInfo().getConsumerId();
    ConsumerReplay replay = replays.remove(id);
    if (replay != null) {
      replay.stop();
      topic.getDestinationStatistics().getConsumers().decrement();
      boolean closed = replaying.find(id).map(ReplayingConsumer::isLeaving).orElse(true);
      leave(id, replay.cursor(), context.getStopping().get() || !closed);
    }
  }

  /** A consumer that goes with its connection may come back, and so may a topic that is removed. */
  private void leave(ConsumerId consumer, ReplayCursor cursor, boolean mayComeBack) {
    try {
      if (mayComeBack) {
        cursor.store();
        replaying.awaitBack(log, destination, consumer.toString());
      } else {
        cursor.forget();
      }
    } catch (IOException e) {
      LOG.warn("Cannot update the replay position of {} in {}", consumer, destination, e);
    }
  }
}
