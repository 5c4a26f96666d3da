package io.levee.leveldb.commit;

import io.levee.leveldb.measure.StallRecorder;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The transactions that wait for the writer thread. The queue is bounded in bytes and blocks
 * callers when full, so that a burst of asynchronous commits cannot exhaust the heap.
 */
final class CommitQueue {

  /** From this size, a group's time depends on its bytes, so sharing its fsync saves little. */
  static final long LARGE_GROUP_BYTES = 256 << 10;

  /** The limit of each of the two waits in {@link #gather()}. */
  static final long MAX_DELAY_NANOS = 1_000_000;

  /** The oldest of a group of lazy commits waits this many times as long. */
  private static final int LAZY_DELAYS = 10;

  private static final long MAX_WAITING_BYTES = 64L << 20;
  private static final long MAX_GROUP_BYTES = 4L << 20;
  private static final int MAX_GROUP_COMMITS = 4096;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition notEmpty = lock.newCondition();
  private final Condition notFull = lock.newCondition();
  private final Queue<Commit> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private int waitingSyncs; // only SYNC commits have an fsync to share
  private int waitingLazy;
  private final long lazyNanos;
  private final CommitDelayBackoff forSecond;
  private final CommitDelayBackoff forAll;
  private final StallRecorder full;
  private int wanted; // how many SYNC commits must wait before the writer thread is woken
  private boolean taken; // the last group taken has not completed yet
  private boolean passing; // a caller bypasses the queue, and wakes the writer afterwards
  private int expected; // SYNC commits that completed together; their callers may return together
  private long tookNanos; // how long that group took
  private StoreException refusal;

  /** Creates an empty queue. {@code full} records how long callers block on a full queue. */
  CommitQueue(StallRecorder full, long maxDelayNanos) {
    this.full = full;
    this.lazyNanos = LAZY_DELAYS * maxDelayNanos;
    this.forSecond = new CommitDelayBackoff(1, maxDelayNanos);
    this.forAll = new CommitDelayBackoff(4, maxDelayNanos);
  }

