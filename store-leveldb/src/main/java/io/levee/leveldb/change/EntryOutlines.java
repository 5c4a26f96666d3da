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
 * A cache of the outlines of recently stored or read messages. These are acknowledged next, and
 * then need no lookup, which in a store of a million messages is the most expensive part of an
 * acknowledgement.
 *
 * <p>The writer never finds a stale entry. It records each batch's changes before it plans the
 * next. A reader's entry is rejected if a batch that the reader may not have seen has changed the
 * slot. Each slot therefore also stores the last batch that changed any message that maps to it.
 */
public final class EntryOutlines {

  /** More than the consumers of a busy broker hold unacknowledged; some 300 bytes each. */
  private static final int PLACES = 1 << 14;

  /**
   * Messages of producers with longer names are looked up: their outlines would fill the memory.
   */
  private static final int MAX_PRODUCER_BYTES = 512;

  /** One slot. It has no position if it only records that something changed. */
  private record Known(Position position, EntryOutline outline, long changedBy) {}

  private final AtomicReferenceArray<Known> places = new AtomicReferenceArray<>(PLACES);
  private Map<Position, EntryOutline> stored = new HashMap<>();
  private final AtomicLong batches = new AtomicLong();
  private long writtenBatches;

  // For readers, on any thread.

  /** Returns the number of batches that a scan starting now is certain to see. */
  public long batches() {
    return batches.get();
  }

  /** Caches a live message found by a scan that began after {@code seen} batches. */
  public void read(Position position, EntryRecord entry, long seen) {
    int place = place(position);
    Known before = places.get(place);
    long changedBy = before == null ? 0 : before.changedBy();
    if (changedBy <= seen && isSmall(entry)) {
      places.compareAndSet(place, before, new Known(position, EntryOutline.of(entry), changedBy));
    }
  }

  // For the writer.

  /**
   * Returns the outline at {@code position} as of the last batch. Empty means not cached: the
   * message may still exist.
   */
  public Optional<EntryOutline> find(Position position) {
    Known known = places.get(place(position));
    return known != null && position.equals(known.position())
        ? Optional.of(known.outline())
        : Optional.empty();
  }

  /** Records that the pending batch stores or rewrites this message. */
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

  /** Records a key of the batch that was written last. */
  public void written(byte[] key, boolean deleted) {
    if (key[0] != KeyFamily.ENTRY.tag() || Keys.sequenceOf(key) == Keys.FENCE) {
      return;
    }
    Position position = Keys.positionOf(key);
    EntryOutline outline = deleted ? null : stored.get(position);
    int place = place(position);
    Known kept = outline == null ? places.get(place) : null;
    if (kept != null && !position.equals(kept.position())) { // another queue's is still valid
      places.set(place, new Known(kept.position(), kept.outline(), writtenBatches + 1));
    } else {
      places.set(place, new Known(outline == null ? null : position, outline, writtenBatches + 1));
    }
  }

  /** Call after the last {@link #written} key of a batch. */
  public void endBatch() {
    stored = BatchBuffers.of(stored);
    writtenBatches++;
  }

  /** Call once for each ended batch, when scans see it. Thread-safe. */
  public void batchVisible() {
    batches.incrementAndGet();
  }

  /** Consecutive messages map to different slots. */
  private static int place(Position position) {
    long mixed = position.sequence() + position.destinationId() * 0x9E3779B1L;
    return (int) mixed & (PLACES - 1);
  }
}
