package io.levee.leveldb.engine.log;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides when to read a segment as a whole, to bring it into the page cache. The messages of
 * interleaved queues are far apart, so a drain would otherwise wait for the disk for every 4 KiB.
 * Thread-safe.
 */
final class ScatteredReads {

  /** This many reads from a disk take about as long as one pass over a segment. */
  static final int THRESHOLD = 256;

  /** Bounds the waste if the page cache cannot hold the backlog. */
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(30);

  private static final class Count {
    int reads;
    long loadedAtNanos;
  }

  private final Map<Long, Count> bySegment = new HashMap<>();

  /** Counts a read, and returns whether the caller should now load the segment. */
  synchronized boolean add(long segment, long nowNanos) {
    Count count = bySegment.computeIfAbsent(segment, _ -> new Count());
    if (count.reads == THRESHOLD) {
      count.reads = nowNanos - count.loadedAtNanos < REPEAT_NANOS ? THRESHOLD : 1;
      return false;
    }
    count.loadedAtNanos = nowNanos;
    return ++count.reads == THRESHOLD;
  }

  synchronized void forget(long segment) {
    bySegment.remove(segment);
  }
}
