package io.levee.leveldb.housekeeping;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.key.DeadKeys;
import io.levee.leveldb.key.DeadKeys.Live;
import io.levee.store.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Tracks where keys were deleted since the last compaction, so that only those ranges are
 * rewritten.
 *
 * <p>A range is due when its deleted keys outweigh the live ones that a compaction would rewrite,
 * or when its deletes have paused. Smaller amounts add up until then. The publisher notes keys, and
 * the housekeeper takes ranges.
 */
public final class DeadSpace {

  private static final long DUE_WEIGHT = 20_000;
  private static final long WORTH_IT_WEIGHT = 200;

  /** Bounds the heap. Beyond it, small ranges are dropped and left to the full compaction. */
  private static final int MAX_SCOPES = 10_000;

  /** Counting many keys at once misses the CPU caches less often than a few after each fsync. */
  private static final int MAX_UNCOUNTED_KEYS = 512;

  /**
   * A key range that a compaction would shrink.
   *
   * @param deadShare the estimated share of deleted data, from 0 to 1
   */
  record Stretch(KeyRange range, double deadShare) {

    /** Estimates the bytes that a compaction would free. Recent writes are not counted. */
    long deadBytes(Engine engine) {
      return (long) (engine.approximateSizeBytes(range) * deadShare);
    }
  }

  /** The range and the total weight of the deleted keys in one scope. */
  private static final class Dead {
    private byte[] first;
    private byte[] last;
    private long weight;
    private long weightSeenQuiet;

    void note(byte[] key, int keyWeight) {
      first = first == null || Arrays.compareUnsigned(key, first) < 0 ? key : first;
      last = last == null || Arrays.compareUnsigned(key, last) > 0 ? key : last;
      weight += keyWeight;
    }

    Stretch stretch(Live live) {
      return new Stretch(KeyRange.closed(first, last), DeadKeys.share(first, last, weight, live));
    }
  }

  private final Map<Bytes, Dead> byScope = new HashMap<>();
  private final List<byte[]> uncounted = new ArrayList<>();

  /** Notes a written key. */
  public synchronized void note(byte[] key, boolean deleted) {
    if (deleted) {
      uncounted.add(key);
      if (uncounted.size() == MAX_UNCOUNTED_KEYS) {
        count();
      }
    }
  }

  private void count() {
    for (byte[] key : uncounted) {
      int weight = DeadKeys.weight(key);
      if (weight > 0) {
        byScope.computeIfAbsent(DeadKeys.scope(key), scope -> new Dead()).note(key, weight);
      }
    }
    uncounted.clear();
  }

  /**
   * Takes the ranges that are due.
   *
   * @param live how much is stored; ranges that span all of it wait longer
   * @param urgent space is short, so a range does not wait for its deletes to pause
   */
  synchronized List<Stretch> takeDue(Live live, boolean urgent) {
    count();
    List<Stretch> due = new ArrayList<>();
    Iterator<Dead> each = byScope.values().iterator();
    while (each.hasNext()) {
      Dead dead = each.next();
      boolean paused = urgent || dead.weight == dead.weightSeenQuiet;
      long carried = DeadKeys.carriedAlong(dead.first, dead.last, live);
      if (dead.weight >= Math.max(DUE_WEIGHT, carried / 4)
          || (paused && dead.weight >= Math.max(WORTH_IT_WEIGHT, carried / 100))) {
        due.add(dead.stretch(live));
        each.remove();
      } else if (paused && dead.weight < WORTH_IT_WEIGHT && byScope.size() > MAX_SCOPES) {
        each.remove();
      }
      dead.weightSeenQuiet = dead.weight;
    }
    return due;
  }

  /** Forgets all ranges, because a full compaction begins. */
  synchronized void clear() {
    uncounted.clear();
    byScope.clear();
  }

  /** The ranges that are not due yet, without those that are not worth a compaction. */
  synchronized List<Stretch> notDue(Live live) {
    count();
    return byScope.values().stream()
        .filter(dead -> dead.weight >= WORTH_IT_WEIGHT)
        .map(dead -> dead.stretch(live))
        .toList();
  }
}
