package io.levee.leveldb.engine.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The layout and checksums of a log record, which holds one batch. Numbers are big-endian.
 *
 * <pre>
 *   record    = header, operation*, checksum u32
 *   header    = number u64, operation bytes u32, unsynced bytes u32, checksum u32
 *   operation = 'P', key, value | 'V', key, value, checksum u32 | 'D', key
 *   key, value = length varint, bytes
 *   end mark  = next number u64, FF FF FF FF, 00 00 00 00, checksum u32
 * </pre>
 *
 * <p>An end mark follows the last record, and the next record overwrites it. It shows that nothing
 * was lost from the end of the log, also where the last record has left no trace.
 *
 * <p>"Unsynced bytes" is the distance from the segment's last synced offset to this record. It lets
 * recovery distinguish a hole left by a power cut from damage.
 *
 * <p>Every checksum is a CRC-32C salted with store id, segment number and offset. So neither an old
 * record in a reused file nor a record inside a message body passes as a record.
 */
final class RecordFormat {

  static final int CHECKSUM_BYTES = Integer.BYTES;
  static final int HEADER_BYTES = Long.BYTES + 2 * Integer.BYTES + CHECKSUM_BYTES;
  static final int OVERHEAD_BYTES = HEADER_BYTES + CHECKSUM_BYTES;
  static final int END_MARK_BYTES = HEADER_BYTES;

  /**
   * Stands in the length field of an end mark. Readers reject a record header with a negative
   * length.
   */
  static final int END_MARK_LENGTH = -1;

  static final byte PUT = 'P';
  static final byte PUT_LOGGED = 'V';
  static final byte DELETE = 'D';

  private final long storeId;
  private final ByteBuffer scratch = ByteBuffer.allocate(5 * Long.BYTES);
  private final CRC32C crc = new CRC32C();

  /** For one thread at a time. */
  RecordFormat(long storeId) {
    this.storeId = storeId;
  }

  /** The bytes after the value of a put; negative if {@code tag} begins no put. */
  static int trailerBytes(byte tag) {
    return tag == PUT ? 0 : tag == PUT_LOGGED ? CHECKSUM_BYTES : -1;
  }

  int headerChecksum(long segment, long offset, long number, int length, int unsynced) {
    salt(segment, offset).putLong(number).putInt(length).putInt(unsynced);
    crc.reset();
    crc.update(scratch.flip());
    return (int) crc.getValue();
  }

  /** Appends the end mark of a log that ends at {@code end}. */
  void putEndMark(ByteBuffer out, LogPosition end) {
    out.putLong(end.nextRecord()).putInt(END_MARK_LENGTH).putInt(0);
    out.putInt(headerChecksum(end.segment(), end.offset(), end.nextRecord(), END_MARK_LENGTH, 0));
  }

  /** Starts the checksum over the operations of the record at {@code offset}. */
  void beginOperations(CRC32C operations, long segment, long offset) {
    operations.reset();
    operations.update(salt(segment, offset).flip());
  }

  /** Consumes {@code value}, which begins at {@code offset}. */
  int valueChecksum(long segment, long offset, byte[] key, ByteBuffer value) {
    beginValue(crc, segment, offset, key);
    crc.update(value);
    return (int) crc.getValue();
  }

  /** Starts the checksum of the value at {@code offset}. */
  void beginValue(CRC32C value, long segment, long offset, byte[] key) {
    value.reset();
    value.update(salt(segment, offset).flip());
    value.update(key);
  }

  private ByteBuffer salt(long segment, long offset) {
    return scratch.clear().putLong(storeId).putLong(segment).putLong(offset);
  }
}
