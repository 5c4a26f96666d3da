package io.levee.leveldb.commit;

import io.levee.store.CommitDurability;
import java.util.concurrent.TimeUnit;

/**
 * How much a power cut may take: so many commits, and those of so much time. Used by the committing
 * thread.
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

  /** Whether any thread may commit so: what waits to be forced needs the committing thread. */
  boolean isFreeFor(CommitDurability durability) {
    return intervalNanos == 0 || durability == CommitDurability.SYNC;
  }

  /** Whether so many more commits have to be forced, and all before them. */
  boolean isDueWith(int more, long nowNanos) {
    return (commits > 0 && since + more >= commits) || nanosUntilDue(nowNanos) <= 0;
  }

  /** How much longer what was written may wait to be forced. */
  long nanosUntilDue(long nowNanos) {
    return intervalNanos > 0 && buffered ? intervalNanos - (nowNanos - firstNanos) : Long.MAX_VALUE;
  }

  /** Lets what was written wait once more for as long: a full disk may refuse to force it. */
  void putOff(long nowNanos) {
    firstNanos = nowNanos;
  }

  /** Notes a write. */
  void wrote(int more, boolean forced, long nowNanos) {
    since = forced ? 0 : since + more;
    if (!buffered && !forced) {
      firstNanos = nowNanos;
    }
    buffered = !forced;
  }
}
