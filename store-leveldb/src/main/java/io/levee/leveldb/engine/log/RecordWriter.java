package io.levee.leveldb.engine.log;

import io.levee.engine.Batch;
import io.levee.engine.KeyRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Encodes batches as records through one buffer, so a large batch is never copied whole. */
final class RecordWriter {

  /** Where the bytes go. */
  interface Sink {
    void write(ByteBuffer bytes, long offset) throws IOException;
  }

  private static final int MAX_VARINT_BYTES = 5;

  private final RecordFormat format;
  private final KeyRange loggedKeys;
  private final int loggedBytes;
  private final ByteBuffer buffer;
  private final CRC32C operations = new CRC32C();
  private Sink sink;
  private long bufferOffset;
  private int checksummedTo;

  /** Values of at least {@code loggedBytes} under {@code loggedKeys} stay in the log. */
  RecordWriter(long storeId, KeyRange loggedKeys, int loggedBytes, int bufferBytes) {
    this.format = new RecordFormat(storeId);
    this.loggedKeys = loggedKeys;
    this.loggedBytes = loggedBytes;
    this.buffer = ByteBuffer.allocateDirect(bufferBytes);
  }

  /** The length of the record for {@code batch}. */
  int recordBytes(Batch batch) {
    long bytes = (long) batch.sizeBytes() - Batch.HEADER_BYTES + RecordFormat.OVERHEAD_BYTES;
    for (Batch.Cursor operation = batch.cursor(); operation.next(); ) {
      if (operation.valueLength() >= loggedBytes && loggedKeys.contains(operation.key())) {
        bytes += RecordFormat.CHECKSUM_BYTES;
      }
    }
    return Math.toIntExact(bytes);
  }

  /**
   * Writes the record of {@code recordBytes} and an end mark, reports the operations to {@code
   * visitor}, and returns the end of the record.
   */
  LogPosition write(
      Batch batch,
      int recordBytes,
      LogPosition at,
      int unsyncedBytes,
      Sink target,
      OperationVisitor visitor)
      throws IOException {
    sink = target;
    bufferOffset = at.offset();
    int length = recordBytes - RecordFormat.OVERHEAD_BYTES;
    buffer.clear().putLong(at.nextRecord()).putInt(length).putInt(unsyncedBytes);
    buffer.putInt(
        format.headerChecksum(at.segment(), at.offset(), at.nextRecord(), length, unsyncedBytes));
    format.beginOperations(operations, at.segment(), at.offset());
    checksummedTo = buffer.position();
    for (Batch.Cursor operation = batch.cursor(); operation.next(); ) {
      write(operation, at.segment(), visitor);
    }
    reserve(RecordFormat.CHECKSUM_BYTES + RecordFormat.END_MARK_BYTES);
    updateChecksum();
    buffer.putInt((int) operations.getValue());
    LogPosition end = new LogPosition(at.segment(), at.offset() + recordBytes, at.nextRecord() + 1);
    format.putEndMark(buffer, end);
    sink.write(buffer.flip(), bufferOffset);
    return end;
  }

  private void write(Batch.Cursor operation, long segment, OperationVisitor visitor)
      throws IOException {
    byte[] key = operation.key();
    int length = operation.valueLength();
    if (!operation.isPut()) {
      begin(RecordFormat.DELETE, key);
      visitor.delete(key);
    } else if (length >= loggedBytes && loggedKeys.contains(key)) {
      begin(RecordFormat.PUT_LOGGED, key);
      putVarint(length);
      long offset = bufferOffset + buffer.position();
      ByteBuffer value = operation.valueView();
      put(value.array(), value.arrayOffset() + value.position(), length);
      reserve(RecordFormat.CHECKSUM_BYTES);
      buffer.putInt(format.valueChecksum(segment, offset, key, value));
      visitor.putLogged(key, new ValuePointer(segment, offset, length));
    } else {
      byte[] value = operation.value();
      begin(RecordFormat.PUT, key);
      putVarint(length);
      put(value, 0, length);
      visitor.put(key, value);
    }
  }

  private void begin(byte kind, byte[] key) throws IOException {
    reserve(1);
    buffer.put(kind);
    putVarint(key.length);
    put(key, 0, key.length);
  }

  private void putVarint(int number) throws IOException {
    reserve(MAX_VARINT_BYTES);
    int rest = number;
    for (; rest > 0x7F; rest >>>= 7) {
      buffer.put((byte) (rest | 0x80));
    }
    buffer.put((byte) rest);
  }

  private void put(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      reserve(1);
      int piece = Math.min(buffer.remaining(), length - done);
      buffer.put(bytes, offset + done, piece);
      done += piece;
    }
  }

  private void reserve(int bytes) throws IOException {
    if (buffer.remaining() < bytes) {
      updateChecksum();
      int full = buffer.position();
      sink.write(buffer.flip(), bufferOffset);
      bufferOffset += full;
      buffer.clear();
      checksummedTo = 0;
    }
  }

  private void updateChecksum() {
    operations.update(buffer.slice(checksummedTo, buffer.position() - checksummedTo));
    checksummedTo = buffer.position();
  }
}
