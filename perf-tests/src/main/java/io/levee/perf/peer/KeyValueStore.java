package io.levee.perf.peer;

/** An ordered map on disk. Not thread-safe. */
interface KeyValueStore extends AutoCloseable {

  /** Adds a write to the next commit. */
  void put(byte[] key, byte[] value) throws Exception;

  /** Stores the writes since the last commit, and returns after the fsync. */
  void commit() throws Exception;

  @Override
  void close();
}
