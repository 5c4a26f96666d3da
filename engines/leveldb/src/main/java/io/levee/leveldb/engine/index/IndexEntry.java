package io.levee.leveldb.engine.index;

import java.util.Arrays;
import java.util.Comparator;

/** One version of a key, as tables and logs hold it. The arrays must not be changed. */
public final class IndexEntry {

  /** By key, then the highest sequence number first: the order within a table. */
  public static final Comparator<IndexEntry> ORDER =
      (a, b) -> {
        int order = Arrays.compareUnsigned(a.key, b.key);
        return order != 0 ? order : Long.compare(b.sequence, a.sequence);
      };

  private final byte[] key;
  private final long sequence;
  private final byte[] stored;

  /** {@code stored} is null for a tombstone. */
  public IndexEntry(byte[] key, long sequence, byte[] stored) {
    this.key = key;
    this.sequence = sequence;
    this.stored = stored;
  }

  public byte[] key() {
    return key;
  }

  public long sequence() {
    return sequence;
  }

  /** The stored form of the value; null for a tombstone. */
  public byte[] stored() {
    return stored;
  }
}
