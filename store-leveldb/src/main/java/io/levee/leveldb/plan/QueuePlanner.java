package io.levee.leveldb.plan;

import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.EntryChange.EntryAdded;
import io.levee.leveldb.change.EntryChange.EntryRemoved;
import io.levee.leveldb.change.EntryChange.HeaderReplaced;
import io.levee.leveldb.change.EntryChange.RedeliveryCounted;
import io.levee.leveldb.change.EntryOutline;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.leveldb.plan.IdentityPlanner.Original;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.leveldb.plan.draft.Limits;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions.Expiry;
import io.levee.store.Message;
import io.levee.store.Position;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction.OnDuplicate;
import java.time.Instant;
import java.util.Optional;

/** Enqueues, removes and moves messages, counts redeliveries, and replaces headers. */
final class QueuePlanner {

  private QueuePlanner() {}

  /** Returns the new position, or null for a duplicate. */
  static Position enqueue(Intent.Enqueue intent, Draft draft) {
    DestinationImage destination = draft.require(intent.destination());
    Message message = intent.message();
    check(destination, message, draft);
    if (dropDuplicate(intent, destination, draft)) {
      return null;
    }
    Position position = draft.nextPosition(destination, message.lane());
    ContentPlanner.Placed body = ContentPlanner.place(message.body(), draft);
    EntryRecord entry = entry(message, body, draft.linkToPrevious(destination, position), draft);
    draft.add(new EntryAdded(position, entry, destination.expiryIndexed()));
    IdentityPlanner.advance(message.identity(), draft);
    draft.outcome(Status.APPLIED, position);
    return position;
  }

  static void enqueue(Intent.EnqueueFailed intent, Draft draft) {
    Position position = enqueue(intent.enqueue(), draft);
    if (position != null) {
      startCount(position, intent.redeliveries(), draft);
      if (intent.retryAtMillis() > draft.nowMillis()) {
        QueueDelayPlanner.setState(
            position, draft.deliveryState(position), intent.retryAtMillis(), 0, draft);
      }
    }
  }

  /** Returns whether {@code destination} has the message's identity, which decides the outcome. */
  static boolean dropDuplicate(Intent.Enqueue intent, DestinationImage destination, Draft draft) {
    Message message = intent.message();
    Optional<Original> stored = IdentityPlanner.stored(message.identity(), destination, draft);
    if (stored.isEmpty()) {
      return false;
    }
    if (intent.onDuplicate() == OnDuplicate.REFUSE) {
      throw duplicate(intent, stored.get().toString());
    }
    ContentPlanner.abandon(message.body(), draft);
    draft.outcome(Status.DUPLICATE, stored.get().position());
    return true;
  }

  /** Gives a message that was just added the redelivery count that it had elsewhere. */
  static void startCount(Position added, int redeliveries, Draft draft) {
    if (redeliveries > 0) {
      draft.add(new RedeliveryCounted(added, new RedeliveryRecord(redeliveries), true));
    }
  }

  static EntryRecord entry(
      Message message, ContentPlanner.Placed body, long previousSequence, Draft draft) {
    return new EntryRecord(
        message.header(),
        body.inline(),
        message.body().size(),
        draft.nowMillis(),
        message.expiresAtMillis(),
        message.identity(),
        body.contentId(),
        body.chunkBytes(),
        0,
        previousSequence);
  }

  static StoreException duplicate(Intent.Enqueue intent, String original) {
    return new StoreException(
        Code.DUPLICATE_ID,
        ("Duplicate message for %s: the identity %s is already used by %s. Use another identity,"
                + " or enqueue with KEEP_STORED.")
            .formatted(intent.destination(), intent.message().identity().orElseThrow(), original));
  }

