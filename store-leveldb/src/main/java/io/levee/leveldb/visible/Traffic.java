package io.levee.leveldb.visible;

import io.levee.leveldb.key.CountersRecord;
import io.levee.store.StoreMetrics.Volume;

/**
 * The volume of messages that entered and left the destinations. It is derived from their counters,
 * so the cost does not depend on the number of messages in a commit.
 */
public final class Traffic {

  private static final Volume NONE = new Volume(0, 0);

  // Groups are published one at a time, so there is one writer.
  private volatile Volume in = NONE;
  private volatile Volume out = NONE;

  /** A commit changed the counters of a destination. */
  void changed(CountersRecord before, CountersRecord after) {
    long came = after.addedCount() - before.addedCount();
    // Replacing a header with a shorter one reduces addedBytes.
    long cameBytes = Math.max(0, after.addedBytes() - before.addedBytes());
    long left = came + before.count() - after.count();
    long leftBytes = cameBytes + before.bytes() - after.bytes();
    in = plus(in(), came, cameBytes);
    out = plus(out(), left, leftBytes);
  }

  private static Volume plus(Volume volume, long messages, long bytes) {
    return new Volume(volume.messages() + messages, volume.bytes() + bytes);
  }

  /** Resets the totals. No commit may run concurrently. */
  void startOver() {
    in = NONE;
    out = NONE;
  }

  public Volume in() {
    return in;
  }

  public Volume out() {
    return out;
  }
}
