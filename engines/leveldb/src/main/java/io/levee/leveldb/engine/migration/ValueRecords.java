package io.levee.leveldb.engine.migration;

import static java.nio.file.StandardOpenOption.READ;

import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The record headers of a {@link ValueFile}, up to the first that cannot be read. Values after that
 * are found through the index.
 */
final class ValueRecords {

  /** A longer key is taken for a damaged length. */
  static final int MAX_KEY_BYTES = 64 << 10;

  /** The key of a record and the offset of its value. */
  static final class Entry {
    private final byte[] key;
    private final long offset;

    Entry(byte[] key, long offset) {
      this.key = key;
      this.offset = offset;
    }

    byte[] key() {
      return key;
    }

    long offset() {
      return offset;
    }
  }

  private final List<Entry> entries = new ArrayList<>();
  private boolean tornTail;
  private boolean damage;

  private ValueRecords() {}

  static ValueRecords read(Path path) throws IOException {
    ValueRecords records = new ValueRecords();
    try (PositionalFile file = PositionalFile.open(path, READ)) {
      records.readAll(file, file.size());
    }
    return records;
  }

  List<Entry> entries() {
    return entries;
  }

  /** Whether the file ends in an incomplete record or in zeros, as it may after a crash. */
  boolean hasTornTail() {
    return tornTail;
  }

  /** Whether a header is unreadable in a way that a crash does not explain. */
  boolean hasDamage() {
    return damage;
  }

  private void readAll(PositionalFile file, long size) {
    try {
      long at = 0;
      while (at < size && !tornTail && !damage) {
        at = readRecord(file, at);
      }
      tornTail |= at > size;
    } catch (EOFException e) {
      tornTail = true;
    } catch (IOException e) {
      damage = true; // a bad block
    }
  }

  /** Returns the offset of the next record. */
  private long readRecord(PositionalFile file, long at) throws IOException {
    ByteBuffer fields = ByteBuffer.wrap(read(file, at, ValueFile.HEADER_BYTES));
    int checksum = fields.getInt();
    int keyLength = fields.getInt();
    int valueLength = fields.getInt();
    if (keyLength < 0 || keyLength > MAX_KEY_BYTES || valueLength < 0) {
      damage = true;
      return at;
    }
    byte[] header = read(file, at, ValueFile.HEADER_BYTES + keyLength);
    if (checksum != ValueFile.checksum(header, Integer.BYTES)) {
      // A page that a power cut left unwritten reads as zeros.
      tornTail = header[header.length - 1] == 0 && isZero(file, at + header.length);
      damage = !tornTail;
      return at;
    }
    byte[] key = Arrays.copyOfRange(header, ValueFile.HEADER_BYTES, header.length);
    entries.add(new Entry(key, at + header.length));
    return at + header.length + valueLength;
  }

  private static boolean isZero(PositionalFile file, long at) throws IOException {
    return ByteBuffer.wrap(read(file, at, Long.BYTES)).getLong() == 0;
  }

  private static byte[] read(PositionalFile file, long at, int length) throws IOException {
    byte[] bytes = new byte[length];
    if (!file.read(ByteBuffer.wrap(bytes), at)) {
      throw new EOFException();
    }
    return bytes;
  }
}