  /**
   * Adds a transaction, and blocks while the queue is full. A commit callback passes {@code
   * unbounded} to skip that wait, because it would wait for itself.
   *
   * @throws StoreException if the queue was ended, or the wait was interrupted
   */
  void add(Commit commit, boolean unbounded) {
    lock.lock();
    try {
      if (!unbounded && isFull()) {
        awaitRoom();
      }
      if (refusal != null) {
        throw refusal.thrownHere();
      }
      waiting.add(commit);
      waitingBytes += commit.weightBytes();
      waitingSyncs += commit.isSync() ? 1 : 0;
      waitingLazy += commit.lazy() ? 1 : 0;
      if (waitingSyncs >= wanted && !passing && (waiting.size() == 1 || !mayLinger())) {
        notEmpty.signal();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException(
          Code.INTERRUPTED, "Interrupted before the commit started. Nothing was changed.", e);
    } finally {
      lock.unlock();
    }
  }

  private boolean isFull() {
    return refusal == null && waitingBytes > MAX_WAITING_BYTES;
  }

  private void awaitRoom() throws InterruptedException {
    full.begin();
    try {
      while (isFull()) {
        notFull.await();
      }
    } finally {
      full.end();
    }
  }

  /** Waits for a commit. Returns false after the timeout, or if the queue is drained. */
  boolean awaitCommit(long timeoutNanos) {
    boolean interrupted = false;
    lock.lock();
    try {
      for (long left = timeoutNanos; waiting.isEmpty() && refusal == null && left > 0; ) {
        try {
          left = notEmpty.awaitNanos(left);
        } catch (InterruptedException e) {
          interrupted = true; // by a callback; the writer must continue
        }
      }
      return !waiting.isEmpty();
    } finally {
      lock.unlock();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Takes the waiting commits, up to the size of a group, after the {@linkplain #gather() commit
   * delay}. The group is empty if all were cancelled.
   */
  List<Commit> takeGroup() {
    lock.lock();
    try {
      linger();
      gather();
      List<Commit> group = takeWaiting();
      taken = !group.isEmpty();
      return group;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Lets a caller bypass the queue if it is empty, no group is in progress, and no further commits
   * are expected. Callers that completed together tend to return together, and the first of them
   * must not start a group alone. Commits that arrive during a bypass wait until {@link
   * #completed}.
   */
  boolean pass() {
    lock.lock();
    try {
      passing =
          refusal == null
              && !taken
              && waiting.isEmpty()
              && (expected <= 1 || (forSecond.isSkipping() && forAll.isSkipping()));
      return passing;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Records that the last group, or the commit that bypassed the queue, has completed. A {@code
   * SYNC} commit that arrived during a lone one shows two callers. They would otherwise take turns
   * for ever, each with its own fsync.
   *
   * @param size how many {@code SYNC} commits are likely to follow immediately
   * @param nanos how long the group took
   */
  void completed(int size, long nanos) {
    lock.lock();
    try {
      expected = size == 1 && waitingSyncs > 0 ? 2 : size;
      tookNanos = nanos;
      if (!passing) {
        taken = false;
      } else if (!waiting.isEmpty()) {
        notEmpty.signal();
      }
      passing = false;
    } finally {
      lock.unlock();
    }
  }

  /** Whether the queue was ended and is empty. */
  boolean isDrained() {
    lock.lock();
    try {
      return refusal != null && waiting.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /** Drops cancelled commits. */
  private List<Commit> takeWaiting() {
    // Sized first, so that a lack of heap cannot lose a commit that has left the queue.
    List<Commit> group = new ArrayList<>(Math.min(waiting.size(), MAX_GROUP_COMMITS));
    long bytes = 0;
    while (!waiting.isEmpty() && bytes < MAX_GROUP_BYTES && group.size() < MAX_GROUP_COMMITS) {
      Commit next = waiting.remove();
      bytes += next.weightBytes();
      waitingSyncs -= next.isSync() ? 1 : 0;
      waitingLazy -= next.lazy() ? 1 : 0;
      if (next.future().begin()) {
        group.add(next);
      }
    }
    waitingBytes -= bytes;
    notFull.signalAll();
    return group;
  }

  private boolean mayLinger() {
    return waitingLazy > 0
        && waitingLazy == waiting.size()
        && waitingBytes < LARGE_GROUP_BYTES
        && refusal == null;
  }

  /** Lazy commits share one write and one wake-up, which cost more than their planning. */
  private void linger() {
    try {
      long left = mayLinger() ? waiting.element().begunNanos() + lazyNanos - System.nanoTime() : 0;
      while (left > 0 && mayLinger()) {
        left = notEmpty.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // not expected; it only ends the delay
    }
  }

  /**
   * The commit delay. After a shared fsync, a lone commit waits longer for a second one than a
   * group waits for the rest: a commit that arrives within one group's time would have to wait
   * anyway.
   */
  private void gather() {
    if (expected <= 1) {
      return;
    }
    if (waitingSyncs == 1) {
      gather(2, forSecond);
    }
    gather(expected, forAll);
  }

  private void gather(int count, CommitDelayBackoff patience) {
    int before = waitingSyncs;
    if (before >= count) {
      return;
    }
    long left = patience.nanos(tookNanos);
    if (left == 0) {
      return;
    }
    wanted = count;
    try {
      while (waitingSyncs < count
          && waitingBytes < MAX_GROUP_BYTES
          && refusal == null
          && left > 0) {
        left = notEmpty.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // not expected; it only ends the delay
    } finally {
      wanted = 0;
      patience.waited(count - before, waitingSyncs - before);
    }
  }

  /** Rejects every later transaction with {@code reason}. Queued ones are still processed. */
  void end(StoreException reason) {
    lock.lock();
    try {
      if (refusal == null) {
        refusal = reason;
      }
      notEmpty.signalAll();
      notFull.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
