package io.levee.leveldb.engine.index.format;

import java.util.Arrays;

/** Reads LevelDB's integer encodings from a part of an array. */
public final class ByteReader {

  private final byte[] bytes;
  private final int limit;
  private int position;

  public ByteReader(byte[] bytes, int position, int limit) {
    this.bytes = bytes;
    this.position = position;
    this.limit = limit;
  }

  /** The unsigned little-endian number in {@code length} bytes at {@code offset}. */
  public static long littleEndian(byte[] bytes, int offset, int length) {
    long value = 0;
    for (int i = length - 1; i >= 0; i--) {
      value = value << 8 | (bytes[offset + i] & 0xFF);
    }
    return value;
  }

  /** The next varint, or -1 if it is truncated or exceeds 63 bits. */
  public long varint() {
    long value = 0;
    for (int shift = 0; shift < 63 && position < limit; shift += 7) {
      byte part = bytes[position++];
      value |= (part & 0x7FL) << shift;
      if (part >= 0) {
        return value;
      }
    }
    return -1;
  }

  /** Reads a varint length and that many bytes. Returns null if they are truncated. */
  public byte[] lengthPrefixed() {
    long length = varint();
    if (length < 0 || length > remaining()) {
      return null;
    }
    position += (int) length;
    return Arrays.copyOfRange(bytes, position - (int) length, position);
  }

  public int position() {
    return position;
  }

  public void position(int newPosition) {
    position = newPosition;
  }

  public int remaining() {
    return limit - position;
  }
}
