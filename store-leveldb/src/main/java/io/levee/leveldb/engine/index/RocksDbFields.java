package io.levee.leveldb.engine.index;

import java.nio.ByteBuffer;

/**
 * The manifest fields that RocksDB writes in addition to LevelDB's. Levee uses one column family
 * and no blob files, so only the added table matters to a reader.
 *
 * <pre>
 *    10 oldest log to keep   varint
 *   103 table added          as LevelDB's 7, then two sequence numbers, (tag varint, text)*, 1
 *   203 last column family   varint
 *   8192 + n                 text; a reader may ignore it. Every manifest has 8193, the database id
 * </pre>
 */
final class RocksDbFields {

  static final int TABLE_ADDED = 103;

  private static final int OLDEST_LOG = 10;
  private static final int LAST_COLUMN_FAMILY = 203;
  private static final int IGNORABLE = 1 << 13;
  private static final int END_OF_ATTRIBUTES = 1;

  private RocksDbFields() {}

  /** Skips what {@link #TABLE_ADDED} has after the table's last key. */
  static void skipTableAttributes(ByteBuffer edit) {
    Manifest.varint(edit);
    Manifest.varint(edit);
    while (Manifest.varint(edit) != END_OF_ATTRIBUTES) {
      Manifest.text(edit);
    }
  }

  /** Skips the value of the field {@code tag}, or throws if that field may not be ignored. */
  static void skip(int tag, ByteBuffer edit) {
    if (tag == OLDEST_LOG || tag == LAST_COLUMN_FAMILY) {
      Manifest.varint(edit);
    } else if ((tag & IGNORABLE) != 0) {
      Manifest.text(edit);
    } else {
      throw new IllegalArgumentException("unknown manifest field " + tag);
    }
  }
}
