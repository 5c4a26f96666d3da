package io.levee.leveldb.lease;

import io.levee.leveldb.key.RedeliveryRecord;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Tells a job that kills the process from its neighbours. A consumer stores the start of a run, and
 * settling the message removes that mark, so the marks left at a restart count the crashes in a
 * row. A job with {@link #SUSPECT} marks runs while no other job of the store does. Only a crash
 * during such a run counts as a failed attempt. Thread-safe.
 */
final class CrashIsolation {

  /** One crash says little, and running long jobs one at a time after each would be costly. */
  static final int SUSPECT = 2;

  /**
   * A mark costs a commit, so first attempts are marked only until this many runs in their lane
   * have ended. That is enough, because the jobs that a crash interrupted are the first to run
   * again.
   */
  static final int MARKED_RUNS = 64;

  private static final long RECHECK_MILLIS = 100;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private int running;
  private int
      suspects; // waiting or running; they go first, so that a busy queue cannot starve them

  static boolean isSuspect(RedeliveryRecord state) {
    return state.unfinished() >= SUSPECT;
  }

  static boolean crashedAlone(RedeliveryRecord state) {
    return state.unfinished() > SUSPECT;
  }

  /** Waits until a job may run. Returns false, without entering, once it is no longer wanted. */
  boolean enter(boolean suspect, BooleanSupplier wanted) {
    boolean entered = false;
    lock.lock();
    try {
      suspects += suspect ? 1 : 0;
      while (suspect ? running > 0 : suspects > 0) {
        if (!wanted.getAsBoolean()) {
          return false;
        }
        await();
      }
      running++;
      entered = true;
      return true;
    } finally {
      if (suspect && !entered) {
        suspects--;
        changed.signalAll();
      }
      lock.unlock();
    }
  }

  @SuppressWarnings("WaitNotInLoop") // the caller loops
  private void await() {
    try {
      changed.await(RECHECK_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      // A late interrupt that was meant for the previous handler. Only "wanted" ends the wait.
    }
  }

  void leave(boolean suspect) {
    lock.lock();
    try {
      running--;
      if (suspects > 0) {
        suspects -= suspect ? 1 : 0;
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }
}
