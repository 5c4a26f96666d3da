package io.levee.faults.embedded;

import java.nio.ByteBuffer;

/** Decompresses a table block, so that the oracle does not depend on the product's decoder. */
final class Snappy {

  private Snappy() {}

  static byte[] decompress(ByteBuffer in) {
    byte[] out = new byte[(int) RawFiles.varint(in)];
    int at = 0;
    while (in.hasRemaining()) {
      int tag = in.get() & 0xFF;
      int length = (tag >>> 2) + 1;
      if ((tag & 3) == 0) {
        length = length > 60 ? littleEndian(in, length - 60) + 1 : length;
        in.get(out, at, length);
      } else {
        int distance;
        if ((tag & 3) == 1) {
          length = (tag >>> 2 & 7) + 4;
          distance = (tag >>> 5) << 8 | littleEndian(in, 1);
        } else {
          distance = littleEndian(in, (tag & 3) == 2 ? 2 : 4);
        }
        for (int i = at; i < at + length; i++) {
          out[i] = out[i - distance];
        }
      }
      at += length;
    }
    return out;
  }

  private static int littleEndian(ByteBuffer in, int bytes) {
    int value = 0;
    for (int i = 0; i < bytes; i++) {
      value |= (in.get() & 0xFF) << (8 * i);
    }
    return value;
  }
}
