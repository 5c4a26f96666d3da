package io.levee.leveldb.engine;

import java.io.IOException;
import java.util.Optional;

/** LevelDB as it is, for those who must not name the library. Thread-safe. */
interface Database {

  /** What it has under {@code key}. */
  Optional<byte[]> get(byte[] key) throws IOException;

  /**
   * Appends {@code batch} to its log, without forcing that, and applies it. Where the memory table
   * is full, another log is begun before: also for an empty batch, and never in or after a write.
   */
  void write(LogBatch batch) throws IOException;
}
