package io.levee.leveldb.engine.log;

import io.levee.engine.Batch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Decodes the records of one segment through a fixed window, so a large record is never on the heap
 * whole. No input makes it throw anything but the source's own {@link IOException}.
 */
final class RecordReader {

  /** Where the bytes come from. */
  interface Source {
    /** Fills {@code bytes} from {@code offset}, or as much of it as there is. */
    boolean read(ByteBuffer bytes, long offset) throws IOException;
  }

  /**
   * A record header with a valid checksum.
   *
   * @param syncedOffset how far the segment was synced when the record was written
   */
  record Header(long offset, long number, int operationBytes, long syncedOffset) {
    long end() {
      return offset + RecordFormat.OVERHEAD_BYTES + operationBytes;
    }
  }

  private static final int WINDOW_BYTES = 128 << 10;

  private final RecordFormat format;
  private final long segment;
  private final Source source;
  private final long limit;
  private final CRC32C operations = new CRC32C();
  private final ByteBuffer window;
  private long windowOffset;
  private long at;

  /** Reads no further than {@code limit}, which must not exceed the source's length. */
  RecordReader(long storeId, long segment, Source source, long limit) {
    this.format = new RecordFormat(storeId);
    this.segment = segment;
    this.source = source;
    this.limit = limit;
    this.window = ByteBuffer.allocate((int) Math.min(WINDOW_BYTES, limit)).limit(0);
  }

  /** The header at {@code offset}, or empty if there is no valid one. */
  Optional<Header> header(long offset) throws IOException {
    if (limit - offset < RecordFormat.HEADER_BYTES) {
      return Optional.empty();
    }
    int index = load(offset, RecordFormat.HEADER_BYTES);
    long number = window.getLong(index);
    int length = window.getInt(index + 8);
    int unsynced = window.getInt(index + 12);
    boolean valid =
        length >= 0
            && window.getInt(index + 16)
                == format.headerChecksum(segment, offset, number, length, unsynced);
    return valid
        ? Optional.of(new Header(offset, number, length, offset - unsynced))
        : Optional.empty();
  }

  /** Whether an intact end mark is at {@code offset}. */
  boolean isEndMark(long offset) throws IOException {
    if (limit - offset < RecordFormat.END_MARK_BYTES) {
      return false;
    }
    int index = load(offset, RecordFormat.END_MARK_BYTES);
    ByteBuffer expected = ByteBuffer.allocate(RecordFormat.END_MARK_BYTES);
    format.putEndMark(expected, new LogPosition(segment, offset, window.getLong(index)));
    return expected.flip().equals(window.slice(index, RecordFormat.END_MARK_BYTES));
  }