  /** Throws if {@code destination} does not accept the message. */
  static void check(DestinationImage destination, Message message, Draft draft) {
    if (destination.destination().kind() == Destination.Kind.DEAD_LETTER_CHANNEL) {
      throw new StoreException(
          Code.WRONG_KIND,
          ("Cannot enqueue to %s: a dead-letter channel accepts only dead letters. Use"
                  + " deadLetter() instead.")
              .formatted(destination.destination()));
    }
    if (message.lane() >= destination.laneCount()) {
      throw new StoreException(
          Code.UNKNOWN_LANE,
          "Cannot enqueue to lane %d of %s: its highest lane is %d."
              .formatted(message.lane(), destination.destination(), destination.laneCount() - 1));
    }
    Limits limits = draft.limits();
    if (message.header().size() > limits.maxHeaderBytes()
        || message.body().size() > limits.maxBodyBytes()) {
      throw new StoreException(
          Code.MESSAGE_TOO_LARGE,
          ("The message for %s is too large: its header is %d bytes (limit %d) and its"
                  + " body %d bytes (limit %d).")
              .formatted(
                  destination.destination(),
                  message.header().size(),
                  limits.maxHeaderBytes(),
                  message.body().size(),
                  limits.maxBodyBytes()));
    }
    message
        .identity()
        .ifPresent(identity -> limits.checkLength("producer name", identity.producer()));
    if (destination.options().expiry() != Expiry.KEEP
        && message.expiresAtMillis() != 0
        && message.expiresAtMillis() <= draft.nowMillis()) {
      throw new StoreException(
          Code.ALREADY_EXPIRED,
          "Cannot enqueue to %s: the message expired at %s, and the store's clock shows %s."
              .formatted(
                  destination.destination(),
                  Instant.ofEpochMilli(message.expiresAtMillis()),
                  Instant.ofEpochMilli(draft.nowMillis())));
    }
  }

  static void acknowledge(Intent.Acknowledge intent, Draft draft) {
    Position position = intent.position();
    Optional<EntryOutline> outline = draft.outline(position);
    if (outline.isEmpty()) {
      requireOptional(intent);
      draft.outcome(Status.ABSENT, position);
      return;
    }
    draft.requireFree(position);
    remove(position, outline.get(), false, draft);
    draft.outcome(Status.APPLIED, position);
  }

  static void acknowledge(Intent.AcknowledgeLease intent, Draft draft) {
    EntryOutline outline = requireLeased(intent, draft);
    if (intent.removes()) {
      remove(intent.position(), outline, false, draft);
    }
    draft.outcome(Status.APPLIED, intent.position());
  }

  static EntryOutline requireLeased(Intent.AcknowledgeLease intent, Draft draft) {
    Optional<EntryOutline> outline =
        intent.valid().getAsBoolean() ? draft.outline(intent.position()) : Optional.empty();
    if (outline.isEmpty()) {
      throw lapsed(intent);
    }
    draft.requireFree(intent.position());
    return outline.get();
  }

  static StoreException lapsed(Intent.AcknowledgeLease intent) {
    return new StoreException(
        Code.DELIVERY_LAPSED,
        ("Cannot acknowledge the message at %s: another worker took over its expired lease, or"
                + " it was already settled or removed. The transaction was not applied. If the"
                + " work takes longer than the lease, extend the lease.")
            .formatted(intent.position()));
  }

  /** Throws if the transaction requires a message that another one has removed. */
  static void requireOptional(Intent.Acknowledge intent) {
    if (intent.required()) {
      throw new StoreException(
          Code.MESSAGE_GONE,
          ("Cannot consume the message at %s: it was already consumed or removed. The"
                  + " transaction was not applied.")
              .formatted(intent.position()));
    }
  }

  static void move(Intent.Move intent, Draft draft) {
    DestinationImage target = target(intent, draft);
    Optional<EntryRecord> entry = draft.entry(intent.position());
    if (entry.isEmpty()) {
      draft.outcome(Status.ABSENT, intent.position());
      return;
    }
    draft.requireFree(intent.position());
    move(intent.position(), entry.get(), target, draft);
  }

  /** Returns the destination of a move. */
  static DestinationImage target(Intent.Move intent, Draft draft) {
    if (intent.target().kind() == Destination.Kind.DEAD_LETTER_CHANNEL) {
      throw new StoreException(
          Code.WRONG_KIND,
          ("Cannot move a message to %s: it is a dead-letter channel. Use deadLetter()"
                  + " instead.")
              .formatted(intent.target()));
    }
    return draft.require(intent.target());
  }

