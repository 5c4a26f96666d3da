package io.levee.leveldb.engine.log;

import static io.levee.leveldb.engine.log.SegmentScan.SEGMENT;
import static io.levee.testkit.fuzz.Outcomes.check;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Fuzzes the commit log's decoders. Each input is read as it is, and again with valid checksums,
 * which a fuzzer would rarely guess.
 */
public final class RecordReaderFuzzer {

  private static final long STORE_ID = 7;

  private RecordReaderFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    scan(input);
    scan(record(1, input.length, 0, input));
    if (input.length >= 16) {
      ByteBuffer in = ByteBuffer.wrap(input);
      byte[] operations = Arrays.copyOfRange(input, 16, input.length);
      scan(record(in.getLong(), in.getInt(), in.getInt(), operations));
    }
    decodeFixedFields(ByteBuffer.wrap(input));
    long[] fields = new long[5];
    ByteBuffer.wrap(Arrays.copyOf(input, fields.length * Long.BYTES)).asLongBuffer().get(fields);
    decodeFixedFields(CheckedLongs.encode(fields));
  }

  /** Operations, a whole record, a segment header and a tail. */
  public static List<byte[]> seeds() {
    byte[] operations = {'P', 1, 'a', 2, 'x', 'y', 'D', 1, 'b', 'V', 1, 'c', 1, 'z', 0, 0, 0, 0};
    byte[] header = new byte[SegmentHeader.BYTES];
    new SegmentHeader(STORE_ID, SEGMENT, 1, 99).encode().get(header);
    byte[] tail = new byte[LogTail.BYTES];
    new LogTail(STORE_ID, LogPosition.START, 0, false).encode().get(tail);
    return List.of(operations, record(1, operations.length, 0, operations), header, tail);
  }

  private static void scan(byte[] segment) {
    for (SegmentScan.Found found : SegmentScan.records(STORE_ID, segment)) {
      check(found.header().end() <= segment.length, "record ends after the segment");
    }
  }

  private static void decodeFixedFields(ByteBuffer bytes) {
    SegmentHeader.decode(bytes.duplicate())
        .ifPresent(header -> checkPrefix(header.encode(), bytes));
    LogTail.decode(bytes.duplicate()).ifPresent(tail -> checkPrefix(tail.encode(), bytes));
  }

  private static void checkPrefix(ByteBuffer encoded, ByteBuffer bytes) {
    check(encoded.equals(bytes.slice(0, encoded.remaining())), "fields changed in a round trip");
  }

  private static byte[] record(long number, int length, int unsynced, byte[] operations) {
    RecordFormat format = new RecordFormat(STORE_ID);
    CRC32C crc = new CRC32C();
    format.beginOperations(crc, SEGMENT, 0);
    crc.update(operations);
    ByteBuffer out = ByteBuffer.allocate(RecordFormat.OVERHEAD_BYTES + operations.length);
    out.putLong(number).putInt(length).putInt(unsynced);
    out.putInt(format.headerChecksum(SEGMENT, 0, number, length, unsynced));
    return out.put(operations).putInt((int) crc.getValue()).array();
  }
}
