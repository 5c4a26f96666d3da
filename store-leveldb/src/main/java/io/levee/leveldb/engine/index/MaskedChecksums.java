package io.levee.leveldb.engine.index;

import io.levee.leveldb.engine.resync.ByteCorrection;
import java.util.OptionalInt;

/** Corrects one byte under LevelDB's checksum, which is a rotated CRC-32C plus a constant. */
final class MaskedChecksums {

  private static final int DELTA = 0xA282EAD8;

  private MaskedChecksums() {}

  static int mask(int crc) {
    return Integer.rotateRight(crc, 15) + DELTA;
  }

  /**
   * Corrects the bytes from {@code from} to {@code to}, whose checksum is at {@code checksum}.
   *
   * @return the index of the byte that was wrong; empty if the damage is wider
   */
  static OptionalInt correct(byte[] bytes, int from, int to, int checksum) {
    int computed = LogRecords.crc(bytes, from, to - from);
    int stored = (int) ByteReader.littleEndian(bytes, checksum, Integer.BYTES);
    if (ByteCorrection.differInOneByte(computed, stored)) {
      return OptionalInt.of(checksum + Integer.numberOfTrailingZeros(computed ^ stored) / 8);
    }
    return ByteCorrection.apply(bytes, from, to, unmask(computed) ^ unmask(stored));
  }

  private static int unmask(int masked) {
    return Integer.rotateLeft(masked - DELTA, 15);
  }
}
