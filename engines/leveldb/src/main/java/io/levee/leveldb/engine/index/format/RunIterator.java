package io.levee.leveldb.engine.index.format;

/**
 * Iterates over the newest entry of each key in one sorted run, tombstones included.
 *
 * <p>Only {@link #load} and {@link #value} read from disk. Until an iterator is loaded, its key is
 * a lower bound, which lets a merge postpone or avoid reading a block.
 */
public interface RunIterator {

  /** Moves to the first key at or after {@code target}. */
  void seek(byte[] target);

  /** The current key or its lower bound; null at the end of the run. */
  byte[] key();

  /** Whether {@link #key} is exact. The methods after {@link #load} require it. */
  boolean isLoaded();

  /** Reads at most one data block, which yields the exact key, a later bound or the end. */
  void load();

  long sequence();

  boolean isTombstone();

  byte[] value();

  /** Moves past all entries of the current key. */
  void next();
}
