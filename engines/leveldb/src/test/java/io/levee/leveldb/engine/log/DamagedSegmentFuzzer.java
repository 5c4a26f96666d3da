package io.levee.leveldb.engine.log;

import static io.levee.leveldb.engine.log.SegmentScan.SEGMENT;
import static io.levee.testkit.fuzz.Outcomes.check;

import io.levee.engine.Batch;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.log.RecordReader.Header;
import io.levee.leveldb.engine.log.SegmentScan.Found;
import io.levee.leveldb.engine.log.SegmentScan.Operation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes records, damages one place, and requires that exactly the unchanged records are read back.
 *
 * <pre>
 *   input  = damage kind u8, offset u24, length u8, buffer size u8, step*
 *   step   = flags u8 (1 delete, 2 logged key, 4 ends the record), key length u8, value length u8
 * </pre>
 */
public final class DamagedSegmentFuzzer {

  private static final int PREAMBLE_BYTES = 6;
  private static final int MAX_SEGMENT_BYTES = 300_000;
  private static final int LOGGED_BYTES = 16;
  private static final KeyRange LOGGED_KEYS = KeyRange.prefix(new byte[] {2});

  /** Larger than the reader's window. Slow, so only the rare value length 251 stands for it. */
  private static final int LARGE_VALUE_BYTES = 140_000;

  private static final OperationVisitor IGNORE =
      new OperationVisitor() {
        @Override
        public void put(byte[] key, byte[] value) {}

        @Override
        public void putLogged(byte[] key, ValuePointer pointer) {}

        @Override
        public void delete(byte[] key) {}
      };

  private final RecordWriter writer;
  private final ByteArrayOutputStream segment = new ByteArrayOutputStream();
  private final List<Found> written = new ArrayList<>();
  private final List<Operation> operations = new ArrayList<>();
  private final Batch batch = new Batch();

  private DamagedSegmentFuzzer(long storeId, int bufferBytes) {
    writer = new RecordWriter(storeId, LOGGED_KEYS, LOGGED_BYTES, bufferBytes);
  }

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length < PREAMBLE_BYTES) {
      return;
    }
    // The salt depends on the input, so the fuzzer cannot learn a checksum and forge a record.
    long storeId = Arrays.hashCode(input);
    DamagedSegmentFuzzer log = new DamagedSegmentFuzzer(storeId, 32 + (input[5] & 0xFF));
    byte[] intact = log.write(ByteBuffer.wrap(input).position(PREAMBLE_BYTES));
    check(SegmentScan.records(storeId, intact).equals(log.written), "intact records differ");

    byte[] damaged = damage(intact, input);
    List<Found> unchanged =
        log.written.stream().filter(found -> isUnchanged(found.header(), intact, damaged)).toList();
    List<Found> read = SegmentScan.records(storeId, damaged);
    check(read.containsAll(unchanged), "lost a record outside the damage");
    check(read.equals(unchanged), "reported a record that is damaged or was not written");
  }

  /** The same records with each kind of damage. */
  public static List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (byte kind = 0; kind < 3; kind++) {
      seeds.add(new byte[] {kind, 0, 0, 70, 9, 0, 4, 3, 9, 2, 1, 40, 5, 2, 0, 6, 4, 99, 4, 0, 0});
    }
    return seeds;
  }

  private byte[] write(ByteBuffer steps) {
    while (steps.remaining() >= 3 && segment.size() + batch.sizeBytes() < MAX_SEGMENT_BYTES) {
      int flags = steps.get();
      byte[] key = new byte[steps.get() & 0xFF];
      Arrays.fill(key, (byte) (flags & 2));
      int length = steps.get() & 0xFF;
      if ((flags & 1) != 0) {
        batch.delete(key);
        operations.add(Operation.of(RecordFormat.DELETE, key, new byte[0]));
      } else {
        put(key, length == 251 ? LARGE_VALUE_BYTES : length);
      }
      if ((flags & 4) != 0) {
        endRecord();
      }
    }
    endRecord();
    return segment.toByteArray();
  }

  private void put(byte[] key, int length) {
    byte[] value = new byte[length];
    for (int i = 0; i < length; i++) {
      value[i] = (byte) (i % 251 + written.size());
    }
    batch.put(key, value);
    boolean logged = length >= LOGGED_BYTES && LOGGED_KEYS.contains(key);
    operations.add(Operation.of(logged ? RecordFormat.PUT_LOGGED : RecordFormat.PUT, key, value));
  }

  private void endRecord() {
    LogPosition at = new LogPosition(SEGMENT, segment.size(), written.size() + 1L);
    int bytes = writer.recordBytes(batch);
    int unsynced = segment.size() / 2;
    try {
      writer.write(batch, bytes, at, unsynced, this::append, IGNORE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // The next record would overwrite the end mark.
    byte[] marked = segment.toByteArray();
    segment.reset();
    segment.write(marked, 0, marked.length - RecordFormat.END_MARK_BYTES);
    int operationBytes = bytes - RecordFormat.OVERHEAD_BYTES;
    Header header =
        new Header(at.offset(), at.nextRecord(), operationBytes, at.offset() - unsynced);
    written.add(new Found(header, List.copyOf(operations)));
    operations.clear();
    batch.clear();
  }

  private void append(ByteBuffer bytes, long offset) {
    check(offset == segment.size(), "writes are not contiguous");
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    segment.writeBytes(copy);
  }

  private static byte[] damage(byte[] intact, byte[] input) {
    byte[] bytes = intact.clone();
    int from = (ByteBuffer.wrap(input).getInt() & 0xFF_FFFF) % bytes.length;
    int to = Math.min(bytes.length, from + 1 + (input[4] & 0xFF));
    switch (input[0] & 3) {
      case 0 -> Arrays.fill(bytes, from, to, (byte) 0);
      case 1 -> bytes = Arrays.copyOf(bytes, from);
      default -> {
        for (int i = from; i < to; i++) {
          bytes[i] = (byte) (bytes[i] ^ input[0]);
        }
      }
    }
    return bytes;
  }

  private static boolean isUnchanged(Header header, byte[] intact, byte[] damaged) {
    int from = (int) header.offset();
    int to = (int) header.end();
    return to <= damaged.length && Arrays.equals(intact, from, to, damaged, from, to);
  }
}
