package io.levee.activemq.destination;

import io.levee.activemq.schema.PriorityBand;
import io.levee.store.Position;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The messages of one queue that only the store has. The queue reads no others, so it never gets a
 * message twice, and a read need not wait for pending acknowledgements. To make the queue read a
 * message, for the first time or again, add it here.
 *
 * <p>The set may name sequences that the store lacks, and a scan then forgets those. There is a set
 * for each priority. A message whose priority is unknown has the highest of its lane. Thread-safe;
 * no method waits, so the committing thread may call them.
 */
public final class UnreadMessages {

  public static final int HIGHEST_PRIORITY = 9;

  private static final int MAX_RETURNS = 2_000;

  /**
   * The messages that were added where a scan may already have passed.
   *
   * @param unlistedFrom the lowest sequence of those that did not fit into the list
   */
  public record Returns(List<Position> listed, long unlistedFrom) {}

  private final SequenceSet[] byPriority = new SequenceSet[HIGHEST_PRIORITY + 1];
  private long unsortedUpTo;
  private long scannedUpTo;
  private List<Position> returned; // null while no search needs them
  private long unlistedFrom = SequenceSet.NONE;
  private volatile long highest;
  private volatile long returns;
  private volatile int size;
  private volatile boolean mayExpire;
  private volatile boolean empty = true;

  UnreadMessages() {
    Arrays.setAll(byPriority, _ -> new SequenceSet());
  }

  public boolean isEmpty() {
    return empty;
  }

  /** The number of messages. It is only an estimate after a store has failed. */
  public int size() {
    return Math.max(0, size);
  }

  /** False if none of them has an expiry time. */
  public boolean mayExpire() {
    return mayExpire;
  }

  /** The highest sequence that was ever added. */
  public long highest() {
    return highest;
  }

  /** Changes when a message is added where a scan may already have passed. */
  public long returns() {
    return returns;
  }

  /** Whether the set has a message of {@code priority}, or with {@code unsorted} might have. */
  public synchronized boolean has(int priority, boolean unsorted) {
    return next(priority, unsorted, 0) != SequenceSet.NONE;
  }

  /** Returns the lowest such sequence above {@code after}, or {@link Long#MAX_VALUE}. */
  public synchronized long next(int priority, boolean unsorted, long after) {
    int top = PriorityBand.of(priority).highest;
    long own = byPriority[priority].next(after);
    return unsorted && top != priority ? Math.min(own, byPriority[top].next(after)) : own;
  }

  /** Adds a message whose priority and expiry time are unknown. */
  public void add(Position position) {
    add(position, HIGHEST_PRIORITY, true);
  }

  public synchronized void add(Position position, int priority, boolean expires) {
    PriorityBand band = PriorityBand.SERVED[position.lane()];
    long sequence = position.sequence();
    // It must not fall behind the later messages of its priority that are still unsorted.
    int set =
        sequence <= unsortedUpTo ? band.highest : Math.clamp(priority, band.lowest, band.highest);
    if (!byPriority[set].add(sequence)) {
      return;
    }
    size = Math.max(0, size) + 1;
    highest = Math.max(highest, sequence);
    mayExpire = mayExpire || expires;
    empty = false;
    if (sequence <= scannedUpTo) {
      returns = returns + 1;
      if (returned != null && returned.size() < MAX_RETURNS) {
        returned.add(position);
      } else if (returned != null) {
        unlistedFrom = Math.min(unlistedFrom, sequence);
      }
    }
  }

  public synchronized boolean contains(Position position) {
    PriorityBand band = PriorityBand.SERVED[position.lane()];
    for (int set = band.lowest; set <= band.highest; set++) {
      if (byPriority[set].next(position.sequence() - 1) == position.sequence()) {
        return true;
      }
    }
    return false;
  }

  /** Returns false if the message is not unread. */
  public synchronized boolean remove(Position position) {
    PriorityBand band = PriorityBand.SERVED[position.lane()];
    for (int set = band.lowest; set <= band.highest; set++) {
      if (byPriority[set].remove(position.sequence())) {
        size = size - 1;
        noteIfEmpty(byPriority[set]);
        return true;
      }
    }
    return false;
  }

  /** Excludes a message that a branch has held since the start, and that was never counted. */
  synchronized void exclude(Position held) {
    forget(held.lane(), held.sequence(), held.sequence() + 1, returns);
  }

  /** Forgets a range that a page lacks, unless a message has returned since that was read. */
  synchronized void forget(int lane, long from, long end, long returnsBeforeRead) {
    PriorityBand band = PriorityBand.SERVED[lane];
    for (int set = band.lowest; set <= band.highest && returns == returnsBeforeRead; set++) {
      byPriority[set].removeAll(from, end);
      noteIfEmpty(byPriority[set]);
    }
  }

  private void noteIfEmpty(SequenceSet changed) {
    if (changed.isEmpty() && Arrays.stream(byPriority).allMatch(SequenceSet::isEmpty)) {
      empty = true;
      size = 0;
      mayExpire = false;
    }
  }

  /** Empties the set, as if all up to {@code sequence} had been read. */
  synchronized void startAfter(long sequence) {
    for (SequenceSet each : byPriority) {
      each.removeAll(0, SequenceSet.NONE);
      noteIfEmpty(each);
    }
    highest = sequence;
    unsortedUpTo = sequence;
  }

  /** Adds the {@code count} messages that the store has since the last call, up to {@code last}. */
  synchronized void addUpTo(long last, int count) {
    if (last > unsortedUpTo) {
      for (PriorityBand band : PriorityBand.SERVED) {
        byPriority[band.highest].addAll(unsortedUpTo + 1, last + 1);
      }
      highest = Math.max(highest, last);
      unsortedUpTo = last;
      size = size + count;
      mayExpire = true;
      empty = false;
    }
  }

  synchronized void beginScan(long upTo) {
    scannedUpTo = Math.max(scannedUpTo, upTo);
  }

  /** Returns what has come back since the last call, and with {@code again} goes on recording. */
  public synchronized Returns takeReturns(boolean again) {
    Returns taken = new Returns(returned == null ? List.of() : returned, unlistedFrom);
    returned = again ? new ArrayList<>() : null;
    unlistedFrom = SequenceSet.NONE;
    return taken;
  }
}
