package io.levee.activemq.destination;

import io.levee.activemq.schema.PriorityBand;
import io.levee.store.Position;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * For each lane of a queue, the highest sequence that may have reached the broker's cursor, from a
 * page or from its cache. Unlike {@link QueueCursor} it never moves back. Lock-free, because the
 * commit thread updates it.
 */
final class DeliveredWatermark {

  private final AtomicLongArray lanes = new AtomicLongArray(PriorityBand.SERVED.length);
  private final AtomicLong lastAnnounced = new AtomicLong();

  /** Records that a new message was announced to the queue, which may or may not cache it. */
  void announced(long sequence) {
    lastAnnounced.accumulateAndGet(sequence, Math::max);
  }

  void raise(Position position) {
    lanes.accumulateAndGet(position.lane(), position.sequence(), Math::max);
  }

  void raiseAll(long sequence) {
    for (int lane = 0; lane < lanes.length(); lane++) {
      lanes.accumulateAndGet(lane, sequence, Math::max);
    }
  }

  /** Call when a cursor drops its cache without reporting the last message in it. */
  void raiseToLastAnnounced() {
    raiseAll(lastAnnounced.get());
  }

  /** The highest sequence that was announced or delivered in any lane. */
  long highest() {
    long highest = lastAnnounced.get();
    for (int lane = 0; lane < lanes.length(); lane++) {
      highest = Math.max(highest, lanes.get(lane));
    }
    return highest;
  }

  boolean covers(Position position) {
    return position.sequence() <= lanes.get(position.lane());
  }
}
