package io.levee.leveldb.commit;

import io.levee.engine.EngineException;
import io.levee.leveldb.heap.HeapReserve;
import io.levee.leveldb.measure.StoreLog;
import io.levee.leveldb.visible.QueueObserver;
import io.levee.leveldb.visible.Visible;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the store at its first failure, and keeps that failure for later calls. Thread-safe. */
final class FailStop {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);
  private static final String REOPEN = "Close the store and reopen it.";

  /** Allocated in advance, for a failure that cannot be described. */
  private final StoreException exhausted =
      new StoreException(
          Code.STORE_FAILED, "A commit ran out of memory, and its outcome is unknown. " + REOPEN);

  private final CommitQueue queue;
  private final Visible visible;
  private volatile StoreException failure;
  private volatile boolean logged;
  private volatile boolean logLackedHeap;

  FailStop(CommitQueue queue, Visible visible) {
    this.queue = queue;
    this.visible = visible;
    HeapReserve.fill();
  }

  Optional<StoreException> failure() {
    return Optional.ofNullable(failure);
  }

  void requireNoFailure() {
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * Stops the store, wakes the blocked callers, and returns the store's first failure. If this runs
   * out of heap, the failure is recorded, and the next call does the rest.
   */
  StoreException stop(Throwable cause) {
    if (recordFirst(cause)) {
      logFailure();
    }
    queue.end(failure);
    try {
      visible.topics().wake();
      visible.listener().ifPresent(QueueObserver::storeStopped);
    } catch (OutOfMemoryError e) {
      throw e;
    } catch (RuntimeException | Error e) {
      failure.addSuppressed(e);
    }
    return failure;
  }

  private synchronized boolean recordFirst(Throwable cause) {
    if (failure != null) {
      return false;
    }
    try {
      if (cause instanceof OutOfMemoryError || cause.getCause() instanceof OutOfMemoryError) {
        HeapReserve.release();
      }
      failure = describe(cause);
    } catch (RuntimeException | Error e) {
      failure = exhausted;
      HeapReserve.release();
    }
    return true;
  }

  /** Repeats a log call that ran out of heap. Returns false while a failure is not logged yet. */
  boolean tryFinishLogging() {
    if (logLackedHeap && !logged) {
      logFailure();
    }
    return failure == null || logged;
  }

  private void logFailure() {
    try {
      // A takeover is routine in a cluster, and its stack would say nothing about the cause.
      if (failure.code() == Code.TAKEN_OVER || failure.getCause() == null || logLackedHeap) {
        log.error("The store has stopped: {}", failure.getMessage());
      } else {
        Throwable cause = failure.getCause();
        String reason = String.valueOf(cause.getMessage());
        String sentence = reason.endsWith(".") ? reason : reason + ".";
        log.error("The store has stopped: {} {}", sentence, REOPEN, cause);
      }
      logged = true;
    } catch (OutOfMemoryError e) {
      logLackedHeap = true;
    } catch (RuntimeException | Error e) {
      logged = true; // another attempt would fail too
      failure.addSuppressed(e);
    }
  }

  private static StoreException describe(Throwable e) {
    StoreException cause =
        e instanceof EngineException engine && engine.code() != EngineException.Code.MISUSE
            ? EngineErrors.of(engine)
            : new StoreException(Code.STORE_FAILED, "A commit failed: " + e, e);
    return cause.code() == Code.TAKEN_OVER
        ? cause
        : new StoreException(
            Code.STORE_FAILED,
            "A write failed and its outcome is unknown. "
                + REOPEN
                + " Cause: "
                + cause.getMessage(),
            cause);
  }
}
