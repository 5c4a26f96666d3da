package io.levee.leveldb.engine.backup;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Content-defined chunking of a sorted stream of entries. Whether a piece ends after an entry
 * depends on that entry alone, so entries that come or go elsewhere do not move the boundary.
 */
public final class PieceCutter {

  private static final int AVERAGE_BYTES = 512 << 10;
  private static final int FULL_BYTES = 4 * AVERAGE_BYTES;

  private final Consumer<ContentAddressedPiece> pieces;
  private final CRC32C crc = new CRC32C();
  private ByteBuffer buffer = ByteBuffer.allocate(64 << 10);
  private int family = -1;

  public PieceCutter(Consumer<ContentAddressedPiece> pieces) {
    this.pieces = pieces;
  }

  public void add(byte[] key, byte[] value) {
    int first = key.length == 0 ? 0 : key[0] & 0xFF;
    if (first != family) { // keeps counters, which every commit changes, away from messages
      cut();
      family = first;
    }
    int length = 2 * Integer.BYTES + key.length + value.length;
    if (buffer.remaining() < length) {
      int capacity = Math.max(buffer.position() + length, Math.min(2 * buffer.limit(), FULL_BYTES));
      buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
    }
    buffer.putInt(key.length).put(key).putInt(value.length).put(value);
    if (hash(key) % AVERAGE_BYTES < length || buffer.position() >= FULL_BYTES) {
      cut();
    }
  }

  /** A CRC is linear and keys are consecutive numbers, so the bits are mixed afterwards. */
  private long hash(byte[] key) {
    crc.reset();
    crc.update(key);
    return (crc.getValue() * 0x9E37_79B9_7F4A_7C15L) >>> Integer.SIZE;
  }

  /** Ends the current piece, unless it is empty. */
  public void cut() {
    if (buffer.position() > 0) {
      ContentAddressedPiece piece =
          ContentAddressedPiece.of(Arrays.copyOf(buffer.array(), buffer.position()));
      buffer.clear();
      pieces.accept(piece);
    }
  }
}
