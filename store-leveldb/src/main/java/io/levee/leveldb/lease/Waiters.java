package io.levee.leveldb.lease;

import io.levee.store.worker.MonotonicClock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The receivers that are blocked on one queue. They are woken one at a time, and only one of them
 * waits for the next deadline. Guarded by the lock that it is created with.
 */
final class Waiters {

  private final ReentrantLock lock;
  private final Condition idle;
  private final Condition timer;
  private Thread timekeeper; // null if no receiver waits for a deadline
  private long timerDueAtMillis; // by the store's clock
  private long timerMonotonicDueAtMillis;

  Waiters(ReentrantLock lock) {
    this.lock = lock;
    this.idle = lock.newCondition();
    this.timer = lock.newCondition();
  }

  /**
   * Waits for a signal or the timeout, and for the earlier of a deadline by the store's clock and a
   * monotonic one if no other receiver does.
   */
  @SuppressWarnings("WaitNotInLoop") // the caller loops
  void await(long timeoutNanos, long dueAtMillis, long nowMillis, long monotonicDueAtMillis)
      throws InterruptedException {
    if (timekeeper != null || Math.min(dueAtMillis, monotonicDueAtMillis) == Long.MAX_VALUE) {
      idle.awaitNanos(timeoutNanos);
      return;
    }
    timekeeper = Thread.currentThread();
    timerDueAtMillis = dueAtMillis;
    timerMonotonicDueAtMillis = monotonicDueAtMillis;
    try {
      long untilDue =
          Math.min(
              dueAtMillis == Long.MAX_VALUE ? Long.MAX_VALUE : dueAtMillis - nowMillis,
              monotonicDueAtMillis - MonotonicClock.INSTANCE.millis());
      timer.awaitNanos(Math.min(timeoutNanos, TimeUnit.MILLISECONDS.toNanos(untilDue)));
    } finally {
      timekeeper = null;
    }
  }

  /** Wakes one receiver to take a message. The timekeeper is the last choice. */
  void wakeOne() {
    (lock.hasWaiters(idle) ? idle : timer).signal();
  }

  /** Makes sure that one receiver, if there is any, wakes up by both deadlines. */
  void wakeBy(long dueAtMillis, long monotonicDueAtMillis) {
    if (timekeeper != null) {
      if (dueAtMillis < timerDueAtMillis || monotonicDueAtMillis < timerMonotonicDueAtMillis) {
        timer.signal();
      }
    } else if (Math.min(dueAtMillis, monotonicDueAtMillis) != Long.MAX_VALUE) {
      idle.signal();
    }
  }

  void wakeAll() {
    idle.signalAll();
    timer.signalAll();
  }
}
