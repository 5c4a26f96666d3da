package io.levee.leveldb.engine;

import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Limits the rate of the scrubber's thread, and ends its work when the engine closes. After {@link
 * #stop}, the methods that wait or guard throw {@link CancellationException}.
 */
final class ScrubThrottle {

  private final double nanosPerByte;
  private final Scheduler scheduler;
  private final AtomicLong bytesRead = new AtomicLong();
  private volatile boolean stopped;
  private long paidUntilNanos;

  ScrubThrottle(long bytesPerSecond, Scheduler scheduler) {
    this.nanosPerByte = 1e9 / bytesPerSecond;
    this.scheduler = scheduler;
    this.paidUntilNanos = scheduler.nanoTime();
  }

  /** Waits as long as reading {@code bytes} may take. Idle time earns no credit. */
  void read(long bytes) {
    bytesRead.addAndGet(bytes);
    long now = scheduler.nanoTime();
    long cost = (long) (bytes * nanosPerByte);
    paidUntilNanos = now + Math.max(0, paidUntilNanos - now + cost);
    sleepUntil(paidUntilNanos);
  }

  void sleep(long millis) {
    sleepUntil(scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private void sleepUntil(long nanos) {
    do {
      park(nanos - scheduler.nanoTime());
    } while (nanos - scheduler.nanoTime() > 0);
  }

  /** Waits for {@code nanos}, or until the thread is unparked. */
  void park(long nanos) {
    requireRunning();
    scheduler.park(nanos);
    requireRunning();
  }

  /** Runs a short call that must not overlap or follow the close, such as one into the index. */
  synchronized <T> T guarded(Supplier<T> call) {
    requireRunning();
    return call.get();
  }

  /** Makes the thread's next wait or guarded call throw. The caller unparks it. */
  void stop() {
    stopped = true;
  }

  /** Runs {@code call} when no guarded call is running, also after {@link #stop}. */
  synchronized void exclusively(Runnable call) {
    call.run();
  }

  void requireRunning() {
    if (stopped) {
      throw new CancellationException();
    }
  }

  long bytesRead() {
    return bytesRead.get();
  }
}
