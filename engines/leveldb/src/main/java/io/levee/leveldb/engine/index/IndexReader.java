package io.levee.leveldb.engine.index;

import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;

/**
 * Read access to a sorted map of byte strings. Thread-safe, but no call may overlap or follow
 * {@link #close}.
 *
 * <p>Failures are {@link EngineException}s: {@code CORRUPT} for damage, naming the file, and {@code
 * FAILED} for an error that may pass.
 */
public interface IndexReader extends AutoCloseable {

  /** An iterator over a snapshot. Used by one thread, and closed before its index. */
  interface Cursor extends AutoCloseable {

    /** Moves to the first entry at or after {@code key}, which must be in the cursor's range. */
    void seek(byte[] key);

    /** The current key, or null once the range is exhausted. */
    byte[] key();

    /** The current value. Requires a current key. */
    byte[] value();

    /** Moves to the next entry. Requires a current key. */
    void next();

    @Override
    void close();
  }

  /** The value of {@code key}, or null if there is none. */
  byte[] get(byte[] key);

  /** Takes a snapshot now. The cursor reads nothing until its first {@link Cursor#seek}. */
  Cursor cursor(KeyRange range);

  /** The approximate bytes on disk in {@code range}. Recent writes may be missing. */
  long approximateSizeBytes(KeyRange range);

  @Override
  void close();
}
