package io.levee.leveldb.visible;

import io.levee.leveldb.key.CountersRecord;
import io.levee.store.StoreMetrics.Volume;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * What came into destinations and what left them, read off their counters: it costs the same for
 * one message and for thousands in a commit.
 */
public final class Traffic {

  private final LongAdder messagesIn = new LongAdder();
  private final LongAdder bytesIn = new LongAdder();
  private final LongAdder messagesOut = new LongAdder();
  private final LongAdder bytesOut = new LongAdder();

  /** A commit changed the counters of a destination. */
  void changed(CountersRecord before, CountersRecord after) {
    long came = after.addedCount() - before.addedCount();
    messagesIn.add(came);
    messagesOut.add(came + before.count() - after.count());
    // A header that was replaced by a shorter one takes from what was ever added.
    long cameBytes = Math.max(0, after.addedBytes() - before.addedBytes());
    bytesIn.add(cameBytes);
    bytesOut.add(cameBytes + before.bytes() - after.bytes());
  }

  /** Forgets what was counted. Nobody changes anything meanwhile. */
  void startOver() {
    List.of(messagesIn, bytesIn, messagesOut, bytesOut).forEach(LongAdder::reset);
  }

  public Volume in() {
    return new Volume(messagesIn.sum(), bytesIn.sum());
  }

  public Volume out() {
    return new Volume(messagesOut.sum(), bytesOut.sum());
  }
}
