package io.levee.leveldb.lease;

import io.levee.leveldb.key.CrashMarks;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Tells a job that kills the process from its neighbours. A consumer {@linkplain CrashMarks marks}
 * a job in the store before it runs, and settling the job removes the mark, so the marks left at a
 * restart show what was running. A suspect runs while no other job of the store does, and only a
 * crash during such a run counts as a failed attempt. Thread-safe.
 *
 * <p>Jobs may wait for each other, so the isolation ends after a time limit. The suspect's mark
 * then rises to the next even number, which has a longer limit. A job that kills slowly is
 * therefore still found.
 */
public final class CrashIsolation {

  /**
   * A mark costs a commit, so first attempts are marked only until this many in their lane have
   * ended. That is enough, because the jobs that a crash interrupted are the first to run again.
   */
  static final int MARKED_RUNS = 64;

  private static final long FIRST_LIMIT_MILLIS = 60_000;
  private static final long RECHECK_MILLIS = 100;

  private final InstantSource clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private int running;
  private int waitingSuspects; // they go first, so that a busy queue cannot starve them
  private TrackedRun alone; // null unless a suspect runs alone
  private long aloneUntilMillis;

  public CrashIsolation(InstantSource clock) {
    this.clock = clock;
  }

  /** One minute for mark 2, and four times as long for each further even mark. */
  private static long limitMillis(TrackedRun suspect) {
    return FIRST_LIMIT_MILLIS
        << (Math.min(suspect.receivedMark, CrashMarks.HIGHEST_SUSPECT) - CrashMarks.SUSPECT);
  }

  /** Waits until a job may run. Returns false, without entering, once it is no longer wanted. */
  boolean enter(TrackedRun job, BooleanSupplier wanted) {
    lock.lock();
    try {
      if (CrashMarks.isSuspect(job.receivedMark) && awaitNoOtherJob(job, wanted)) {
        alone = job;
        aloneUntilMillis = clock.millis() + limitMillis(job);
        job.runAlone();
      } else {
        while (alone != null || waitingSuspects > 0) {
          if (!wanted.getAsBoolean()) {
            return false;
          }
          await();
        }
        if (CrashMarks.isSuspect(job.receivedMark) && !wanted.getAsBoolean()) {
          return false;
        }
      }
      running++;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * The time that other suspects run alone does not count towards the limit. A run that is
   * repeated, for example while a database is down, does not hold up the other jobs again.
   */
  private boolean awaitNoOtherJob(TrackedRun suspect, BooleanSupplier wanted) {
    if (!suspect.takeTurnToWait()) {
      return running == 0;
    }
    waitingSuspects++;
    try {
      long untilMillis = clock.millis() + limitMillis(suspect);
      while (running > 0 && clock.millis() < untilMillis && wanted.getAsBoolean()) {
        boolean behindSuspect = alone != null;
        await();
        untilMillis = behindSuspect ? clock.millis() + limitMillis(suspect) : untilMillis;
      }
      return running == 0;
    } finally {
      waitingSuspects--;
      changed.signalAll();
    }
  }

  @SuppressWarnings("WaitNotInLoop") // the callers loop
  private void await() {
    if (alone != null && clock.millis() >= aloneUntilMillis) {
      alone.stopRunningAlone(); // stored before another job can start
      alone = null;
      changed.signalAll();
      return;
    }
    try {
      changed.await(RECHECK_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      // A late interrupt that was meant for the previous handler. Only "wanted" ends the wait.
    }
  }

  void leave(TrackedRun job) {
    lock.lock();
    try {
      running--;
      if (alone != null || waitingSuspects > 0) {
        alone = job.equals(alone) ? null : alone;
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }
}