  /**
   * Resynchronizes after damage: finds the next valid header at or after {@code from}.
   *
   * @param lowestNumber a lower bound for the numbers of the records after {@code from}
   */
  Optional<Header> findHeader(long from, long lowestNumber) throws IOException {
    long highestNumber = lowestNumber + limit / RecordFormat.OVERHEAD_BYTES;
    for (long offset = from; limit - offset >= RecordFormat.HEADER_BYTES; offset++) {
      long number = window.getLong(load(offset, RecordFormat.HEADER_BYTES));
      if (number >= lowestNumber && number <= highestNumber) {
        Optional<Header> header = header(offset);
        if (header.isPresent()) {
          return header;
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Reports the record's operations if its checksum is right.
   *
   * @return false if the record is damaged or incomplete
   */
  boolean visit(Header header, OperationVisitor visitor) throws IOException {
    return header.end() <= limit && isIntact(header) && visitUnverified(header, visitor);
  }

  /** Reports the operations of a record within the limit. Returns false at a malformed one. */
  boolean visitUnverified(Header header, OperationVisitor visitor) throws IOException {
    long end = header.end() - RecordFormat.CHECKSUM_BYTES;
    at = header.offset() + RecordFormat.HEADER_BYTES;
    while (at < end) {
      if (!visitOperation(end, visitor)) {
        return false;
      }
    }
    return true;
  }

  /** As {@link #visit}, but also reads the values that stay in the log. */
  boolean visitWithValues(Header header, Batch.Visitor visitor) throws IOException {
    try {
      return visit(
          header,
          new OperationVisitor() {
            @Override
            public void put(byte[] key, byte[] value) {
              visitor.put(key, value);
            }

            @Override
            public void putLogged(byte[] key, ValuePointer pointer) {
              try {
                visitor.put(key, readBytes(pointer.length())); // the reader stands at the value
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            }

            @Override
            public void delete(byte[] key) {
              visitor.delete(key);
            }
          });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * The unverified value of the first operation of a record within the limit, if it puts {@code
   * key}.
   */
  Optional<byte[]> leadingValue(Header header, byte[] key) throws IOException {
    long end = header.end() - RecordFormat.CHECKSUM_BYTES;
    at = header.offset() + RecordFormat.HEADER_BYTES;
    boolean puts =
        RecordFormat.trailerBytes(window.get(load(at++, 1))) >= 0
            && readLength(end) == key.length
            && Arrays.equals(readBytes(key.length), key);
    int length = puts ? readLength(end) : -1;
    return length < 0 ? Optional.empty() : Optional.of(readBytes(length));
  }

  private boolean isIntact(Header header) throws IOException {
    long end = header.end() - RecordFormat.CHECKSUM_BYTES;
    format.beginOperations(operations, segment, header.offset());
    for (long offset = header.offset() + RecordFormat.HEADER_BYTES; offset < end; ) {
      int piece = (int) Math.min(window.capacity(), end - offset);
      operations.update(window.array(), load(offset, piece), piece);
      offset += piece;
    }
    return window.getInt(load(end, RecordFormat.CHECKSUM_BYTES)) == (int) operations.getValue();
  }

  private boolean visitOperation(long end, OperationVisitor visitor) throws IOException {
    byte kind = window.get(load(at++, 1));
    int keyLength = readLength(end);
    if (keyLength < 0) {
      return false;
    }
    byte[] key = readBytes(keyLength);
    if (kind == RecordFormat.DELETE) {
      visitor.delete(key);
      return true;
    }
    int length = readLength(end);
    if (length >= 0 && kind == RecordFormat.PUT) {
      visitor.put(key, readBytes(length));
      return true;
    }
    long next = at + length + RecordFormat.CHECKSUM_BYTES;
    if (length >= 0 && kind == RecordFormat.PUT_LOGGED && next <= end) {
      visitor.putLogged(key, new ValuePointer(segment, at, length));
      at = next;
      return true;
    }
    return false;
  }

  /** A varint that fits before {@code end}, or -1. */
  private int readLength(long end) throws IOException {
    long length = 0;
    for (int shift = 0; shift < Integer.SIZE && at < end; shift += 7) {
      byte part = window.get(load(at++, 1));
      length |= (part & 0x7FL) << shift;
      if (part >= 0) {
        return length <= end - at ? (int) length : -1;
      }
    }
    return -1;
  }

  private byte[] readBytes(int length) throws IOException {
    byte[] bytes = new byte[length];
    for (int done = 0; done < length; ) {
      int piece = Math.min(window.capacity(), length - done);
      window.get(load(at, piece), bytes, done, piece);
      at += piece;
      done += piece;
    }
    return bytes;
  }

  /** Brings {@code length} bytes into the window and returns their index in it. */
  private int load(long offset, int length) throws IOException {
    if (offset < windowOffset || offset + length > windowOffset + window.limit()) {
      window.clear().limit((int) Math.min(window.capacity(), limit - offset));
      windowOffset = offset;
      if (!source.read(window, offset)) {
        // A former owner truncated the unused end of its segment. Zeros never parse as a record.
        window.put(new byte[window.remaining()]);
      }
    }
    return (int) (offset - windowOffset);
  }
}
