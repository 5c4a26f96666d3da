package io.levee.leveldb.engine.log;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The first bytes of a segment: the magic {@code "levee 2\n"}, these fields as u64, and a CRC-32C.
 *
 * @param storeId random, and the same in all files of a store
 * @param number the segment's number, as in its file name
 * @param firstRecord the number of its first record
 * @param previousEnd where the records of the previous segment end; later bytes there are ignored
 */
record SegmentHeader(long storeId, long number, long firstRecord, long previousEnd) {

  private static final int FIELDS = 5;
  private static final long MAGIC = 0x6C65_7665_6520_320AL;

  static final int BYTES = CheckedLongs.bytes(FIELDS);

  ByteBuffer encode() {
    return CheckedLongs.encode(MAGIC, storeId, number, firstRecord, previousEnd);
  }

  /** Empty if the bytes are damaged or are no header. */
  static Optional<SegmentHeader> decode(ByteBuffer bytes) {
    return CheckedLongs.decode(bytes, FIELDS)
        .filter(fields -> fields[0] == MAGIC)
        .map(fields -> new SegmentHeader(fields[1], fields[2], fields[3], fields[4]));
  }
}
