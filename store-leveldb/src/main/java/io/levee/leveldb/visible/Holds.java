package io.levee.leveldb.visible;

import io.levee.leveldb.change.SequenceRanges;
import io.levee.store.Position;
import java.util.HashMap;
import java.util.Map;

/**
 * The messages that prepared branches hold, for readers. The publisher updates it after each write.
 * Thread-safe.
 *
 * <p>A reader checks each message while it scans a slightly older snapshot. It may therefore find a
 * message that a branch's commit has just removed and released. A changed {@link #version} tells it
 * to check its results again.
 */
public final class Holds {

  private record Lane(int destinationId, int lane) {}

  /** The count and size of a destination's held messages. */
  record Total(long count, long bytes) {

    static final Total NONE = new Total(0, 0);

    private Total plus(long moreCount, long moreBytes) {
      return new Total(count + moreCount, bytes + moreBytes);
    }
  }

  private final Map<Lane, SequenceRanges> byLane = new HashMap<>();
  private final Map<Integer, Total> totals = new HashMap<>();
  private long version;

  synchronized void add(Position position, long bytes) {
    byLane
        .computeIfAbsent(lane(position), lane -> new SequenceRanges())
        .add(position.sequence(), position.sequence(), touched -> {});
    totals.merge(position.destinationId(), new Total(1, bytes), (a, b) -> a.plus(1, bytes));
  }

  synchronized void remove(Position position, long bytes) {
    version++;
    byLane.computeIfPresent(
        lane(position),
        (lane, ranges) -> {
          ranges.remove(position.sequence());
          return ranges.rangeCount() == 0 ? null : ranges;
        });
    totals.computeIfPresent(
        position.destinationId(), (id, t) -> t.count() == 1 ? null : t.plus(-1, -bytes));
  }

  public synchronized boolean contains(Position position) {
    SequenceRanges ranges = byLane.get(lane(position));
    return ranges != null && ranges.contains(position.sequence());
  }

  /** The lowest sequence of a lane at or above {@code sequence} that is not held. */
  public synchronized long nextFree(int destinationId, int lane, long sequence) {
    SequenceRanges ranges = byLane.isEmpty() ? null : byLane.get(new Lane(destinationId, lane));
    return ranges == null ? sequence : ranges.nextAbsent(sequence);
  }

  synchronized Total total(int destinationId) {
    return totals.getOrDefault(destinationId, Total.NONE);
  }

  /** Returns a number that increases whenever a hold is released. */
  public synchronized long version() {
    return version;
  }

  private static Lane lane(Position position) {
    return new Lane(position.destinationId(), position.lane());
  }
}
