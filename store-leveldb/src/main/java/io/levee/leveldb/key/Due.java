package io.levee.leveldb.key;

import io.levee.store.DelayedJob;
import java.util.Comparator;

/**
 * The sort key of a delayed message within its log topic or queue.
 *
 * @param atMillis when it is due
 * @param number a number that is unique in the store
 */
public record Due(long atMillis, long number) implements Comparable<Due> {

  /** Sorts before every message. */
  public static final Due FIRST = new Due(0, 0);

  /** Sorts after every message. */
  public static final Due NEVER = new Due(Long.MAX_VALUE, Long.MAX_VALUE);

  private static final Comparator<Due> ORDER =
      Comparator.comparingLong(Due::atMillis).thenComparingLong(Due::number);

  /** Returns the place of a delayed job. */
  public static Due of(DelayedJob.Key job) {
    return new Due(job.dueAtMillis(), job.number());
  }

  /** Returns the smallest value after this one. */
  public Due next() {
    return number == Long.MAX_VALUE ? this : new Due(atMillis, number + 1);
  }

  @Override
  public int compareTo(Due other) {
    return ORDER.compare(this, other);
  }
}
