package io.levee.leveldb.engine.index.format;

import java.util.zip.DataFormatException;

/** A bounds-checked decoder for the raw Snappy format. */
public final class Snappy {

  /** The densest element is a 3-byte copy that produces 64 bytes. */
  private static final int MAX_EXPANSION = 22;

  private static final int LITERAL = 0;
  private static final int SHORT_COPY = 1;
  private static final int COPY = 2;
  private static final int MAX_INLINE_LITERAL = 60;

  private Snappy() {}

  /** Decompresses the first {@code length} bytes of {@code in}. */
  static byte[] decompress(byte[] in, int length) throws DataFormatException {
    ByteReader header = new ByteReader(in, 0, length);
    long size = header.varint();
    require(size >= 0 && size <= Math.min((long) length * MAX_EXPANSION, Block.MAX_BYTES));
    byte[] out = new byte[(int) size];
    require(decode(in, header.position(), length, out, false) == out.length);
    return out;
  }

  /**
   * Decompresses damaged or truncated input into at most {@code maxBytes}. A malformed copy and the
   * rest of the result are zeros.
   */
  public static byte[] decompressDamaged(byte[] in, int maxBytes) {
    ByteReader header = new ByteReader(in, 0, in.length);
    header.varint(); // the length, which may be damaged too
    byte[] out = new byte[(int) Math.min((long) in.length * MAX_EXPANSION, maxBytes)];
    try {
      decode(in, header.position(), in.length, out, true);
      return out;
    } catch (DataFormatException damage) {
      return out;
    }
  }

  private static int decode(byte[] in, int start, int length, byte[] out, boolean damaged)
      throws DataFormatException {
    int read = start;
    int written = 0;
    while (read < length) {
      int tag = in[read++] & 0xFF;
      int operandBytes = operandBytes(tag);
      require(operandBytes <= length - read);
      long operand = ByteReader.littleEndian(in, read, operandBytes);
      read += operandBytes;
      if ((tag & 3) == LITERAL) {
        long count = 1 + (operandBytes == 0 ? tag >>> 2 : operand);
        count = damaged ? Math.min(count, length - read) : count;
        require(count <= length - read && count <= out.length - written);
        System.arraycopy(in, read, out, written, (int) count);
        read += (int) count;
        written += (int) count;
      } else {
        boolean isShort = (tag & 3) == SHORT_COPY;
        long distance = isShort ? (long) (tag >>> 5) << 8 | operand : operand;
        int count = isShort ? 4 + ((tag >>> 2) & 7) : 1 + (tag >>> 2);
        boolean skipped = damaged && (distance == 0 || distance > written);
        written = skipped ? written + count : copy(out, written, distance, count);
      }
    }
    return written;
  }

  private static int operandBytes(int tag) {
    return switch (tag & 3) {
      case LITERAL -> Math.max(0, (tag >>> 2) + 1 - MAX_INLINE_LITERAL);
      case SHORT_COPY -> 1;
      case COPY -> 2;
      default -> 4;
    };
  }

  private static int copy(byte[] out, int written, long distance, int count)
      throws DataFormatException {
    require(distance > 0 && distance <= written && count <= out.length - written);
    int from = written - (int) distance;
    if (distance >= count) {
      System.arraycopy(out, from, out, written, count);
    } else {
      for (int i = 0; i < count; i++) { // an overlapping copy repeats its own output
        out[written + i] = out[from + i];
      }
    }
    return written + count;
  }

  private static void require(boolean condition) throws DataFormatException {
    if (!condition) {
      throw new DataFormatException("corrupted compressed block contents");
    }
  }
}
