package io.levee.leveldb.engine.salvage;

import io.levee.leveldb.engine.index.IndexEntry;
import java.io.IOException;

/**
 * Entries in {@link IndexEntry#ORDER} that can be read more than once.
 *
 * @param first an entry that no entry of the run precedes
 */
record SortedRun(IndexEntry first, Opener opener) {

  /** Starts a pass. */
  interface Opener {
    EntryCursor open() throws IOException;
  }
}
