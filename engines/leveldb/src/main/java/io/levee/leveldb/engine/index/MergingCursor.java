package io.levee.leveldb.engine.index;

import io.levee.leveldb.engine.index.format.RunIterator;
import java.util.Arrays;

/**
 * Merges sorted runs: the highest sequence number of a key wins, and a tombstone hides the key.
 * After a failure the cursor can be used again with a {@link #seek}.
 */
final class MergingCursor implements IndexReader.Cursor {

  private final RunIterator[] runs;
  private final byte[] end;
  private RunIterator current;

  MergingCursor(RunIterator[] runs, byte[] end) {
    this.runs = runs;
    this.end = end;
  }

  @Override
  public void seek(byte[] key) {
    current = null;
    for (RunIterator run : runs) {
      run.seek(key);
    }
    findLiveEntry();
  }

  @Override
  public byte[] key() {
    return current == null ? null : current.key();
  }

  @Override
  public byte[] value() {
    return current.value();
  }

  @Override
  public void next() {
    byte[] key = current.key();
    current = null;
    skip(key);
    findLiveEntry();
  }

  @Override
  public void close() {
    current = null;
  }

  private void findLiveEntry() {
    for (RunIterator first = first(); first != null; first = first()) {
      if (!first.isLoaded()) {
        first.load();
      } else if (first.isTombstone()) {
        skip(first.key());
      } else {
        current = first;
        return;
      }
    }
  }

  /** A linear search, because there are only about ten runs. */
  private RunIterator first() {
    RunIterator first = null;
    for (RunIterator run : runs) {
      if (run.key() != null && (first == null || precedes(run, first))) {
        first = run;
      }
    }
    return first != null && Arrays.compareUnsigned(first.key(), end) < 0 ? first : null;
  }

  /** On equal keys an unloaded run comes first, since it may hold the newest entry. */
  private static boolean precedes(RunIterator a, RunIterator b) {
    int order = Arrays.compareUnsigned(a.key(), b.key());
    if (order != 0) {
      return order < 0;
    }
    return b.isLoaded() && (!a.isLoaded() || a.sequence() > b.sequence());
  }

  private void skip(byte[] key) {
    for (RunIterator run : runs) {
      if (Arrays.equals(run.key(), key)) {
        run.next();
      }
    }
  }
}
