package io.levee.ratis.log;

import io.levee.engine.Batch;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.ValueStaging;
import io.levee.store.Crc32c;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;

/**
 * Encodes a batch for the Raft log, with references in place of the bytes that every node's store
 * already has. Without a reference, the encoding is that of {@link Batch}. Thread-safe.
 *
 * <pre>
 *   batch      = version u8 (2), operation*
 *   operation  = key, -1 i32                            a delete
 *              | key, value length i32, segment*        a put; the segments add up to its length
 *   segment    = 'L', bytes                             literal
 *              | 'R', key, length i32, CRC-32C u32      the start of that key's stored value
 *   key, bytes = length i32, bytes
 * </pre>
 */
public final class StagedValues implements ValueStaging {

  /** The first replication format with references. */
  private static final int FORMAT = 4;

  private static final byte VERSION = 2;
  private static final int DELETE = -1;
  private static final byte LITERAL = 'L';
  private static final byte REFERENCE = 'R';

  /** With the rest of their batch, pieces of this total are one Raft entry. */
  private static final int MAX_PIECE_BYTES = Command.MAX_PART_BYTES - (16 << 10);

  /** A record's fields and its seal can change after it is staged, so its ends are left out. */
  private static final int MARGIN_BYTES = 256;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Piece(byte[] key, ByteBuffer bytes, int checksum) {}

  private final IntSupplier format;
  private final Map<Integer, Piece> byChecksum = new ConcurrentHashMap<>();
  private volatile int pieceBytes = MAX_PIECE_BYTES;

  /** {@code format} returns the newest one that every member understands, without blocking. */
  public StagedValues(IntSupplier format) {
    this.format = format;
  }

  @Override
  public void stage(List<byte[]> values, int maxPieceBytes, UnaryOperator<List<byte[]>> write) {
    if (format.getAsInt() < FORMAT) {
      return;
    }
    pieceBytes = Math.min(maxPieceBytes, MAX_PIECE_BYTES);
    Map<Integer, ByteBuffer> unwritten = new LinkedHashMap<>();
    int unwrittenBytes = 0;
    for (byte[] value : values) {
      List<ByteBuffer> segments = cut(ByteBuffer.wrap(value));
      for (ByteBuffer piece : segments.subList(1, Math.max(1, segments.size() - 1))) {
        int checksum = Crc32c.of(piece);
        if (byChecksum.containsKey(checksum) || unwritten.containsKey(checksum)) {
          continue;
        }
        if (unwrittenBytes + piece.remaining() > MAX_PIECE_BYTES) {
          writeAll(unwritten, write);
          unwrittenBytes = 0;
        }
        unwritten.put(checksum, piece);
        unwrittenBytes += piece.remaining();
      }
    }
    writeAll(unwritten, write);
  }

  /** No batch may refer to a piece before it is committed. */
  private void writeAll(Map<Integer, ByteBuffer> pieces, UnaryOperator<List<byte[]>> write) {
    if (!pieces.isEmpty()) {
      Iterator<byte[]> keys =
          write.apply(pieces.values().stream().map(StagedValues::toArray).toList()).iterator();
      pieces.forEach(
          (checksum, piece) -> byChecksum.put(checksum, new Piece(keys.next(), piece, checksum)));
      pieces.clear();
    }
  }

  @Override
  public void clear() {
    byChecksum.clear();
  }

  /** Cuts from the end, because the fields at the start can change their length. */
  private List<ByteBuffer> cut(ByteBuffer value) {
    if (value.remaining() < MIN_VALUE_BYTES) {
      return List.of(value);
    }
    ByteBuffer whole = value.slice();
    List<ByteBuffer> segments = new ArrayList<>();
    int end = whole.limit() - MARGIN_BYTES;
    segments.add(whole.slice(end, MARGIN_BYTES));
    while (end > MARGIN_BYTES) {
      int length = Math.min(pieceBytes, end - MARGIN_BYTES);
      end -= length;
      segments.add(whole.slice(end, length));
    }
    segments.add(whole.slice(0, MARGIN_BYTES));
    return segments.reversed();
  }

