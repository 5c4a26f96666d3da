package io.levee.leveldb.engine.index.format;

import io.levee.store.Crc32c;

/**
 * The checksum of LevelDB's log fragments and table blocks: a CRC-32C, rotated right by 15 bits,
 * plus 0xA282EAD8, stored as a little-endian u32.
 */
public final class MaskedCrc {

  private static final int DELTA = 0xA282EAD8;

  private MaskedCrc() {}

  public static int of(byte[] bytes, int offset, int length) {
    return mask(Crc32c.of(bytes, offset, length));
  }

  public static int mask(int crc) {
    return Integer.rotateRight(crc, 15) + DELTA;
  }

  /** Whether the checksum at {@code storedAt} matches the given part of {@code bytes}. */
  static boolean matches(byte[] bytes, int offset, int length, int storedAt) {
    return of(bytes, offset, length)
        == (int) ByteReader.littleEndian(bytes, storedAt, Integer.BYTES);
  }
}
