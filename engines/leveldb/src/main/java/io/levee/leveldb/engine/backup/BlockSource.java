package io.levee.leveldb.engine.backup;

import java.io.Closeable;

/** Reads the blocks of one snapshot in any order. Thread-safe. */
public interface BlockSource extends Closeable {

  /** Reads and verifies a block. */
  byte[] read(SnapshotBlock block);

  /** Throws if reading must not go on. Called before each lookup and scan. */
  default void requireReadable() {}
}
