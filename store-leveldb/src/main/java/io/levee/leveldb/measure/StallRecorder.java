package io.levee.leveldb.measure;

import io.levee.store.Stall;
import io.levee.store.StoreMetrics.StallTime;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time that callers stand still for one cause: from the first who has to wait until nobody does
 * any more. For any thread.
 */
public final class StallRecorder {

  private final Stall.Cause cause;
  private final LongestStalls longest;
  private final ActivityTracker tracker;
  private final LongSupplier nanoTime;
  private int waiting;
  private long beganNanos;
  private Set<Stall.Activity> during = Set.of();
  private long count;
  private long totalNanos;

  StallRecorder(
      Stall.Cause cause, LongestStalls longest, ActivityTracker tracker, LongSupplier nanoTime) {
    this.cause = cause;
    this.longest = longest;
    this.tracker = tracker;
    this.nanoTime = nanoTime;
  }

  /** Somebody has to wait; ended by one {@link #end}. */
  public synchronized void begin() {
    if (waiting++ == 0) {
      beganNanos = nanoTime.getAsLong();
      during = tracker.now();
      count++;
    }
  }

  /** Somebody who had to wait goes on. */
  public synchronized void end() {
    if (--waiting == 0) {
      over(during, nanoTime.getAsLong() - beganNanos);
    }
  }

  /** Adds a stall that nobody saw begin. */
  synchronized void add(Set<Stall.Activity> what, long lastedNanos) {
    count++;
    over(what, lastedNanos);
  }

  private void over(Set<Stall.Activity> what, long lastedNanos) {
    totalNanos += lastedNanos;
    longest.add(cause, what, TimeUnit.NANOSECONDS.toMillis(lastedNanos));
  }

  synchronized StallTime time() {
    long running = waiting == 0 ? 0 : nanoTime.getAsLong() - beganNanos;
    return new StallTime(count, TimeUnit.NANOSECONDS.toMillis(totalNanos + running), waiting > 0);
  }
}
