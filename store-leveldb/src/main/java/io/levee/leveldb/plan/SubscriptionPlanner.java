package io.levee.leveldb.plan;

import io.levee.leveldb.change.DestinationChange.DestinationPurged;
import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.EntryOutline;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.SubscriptionChange.MessageSettled;
import io.levee.leveldb.change.SubscriptionChange.SubscriptionAdded;
import io.levee.leveldb.change.SubscriptionChange.SubscriptionRemoved;
import io.levee.leveldb.change.SubscriptionChange.TopicSwept;
import io.levee.leveldb.change.SubscriptionImage;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.SubscriptionRecord;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Destination;
import io.levee.store.Position;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.Subscriptions.Start;
import java.util.Optional;

/**
 * Plans durable subscriptions. A JMS topic's message is stored once, and removed when the last
 * subscription settles it. A subscription's backlog is the difference of two counters, so storing a
 * message touches no subscription.
 */
final class SubscriptionPlanner {

  private static final int TOPIC_LANE = 0;

  private SubscriptionPlanner() {}

  static void subscribe(Intent.Subscribe intent, Draft draft) {
    DestinationImage topic = requireTopic(intent.topic(), draft);
    draft.limits().checkLength("subscription name", intent.name());
    if (intent.data().size() > draft.limits().maxHeaderBytes()) {
      throw new StoreException(
          Code.MESSAGE_TOO_LARGE,
          "The data of subscription %s on %s is %d bytes long: the limit is %d bytes."
              .formatted(
                  intent.name().toUtf8(),
                  intent.topic(),
                  intent.data().size(),
                  draft.limits().maxHeaderBytes()));
    }
    Optional<SubscriptionImage> former = draft.image().subscription(topic.id(), intent.name());
    if (former.isPresent() && !intent.replaces()) {
      throw new StoreException(
          Code.SUBSCRIPTION_EXISTS,
          "JMS topic %s already has a subscription %s. Use it, or resubscribe to replace it."
              .formatted(intent.topic(), intent.name().toUtf8()));
    }
    former.ifPresent(replaced -> requireNotNeeded(replaced, draft));
    if (former.isPresent()) {
      draft.keepPromise(); // no size limit, however many settled ranges there are
      draft.add(new SubscriptionRemoved(former.get()));
    }
    boolean only = draft.image().subscriptions(topic.id()).size() == (former.isPresent() ? 1 : 0);
    if (only && intent.start() == Start.AFTER_LAST) {
      // Every stored message is before the start of every subscription.
      draft.add(new DestinationPurged(topic.id()));
    }
    int id = draft.image().head().nextSubscriptionId();
    draft.add(new SubscriptionAdded(topic.id(), id, start(intent, topic.toRecord())));
    draft.outcome(Status.APPLIED, null);
  }

  private static SubscriptionRecord start(Intent.Subscribe intent, CountersRecord topic) {
    boolean afterLast = intent.start() == Start.AFTER_LAST;
    long waitingCount = afterLast ? 0 : topic.count();
    long waitingBytes = afterLast ? 0 : topic.bytes();
    long through = afterLast ? topic.lastSequence() : topic.lanes().get(TOPIC_LANE).low() - 1;
    return new SubscriptionRecord(
        intent.name(),
        intent.data(),
        through,
        topic.addedCount() - waitingCount,
        topic.addedBytes() - waitingBytes);
  }

  static void unsubscribe(Intent.Unsubscribe intent, Draft draft) {
    Optional<DestinationImage> topic = draft.image().destination(intent.topic());
    Optional<SubscriptionImage> subscription =
        topic.flatMap(image -> draft.image().subscription(image.id(), intent.name()));
    if (subscription.isEmpty()) {
      draft.outcome(Status.ABSENT, null);
      return;
    }
    requireNotNeeded(subscription.get(), draft);
    draft.keepPromise(); // no size limit, however many settled ranges there are
    boolean last = draft.image().subscriptions(topic.get().id()).size() == 1;
    draft.add(new SubscriptionRemoved(subscription.get()));
    if (last) {
      draft.add(new DestinationPurged(topic.get().id()));
    }
    draft.outcome(Status.APPLIED, null);
  }

