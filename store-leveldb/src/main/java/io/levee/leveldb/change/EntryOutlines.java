package io.levee.leveldb.change;

import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.store.Position;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The outlines of messages that were stored or read a short while ago. They are the ones that are
 * acknowledged next, and then nothing has to be looked up: in a store of a million messages a
 * look-up is the dearest part of an acknowledgement.
 *
 * <p>The committing thread finds only what is true. It notes what each batch changed before it
 * plans the next one; and what a reader brings is not taken when a batch that the reader may not
 * have seen has changed that place since. So a place remembers, beside an outline, the last batch
 * that changed any message of this place.
 */
public final class EntryOutlines {

  /** More than the consumers of a busy broker hold unacknowledged; some 300 bytes each. */
  private static final int PLACES = 1 << 14;

  /**
   * Messages of producers with longer names are looked up: their outlines would fill the memory.
   */
  private static final int MAX_PRODUCER_BYTES = 512;

  /** What is known in one place; without a position when it is only that something was changed. */
  private record Known(Position position, EntryOutline outline, long changedBy) {}

  private final AtomicReferenceArray<Known> places = new AtomicReferenceArray<>(PLACES);
  private Map<Position, EntryOutline> stored = new HashMap<>();
  private final AtomicLong batches = new AtomicLong();
  private long writtenBatches;

  // For readers, on any thread.

  /** How many batches a scan that begins now will see at least. */
  public long batches() {
    return batches.get();
  }

  /** Notes a live message that a scan found which began after {@code seen} batches. */
  public void read(Position position, EntryRecord entry, long seen) {
    int place = place(position);
    Known before = places.get(place);
    long changedBy = before == null ? 0 : before.changedBy();
    if (changedBy <= seen && isSmall(entry)) {
      places.compareAndSet(place, before, new Known(position, EntryOutline.of(entry), changedBy));
    }
  }

  // For the committing thread.

  /**
   * The outline of the message at {@code position}, as the last batch left it; empty when it is not
   * known, be the message there or not.
   */
  public Optional<EntryOutline> find(Position position) {
    Known known = places.get(place(position));
    return known != null && position.equals(known.position())
        ? Optional.of(known.outline())
        : Optional.empty();
  }

  /** The batch under construction stores this message, or stores it anew. */
  void stored(Position position, EntryRecord entry) {
    if (isSmall(entry) && stored.size() < PLACES) {
      stored.put(position, EntryOutline.of(entry));
    } else {
      stored.remove(position);
    }
  }

  private static boolean isSmall(EntryRecord entry) {
    return entry
        .identity()
        .filter(identity -> identity.producer().size() > MAX_PRODUCER_BYTES)
        .isEmpty();
  }

  /** The batch that was written last had this key. */
  public void written(byte[] key, boolean deleted) {
    if (key[0] != KeyFamily.ENTRY.tag() || Keys.sequenceOf(key) == Keys.FENCE) {
      return;
    }
    Position position = Keys.positionOf(key);
    EntryOutline outline = deleted ? null : stored.get(position);
    places.set(
        place(position), new Known(outline == null ? null : position, outline, writtenBatches + 1));
  }

  /** Call after the last {@link #written} key of a batch. */
  public void endBatch() {
    stored = BatchBuffers.of(stored);
    writtenBatches++;
  }

  /** Call once for each ended batch, when scans see it. For any thread. */
  public void batchVisible() {
    batches.incrementAndGet();
  }

  /** Neighbours have places of their own. */
  private static int place(Position position) {
    long mixed = position.sequence() + position.destinationId() * 0x9E3779B1L;
    return (int) mixed & (PLACES - 1);
  }
}
