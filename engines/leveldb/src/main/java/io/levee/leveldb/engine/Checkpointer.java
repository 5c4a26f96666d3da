package io.levee.leveldb.engine;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves overlays into the index, and holds writers back when that falls behind. Its lock makes the
 * index single-writer: whichever thread needs a checkpoint or a collection does it under the lock.
 *
 * <p>After a failure the in-memory {@link Checkpoint} no longer matches the index, so nothing is
 * written to the index again. The commit log has every confirmed write.
 */
final class Checkpointer {

  private static final Logger log = LoggerFactory.getLogger(LevelDbEngine.class);

  private final ReentrantLock lock = new ReentrantLock(true);
  private final StoreLocation location;
  private final EngineOptions options;
  private final LogAppender appender;
  private final IndexWriter writer;
  private final Checkpoint checkpoint;
  private final ReadViews views;
  private final long overlayLimit;
  private volatile LogAppender.Frozen pending;
  private volatile EngineException failure;
  private volatile boolean logged;

  /** Allocated in advance, for a failure that leaves no heap to describe it. */
  private final EngineException outOfMemory =
      new EngineException(Code.FAILED, "a checkpoint ran out of memory");

  Checkpointer(
      StoreLocation location,
      EngineOptions options,
      LogAppender appender,
      IndexWriter writer,
      Checkpoint checkpoint,
      ReadViews views) {
    this.location = location;
    this.options = options;
    this.appender = appender;
    this.writer = writer;
    this.checkpoint = checkpoint;
    this.views = views;
    this.overlayLimit = options.overlayBytes();
  }

  /** Whether the active overlay is large enough for a checkpoint. */
  boolean isFull() {
    return exceeds(1);
  }

  private boolean exceeds(int times) {
    return appender.overlayBytes() >= times * overlayLimit
        || appender.unindexedBytes() >= times * options.writeBufferBytes();
  }

  /** Called before each write. Waits for the running checkpoint if the overlay is twice full. */
  void admitWrite() {
    if (failure == null && exceeds(2)) {
      try {
        exclusively(() -> {
          if (exceeds(2)) {
            applyPending();
            pending = appender.freeze();
          }
        });
      } catch (EngineException e) {
        if (failure == null) {
          throw e;
        }
      }
    }
    if (failure != null && !writesWithoutIndex()) {
      throw stopped();
    }
    if (failure != null && unindexedHeapBytes() >= Runtime.getRuntime().maxMemory() / 4) {
      throw new EngineException(
          Code.FAILED,
          "the index is damaged, and commits since the last checkpoint fill a quarter of the heap; raise"
              + " -Xmx to continue draining. The damage: "
              + failure.detail(),
          failure);
    }
  }

  /** Lets an operator drain a store whose index has a damaged table. */
  private boolean writesWithoutIndex() {
    return isStoppedByDamage() && options.toleratesDamage();
  }

  boolean isStoppedByDamage() {
    return failure != null && failure.code() == Code.CORRUPT;
  }

  private long unindexedHeapBytes() {
    LogAppender.Frozen frozen = pending;
    return appender.overlayBytes() + (frozen == null ? 0 : frozen.overlay().heapBytes());
  }

  private EngineException stopped() {
    return failure.code() == Code.TAKEN_OVER
        ? new EngineException(Code.TAKEN_OVER, failure.detail(), failure)
        : new EngineException(
            Code.FAILED, "the index cannot be written: " + failure.detail(), failure);
  }

  /** Brings everything that was written before the call into the index. */
  void checkpoint() {
    exclusively(() -> {
      applyPending();
      if (!isUpToDate()) {
        pending = appender.freeze();
        applyPending();
      }
    });
  }

  /** Completes a checkpoint that a writer began. */
  void finishPending() {
    exclusively(this::applyPending);
  }

  private void applyPending() {
    if (pending != null) {
      writer.requireRoom(pending.overlay().heapBytes());
      writer.apply(pending);
      pending = null;
      views.dropFrozen();
    }
  }

  /** Whether the index contains the whole log. Requires {@link #exclusively}. */
  boolean isUpToDate() {
    return pending == null && checkpoint.isAt(appender.position());
  }

  /** Runs {@code work} as the only writer of the index. */
  void exclusively(Runnable work) {
    lock.lock();
    try {
      failOnError(work);
    } finally {
      lock.unlock();
    }
  }

  /** Runs {@code work}. Any error but {@code DISK_FULL}, which changes nothing, is final. */
  void failOnError(Runnable work) {
    if (failure != null) {
      throw stopped();
    }
    boolean intact = false;
    try {
      work.run();
      intact = true;
    } catch (EngineException e) {
      intact = e.code() == Code.DISK_FULL;
      throw intact ? e : fail(e);
    } catch (RuntimeException | Error e) {
      throw fail(new EngineException(Code.FAILED, e.toString(), e));
    } finally {
      if (!intact && failure == null) {
        failure = outOfMemory;
      }
    }
  }

  private synchronized EngineException fail(EngineException e) {
    if (failure == null) {
      failure = location.explain(e);
      logFailure();
    }
    return stopped();
  }

  /** Logs the failure, if there is one, once. Call it again if it runs out of heap. */
  synchronized void logFailure() {
    if (failure != null && !logged) {
      log.error(
          "Checkpoints of the store in {} have stopped: {}. {}",
          location.directory(),
          failure.detail(),
          writesWithoutIndex()
              ? "Commits continue until a quarter of the heap is used. Drain the store and replace it."
              : "The next commit fails. Confirmed commits are in the commit log.");
      logged = true;
    }
  }

  boolean hasLoggedFailure() {
    return logged;
  }

  boolean hasFailed() {
    return failure != null;
  }
}
