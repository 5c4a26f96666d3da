package io.levee.testkit;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** A clock that changes only when a test sets or advances it. Thread-safe. */
public final class ManualClock implements InstantSource {

  private volatile Instant now;

  /** Creates a clock that is set to {@code start}. */
  public ManualClock(Instant start) {
    this.now = start;
  }

  @Override
  public Instant instant() {
    return now;
  }

  /** Sets the time, which may go backwards. */
  public void set(Instant instant) {
    now = instant;
  }

  /** Adds {@code step} to the time. */
  public synchronized void advance(Duration step) {
    now = now.plus(step);
  }
}
