package io.levee.store.worker;

import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;

/**
 * The time since an arbitrary origin in this JVM. Setting the wall clock does not change it. Its
 * values must not be stored, or compared with those of another clock.
 */
public final class MonotonicClock implements InstantSource {

  /** The only instance, so that all deadlines have the same origin. */
  public static final MonotonicClock INSTANCE = new MonotonicClock();

  private final long originNanos = System.nanoTime();

  private MonotonicClock() {}

  /**
   * Returns the clock for durations that are kept in memory: this one in place of the system clock,
   * and otherwise {@code clock}, so that a test can drive them.
   */
  public static InstantSource replacingSystem(InstantSource clock) {
    return isSystem(clock) ? INSTANCE : clock;
  }

  static boolean isSystem(InstantSource clock) {
    return clock.equals(InstantSource.system())
        || (clock instanceof Clock zoned && Clock.systemUTC().getClass().isInstance(zoned));
  }

  @Override
  public Instant instant() {
    return Instant.EPOCH.plusNanos(System.nanoTime() - originNanos);
  }

  @Override
  public long millis() {
    return (System.nanoTime() - originNanos) / 1_000_000;
  }

  /** Returns the time {@code millis} from now, or the largest time if that overflows. */
  public long inMillis(long millis) {
    long now = millis();
    return now > Long.MAX_VALUE - millis ? Long.MAX_VALUE : now + millis;
  }
}
