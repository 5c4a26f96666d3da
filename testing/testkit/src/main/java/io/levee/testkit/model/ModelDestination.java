package io.levee.testkit.model;

import io.levee.store.Bytes;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.SubscriptionInfo;
import io.levee.testkit.StoreLimits;
import io.levee.testkit.model.ModelSubscriptions.ModelSubscription;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A destination of the model: its messages by sequence, its subscriptions by name. */
final class ModelDestination {

  final Destination destination;
  final int id;
  final DestinationOptions options;
  final TreeMap<Long, ModelMessage> messages = new TreeMap<>();
  final TreeMap<Bytes, ModelSubscription> subscriptions = new TreeMap<>();

  /** In the order of their commits. */
  final List<ModelDelayedJob> delayed = new ArrayList<>();

  /** By sequence. A message that moves gets a new sequence, and so leaves its entry behind. */
  final Map<Long, ModelRetry> retries = new HashMap<>();

  Optional<Message> retained = Optional.empty();
  long lastSequence;

  ModelDestination(Destination destination, int id, DestinationOptions options) {
    this.destination = destination;
    this.id = id;
    this.options = options;
  }

  ModelDestination copy() {
    ModelDestination copy = new ModelDestination(destination, id, options);
    copy.messages.putAll(messages);
    copy.subscriptions.putAll(subscriptions);
    copy.delayed.addAll(delayed);
    copy.retries.putAll(retries);
    copy.retries.keySet().retainAll(messages.keySet());
    copy.retained = retained;
    copy.lastSequence = lastSequence;
    return copy;
  }

  boolean isTopic() {
    return destination.kind() == Destination.Kind.TOPIC;
  }

  boolean isChannel() {
    return destination.kind() == Destination.Kind.DEAD_LETTER_CHANNEL;
  }

  Position nextPosition(int lane) {
    lastSequence++;
    return new Position(id, lane, lastSequence);
  }

  /** Adds a new message to the end of its lane. */
  Position append(Message message, Bytes body, long nowMillis) {
    Position position = nextPosition(message.lane());
    messages.put(
        position.sequence(),
        new ModelMessage(
            position,
            message.header(),
            body,
            message.identity(),
            message.expiresAtMillis(),
            nowMillis,
            0,
            Optional.empty()));
    return position;
  }

  boolean isDueAt(long nowMillis) {
    return delayed.stream().anyMatch(job -> job.dueAtMillis() <= nowMillis);
  }

  void appendDue(long nowMillis) {
    delayed.stream()
        .filter(job -> job.dueAtMillis() <= nowMillis)
        .sorted(Comparator.comparingLong(ModelDelayedJob::dueAtMillis))
        .forEachOrdered(job -> append(job.message(), job.body(), nowMillis));
    delayed.removeIf(job -> job.dueAtMillis() <= nowMillis);
  }

  Optional<ModelDelayedJob> findDelayed(MessageIdentity identity) {
    return delayed.stream()
        .filter(job -> job.message().identity().equals(Optional.of(identity)))
        .findFirst();
  }

  Optional<ModelDelayedJob> findDelayed(DelayedJob.Key key) {
    return delayed.stream().filter(job -> job.key().equals(key)).findFirst();
  }

  Optional<ModelDelayedJob> takeDelayed(DelayedJob.Key key) {
    return findDelayed(key).filter(delayed::remove);
  }

  boolean isWaiting(Position position, long nowMillis) {
    return find(position).isPresent() && retryOf(position).availableAtMillis() > nowMillis;
  }

  /** Whether a message or a delayed job has this identity. */
  boolean uses(MessageIdentity identity) {
    return find(identity).isPresent() || findDelayed(identity).isPresent();
  }

  ModelRetry retryOf(Position position) {
    return retries.getOrDefault(position.sequence(), ModelRetry.NONE);
  }

  Optional<ModelMessage> find(Position position) {
    return Optional.ofNullable(messages.get(position.sequence()))
        .filter(message -> message.position().equals(position));
  }

  Optional<ModelMessage> find(MessageIdentity identity) {
    return messages.values().stream()
        .filter(message -> message.identity().equals(Optional.of(identity)))
        .findFirst();
  }

  /** What the subscription called {@code name} has not settled; nothing when there is none. */
  Stream<ModelMessage> pending(Bytes name) {
    ModelSubscription subscription = subscriptions.get(name);
    return messages.values().stream()
        .filter(m -> subscription != null && subscription.waitsFor(m.position().sequence()));
  }

  boolean isWaitedFor(long sequence) {
    return subscriptions.values().stream().anyMatch(each -> each.waitsFor(sequence));
  }

  /** Puts a subscription in place of any of its name, and lets go what none waits for. */
  void begin(Bytes name, ModelSubscription subscription) {
    subscriptions.put(name, subscription);
    messages.keySet().removeIf(sequence -> !isWaitedFor(sequence));
  }

  /** Ends a subscription, and lets go what no other one waits for. */
  void endSubscription(Bytes name) {
    subscriptions.remove(name);
    messages.keySet().removeIf(sequence -> !isWaitedFor(sequence));
  }

  DestinationInfo info(ModelState state) {
    List<ModelMessage> held = state.held(this).toList();
    return new DestinationInfo(
        destination,
        id,
        options,
        messages.size(),
        bytes(messages.values()),
        held.size(),
        bytes(held),
        lastSequence,
        delayed.size(),
        delayed.stream().mapToLong(ModelDelayedJob::countedBytes).sum());
  }

  private static long bytes(Collection<ModelMessage> some) {
    return some.stream().mapToLong(ModelMessage::countedBytes).sum();
  }

  SubscriptionInfo info(Bytes name, ModelState state) {
    List<ModelMessage> pending = pending(name).toList();
    List<ModelMessage> held =
        pending.stream()
            .filter(message -> state.isHeld(destination, name, message.position().sequence()))
            .toList();
    long settledThrough =
        pending.isEmpty() ? lastSequence : pending.get(0).position().sequence() - 1;
    return new SubscriptionInfo(
        destination,
        name,
        subscriptions.get(name).data(),
        pending.size(),
        bytes(pending),
        held.size(),
        bytes(held),
        settledThrough);
  }

  /** What a page of a subscription shows. */
  Stream<ModelMessage> shown(Bytes name, ModelState state) {
    return pending(name)
        .filter(message ->
            !state.isHeld(message.position())
                && !state.isHeld(destination, name, message.position().sequence()));
  }

  /**
   * A job that is not in its queue yet. {@code body} is the whole body, also if it was streamed.
   */
  record ModelDelayedJob(
      long dueAtMillis, long number, Message message, Bytes body, long storedAtMillis) {

    DelayedJob.Key key() {
      return new DelayedJob.Key(dueAtMillis, number);
    }

    DelayedJob listed(StoreLimits limits) {
      return new DelayedJob(
          key(),
          message.lane(),
          message.header(),
          Optional.of(body).filter(bytes -> bytes.size() <= limits.inlineBodyBytes()),
          body.size(),
          message.identity(),
          message.expiresAtMillis(),
          storedAtMillis);
    }

    long countedBytes() {
      return (long) message.header().size() + body.size();
    }
  }
}
