package io.levee.monitor;

import io.levee.store.worker.OomSafeLoop;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Repeats a read that may block on its own thread, so that no request waits for a disk. */
final class Sampler<T> implements AutoCloseable {

  private final CountDownLatch closed = new CountDownLatch(1);
  private final Duration interval;
  private volatile T latest;
  private volatile long takenNanos = System.nanoTime();

  /** {@code read} gets the previous sample and returns the next. */
  Sampler(
      String name,
      Duration interval,
      T first,
      UnaryOperator<T> read,
      Consumer<Throwable> problems) {
    this.interval = interval;
    latest = first;
    Runnable loop =
        new OomSafeLoop(
            () -> run(read, problems), warning -> problems.accept(new OutOfMemoryError(warning)));
    Thread.ofPlatform().daemon().name("levee-monitor-" + name).start(loop);
  }

  private void run(UnaryOperator<T> read, Consumer<Throwable> problems) {
    try {
      while (!closed.await(interval.toMillis(), TimeUnit.MILLISECONDS)) {
        try {
          latest = read.apply(latest);
          takenNanos = System.nanoTime();
        } catch (RuntimeException | OutOfMemoryError e) {
          problems.accept(e);
        }
      }
    } catch (InterruptedException e) {
      problems.accept(e);
    }
  }

  T latest() {
    return latest;
  }

  /** For how long the next sample has been due; zero if it is not. */
  Duration overdue() {
    return Duration.ofNanos(Math.max(0, System.nanoTime() - takenNanos - interval.toNanos()));
  }

  /** Does not interrupt a read, which would close the store's file. */
  @Override
  public void close() {
    closed.countDown();
  }
}
