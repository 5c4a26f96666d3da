package io.levee.leveldb.plan;

import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.EntryChange.ProducerAdvanced;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.ProducerRecord;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Bytes;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.Receipt.Status;
import java.util.Optional;

/**
 * Detects duplicates by message identity. A sequence above the producer's last one cannot be stored
 * yet, so a producer with increasing sequences needs no read.
 */
final class IdentityPlanner {

  private IdentityPlanner() {}

  /** The message that has an identity. A delayed job has no position: that is then null. */
  record Original(Position position) {
    @Override
    public String toString() {
      return position == null ? "a delayed job" : "the message at " + position;
    }
  }

  /** Returns the message that has an identity in {@code destination}. */
  static Optional<Original> stored(
      Optional<MessageIdentity> identity, DestinationImage destination, Draft draft) {
    if (identity.isEmpty() || isNew(identity.get(), draft)) {
      return Optional.empty();
    }
    return locate(identity.get(), destination, draft);
  }

  private static boolean isNew(MessageIdentity identity, Draft draft) {
    Optional<ProducerRecord> known = draft.image().producer(identity.producer());
    if (known.isPresent() && !known.get().complete()) {
      return false;
    }
    long last = known.map(ProducerRecord::lastSequence).orElse(-1L);
    boolean above =
        identity.sequence() > Math.max(last, draft.producerSequence(identity.producer()));
    return above && (known.isPresent() || noneWasEvicted(draft));
  }

  /**
   * An unknown producer may have been evicted from the table while its messages are still stored.
   * Its messages are then looked up one by one: a seek for any of its identities would walk the
   * tombstones of other producers.
   */
  private static boolean noneWasEvicted(Draft draft) {
    return !draft.image().head().producersForgotten();
  }

  static void remember(Intent.Remember intent, Draft draft) {
    draft.limits().checkLength("producer name", intent.identity().producer());
    advance(Optional.of(intent.identity()), draft);
    draft.outcome(Status.APPLIED, null);
  }

  /** Records a stored message's sequence as its producer's last. */
  static void advance(Optional<MessageIdentity> identity, Draft draft) {
    if (identity.isEmpty()) {
      return;
    }
    Bytes producer = identity.get().producer();
    long sequence = identity.get().sequence();
    Optional<ProducerRecord> known = draft.image().producer(producer);
    boolean complete = known.map(ProducerRecord::complete).orElseGet(() -> noneWasEvicted(draft));
    long last = known.map(ProducerRecord::lastSequence).orElse(-1L);
    draft.producerSequence(producer, sequence);
    long highest = Math.max(last, draft.producerSequence(producer));
    draft.add(new ProducerAdvanced(producer, highest, complete));
  }

  /**
   * Returns the identity that a moved message keeps: none if another message in {@code target} has
   * it.
   */
  static Optional<MessageIdentity> freeIn(
      Optional<MessageIdentity> identity, DestinationImage target, Draft draft) {
    return identity.filter(id -> locate(id, target, draft).isEmpty());
  }

  private static Optional<Original> locate(
      MessageIdentity identity, DestinationImage destination, Draft draft) {
    byte[] key = Keys.identity(identity, destination.id());
    return draft
        .get(key)
        .map(stored -> IdentityRecord.fromBytes(key, stored))
        .filter(place -> isLive(place, destination))
        .map(place ->
            new Original(
                place.isDelayed()
                    ? null
                    : new Position(destination.id(), place.lane(), place.sequence())));
  }

  private static boolean isLive(IdentityRecord place, DestinationImage destination) {
    return place.isDelayed()
        ? place.generation() == destination.schedule().generation()
        : place.sequence() >= destination.low(place.lane());
  }
}
