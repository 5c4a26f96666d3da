package io.levee.leveldb.lease;

import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Tells a job that kills the process from its neighbours. A consumer marks a job in the store
 * before it runs, and settling the job removes the mark, so the marks left at a restart show what
 * was running. A suspect runs while no other job of the store does, and only a crash during such a
 * run counts as a failed attempt. Thread-safe.
 *
 * <p>A mark, {@code RedeliveryRecord.unfinished}, is one of:
 *
 * <ul>
 *   <li>1: the job was running at one crash. That says little, and running long jobs one at a time
 *       after each crash would be costly.
 *   <li>2, 4, 6 and so on: the job is a suspect.
 *   <li>3, 5, 7 and so on: the job is a suspect and was running alone.
 * </ul>
 *
 * <p>Jobs may wait for each other, so the isolation ends after a time limit. The suspect's mark
 * then rises to the next even number, which has a longer limit. A job that kills slowly is
 * therefore still found.
 */
final class CrashIsolation {

  /**
   * A mark costs a commit, so first attempts are marked only until this many in their lane have
   * ended. That is enough, because the jobs that a crash interrupted are the first to run again.
   */
  static final int MARKED_RUNS = 64;

  private static final int SUSPECT = 2;
  private static final int HIGHEST_SUSPECT = 20;
  private static final long FIRST_LIMIT_MILLIS = 60_000;
  private static final long RECHECK_MILLIS = 100;

  private final InstantSource clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private int running;
  private int waitingSuspects; // they go first, so that a busy queue cannot starve them
  private Lease alone; // null unless a suspect runs alone
  private long aloneUntilMillis;

  CrashIsolation(InstantSource clock) {
    this.clock = clock;
  }

  static boolean isSuspect(int mark) {
    return mark >= SUSPECT;
  }

  static boolean crashedAlone(int mark) {
    return mark > SUSPECT && mark % 2 == 1;
  }

  /** Returns the mark that remains once a failed attempt is counted. */
  static int countedMark(int mark) {
    return crashedAlone(mark) ? mark - 1 : mark;
  }

  /** Returns the mark of a running job that was received with {@code mark}. */
  static int runningMark(int mark, boolean alone) {
    return alone || !isSuspect(mark) ? mark + 1 : Math.min(mark + 2, HIGHEST_SUSPECT);
  }

  /** One minute for mark 2, and four times as long for each further even mark. */
  private static long limitMillis(Lease suspect) {
    return FIRST_LIMIT_MILLIS
        << (Math.min(suspect.state().unfinished(), HIGHEST_SUSPECT) - SUSPECT);
  }

  /** Waits until a job may run. Returns false, without entering, once it is no longer wanted. */
  boolean enter(Lease job, BooleanSupplier wanted) {
    lock.lock();
    try {
      if (isSuspect(job.state().unfinished()) && awaitNoOtherJob(job, wanted)) {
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
        if (isSuspect(job.state().unfinished()) && !wanted.getAsBoolean()) {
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
  private boolean awaitNoOtherJob(Lease suspect, BooleanSupplier wanted) {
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

  void leave(Lease job) {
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
