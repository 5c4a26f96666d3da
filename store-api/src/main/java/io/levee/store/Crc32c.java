package io.levee.store;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Computes a CRC-32C in one call. */
@Internal
public final class Crc32c {

  private Crc32c() {}

  public static int of(byte[] bytes) {
    return of(bytes, 0, bytes.length);
  }

  public static int of(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  /** Covers the remaining bytes, and leaves the position as it is. */
  public static int of(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }
}
