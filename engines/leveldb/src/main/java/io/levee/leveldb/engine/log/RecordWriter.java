package io.levee.leveldb.engine.log;

import io.levee.engine.Batch;
import io.levee.engine.KeyRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Encodes batches as records through one buffer, so a large batch is never copied whole. The
 * operations go to an array first: the JIT needs seconds to inline a direct buffer's methods. A
 * large value goes straight to the same place in the direct buffer.
 */
final class RecordWriter {

  /** Where the bytes go. */
  interface Sink {
    void write(ByteBuffer bytes, long offset) throws IOException;
  }

  private static final int MAX_VARINT_BYTES = 5;
  private static final int LARGE_BYTES = 4 << 10;

  private final RecordFormat format;
  private final KeyRange loggedKeys;
  private final int loggedBytes;
  private final byte[] buffer;
  private final ByteBuffer direct;
  private final CRC32C operations = new CRC32C();
  private final CRC32C value = new CRC32C();
  private Sink sink;
  private long bufferOffset;
  private int position;
  private int checksummedTo;
  private int directTo;

  /** Values of at least {@code loggedBytes} under {@code loggedKeys} stay in the log. */
  RecordWriter(long storeId, KeyRange loggedKeys, int loggedBytes, int bufferBytes) {
    this.format = new RecordFormat(storeId);
    this.loggedKeys = loggedKeys;
    this.loggedBytes = loggedBytes;
    this.buffer = new byte[bufferBytes];
    this.direct = ByteBuffer.allocateDirect(bufferBytes);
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
    ByteBuffer frame = ByteBuffer.wrap(buffer);
    frame.putLong(at.nextRecord()).putInt(length).putInt(unsyncedBytes);
    frame.putInt(
        format.headerChecksum(at.segment(), at.offset(), at.nextRecord(), length, unsyncedBytes));
    format.beginOperations(operations, at.segment(), at.offset());
    position = frame.position();
    checksummedTo = position;
    directTo = 0;
    for (Batch.Cursor operation = batch.cursor(); operation.next(); ) {
      write(operation, at.segment(), visitor);
    }
    reserve(RecordFormat.CHECKSUM_BYTES + RecordFormat.END_MARK_BYTES);
    updateChecksum();
    putInt((int) operations.getValue());
    LogPosition end = new LogPosition(at.segment(), at.offset() + recordBytes, at.nextRecord() + 1);
    format.putEndMark(frame.position(position), end);
    position = frame.position();
    flush();
    return end;
  }

  private void write(Batch.Cursor operation, long segment, OperationVisitor visitor)
      throws IOException {
    byte[] key = operation.key();
    int length = operation.valueLength();
    boolean isPut = operation.isPut();
    boolean logged = isPut && length >= loggedBytes && loggedKeys.contains(key);
    reserve(1 + MAX_VARINT_BYTES);
    buffer[position++] =
        logged ? RecordFormat.PUT_LOGGED : isPut ? RecordFormat.PUT : RecordFormat.DELETE;
    putVarint(key.length);
    put(key, 0, key.length);
    if (!isPut) {
      visitor.delete(key);
      return;
    }
    reserve(MAX_VARINT_BYTES);
    putVarint(length);
    long offset = bufferOffset + position;
    if (logged) {
      format.beginValue(value, segment, offset, key);
    }
    for (ByteBuffer part : operation.valueParts()) {
      putValue(part, logged);
    }
    if (logged) {
      reserve(RecordFormat.CHECKSUM_BYTES);
      putInt((int) value.getValue());
      visitor.putLogged(key, new ValuePointer(segment, offset, length));
    } else {
      visitor.put(key, operation.value());
    }
  }

  private void putValue(ByteBuffer part, boolean logged) throws IOException {
    if (part.remaining() < LARGE_BYTES && part.hasArray()) {
      put(part.array(), part.arrayOffset() + part.position(), part.remaining());
      if (logged) {
        value.update(part);
      }
      return;
    }
    for (int from = part.position(); from < part.limit(); ) {
      reserve(1);
      updateChecksum();
      moveToDirect();
      int length = Math.min(buffer.length - position, part.limit() - from);
      ByteBuffer piece = direct.slice(position, length).put(0, part, from, length);
      operations.update(piece);
      if (logged) {
        value.update(piece.rewind());
      }
      from += length;
      position += length;
      checksummedTo = position;
      directTo = position;
    }
  }

  private void moveToDirect() {
    direct.clear().put(directTo, buffer, directTo, position - directTo);
    directTo = position;
  }

  private void putVarint(int number) {
    int rest = number;
    for (; rest > 0x7F; rest >>>= 7) {
      buffer[position++] = (byte) (rest | 0x80);
    }
    buffer[position++] = (byte) rest;
  }

  private void putInt(int number) {
    for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      buffer[position++] = (byte) (number >>> shift);
    }
  }

  private void put(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      reserve(1);
      int piece = Math.min(buffer.length - position, length - done);
      System.arraycopy(bytes, offset + done, buffer, position, piece);
      position += piece;
      done += piece;
    }
  }

  private void reserve(int bytes) throws IOException {
    if (buffer.length - position < bytes) {
      updateChecksum();
      flush();
    }
  }

  private void flush() throws IOException {
    moveToDirect();
    sink.write(direct.limit(position), bufferOffset);
    bufferOffset += position;
    position = 0;
    checksummedTo = 0;
    directTo = 0;
  }

  private void updateChecksum() {
    operations.update(buffer, checksummedTo, position - checksummedTo);
    checksummedTo = position;
  }
}
