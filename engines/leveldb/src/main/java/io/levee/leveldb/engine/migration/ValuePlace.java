package io.levee.leveldb.engine.migration;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Where a large value lies, see {@link ValueFile}. LevelDB has this in its place:
 *
 * <pre>
 *   stored = F7, 1, file u64, offset u32, length u32, checksum u32   a place
 *          | F7, 0, value                                           a value that begins with F7
 *          | value                                                  any other
 * </pre>
 *
 * @param file the number of the file
 * @param offset where in it the value begins
 * @param length the bytes of the value
 * @param checksum CRC-32C of them
 */
record ValuePlace(long file, int offset, int length, int checksum) {

  private static final byte MARK = (byte) 0xF7;
  private static final byte PLACE = 1;
  private static final int BYTES = 2 + Long.BYTES + 3 * Integer.BYTES;

  /** The place that LevelDB has; empty when it has a value. */
  static Optional<ValuePlace> of(byte[] stored) {
    if (stored.length != BYTES || stored[0] != MARK || stored[1] != PLACE) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(stored, 2, BYTES - 2);
    return Optional.of(new ValuePlace(in.getLong(), in.getInt(), in.getInt(), in.getInt()));
  }
}
