package io.levee.leveldb.key;

import java.util.Comparator;

/**
 * The place of a delayed message among those of its log topic or queue.
 *
 * @param atMillis when it is due
 * @param number the store's number for it, which no other has
 */
public record Due(long atMillis, long number) implements Comparable<Due> {

  /** Before all. */
  public static final Due FIRST = new Due(0, 0);

  /** Behind all. */
  public static final Due NEVER = new Due(Long.MAX_VALUE, Long.MAX_VALUE);

  private static final Comparator<Due> ORDER =
      Comparator.comparingLong(Due::atMillis).thenComparingLong(Due::number);

  /** The next place there can be. */
  public Due next() {
    return number == Long.MAX_VALUE ? this : new Due(atMillis, number + 1);
  }

  @Override
  public int compareTo(Due other) {
    return ORDER.compare(this, other);
  }
}
