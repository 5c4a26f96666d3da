package io.levee.activemq.cursor;

import io.levee.store.Position;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * For each lane of a queue, the highest sequence that the broker's cursor may have had, from a page
 * or from its cache. Unlike {@link QueueCursor} it never moves back. Lock-free, because the commit
 * thread updates it.
 */
public final class DeliveredWatermark {

  private final AtomicLongArray lanes = new AtomicLongArray(PriorityBand.SERVED.length);
  private final AtomicLong lastAnnounced = new AtomicLong();

  /** The queue was told of a new entry, which it may or may not cache. */
  void announced(long sequence) {
    lastAnnounced.accumulateAndGet(sequence, Math::max);
  }

  public void raise(Position position) {
    lanes.accumulateAndGet(position.lane(), position.sequence(), Math::max);
  }

  void raiseAll(long sequence) {
    for (int lane = 0; lane < lanes.length(); lane++) {
      lanes.accumulateAndGet(lane, sequence, Math::max);
    }
  }

  /** For a cursor that drops its cache without saying how far the cache reached. */
  public void raiseToLastAnnounced() {
    raiseAll(lastAnnounced.get());
  }

  public boolean covers(Position position) {
    return position.sequence() <= lanes.get(position.lane());
  }
}