  static void move(Position position, EntryRecord entry, DestinationImage target, Draft draft) {
    int redeliveries = draft.redeliveries(position);
    Position moved = relocate(position, entry, target, entry.expiresAtMillis(), 0, draft);
    startCount(moved, redeliveries, draft);
    draft.outcome(Status.APPLIED, moved);
  }

  /** Removes a message from its position and appends it to {@code target}. */
  static Position relocate(
      Position position,
      EntryRecord entry,
      DestinationImage target,
      long expiresAtMillis,
      int originId,
      Draft draft) {
    remove(position, EntryOutline.of(entry), true, draft);
    int lane = position.lane() < target.laneCount() ? position.lane() : 0;
    Position moved = draft.nextPosition(target, lane);
    EntryRecord placed =
        entry.placed(
            IdentityPlanner.freeIn(entry.identity(), target, draft),
            expiresAtMillis,
            originId,
            draft.linkToPrevious(target, moved));
    draft.add(new EntryAdded(moved, placed, target.expiryIndexed()));
    return moved;
  }

  static void remove(Intent.RemoveIdentified intent, Draft draft) {
    IdentityPlanner.stored(Optional.of(intent.identity()), draft.require(intent.queue()), draft)
        .map(Original::position)
        .ifPresentOrElse(
            position -> acknowledge(new Intent.Acknowledge(position), draft),
            () ->
                QueueDelayPlanner.cancel(
                    new Intent.CancelDelayedEntry(intent.queue(), intent.identity()), draft));
  }

  /** Removes a message for all consumers and subscriptions. */
  static void remove(Position position, EntryOutline outline, boolean keepChunks, Draft draft) {
    SubscriptionPlanner.settleForAll(position, outline, draft);
    draft.add(removal(position, outline, keepChunks, draft));
  }

  /** Returns the change that deletes a message's position and the keys that belong only to it. */
  static EntryRemoved removal(
      Position position, EntryOutline outline, boolean keepChunks, Draft draft) {
    boolean expiryIndexed =
        draft.image().destination(position.destinationId()).orElseThrow().expiryIndexed();
    RedeliveryRecord state = draft.deliveryState(position);
    QueueDelayPlanner.endWait(position, state, draft);
    boolean redelivered = !state.equals(RedeliveryRecord.NONE);
    return new EntryRemoved(position, outline, expiryIndexed, redelivered, keepChunks);
  }

  static void recordRedelivery(Intent.RecordRedelivery intent, Draft draft) {
    Position position = intent.position();
    if (draft.outline(position).isEmpty()) {
      draft.outcome(Status.ABSENT, position);
      return;
    }
    draft.requireFree(position);
    RedeliveryRecord before = draft.deliveryState(position);
    if (before.count() < intent.limit()) {
      RedeliveryRecord after =
          new RedeliveryRecord(before.count() + 1, before.dueAtMillis(), before.unfinished());
      draft.add(new RedeliveryCounted(position, after, before.equals(RedeliveryRecord.NONE)));
    }
    draft.outcome(Status.APPLIED, position);
  }

  static void updateHeader(Intent.UpdateHeader intent, Draft draft) {
    Position position = intent.position();
    Optional<EntryRecord> entry = draft.entry(position);
    if (entry.isEmpty()) {
      draft.outcome(Status.ABSENT, position);
      return;
    }
    draft.requireFree(position);
    if (intent.header().size() > draft.limits().maxHeaderBytes()) {
      throw new StoreException(
          Code.MESSAGE_TOO_LARGE,
          "The new header of the message at %s is %d bytes long: the limit is %d bytes."
              .formatted(position, intent.header().size(), draft.limits().maxHeaderBytes()));
    }
    long added = (long) intent.header().size() - entry.get().header().size();
    draft.add(new HeaderReplaced(position, entry.get().withHeader(intent.header()), added));
    draft.outcome(Status.APPLIED, position);
  }
}
