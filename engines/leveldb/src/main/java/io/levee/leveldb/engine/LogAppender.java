package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.WritePipeline;
import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.leveldb.engine.log.CommitLog;
import io.levee.leveldb.engine.log.LogPosition;
import io.levee.leveldb.engine.log.PendingRecord;
import java.io.IOException;
import java.util.SortedMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The write path: appends a batch to the commit log and then shows it in the overlay. Thread-safe.
 *
 * <p>The first failure is final. The kernel reports a failed fsync once, so a later one that
 * succeeds proves nothing.
 */
final class LogAppender {

  /** An overlay that takes no more writes, and whose records are synced up to {@code end}. */
  record Frozen(Overlay overlay, LogPosition end, SortedMap<Long, Long> sealedLengths) {}

  private interface LogCall<T> {
    T run() throws IOException;
  }

  private final ReentrantLock lock = new ReentrantLock(true);
  private final StoreLocation location;
  private final CommitLog log;
  private final ReadViews views;
  private Overlay active;
  private long appendedAtFreeze;
  private volatile long overlayBytes;
  private volatile long unindexedBytes;
  private volatile LogPosition position;
  private volatile EngineException failure;

  /** Allocated in advance, for a failure that leaves no heap to describe it. */
  private final EngineException outOfMemory =
      new EngineException(Code.FAILED, "a write to the commit log ran out of memory");

  LogAppender(StoreLocation location, CommitLog log, ReadViews views, RecoveredState recovered) {
    this.location = location;
    this.log = log;
    this.views = views;
    this.active = recovered.overlay();
    this.appendedAtFreeze = -recovered.log().replayedBytes();
    updateFigures();
  }

  void append(Batch batch, boolean sync) {
    locked(() -> {
      if (batch.isEmpty()) {
        log.sync();
      } else {
        log.append(batch, sync, active);
      }
      log.requireOwned();
      if (sync) {
        location.confirm();
      }
      active.publish();
      return null;
    });
  }

  /** As {@link WritePipeline#begin}. */
  PendingWrite begin(Batch batch, boolean sync) {
    return locked(() -> {
      Overlay overlay = active;
      PendingRecord record = log.begin(batch, sync, overlay);
      int number = overlay.endBatch();
      return () -> confirm(record, sync, overlay, number);
    });
  }

  private void confirm(PendingRecord record, boolean sync, Overlay overlay, int batch) {
    try {
      record.awaitSyncs(); // without the lock, so that the next batch can be written
      if (sync) {
        location.confirm();
      }
    } catch (IOException e) {
      locked(() -> {
        throw e;
      });
    }
    locked(() -> {
      log.confirm(record);
      log.requireOwned();
      overlay.publishThrough(batch);
      return null;
    });
  }

  /** Syncs the log, so that the index never gets ahead of it, and starts a new overlay. */
  Frozen freeze() {
    return locked(() -> {
      log.sync();
      if (active.hasUnpublished()) {
        log.requireOwned();
        active.publish();
      }
      Frozen frozen = new Frozen(active, log.position(), log.takeSealedLengths());
      active = new Overlay();
      views.freeze(active);
      appendedAtFreeze = log.appendedBytes();
      return frozen;
    });
  }

  /** Seals the newest segment, so that it can be freed. */
  void roll() {
    locked(() -> {
      log.roll();
      return null;
    });
  }

  /** Makes everything durable before a close. */
  void finish() {
    locked(() -> {
      log.finish();
      return null;
    });
  }

  private <T> T locked(LogCall<T> call) {
    boolean intact = false;
    lock.lock();
    try {
      if (failure != null) {
        throw new EngineException(failure.code(), failure.detail(), failure);
      }
      T result = call.run();
      updateFigures();
      intact = true;
      return result;
    } catch (IOException e) {
      failure = location.failure(Code.FAILED, "the commit log cannot be written: ", e);
      throw failure;
    } catch (RuntimeException | Error e) {
      if (failure == null) {
        failure = new EngineException(Code.FAILED, "a write to the commit log failed: " + e, e);
      }
      throw e;
    } finally {
      if (!intact && failure == null) {
        failure = outOfMemory;
      }
      lock.unlock();
    }
  }

  private void updateFigures() {
    overlayBytes = active.heapBytes();
    unindexedBytes = log.appendedBytes() - appendedAtFreeze;
    position = log.position();
  }

  boolean hasFailed() {
    return failure != null;
  }

  /** The heap that the active overlay takes. */
  long overlayBytes() {
    return overlayBytes;
  }

  /** The length of the records in the active overlay. */
  long unindexedBytes() {
    return unindexedBytes;
  }

  LogPosition position() {
    return position;
  }
}
