package io.levee.leveldb.engine.resync;

import java.util.OptionalInt;

/**
 * Corrects one wrong byte in data that a CRC-32C covers.
 *
 * <p>A CRC is linear, so the difference between the computed and the stored checksum depends only
 * on the error and on its distance from the end. Running the CRC backwards from that difference
 * reaches a value of one byte exactly at the error.
 *
 * <p>Wider damage looks like one wrong byte with a probability of 255 * length / 2^32. That limits
 * the length, and data that seems to have lost a sector is left alone.
 */
public final class ByteCorrection {

  /** Holds a record batch of a log topic. The probability above is then 0.44 %. */
  public static final int MAX_BYTES = 72 << 10;

  private static final int POLYNOMIAL = 0x82F63B78;
  private static final int LOST_SECTOR_ZEROS = 256;
  private static final int LOST_END_ZEROS = 16;

  private ByteCorrection() {}

  /**
   * Corrects {@code data} in place.
   *
   * @param difference the computed checksum xor the stored one, for a CRC that ends at {@code to}
   * @return the index of the corrected byte; empty if no single byte explains the difference
   */
  public static OptionalInt apply(byte[] data, int from, int to, int difference) {
    if (difference == 0 || to - from > MAX_BYTES || seemsZeroed(data, from, to)) {
      return OptionalInt.empty();
    }
    int found = -1;
    int error = 0;
    int state = difference;
    for (int at = to - 1; at >= from; at--) {
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        state = state < 0 ? (state ^ POLYNOMIAL) << 1 | 1 : state << 1;
      }
      if (state >>> Byte.SIZE == 0) {
        if (found >= 0) {
          return OptionalInt.empty();
        }
        found = at;
        error = state;
      }
    }
    if (found < 0) {
      return OptionalInt.empty();
    }
    data[found] ^= (byte) error;
    return OptionalInt.of(found);
  }

  /** Whether two checksums differ in one byte only: then the stored one is what is damaged. */
  public static boolean differInOneByte(int computed, int stored) {
    int difference = computed ^ stored;
    int shift = Integer.numberOfTrailingZeros(difference) & ~7;
    return difference != 0 && difference >>> shift >>> Byte.SIZE == 0;
  }

  private static boolean seemsZeroed(byte[] data, int from, int to) {
    int zeros = 0;
    for (int at = from; at < to && zeros < LOST_SECTOR_ZEROS; at++) {
      zeros = data[at] == 0 ? zeros + 1 : 0;
    }
    return zeros >= LOST_END_ZEROS;
  }
}
