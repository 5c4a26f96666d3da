package io.levee.narayana.recovery;

import io.levee.store.worker.ConsumerLog;
import io.levee.store.worker.OomSafeLoop;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs a task soon after a request, and then at doubling intervals for two minutes, because a
 * prepare can reach the server after its connection has failed.
 */
final class RecoveryTimer {

  private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long URGENT_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long LAST_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Thread thread;
  private final BooleanSupplier task;
  private long intervalNanos = FIRST_NANOS;
  private long dueNanos;
  private boolean scheduled;
  private boolean stopped;

  /** While {@code task} returns true, it runs at least every two seconds. */
  RecoveryTimer(String name, BooleanSupplier task) {
    this.task = task;
    thread = new Thread(new OomSafeLoop(this::run, ConsumerLog::warn), name);
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  synchronized void request() {
    intervalNanos = FIRST_NANOS;
    schedule();
  }

  private void schedule() {
    long due = System.nanoTime() + intervalNanos;
    if (!scheduled || due - dueNanos < 0) {
      scheduled = true;
      dueNanos = due;
      notifyAll();
    }
  }

  /** Does not wait for a running task, which may be connecting. */
  synchronized void stop() {
    stopped = true;
    notifyAll();
  }

  private void run() {
    while (awaitDue()) {
      boolean urgent = true;
      try {
        urgent = task.getAsBoolean();
      } catch (RuntimeException | Error e) {
        ConsumerLog.error("XA recovery has failed, and tries again.", e);
      } finally {
        backOff(urgent);
      }
    }
  }

  private synchronized void backOff(boolean urgent) {
    intervalNanos = Math.min(2 * intervalNanos, urgent ? URGENT_NANOS : 2 * LAST_NANOS);
    if (intervalNanos <= LAST_NANOS) {
      schedule();
    }
  }

  private synchronized boolean awaitDue() {
    try {
      while (!stopped && (!scheduled || dueNanos - System.nanoTime() > 0)) {
        TimeUnit.NANOSECONDS.timedWait(this, scheduled ? dueNanos - System.nanoTime() : LAST_NANOS);
      }
    } catch (InterruptedException e) {
      ConsumerLog.warn(thread.getName() + " was interrupted. Only the periodic scan remains.", e);
      return false;
    }
    scheduled = false;
    return !stopped;
  }
}
