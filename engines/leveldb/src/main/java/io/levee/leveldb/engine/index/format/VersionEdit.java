package io.levee.leveldb.engine.index.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;

/**
 * Parses one record of a {@link Manifest}. It is a sequence of fields, each a varint tag and its
 * values:
 *
 * <pre>
 *   1 comparator      string        5 compaction pointer  level, key
 *   2 log number      varint        6 table removed       level, number
 *   3 next file       varint        7 table added         level, number, bytes, key, key
 *   4 last sequence   varint        9 previous log        varint
 *
 *   string, key = length varint, bytes
 * </pre>
 *
 * <p>RocksDB writes more fields. Levee uses one column family and no blob files, so of these only
 * the added table matters.
 *
 * <pre>
 *    10 oldest log to keep   varint
 *   103 table added          as 7, then two sequence numbers, (tag varint, string)*, 1
 *   203 last column family   varint
 *   8192 + n                 string; may be ignored. Every manifest has 8193, the database id
 * </pre>
 */
final class VersionEdit {

  /** Receives the fields of an edit in their stored order. */
  interface Visitor {
    default void comparator(String name) {}

    default void logNumber(long number) {}

    default void previousLogNumber(long number) {}

    default void nextFile(long number) {}

    default void lastSequence(long sequence) {}

    /** Called for each field that only RocksDB writes. */
    default void rocksDbField() {}

    void tableRemoved(long level, long table);

    /** The keys include their {@linkplain Block#KEY_TRAILER_BYTES trailers}. */
    void tableAdded(long level, long table, long bytes, byte[] firstKey, byte[] lastKey);
  }

  private static final int COMPARATOR = 1;
  private static final int LOG_NUMBER = 2;
  private static final int NEXT_FILE = 3;
  private static final int LAST_SEQUENCE = 4;
  private static final int COMPACTION_POINTER = 5;
  private static final int TABLE_REMOVED = 6;
  private static final int TABLE_ADDED = 7;
  private static final int PREVIOUS_LOG = 9;

  private static final int ROCKSDB_OLDEST_LOG = 10;
  private static final int ROCKSDB_TABLE_ADDED = 103;
  private static final int ROCKSDB_LAST_COLUMN_FAMILY = 203;
  private static final int ROCKSDB_IGNORABLE = 1 << 13;
  private static final int END_OF_ATTRIBUTES = 1;

  /** LevelDB's {@code kNumLevels}. */
  private static final int LEVELS = 7;

  private final ByteReader in;
  private final Visitor visitor;

  private VersionEdit(byte[] edit, Visitor visitor) {
    this.in = new ByteReader(edit, 0, edit.length);
    this.visitor = visitor;
  }

  /**
   * Reports the fields of {@code edit} up to the first malformed one.
   *
   * @throws IllegalArgumentException if a field is malformed or unknown
   */
  static void parse(byte[] edit, Visitor visitor) {
    VersionEdit parser = new VersionEdit(edit, visitor);
    while (parser.in.remaining() > 0) {
      parser.readField();
    }
  }

  /** Returns an edit that only sets the next file number. */
  static byte[] ofNextFile(long number) {
    byte[] edit = new byte[1 + Varint.MAX_BYTES];
    edit[0] = NEXT_FILE;
    return Arrays.copyOf(edit, Varint.put(edit, 1, number));
  }

  private void readField() {
    int tag = (int) varint();
    switch (tag) {
      case COMPARATOR -> visitor.comparator(new String(bytes(), ISO_8859_1));
      case LOG_NUMBER -> visitor.logNumber(varint());
      case NEXT_FILE -> visitor.nextFile(varint());
      case LAST_SEQUENCE -> visitor.lastSequence(varint());
      case COMPACTION_POINTER -> {
        varint();
        bytes();
      }
      case TABLE_REMOVED -> visitor.tableRemoved(varint(), varint());
      case TABLE_ADDED -> readTable();
      case PREVIOUS_LOG -> visitor.previousLogNumber(varint());
      default -> {
        readRocksDbField(tag);
        visitor.rocksDbField();
      }
    }
  }

  private void readRocksDbField(int tag) {
    if (tag == ROCKSDB_TABLE_ADDED) {
      readTable();
      varint();
      varint();
      while (varint() != END_OF_ATTRIBUTES) {
        bytes();
      }
    } else if (tag == ROCKSDB_OLDEST_LOG || tag == ROCKSDB_LAST_COLUMN_FAMILY) {
      varint();
    } else if ((tag & ROCKSDB_IGNORABLE) != 0) {
      bytes();
    } else {
      throw new IllegalArgumentException("unknown manifest field " + tag);
    }
  }

  private void readTable() {
    long level = varint();
    if (level >= LEVELS) {
      throw new IllegalArgumentException("a table on level " + level);
    }
    visitor.tableAdded(level, varint(), varint(), bytes(), bytes());
  }

  private long varint() {
    long value = in.varint();
    if (value < 0) {
      throw new IllegalArgumentException("a number that is truncated or has more than 63 bits");
    }
    return value;
  }

  private byte[] bytes() {
    byte[] bytes = in.lengthPrefixed();
    if (bytes == null) {
      throw new IllegalArgumentException("a truncated string or key");
    }
    return bytes;
  }
}
