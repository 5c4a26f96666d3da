package io.levee.activemq.limit;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Runs a task on another thread after each request, but at most once in a period. Thread-safe. */
public final class Throttle {

  private final long periodNanos;
  private final Runnable task;
  private final AtomicBoolean requested = new AtomicBoolean();
  private volatile long notBeforeNanos = System.nanoTime();

  public Throttle(Duration period, Runnable task) {
    this.periodNanos = period.toNanos();
    this.task = task;
  }

  public void request() {
    if (!requested.get() && requested.compareAndSet(false, true)) {
      Thread.ofVirtual().name("levee-throttle").start(this::run);
    }
  }

  private void run() {
    for (long left; (left = notBeforeNanos - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(left);
    }
    notBeforeNanos = System.nanoTime() + periodNanos;
    requested.set(false);
    task.run();
  }
}
