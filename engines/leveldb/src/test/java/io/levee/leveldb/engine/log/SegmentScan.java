package io.levee.leveldb.engine.log;

import static io.levee.testkit.fuzz.Outcomes.check;

import io.levee.leveldb.engine.log.RecordReader.Header;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads every intact record of a segment in memory, resynchronizing after damage. */
final class SegmentScan implements OperationVisitor {

  static final long SEGMENT = 3;

  /** A put or delete; {@code value} is empty for a delete. */
  record Operation(byte kind, ByteBuffer key, ByteBuffer value) {
    static Operation of(byte kind, byte[] key, byte[] value) {
      return new Operation(kind, ByteBuffer.wrap(key), ByteBuffer.wrap(value));
    }
  }

  record Found(Header header, List<Operation> operations) {}

  private final byte[] bytes;
  private final List<Operation> operations = new ArrayList<>();

  private SegmentScan(byte[] bytes) {
    this.bytes = bytes;
  }

  static List<Found> records(long storeId, byte[] bytes) {
    try {
      return new SegmentScan(bytes).scan(storeId);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<Found> scan(long storeId) throws IOException {
    RecordReader reader = new RecordReader(storeId, SEGMENT, this::read, bytes.length);
    List<Found> found = new ArrayList<>();
    long nextNumber = 1;
    for (long offset = 0; offset < bytes.length; ) {
      operations.clear();
      Optional<Header> header = reader.header(offset);
      if (header.isPresent() && reader.visit(header.get(), this)) {
        found.add(new Found(header.get(), List.copyOf(operations)));
        nextNumber = header.get().number() + 1;
        offset = header.get().end();
      } else {
        offset =
            reader
                .findHeader(offset + 1, nextNumber)
                .map(Header::offset)
                .orElse((long) bytes.length);
      }
    }
    return found;
  }

  private boolean read(ByteBuffer target, long offset) {
    check(offset + target.remaining() <= bytes.length, "read past the limit");
    target.put(bytes, (int) offset, target.remaining());
    return true;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    operations.add(Operation.of(RecordFormat.PUT, key, value));
  }

  @Override
  public void putLogged(byte[] key, ValuePointer pointer) {
    check(pointer.segment() == SEGMENT, "pointer into another segment");
    ByteBuffer value = ByteBuffer.wrap(bytes, Math.toIntExact(pointer.offset()), pointer.length());
    operations.add(new Operation(RecordFormat.PUT_LOGGED, ByteBuffer.wrap(key), value));
  }

  @Override
  public void delete(byte[] key) {
    operations.add(Operation.of(RecordFormat.DELETE, key, new byte[0]));
  }
}
