package io.levee.leveldb.commit;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Counts the groups that are written but not yet published, admits new ones as the {@link
 * SyncPolicy} allows, and keeps their order. Thread-safe.
 */
final class GroupPipeline {

  /** A group's place in the pipeline. */
  final class Slot {
    private final CompletableFuture<Void> previous;
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private Slot(CompletableFuture<Void> previous) {
      this.previous = previous;
    }

    /** Waits until all earlier groups are finished. Ignores interrupts. */
    void awaitTurn() {
      previous.join();
      inTurn = Thread.currentThread();
    }

    private void release() {
      previous.join();
      inTurn = null;
      released.complete(null);
      lock.lock();
      try {
        groups.decrementAndGet();
        changed.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final SyncPolicy policy = new SyncPolicy();
  private final boolean supported;
  private CompletableFuture<Void> newest = CompletableFuture.completedFuture(null);
  private long newestNanos;
  private volatile Thread inTurn;

  // Written under the lock, but read without it, so that a fast disk's commits need not take it.
  private final AtomicInteger groups = new AtomicInteger();
  private volatile boolean overlaps;

  /** Without {@code supported}, the engine confirms one write at a time. */
  GroupPipeline(boolean supported) {
    this.supported = supported;
  }

  /** Whether a synced group should go through the pipeline. */
  boolean overlaps() {
    return overlaps;
  }

  boolean isEmpty() {
    return groups.get() == 0;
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
          var unused = changed.awaitNanos(wait);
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
    if (groups.get() >= policy.depth()) {
      return Long.MAX_VALUE;
    }
    return groups.get() < 2 ? 0 : newestNanos + policy.spacingNanos() - System.nanoTime();
  }

  /**
   * Adds a group after all others.
   *
   * @return a task that runs {@code finish} and then frees the slot. It must be run.
   */
  Runnable enter(Consumer<Slot> finish) {
    lock.lock();
    try {
      Slot slot = new Slot(newest);
      Runnable task =
          () -> {
            try {
              finish.accept(slot);
            } finally {
              slot.release();
            }
          };
      newest = slot.released;
      newestNanos = System.nanoTime();
      groups.incrementAndGet();
      return task;
    } finally {
      lock.unlock();
    }
  }

  boolean isTurnOfCurrentThread() {
    return inTurn == Thread.currentThread();
  }

  /** Waits until all groups are published. Ignores interrupts. */
  void awaitEmpty() {
    lock.lock();
    try {
      while (groups.get() > 0) {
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