  private static void requireNotNeeded(SubscriptionImage subscription, Draft draft) {
    draft
        .image()
        .branches()
        .settlingFor(subscription)
        .ifPresent(branch -> {
          throw new StoreException(
              Code.BRANCH_IN_DOUBT,
              ("The prepared XA branch %s settles messages for subscription %s on %s. Commit"
                      + " it or roll it back first.")
                  .formatted(
                      branch.record().id(),
                      subscription.name().toUtf8(),
                      draft
                          .image()
                          .destination(subscription.topicId())
                          .orElseThrow()
                          .destination()));
        });
  }

  static void settle(Intent.Settle intent, Draft draft) {
    DestinationImage topic = requireTopic(intent.topic(), draft);
    Optional<SubscriptionImage> subscription =
        draft.image().subscription(topic.id(), intent.subscription());
    if (intent.sequence() < 1
        || subscription.isEmpty()
        || draft.isSettled(subscription.get(), intent.sequence())) {
      draft.outcome(Status.ABSENT, null);
      return;
    }
    Position position = new Position(topic.id(), TOPIC_LANE, intent.sequence());
    Optional<EntryOutline> outline = draft.outline(position);
    if (outline.isEmpty()) {
      draft.outcome(Status.ABSENT, position);
      return;
    }
    requireFree(subscription.get(), position, draft);
    settle(subscription.get(), position, outline.get(), draft);
    removeWhenUnneeded(position, outline.get(), draft);
    draft.outcome(Status.APPLIED, position);
  }

  /**
   * Throws if a prepared branch will settle the message, or has locked it for all subscriptions.
   */
  static void requireFree(SubscriptionImage subscription, Position position, Draft draft) {
    draft.requireFree(position);
    if (subscription.isHeld(position.sequence())) {
      throw Draft.held(
          "the message at %s for subscription %s".formatted(position, subscription.name().toUtf8()),
          draft.image().branches().holderOf(subscription, position.sequence()).orElseThrow());
    }
  }

  static void settle(
      SubscriptionImage subscription, Position position, EntryOutline outline, Draft draft) {
    draft.settled(subscription, position.sequence());
    draft.add(new MessageSettled(subscription, position.sequence(), outline.countedBytes()));
  }

  static void removeWhenUnneeded(Position position, EntryOutline outline, Draft draft) {
    long sequence = position.sequence();
    if (!draft
        .image()
        .anySubscription(position.destinationId(), each -> !draft.isSettled(each, sequence))) {
      draft.add(QueuePlanner.removal(position, outline, false, draft));
    }
  }

  /** Settles a message for every subscription that waits for it, because it is being removed. */
  static void settleForAll(Position position, EntryOutline outline, Draft draft) {
    for (SubscriptionImage each : draft.image().subscriptions(position.destinationId())) {
      if (!draft.isSettled(each, position.sequence())) {
        settle(each, position, outline, draft);
      }
    }
  }

  static void sweep(Intent.Sweep intent, Draft draft) {
    if (draft.image().destination(intent.topicId()).isEmpty()) {
      draft.outcome(Status.ABSENT, null);
      return;
    }
    draft.keepPromise(); // no size limit: no caller can split a sweep
    long settledByAll =
        draft.image().subscriptions(intent.topicId()).stream()
            .mapToLong(SubscriptionImage::settledThrough)
            .min()
            .orElse(Long.MAX_VALUE);
    for (long sequence : intent.candidates()) {
      Position position = new Position(intent.topicId(), TOPIC_LANE, sequence);
      Optional<EntryOutline> live = draft.outline(position);
      if (live.isPresent() && sequence <= settledByAll) {
        draft.add(QueuePlanner.removal(position, live.get(), false, draft));
      } else if (live.isPresent()) {
        removeWhenUnneeded(position, live.get(), draft);
      }
    }
    draft.add(new TopicSwept(intent.topicId(), intent.nextFrom(), intent.generation()));
    draft.outcome(Status.APPLIED, null);
  }

  static DestinationImage requireTopic(Destination topic, Draft draft) {
    if (topic.kind() != Destination.Kind.TOPIC) {
      throw new StoreException(
          Code.WRONG_KIND,
          "Destination " + topic + " is not a JMS topic, so it cannot have subscriptions.");
    }
    return draft.require(topic);
  }
}
