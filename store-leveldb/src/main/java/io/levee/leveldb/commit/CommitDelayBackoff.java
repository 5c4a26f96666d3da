package io.levee.leveldb.commit;

/**
 * The length of one wait in the commit delay. Callers that return at once make the wait save an
 * fsync. If they do not, it only adds latency, and is skipped for exponentially more groups.
 */
final class CommitDelayBackoff {

  private static final int MAX_GROUPS_LEFT_OUT = 64;

  private final int divisor;
  private final long maxNanos;
  private int leftOut;
  private int toLeaveOut;

  /** A wait is the previous group's time divided by {@code divisor}, at most {@code maxNanos}. */
  CommitDelayBackoff(int divisor, long maxNanos) {
    this.divisor = divisor;
    this.maxNanos = maxNanos;
  }

  /** Returns how long to wait after a group that took {@code tookNanos}, or 0 to skip the wait. */
  long nanos(long tookNanos) {
    if (toLeaveOut > 0) {
      toLeaveOut--;
      return 0;
    }
    return Math.min(maxNanos, tookNanos / divisor);
  }

  /** Whether the next wait is skipped. */
  boolean isSkipping() {
    return toLeaveOut > 0;
  }

  /**
   * Records the result of a wait. It was useful if at least half of the missing commits arrived.
   */
  void waited(int missing, int came) {
    if (2 * came >= missing) {
      leftOut = 0;
    } else {
      leftOut = Math.min(MAX_GROUPS_LEFT_OUT, Math.max(1, 2 * leftOut));
      toLeaveOut = leftOut;
    }
  }
}
