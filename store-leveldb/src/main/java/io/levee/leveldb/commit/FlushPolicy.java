package io.levee.leveldb.commit;

import io.levee.store.CommitDurability;
import java.util.concurrent.TimeUnit;

/**
 * Limits what a power cut can lose, by the number and the age of unsynced commits. Used under the
 * writer lock.
 */
final class FlushPolicy {

  private final int commits;
  private final long intervalNanos;
  private int since;
  private long firstNanos;
  private boolean buffered;

  FlushPolicy(int commits, long intervalMillis) {
    this.commits = commits;
    this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(intervalMillis);
  }

  /**
   * Whether a caller may run such a commit on its own thread. A write that waits for a timed sync
   * needs the writer thread.
   */
  boolean isFreeFor(CommitDurability durability) {
    return intervalNanos == 0 || durability == CommitDurability.SYNC;
  }

  /** Whether {@code more} further commits make a sync due. It also covers all earlier ones. */
  boolean isDueWith(int more, long nowNanos) {
    return (commits > 0 && since + more >= commits) || nanosUntilDue(nowNanos) <= 0;
  }

  /** Returns the time until the buffered writes must be synced. */
  long nanosUntilDue(long nowNanos) {
    return intervalNanos > 0 && buffered ? intervalNanos - (nowNanos - firstNanos) : Long.MAX_VALUE;
  }

  /** Postpones the sync by another interval, because it can fail on a full disk. */
  void putOff(long nowNanos) {
    firstNanos = nowNanos;
  }

  /** Records a write. */
  void wrote(int more, boolean forced, long nowNanos) {
    since = forced ? 0 : since + more;
    if (!buffered && !forced) {
      firstNanos = nowNanos;
    }
    buffered = !forced;
  }
}