  /** Returns the bytes to replicate. All earlier batches must be in the log. */
  public ByteBuffer encode(Batch batch) {
    if (byChecksum.isEmpty() || format.getAsInt() < FORMAT || !hasPiece(batch)) {
      return batch.view();
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(VERSION);
    for (Batch.Cursor operation = batch.cursor(); operation.next(); ) {
      write(out, operation.key());
      write(out, operation.isPut() ? operation.valueLength() : DELETE);
      if (operation.valueLength() > 0) {
        for (ByteBuffer segment : cut(operation.valueView())) {
          writeSegment(out, segment);
        }
      }
    }
    return ByteBuffer.wrap(out.toByteArray());
  }

  private boolean hasPiece(Batch batch) {
    for (Batch.Cursor operation = batch.cursor(); operation.next(); ) {
      if (operation.valueLength() >= MIN_VALUE_BYTES
          && cut(operation.valueView()).stream().anyMatch(each -> find(each).isPresent())) {
        return true;
      }
    }
    return false;
  }

  private Optional<Piece> find(ByteBuffer segment) {
    return Optional.ofNullable(byChecksum.get(Crc32c.of(segment)))
        .filter(piece -> piece.bytes().equals(segment));
  }

  private void writeSegment(ByteArrayOutputStream out, ByteBuffer segment) {
    Piece piece = find(segment).orElse(null);
    if (piece == null) {
      out.write(LITERAL);
      write(out, toArray(segment));
      return;
    }
    out.write(REFERENCE);
    write(out, piece.key());
    write(out, segment.remaining());
    write(out, piece.checksum());
  }

  private static void write(ByteArrayOutputStream out, byte[] bytes) {
    write(out, bytes.length);
    out.writeBytes(bytes);
  }

  private static void write(ByteArrayOutputStream out, int number) {
    out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
  }

  /**
   * Decodes the concatenated {@code parts} into a batch with room for {@code spareBytes} more.
   *
   * @param store has all earlier batches
   * @throws EngineException {@code CORRUPT} if it lacks a piece
   */
  static Batch decode(List<ByteBuffer> parts, Engine store, int spareBytes) {
    if (parts.getFirst().duplicate().get() != VERSION) {
      return Batch.fromParts(parts, spareBytes);
    }
    ByteBuffer in = ByteBuffer.allocate(parts.stream().mapToInt(ByteBuffer::remaining).sum());
    parts.forEach(part -> in.put(part.duplicate()));
    Batch batch = new Batch();
    for (in.position(1); in.hasRemaining(); ) {
      byte[] key = read(in);
      int length = in.getInt();
      if (length == DELETE) {
        batch.delete(key);
        continue;
      }
      ByteBuffer value = ByteBuffer.allocate(length);
      while (value.hasRemaining()) {
        value.put(in.get() == LITERAL ? ByteBuffer.wrap(read(in)) : readPiece(in, store));
      }
      batch.putShared(key, value.array());
    }
    return batch;
  }

  private static ByteBuffer readPiece(ByteBuffer in, Engine store) {
    byte[] key = read(in);
    int length = in.getInt();
    int checksum = in.getInt();
    return store
        .get(key)
        .map(stored -> ByteBuffer.wrap(stored, 0, Math.min(length, stored.length)))
        .filter(piece -> piece.remaining() == length && Crc32c.of(piece) == checksum)
        .orElseThrow(() ->
            new EngineException(
                EngineException.Code.CORRUPT,
                "the Raft log refers to %d bytes under the key %s, which are missing or different"
                    .formatted(length, HexFormat.of().formatHex(key))));
  }

  private static byte[] read(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return bytes;
  }

  private static byte[] toArray(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }
}
