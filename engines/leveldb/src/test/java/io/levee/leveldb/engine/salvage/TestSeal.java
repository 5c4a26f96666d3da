package io.levee.leveldb.engine.salvage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** A checksum of key and value at the end of a value, as the store gives the salvage one. */
public final class TestSeal {

  private TestSeal() {}

  static byte[] close(byte[] key, byte[] value) {
    CRC32C crc = new CRC32C();
    crc.update(key);
    crc.update(value);
    return ByteBuffer.allocate(value.length + Integer.BYTES)
        .put(value)
        .putInt((int) crc.getValue())
        .array();
  }

  public static boolean isIntact(byte[] key, byte[] stored) {
    return stored.length >= Integer.BYTES
        && Arrays.equals(stored, close(key, Arrays.copyOf(stored, stored.length - Integer.BYTES)));
  }
}
