package io.levee.leveldb.engine.resync;

import java.util.Arrays;

/** Random access to a sequence of bytes. Callers stay within its bounds. */
public interface ByteSource {

  /** The byte at {@code offset}. */
  byte get(long offset);

  /** A copy of {@code length} bytes. */
  byte[] read(long offset, int length);

  /** A view of {@code array}. */
  static ByteSource of(byte[] array) {
    return new ByteSource() {
      @Override
      public byte get(long offset) {
        return array[(int) offset];
      }

      @Override
      public byte[] read(long offset, int length) {
        return Arrays.copyOfRange(array, (int) offset, (int) offset + length);
      }
    };
  }
}
