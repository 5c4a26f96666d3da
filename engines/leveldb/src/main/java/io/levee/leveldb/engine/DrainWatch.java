package io.levee.leveldb.engine;

/**
 * Notices that a backlog is being drained: the live bytes in the log keep falling by a segment at a
 * time. An interleaved backlog empties all of its segments at once, so the collector would copy
 * messages just before they are consumed. A drain ends by itself, because those bytes are finite.
 */
final class DrainWatch {

  private final long segmentBytes;
  private final long patienceNanos;
  private long levelBytes;
  private long fellAtNanos;
  private int falls;
  private long firstToCollect;

  DrainWatch(long segmentBytes, long patienceNanos) {
    this.segmentBytes = segmentBytes;
    this.patienceNanos = patienceNanos;
  }

  /**
   * Returns the first segment that may be collected: 0, or during a drain the one that was the
   * newest at its start.
   *
   * @param caughtUp the collector had nothing to do. Without that, bursts could postpone it for
   *     ever.
   */
  long firstToCollect(long liveBytes, long newestSegment, long nowNanos, boolean caughtUp) {
    if (liveBytes <= levelBytes - segmentBytes) {
      levelBytes = liveBytes;
      fellAtNanos = nowNanos;
      falls++;
    } else if (falls == 0 || nowNanos - fellAtNanos >= patienceNanos) {
      levelBytes = falls == 0 ? Math.max(levelBytes, liveBytes) : liveBytes;
      falls = 0;
      firstToCollect = 0;
    }
    if (firstToCollect == 0 && falls > 1 && caughtUp) {
      firstToCollect = newestSegment;
    }
    return firstToCollect;
  }

  /** Bytes that the collector has moved were not consumed. */
  void moved(long bytes) {
    levelBytes -= bytes;
  }
}
