package io.levee.leveldb.commit;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Counts the groups that are written but not yet published, admits new ones as the {@link
 * SyncPolicy} allows, and keeps their order. Thread-safe.
 */
final class GroupPipeline {

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final SyncPolicy policy;
  private final boolean supported;
  private long newestNanos;
  private volatile Thread inTurn;

  // Written under the lock, but read without it, so that a fast disk's commits need not take it.
  private final AtomicLong entered = new AtomicLong();
  private volatile long left;
  private volatile boolean overlaps;

  /** Without {@code supported}, the engine confirms one write at a time. */
  GroupPipeline(boolean supported, SyncPolicy policy) {
    this.policy = policy;
    this.overlaps = supported && policy.depth() > 1;
    this.supported = supported;
  }

  /** Whether a synced group should go through the pipeline. */
  boolean overlaps() {
    return overlaps;
  }

  boolean isEmpty() {
    return left == entered.get();
  }

  /** Whether a group may start now. */
  boolean hasRoom() {
    if (isEmpty()) {
      return true;
    }
    lock.lock();
    try {
      return nanosUntilRoom() <= 0;
    } finally {
      lock.unlock();
    }
  }

  /** Waits until a group may start. Ignores interrupts. */
  void awaitRoom() {
    if (isEmpty()) {
      return;
    }
    boolean interrupted = false;
    lock.lock();
    try {
      for (long wait = nanosUntilRoom(); wait > 0; wait = nanosUntilRoom()) {
        try {
          var _ = changed.awaitNanos(wait);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      lock.unlock();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** A burst must not take all slots at once: the next commit would wait for a whole sync. */
  private long nanosUntilRoom() {
    long groups = entered.get() - left;
    if (groups >= policy.depth()) {
      return Long.MAX_VALUE;
    }
    return groups < 2 ? 0 : newestNanos + policy.spacingNanos() - System.nanoTime();
  }

  /** Adds a group after all others, and returns its ticket, from 1. It must {@link #leave}. */
  long enter() {
    lock.lock();
    try {
      newestNanos = System.nanoTime();
      return entered.incrementAndGet();
    } finally {
      lock.unlock();
    }
  }

  /** Waits until all earlier groups have left. Ignores interrupts. */
  void awaitTurn(long ticket) {
    awaitLeft(ticket - 1);
    inTurn = Thread.currentThread();
  }

  boolean isTurnOfCurrentThread() {
    return inTurn == Thread.currentThread();
  }

  /** Removes the group whose turn it is. */
  void leave(long ticket) {
    lock.lock();
    try {
      changed.signalAll(); // first, so that the call can be repeated if this runs out of heap
      inTurn = null;
      left = ticket;
    } finally {
      lock.unlock();
    }
  }

  /** Waits until the groups that have entered have left. Ignores interrupts. */
  void awaitEmpty() {
    awaitLeft(entered.get());
  }

  private void awaitLeft(long ticket) {
    if (left >= ticket) {
      return;
    }
    lock.lock();
    try {
      while (left < ticket) {
        changed.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  /** As {@link SyncPolicy#synced}. */
  void synced(long beginNanos, long endNanos) {
    if (!supported) {
      return;
    }
    lock.lock();
    try {
      policy.synced(beginNanos, endNanos);
      overlaps = policy.depth() > 1;
    } finally {
      lock.unlock();
    }
  }
}
