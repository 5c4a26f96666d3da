package io.levee.leveldb.engine;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.log.LogPosition;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The background thread: schedules checkpoints, collection and the freeing of segments. */
final class Maintenance {

  private static final Logger log = LoggerFactory.getLogger(LevelDbEngine.class);

  private static final long TICK_NANOS = 500_000_000L;

  /** Space is reclaimed only at checkpoints, so a slow writer gets one after this time. */
  private static final long CHECKPOINT_NANOS = 2_000_000_000L;

  /** Preallocated space outlasts shorter pauses, so that the next burst need not write zeros. */
  private static final long IDLE_NANOS = 15_000_000_000L;

  /** How long one request to {@link #hurry} lasts. */
  private static final long URGENT_NANOS = 3_000_000_000L;

  private final LogAppender appender;
  private final Checkpointer checkpointer;
  private final SegmentCollector collector;
  private final SpaceReclaimer reclaimer;
  private final Scheduler scheduler;
  private final Thread thread = new Thread(this::run, "levee-checkpointer");
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean stopping;
  private long upToDateAtNanos;
  private long writtenAtNanos;
  private long rolledAtNanos;
  private volatile long urgentUntilNanos;
  private LogPosition seen;
  private boolean collected;

  Maintenance(
      LogAppender appender,
      Checkpointer checkpointer,
      SegmentCollector collector,
      SpaceReclaimer reclaimer,
      Scheduler scheduler) {
    this.appender = appender;
    this.checkpointer = checkpointer;
    this.collector = collector;
    this.reclaimer = reclaimer;
    this.scheduler = scheduler;
    long now = scheduler.nanoTime();
    upToDateAtNanos = now;
    writtenAtNanos = now;
    rolledAtNanos = now;
    urgentUntilNanos = now;
    thread.setDaemon(true);
  }

  void start() {
    scheduler.start(thread);
  }

  void wake() {
    LockSupport.unpark(thread);
  }

  /** Reclaims space for a few seconds as if the disk were low. */
  void hurry() {
    urgentUntilNanos = scheduler.nanoTime() + URGENT_NANOS;
    wake();
  }

  /** Returns when the current step has ended, which an interrupt does not shorten. */
  void stop() {
    stopping = true;
    wake();
    if (thread.isAlive()) {
      ended.join();
    }
  }

  /** Checkpoints, and frees what is dead by then, without waiting for the thread. */
  void reclaimNow() {
    checkpointer.exclusively(() -> {
      checkpointer.checkpoint();
      reclaimer.freeDeadSegments(); // so that the next segment can reuse one
      sealNewestSegmentIfDead(false);
      reclaimer.freeDeadSegments();
    });
  }

  private void run() {
    try {
      while (!stopping && !checkpointer.hasLoggedFailure()) {
        if (!tryStep()) {
          scheduler.park(TICK_NANOS);
        }
      }
    } finally {
      ended.complete(null);
    }
  }

  /** Does the work that is due, and returns whether more is waiting. */
  boolean tryStep() {
    try {
      checkpointer.logFailure(); // one that a full heap kept out of the log
      checkpointer.exclusively(this::step);
      return collected || checkpointer.isFull();
    } catch (EngineException e) {
      // The checkpointer has logged any other error, and the next write reports it.
      if (e.code() == Code.DISK_FULL) {
        log.debug("Maintenance waits for disk space: {}", e.detail());
      }
      return false;
    } catch (OutOfMemoryError e) {
      return false; // the step has not begun, or the checkpointer has recorded its failure
    }
  }

  private void step() {
    long now = scheduler.nanoTime();
    noteWrites(now);
    boolean quiet = now - rolledAtNanos >= IDLE_NANOS;
    boolean urgent = now - urgentUntilNanos < 0 || reclaimer.isDiskLow();
    reclaimer.freeDeadSegments(); // first: the rest may be waiting for this space
    checkpointer.finishPending();
    if (checkpointer.isUpToDate()) {
      upToDateAtNanos = now;
      sealNewestSegmentIfDead(urgent);
    } else if (checkpointer.isFull() || now - upToDateAtNanos >= CHECKPOINT_NANOS) {
      upToDateAtNanos = now;
      checkpointer.checkpoint();
      if (urgent) {
        sealNewestSegmentIfDead(true);
      }
    }
    collected = collector.collectOne(now, urgent, quiet);
    reclaimer.freeDeadSegments();
    if (now - writtenAtNanos >= IDLE_NANOS) {
      reclaimer.releaseUnused(0);
    } else if (quiet) {
      reclaimer.releaseUnused(1); // a slow writer needs only the next segment
    }
  }

  private void noteWrites(long now) {
    LogPosition position = appender.position();
    if (seen == null || position.segment() != seen.segment()) {
      rolledAtNanos = now;
    }
    if (!position.equals(seen)) {
      writtenAtNanos = now;
    }
    seen = position;
  }

  private void sealNewestSegmentIfDead(boolean urgent) {
    if (checkpointer.isUpToDate() && reclaimer.isNewestSegmentWorthSealing(urgent)) {
      appender.roll();
      checkpointer.checkpoint();
    }
  }
}
