package io.levee.leveldb.engine.index;

import io.levee.engine.Batch;
import io.levee.engine.KeyRange;

/**
 * A durable sorted map. {@link #write} and {@link #compact} may block forever on a failing disk, so
 * they must run on threads that the caller can give up on.
 */
public interface Index extends IndexReader {

  /**
   * Applies {@code batch} atomically. It survives a power cut when this returns. One thread writes.
   *
   * @throws io.levee.engine.EngineException {@code CORRUPT} if a damaged table prevents writing, in
   *     which case nothing was written and reads still work; {@code FAILED} or {@code TAKEN_OVER}
   *     if the outcome is unknown
   */
  void write(Batch batch);

  /** Reclaims the space of deleted entries in {@code range}. May run beside a write. */
  void compact(KeyRange range);

  /** A value that changes while background work advances, and stays while it only retries. */
  long progress();

  /**
   * Lets another opening take the files although a call is stuck. Does not block. The index is
   * still closed once the stuck call returns.
   */
  void abandon();
}
