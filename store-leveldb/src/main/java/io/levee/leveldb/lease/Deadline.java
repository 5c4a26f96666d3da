package io.levee.leveldb.lease;

import io.levee.store.worker.MonotonicClock;
import java.time.InstantSource;

/**
 * When a lease or a delay in memory ends.
 *
 * @param monotonic whether the time is that of the {@link MonotonicClock}, or of the store's clock
 */
record Deadline(boolean monotonic, long atMillis) {

  static final Deadline PASSED = new Deadline(true, 0);

  static Deadline after(long millis, boolean monotonic, InstantSource storeClock) {
    long now = (monotonic ? MonotonicClock.INSTANCE : storeClock).millis();
    return new Deadline(monotonic, now > Long.MAX_VALUE - millis ? Long.MAX_VALUE : now + millis);
  }
}
