package io.levee.leveldb.engine.salvage;

import io.levee.leveldb.engine.index.IndexEntry;
import java.io.Closeable;
import java.io.IOException;

/** One pass over entries in {@link IndexEntry#ORDER}. */
interface EntryCursor extends Closeable {

  /** The next entry, or null at the end. */
  IndexEntry next() throws IOException;
}
