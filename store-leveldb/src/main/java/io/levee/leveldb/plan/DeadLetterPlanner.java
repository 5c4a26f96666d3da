package io.levee.leveldb.plan;

import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.EntryChange.DeadLetterNoted;
import io.levee.leveldb.change.EntryChange.EntryAdded;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.key.DeadLetterRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.Position;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.Optional;

/** Moves messages to a dead-letter channel, with their origin and the reason, and restores them. */
final class DeadLetterPlanner {

  /** The original destination of a message, however often it was moved between channels. */
  private record Origin(int id, DeadLetterRecord record) {}

  private DeadLetterPlanner() {}

  static void deadLetter(Intent.DeadLetter intent, Draft draft) {
    DestinationImage channel = draft.require(Destination.deadLetterChannel(intent.channel()));
    Position position = intent.position();
    Optional<EntryRecord> entry = draft.entry(position);
    if (entry.isEmpty()) {
      draft.outcome(Status.ABSENT, position);
      return;
    }
    draft.requireFree(position);
    giveUp(position, entry.get(), channel, intent.reason(), draft);
  }

  static void giveUp(
      Position position, EntryRecord entry, DestinationImage channel, String reason, Draft draft) {
    int redeliveries = draft.redeliveries(position);
    Origin origin = origin(position, entry, reason, redeliveries, draft);
    Position moved = QueuePlanner.relocate(position, entry, channel, 0, origin.id(), draft);
    note(moved, origin, draft);
  }

  static void enqueue(Intent.EnqueueDeadLetter intent, Draft draft) {
    DestinationImage from = draft.require(intent.enqueue().destination());
    DestinationImage channel = draft.require(Destination.deadLetterChannel(intent.channel()));
    Message message = intent.enqueue().message();
    QueuePlanner.check(from, message, draft);
    if (QueuePlanner.dropDuplicate(intent.enqueue(), channel, draft)) {
      return;
    }
    Position position = draft.nextPosition(channel, 0);
    long link = draft.linkToPrevious(channel, position);
    EntryRecord entry =
        QueuePlanner.entry(message, ContentPlanner.place(message.body(), draft), link, draft)
            .placed(message.identity(), 0, from.id(), link);
    draft.add(new EntryAdded(position, entry, channel.expiryIndexed()));
    IdentityPlanner.advance(message.identity(), draft);
    DeadLetterRecord record =
        new DeadLetterRecord(
            from.destination(), 0, draft.nowMillis(), intent.redeliveries(), intent.reason());
    note(position, new Origin(from.id(), record), draft);
  }

  private static void note(Position letter, Origin origin, Draft draft) {
    draft.add(
        new DeadLetterNoted(
            letter.destinationId(), origin.id(), letter.sequence(), origin.record()));
    QueuePlanner.startCount(letter, origin.record().redeliveries(), draft);
    draft.outcome(Status.APPLIED, letter);
  }

  private static Origin origin(
      Position position, EntryRecord entry, String reason, int redeliveries, Draft draft) {
    Optional<DeadLetterRecord> before = record(position, entry, draft);
    Destination from =
        before
            .map(DeadLetterRecord::origin)
            .orElseGet(() ->
                draft.image().destination(position.destinationId()).orElseThrow().destination());
    long sequence = before.map(DeadLetterRecord::originSequence).orElse(position.sequence());
    int id = before.isPresent() ? entry.originId() : position.destinationId();
    return new Origin(
        id, new DeadLetterRecord(from, sequence, draft.nowMillis(), redeliveries, reason));
  }

  static void restore(Intent.Restore intent, Draft draft) {
    Position position = intent.position();
    Optional<EntryRecord> entry = draft.entry(position);
    if (entry.isEmpty()) {
      draft.outcome(Status.ABSENT, position);
      return;
    }
    draft.requireFree(position);
    putBack(position, entry.get(), target(intent, entry.get(), draft), draft);
  }

  static void putBack(Position position, EntryRecord entry, DestinationImage target, Draft draft) {
    Position restored = QueuePlanner.relocate(position, entry, target, 0, 0, draft);
    draft.outcome(Status.APPLIED, restored);
  }

  /** Returns the destination to which a dead letter is restored. */
  static DestinationImage target(Intent.Restore intent, EntryRecord entry, Draft draft) {
    if (intent.target().isPresent()) {
      if (intent.target().get().kind() == Destination.Kind.DEAD_LETTER_CHANNEL) {
        throw new StoreException(
            Code.WRONG_KIND,
            ("Cannot restore the message at %s to %s: the target is a dead-letter channel."
                    + " Use deadLetter() instead.")
                .formatted(intent.position(), intent.target().get()));
      }
      return draft.require(intent.target().get());
    }
    DeadLetterRecord record =
        record(intent.position(), entry, draft)
            .orElseThrow(() ->
                new StoreException(
                    Code.NO_ORIGIN,
                    ("Cannot restore the message at %s to its origin: it was not dead-lettered."
                            + " Specify a target.")
                        .formatted(intent.position())));
    return draft
        .image()
        .destination(record.origin())
        .orElseThrow(() ->
            new StoreException(
                Code.NO_ORIGIN,
                ("Cannot restore the message at %s: its origin %s no longer exists. Specify a"
                        + " target.")
                    .formatted(intent.position(), record.origin())));
  }

  private static Optional<DeadLetterRecord> record(
      Position position, EntryRecord entry, Draft draft) {
    if (entry.originId() == 0) {
      return Optional.empty();
    }
    byte[] key = Keys.deadLetter(position.destinationId(), entry.originId(), position.sequence());
    return draft.get(key).map(stored -> DeadLetterRecord.fromBytes(key, stored));
  }
}
