package io.levee.store.worker;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.locks.LockSupport;

/**
 * Says whether leases are measured by the {@link MonotonicClock} or by the store's clock. A step of
 * a wall clock must not change them, but tests step the store's clock in order to expire them.
 */
public enum LeaseTiming {

  /** The store has the system clock, which no test drives. */
  MONOTONIC,

  /**
   * The application's clock runs by itself, so it may be a wall clock. Its steps do not affect the
   * leases that a consumer renews.
   */
  MONOTONIC_FOR_CONSUMERS,

  /** The application's clock stands still, so no time passes except by its steps. */
  STORE_CLOCK;

  private static final long PROBE_NANOS = 3_000_000;

  /** Allows for a clock that counts whole milliseconds. */
  private static final long RESOLUTION_NANOS = 1_000_000;

  /** Returns the timing for a store's clock. Watches an application's clock for 3 ms. */
  public static LeaseTiming of(InstantSource clock) {
    if (MonotonicClock.isSystem(clock)) {
      return MONOTONIC;
    }
    return keepsRealTime(clock) ? MONOTONIC_FOR_CONSUMERS : STORE_CLOCK;
  }

  private static boolean keepsRealTime(InstantSource clock) {
    long begin = System.nanoTime();
    Instant before = clock.instant();
    long end = System.nanoTime() + PROBE_NANOS;
    for (long left = PROBE_NANOS; left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
    Duration passed = Duration.between(before, clock.instant());
    Duration most = Duration.ofNanos(System.nanoTime() - begin + RESOLUTION_NANOS);
    return passed.compareTo(Duration.ofNanos(PROBE_NANOS - RESOLUTION_NANOS)) >= 0
        && passed.compareTo(most) <= 0;
  }

  /** Returns the timing of the leases that a consumer takes. */
  public LeaseTiming forConsumer() {
    return this == STORE_CLOCK ? STORE_CLOCK : MONOTONIC;
  }

  public boolean isMonotonic() {
    return this == MONOTONIC;
  }
}
