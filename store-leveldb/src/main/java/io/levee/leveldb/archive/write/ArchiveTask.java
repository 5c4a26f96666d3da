package io.levee.leveldb.archive.write;

import static io.levee.leveldb.archive.write.ArchivedStore.log;

import io.levee.engine.EngineException;
import io.levee.leveldb.commit.EngineErrors;
import io.levee.store.StoreException;
import io.levee.store.worker.OomSafeLoop;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A thread that repeats one step every second, and keeps trying after an error. */
final class ArchiveTask {

  interface Step {
    void run() throws IOException;
  }

  private static final long INTERVAL_NANOS = 1_000_000_000L;

  /** A step that fails late, such as a large base, must not run all the time. */
  private static final int PAUSE_PER_FAILURE = 4;

  private static final long MAX_PAUSE_NANOS = 600 * INTERVAL_NANOS;

  private static final Set<StoreException.Code> STORE_ENDED =
      Set.of(StoreException.Code.STORE_CLOSED, StoreException.Code.TAKEN_OVER);

  private final ArchivedStore store;
  private final Step step;
  private final boolean backsOff;
  private final Thread thread;
  private final Semaphore wakeUps = new Semaphore(0);
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile String error = "";
  private long failures;

  ArchiveTask(String name, ArchivedStore store, boolean backsOff, Step step) {
    this.backsOff = backsOff;
    this.store = store;
    this.step = step;
    thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** Runs the next step now. */
  void wake() {
    wakeUps.release();
  }

  /** Why the last step failed, or an empty string. */
  String error() {
    return error;
  }

  /** Whether the thread has ended, as it does when the store has. */
  boolean hasEnded() {
    return !thread.isAlive();
  }

  void awaitEnd(long nanos) throws InterruptedException {
    if (thread.isAlive() && !ended.await(nanos, TimeUnit.NANOSECONDS)) {
      log.debug("{} still waits for the archive's disk, and ends afterwards.", thread.getName());
    }
  }

  private void run() {
    try {
      new OomSafeLoop(this::repeatStep, log::warn).run();
    } finally {
      ended.countDown();
    }
  }

  private void repeatStep() {
    boolean goOn = true;
    while (goOn && store.isRunning()) {
      long began = System.nanoTime();
      try {
        goOn = tryStep();
      } catch (OutOfMemoryError e) {
        error = "the heap is full"; // and has no room to log that
      }
      long took = System.nanoTime() - began;
      pause(goOn ? pauseAfter(took) : 0);
    }
  }

  /** One long failure may be a disk that hung and is back, so only repeated ones slow down. */
  private long pauseAfter(long tookNanos) {
    failures = error.isEmpty() ? 0 : failures + 1;
    return failures < 3 || !backsOff
        ? INTERVAL_NANOS - tookNanos
        : Math.min(MAX_PAUSE_NANOS, INTERVAL_NANOS + PAUSE_PER_FAILURE * tookNanos);
  }

  private void pause(long nanos) {
    try {
      if (wakeUps.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
        wakeUps.drainPermits();
      }
    } catch (InterruptedException e) {
      log.debug("{} ignores an interrupt; it ends with its store.", thread.getName(), e);
    }
  }

  /** Returns false if the store has ended. */
  private boolean tryStep() {
    try {
      step.run();
      if (!error.isEmpty()) {
        log.info("The archive in {} can be written again.", store.archive);
        error = "";
      }
      return true;
    } catch (EngineException e) {
      return failed(EngineErrors.of(e));
    } catch (IOException | RuntimeException e) {
      return failed(e);
    }
  }

  private boolean failed(Exception e) {
    if (!store.isRunning()
        || (e instanceof StoreException refusal && STORE_ENDED.contains(refusal.code()))) {
      log.debug("Archiving has ended with the store.", e);
      return false;
    }
    String message = e instanceof StoreException ? e.getMessage() : e.toString();
    if (error.isEmpty()) {
      log.warn(
          "Cannot write to the archive in {}: {}. The store goes on, and tries again.",
          store.archive,
          message);
      log.debug("The archive's error in full", e);
    }
    error = message;
    return true;
  }
}
