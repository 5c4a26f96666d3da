package io.levee.leveldb.housekeeping;

import io.levee.engine.EngineException;
import io.levee.leveldb.damage.FirstFailure;
import io.levee.leveldb.measure.StoreLog;
import io.levee.store.StoreException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one background thread: at intervals it lets each chore do what has come due. Chores change
 * the store through ordinary transactions, so that a crash in the middle leaves a committed state.
 * A chore that fails is tried again at the next interval; the thread does not die of it.
 */
public final class Housekeeper implements Runnable {

  /** One kind of upkeep. */
  @FunctionalInterface
  public interface Chore {
    /** Does what is due; returns early when {@code stopping} answers true. */
    void run(Stop stopping);
  }

  /** Whether the store is being closed, or another chore has waited for long enough. */
  @FunctionalInterface
  public interface Stop {
    boolean isRequested();
  }

  /** After so long the next chore has its turn, and this one goes on at the next interval. */
  private static final long MAX_WORK_NANOS = 5_000_000_000L;

  private static final long FULL_HEAP_MILLIS = 100;

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);

  private final long intervalMillis;
  private final Stop storeFailed;
  private final Chore[] chores;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition stopRequested = lock.newCondition();
  private final ReentrantLock working = new ReentrantLock();
  private final Thread thread;
  private volatile boolean stopping;
  private volatile boolean idle;

  /** A housekeeper that runs by itself, or with an interval of 0 only when it is told to. */
  public Housekeeper(long intervalMillis, Stop storeFailed, Chore... chores) {
    this.intervalMillis = intervalMillis;
    this.storeFailed = storeFailed;
    this.chores = chores;
    this.thread = new Thread(this, "levee-housekeeper");
    thread.setDaemon(true);
  }

  public void start() {
    if (intervalMillis > 0) {
      thread.start();
    }
  }

  /** Runs every chore once in the calling thread, to its end. */
  public void runOnce() {
    runOnce(Long.MAX_VALUE);
  }

  private void runOnce(long nanosForEach) {
    working.lock();
    try {
      FirstFailure failure = new FirstFailure();
      for (Chore chore : chores) {
        failure.keep(() -> runUnlessIdle(chore, nanosForEach));
      }
      failure.rethrow();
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

  /** Asks the chores to return and waits until they did. */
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

  /** The lock is held by whoever is in the middle of a chore, also by a caller of runOnce. */
  private void waitUntilIdle() {
    working.lock();
    try {
      idle = true;
    } finally {
      working.unlock();
    }
  }

  @Override
  public void run() {
    boolean resumed = false;
    while (true) {
      try {
        if (resumed) {
          Thread.sleep(FULL_HEAP_MILLIS);
          log.warn("Housekeeping continues after the JVM ran out of memory.");
        }
        runAtIntervals();
        return;
      } catch (OutOfMemoryError e) { // even waiting and logging need heap
        resumed = true;
      } catch (InterruptedException e) {
        return;
      }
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
        if (!mustStop()) {
          log.warn("Housekeeping failed and will be retried at the next interval.", e);
        }
      }
    }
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
