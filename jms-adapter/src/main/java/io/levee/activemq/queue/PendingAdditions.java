package io.levee.activemq.queue;

import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Sequences of a queue that the store has announced and the queue has not yet put into its cursor.
 * Until it has, nothing from the first of them on may be paged in: the cursor would meet the
 * message twice and take the second for a duplicate.
 *
 * <p>Entries are added on the store's committing thread and removed under the queue's locks.
 * Neither side may wait for the other's work, so nothing else runs under this object's lock.
 */
final class PendingAdditions {

  private final NavigableSet<Long> sequences = new TreeSet<>();

  synchronized void add(long sequence) {
    sequences.add(sequence);
  }

  synchronized void complete(long sequence) {
    sequences.remove(sequence);
  }

  /** Whether {@code sequence} lies before all of them. */
  synchronized boolean allow(long sequence) {
    return sequences.floor(sequence) == null;
  }

  /**
   * Where reading goes on when the queue stops keeping what it is sent in memory, and {@code last}
   * is the last that it kept. It may not name the highest: it has all that lies before the first of
   * these.
   */
  synchronized long readOnBehind(long last) {
    Long first = sequences.ceiling(Long.MIN_VALUE);
    return first == null ? last : first - 1;
  }
}
