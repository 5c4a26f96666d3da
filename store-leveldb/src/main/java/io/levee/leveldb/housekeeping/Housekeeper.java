package io.levee.leveldb.housekeeping;

import io.levee.engine.EngineException;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.leveldb.damage.FirstFailure;
import io.levee.leveldb.measure.StoreLog;
import io.levee.store.StoreException;
import io.levee.store.worker.OomSafeLoop;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background thread that runs each chore at an interval. Chores change the store through
 * ordinary transactions, so a crash leaves a committed state. A failed chore is retried at the next
 * interval.
 */
public final class Housekeeper {

  /** One background task. */
  @FunctionalInterface
  public interface Chore {
    /** Does the work that is due. Returns early when {@code stopping} is requested. */
    void run(Stop stopping);
  }

  /** Tells a chore to return, because the store is closing or the chore's time is up. */
  @FunctionalInterface
  public interface Stop {
    boolean isRequested();
  }

  /** The time limit of one chore per interval. */
  private static final long MAX_WORK_NANOS = 5_000_000_000L;

  private static final int MAX_LOGGED_DAMAGE = 1_000;

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);

  private final long intervalMillis;
  private final Stop storeFailed;
  private final Chore[] chores;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition stopRequested = lock.newCondition();
  private final ReentrantLock working = new ReentrantLock();
  private final Thread thread;
  private final Set<String> loggedDamage = new HashSet<>(); // only on the thread
  private volatile boolean stopping;
  private volatile boolean idle;

  /** With an interval of 0, no thread starts, and chores run only in {@link #runOnce()}. */
  public Housekeeper(long intervalMillis, Stop storeFailed, Chore... chores) {
    this.intervalMillis = intervalMillis;
    this.storeFailed = storeFailed;
    this.chores = chores;
    this.thread = new Thread(new OomSafeLoop(this::runAtIntervals, log::warn), "levee-housekeeper");
    thread.setDaemon(true);
  }

  public void start() {
    if (intervalMillis > 0) {
      thread.start();
    }
  }

  /** Runs every chore once on the calling thread, without the overall time limit. */
  public void runOnce() {
    runOnce(Long.MAX_VALUE);
  }

  private void runOnce(long nanosForEach) {
    working.lock();
    try {
      FirstFailure.forEach(Arrays.asList(chores), chore -> runUnlessIdle(chore, nanosForEach));
    } finally {
      working.unlock();
    }
  }

  private void runUnlessIdle(Chore chore, long nanos) {
    if (!idle) {
      long begin = System.nanoTime();
      chore.run(() -> mustStop() || System.nanoTime() - begin >= nanos);
    }
  }

  /** Requests the chores to return, and waits until they have. */
  public void stop() {
    lock.lock();
    try {
      stopping = true;
      stopRequested.signalAll();
    } finally {
      lock.unlock();
    }
    waitUntilIdle();
  }

  /** Takes the lock instead of joining the thread, because a caller may be in {@code runOnce}. */
  private void waitUntilIdle() {
    working.lock();
    try {
      idle = true;
    } finally {
      working.unlock();
    }
  }

  private void runAtIntervals() {
    while (waitForInterval()) {
      try {
        runOnce(MAX_WORK_NANOS);
      } catch (RuntimeException | Error e) {
        if (isTakenOver(e)) {
          log.info("Housekeeping has ended: {}", e.getMessage());
          return;
        }
        if (!mustStop() && !repeatsDamage(e)) {
          log.warn("Housekeeping failed and will be retried at the next interval.", e);
        }
      }
    }
  }

  /** Damage lasts until a repair, and would otherwise be logged at every interval. */
  private boolean repeatsDamage(Throwable failure) {
    return failure instanceof RuntimeException e
        && DamagedMessages.isDamage(e)
        && (loggedDamage.size() >= MAX_LOGGED_DAMAGE || !loggedDamage.add(e.getMessage()));
  }

  private static boolean isTakenOver(Throwable failure) {
    return (failure instanceof StoreException store
            && store.code() == StoreException.Code.TAKEN_OVER)
        || (failure instanceof EngineException engine
            && engine.code() == EngineException.Code.TAKEN_OVER);
  }

  private boolean mustStop() {
    return stopping || storeFailed.isRequested();
  }

  private boolean waitForInterval() {
    lock.lock();
    try {
      long left = TimeUnit.MILLISECONDS.toNanos(intervalMillis);
      while (!stopping && left > 0) {
        left = stopRequested.awaitNanos(left);
      }
      return !mustStop();
    } catch (InterruptedException e) {
      return false;
    } finally {
      lock.unlock();
    }
  }
}
