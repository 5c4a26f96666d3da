package io.levee.leveldb.engine;

import java.util.concurrent.locks.LockSupport;

/**
 * The clock and the threads of {@link Maintenance} and {@link BackgroundScrubber}. Tests override
 * it to run their steps themselves.
 */
interface Scheduler {

  Scheduler SYSTEM = new Scheduler() {};

  default long nanoTime() {
    return System.nanoTime();
  }

  default void start(Thread thread) {
    thread.start();
  }

  /** Waits for {@code nanos}, or until the thread is unparked. Clears its interrupt status. */
  default void park(long nanos) {
    Thread.interrupted(); // or parking would return at once
    LockSupport.parkNanos(this, nanos);
  }
}
