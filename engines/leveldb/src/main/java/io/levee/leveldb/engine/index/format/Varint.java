package io.levee.leveldb.engine.index.format;

/** Writes LevelDB's varints: seven bits per byte, lowest first. {@link ByteReader} reads them. */
final class Varint {

  /** The length of the largest value, which has 63 bits. */
  static final int MAX_BYTES = 9;

  private Varint() {}

  /** Writes the non-negative {@code value} at {@code offset}, and returns the offset after it. */
  static int put(byte[] bytes, int offset, long value) {
    int at = offset;
    long rest = value;
    for (; rest > 0x7F; rest >>>= 7) {
      bytes[at++] = (byte) (rest | 0x80);
    }
    bytes[at] = (byte) rest;
    return at + 1;
  }
}
