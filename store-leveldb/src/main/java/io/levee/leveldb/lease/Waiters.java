package io.levee.leveldb.lease;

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
  private long timerDueAtMillis;

  Waiters(ReentrantLock lock) {
    this.lock = lock;
    this.idle = lock.newCondition();
    this.timer = lock.newCondition();
  }

  /** Waits for a signal or the timeout, and for the deadline if no other receiver does. */
  @SuppressWarnings("WaitNotInLoop") // the caller loops
  void await(long timeoutNanos, long dueAtMillis, long nowMillis) throws InterruptedException {
    if (timekeeper != null || dueAtMillis == Long.MAX_VALUE) {
      idle.awaitNanos(timeoutNanos);
      return;
    }
    timekeeper = Thread.currentThread();
    timerDueAtMillis = dueAtMillis;
    try {
      long untilDue = TimeUnit.MILLISECONDS.toNanos(dueAtMillis - nowMillis);
      timer.awaitNanos(Math.min(timeoutNanos, untilDue));
    } finally {
      timekeeper = null;
    }
  }

  /** Wakes one receiver to take a message. The timekeeper is the last choice. */
  void wakeOne() {
    (lock.hasWaiters(idle) ? idle : timer).signal();
  }

  /** Makes sure that one receiver, if there is any, wakes up by {@code dueAtMillis}. */
  void wakeBy(long dueAtMillis) {
    if (timekeeper != null) {
      if (dueAtMillis < timerDueAtMillis) {
        timer.signal();
      }
    } else if (dueAtMillis != Long.MAX_VALUE) {
      idle.signal();
    }
  }

  void wakeAll() {
    idle.signalAll();
    timer.signalAll();
  }
}
