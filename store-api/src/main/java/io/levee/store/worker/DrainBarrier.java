package io.levee.store.worker;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Keeps the idle workers of a drain until none is busy, because a job may enqueue more. */
final class DrainBarrier {

  /** A running job may wait for messages that it has committed itself. */
  private static final long RECHECK_MILLIS = 100;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final int workers;
  private final AtomicLong round = new AtomicLong();
  private final Set<Thread> idle = new HashSet<>(); // those that found nothing in this round
  private boolean over;

  DrainBarrier(int workers) {
    this.workers = workers;
  }

  /** To be read before a receive, and passed to {@link #awaitWork} if that finds nothing. */
  long round() {
    return round.get();
  }

  /** Sends the idle workers to look again. */
  void jobEnded() {
    lock.lock();
    try {
      round.incrementAndGet();
      idle.clear();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Returns true when it is time to look again, and false when the drain is over. */
  boolean awaitWork(long seen) {
    lock.lock();
    try {
      if (seen == round.get() && !over) {
        idle.add(Thread.currentThread());
        if (idle.size() == workers) {
          end();
        } else {
          awaitChange();
        }
      }
      return !over;
    } finally {
      lock.unlock();
    }
  }

  @SuppressWarnings("WaitNotInLoop") // the worker's own loop looks again
  private void awaitChange() {
    try {
      var _ = changed.await(RECHECK_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException late) {
      // It was meant for a handler or a blocked receive, and the worker looks again anyway.
    }
  }

  void end() {
    lock.lock();
    try {
      over = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
