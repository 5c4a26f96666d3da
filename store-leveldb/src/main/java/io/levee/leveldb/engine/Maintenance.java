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

  private final LogAppender appender;
  private final Checkpointer checkpointer;
  private final SegmentCollector collector;
  private final SpaceReclaimer reclaimer;
  private final Thread thread = new Thread(this::run, "levee-checkpointer");
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean stopping;
  private long upToDateAtNanos = System.nanoTime();
  private long writtenAtNanos = System.nanoTime();
  private LogPosition seen;
  private boolean collected;

  Maintenance(
      LogAppender appender,
      Checkpointer checkpointer,
      SegmentCollector collector,
      SpaceReclaimer reclaimer) {
    this.appender = appender;
    this.checkpointer = checkpointer;
    this.collector = collector;
    this.reclaimer = reclaimer;
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  void wake() {
    LockSupport.unpark(thread);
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
    checkpointer.exclusively(
        () -> {
          checkpointer.checkpoint();
          reclaimer.freeDeadSegments(false); // so that the next segment can reuse one
          sealNewestSegmentIfDead();
          reclaimer.freeDeadSegments(false);
        });
  }

  private void run() {
    try {
      while (!stopping && !checkpointer.hasFailed()) {
        if (!tryStep()) {
          Thread.interrupted(); // or parking would return at once
          LockSupport.parkNanos(this, TICK_NANOS);
        }
      }
    } finally {
      ended.complete(null);
    }
  }

  /** Returns whether more work is waiting. */
  private boolean tryStep() {
    try {
      checkpointer.exclusively(this::step);
      return collected || checkpointer.isFull();
    } catch (EngineException e) {
      // The checkpointer has logged any other error, and the next write reports it.
      if (e.code() == Code.DISK_FULL) {
        log.debug("Maintenance waits for disk space: {}", e.detail());
      }
      return false;
    }
  }

  private void step() {
    long now = System.nanoTime();
    if (!appender.position().equals(seen)) {
      seen = appender.position();
      writtenAtNanos = now;
    }
    boolean idle = now - writtenAtNanos >= IDLE_NANOS;
    reclaimer.freeDeadSegments(idle); // first: the rest may be waiting for this space
    checkpointer.finishPending();
    if (checkpointer.isUpToDate()) {
      upToDateAtNanos = now;
      sealNewestSegmentIfDead();
    } else if (checkpointer.isFull() || now - upToDateAtNanos >= CHECKPOINT_NANOS) {
      upToDateAtNanos = now;
      checkpointer.checkpoint();
    }
    collected = collector.collectOne(now, reclaimer.isDiskLow());
    reclaimer.freeDeadSegments(idle);
  }

  private void sealNewestSegmentIfDead() {
    if (checkpointer.isUpToDate() && reclaimer.isNewestSegmentMostlyDead()) {
      appender.roll();
      checkpointer.checkpoint();
    }
  }
}
