package io.levee.leveldb.commit;

import java.util.Arrays;

/**
 * Decides from measured sync times whether syncs overlap. They do if all recent syncs were slow,
 * and if several at once take about as long as one. Not thread-safe.
 */
final class SyncPolicy {

  /** Below this, the extra thread switches and syncs cost more than overlapping saves. */
  static final long SLOW_SYNC_NANOS = 800_000;

  static final int MAX_SYNCS = 4;

  /** Each decision covers this many syncs, so a single stall changes nothing. */
  static final int WINDOW = 16;

  /** A busy CPU makes hundreds of syncs in a row look slow, so one fast sync counts this long. */
  private static final int FAST_DISK_WINDOWS = 128;

  private static final int MIN_BACKOFF_WINDOWS = 4;
  private static final int MAX_BACKOFF_WINDOWS = 512;
  private static final int REMEASURE_WINDOWS = 32;

  private final int maxSyncs;
  private final long remeasureWindows;
  private final long[] window = new long[WINDOW];
  private int samples;
  private int overlapped;
  private int queued;
  private long lastEndNanos;
  private boolean overlaps;
  private boolean forced;
  private long aloneNanos;
  private long windowsSinceAlone;
  private int backoffWindows;
  private int windowsToSkip;

  SyncPolicy() {
    this(MAX_SYNCS, Long.MAX_VALUE);
  }

  private SyncPolicy(int maxSyncs, long remeasureWindows) {
    this.maxSyncs = maxSyncs;
    this.remeasureWindows = remeasureWindows;
  }

  /**
   * Returns the policy of a cluster. Its first commits are slow until the JIT has compiled them,
   * and against that time no later commit would seem to queue. So it keeps measuring single ones.
   */
  static SyncPolicy forRoundTrips(int maxInFlight) {
    return new SyncPolicy(maxInFlight, REMEASURE_WINDOWS);
  }

  /** Returns a policy that overlaps on any disk. A test's engine offers it as a service. */
  static SyncPolicy alwaysOverlapping() {
    SyncPolicy policy = new SyncPolicy();
    policy.forced = true;
    return policy;
  }

  /** How many groups may be written and unconfirmed at once. */
  int depth() {
    return overlaps || forced ? maxSyncs : 1;
  }

  /** The time between two starts that spreads the syncs evenly. */
  long spacingNanos() {
    return aloneNanos / maxSyncs;
  }

  /** Records a synced write, from its start to its confirmation. Call in log order. */
  void synced(long beginNanos, long endNanos) {
    long nanos = endNanos - beginNanos;
    long sharedNanos = lastEndNanos - beginNanos;
    lastEndNanos = endNanos;
    if (overlaps && sharedNanos > 0) {
      overlapped++;
      // A sync that queues is late by the time it shared with the previous one.
      queued += nanos - aloneNanos > sharedNanos / 2 ? 1 : 0;
    }
    window[samples++] = nanos;
    if (samples == WINDOW) {
      Arrays.sort(window);
      decide(window[0], window[WINDOW / 2]);
      samples = 0;
      overlapped = 0;
      queued = 0;
    }
  }

  private void decide(long fastestNanos, long medianNanos) {
    if (overlapped < WINDOW / 4) {
      aloneNanos = medianNanos;
      windowsSinceAlone = 0;
    } else if (4 * queued >= 3 * overlapped) {
      // Larger groups are better on such a disk. It may change, so try again later.
      backoffWindows =
          Math.min(MAX_BACKOFF_WINDOWS, Math.max(MIN_BACKOFF_WINDOWS, 2 * backoffWindows));
      windowsToSkip = backoffWindows;
    } else {
      backoffWindows /= 2;
      aloneNanos = Math.min(aloneNanos, medianNanos);
      if (++windowsSinceAlone >= remeasureWindows) {
        windowsToSkip = 1;
      }
    }
    if (fastestNanos < SLOW_SYNC_NANOS) {
      windowsToSkip = Math.max(windowsToSkip, FAST_DISK_WINDOWS);
    }
    overlaps = windowsToSkip == 0;
    windowsToSkip = Math.max(0, windowsToSkip - 1);
  }
}
