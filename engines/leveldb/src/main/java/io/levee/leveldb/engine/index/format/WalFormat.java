package io.levee.leveldb.engine.index.format;

import java.nio.ByteBuffer;

/**
 * The framing of LevelDB's logs and manifests. A record is split into fragments, none of which
 * crosses a block boundary. Numbers are little-endian.
 *
 * <pre>
 *   log      = block*                  a block is 32 KiB, the last may be shorter
 *   block    = fragment*, padding      less than 7 zero bytes
 *   fragment = crc u32, length u16, type u8, payload
 *   crc      = {@link MaskedCrc} of type and payload
 *   type     = 1 a whole record, 2 its first part, 3 a middle part, 4 its last part
 * </pre>
 *
 * <p>Three readers share this framing and differ in how they treat damage: {@link WalReader}
 * reports where it begins, {@link WalRecordStream} streams a validated log and throws, and {@code
 * WalSalvage} keeps damaged bytes to search them for operations.
 */
public final class WalFormat {

  public static final int BLOCK_BYTES = 32 << 10;
  public static final int HEADER_BYTES = 7;

  static final int FULL = 1;
  static final int FIRST = 2;
  static final int MIDDLE = 3;
  static final int LAST = 4;

  private static final int LENGTH_OFFSET = 4;
  private static final int TYPE_OFFSET = 6;

  private WalFormat() {}

  /**
   * Whether a fragment with a valid type and checksum begins at {@code at} and ends by {@code end}.
   */
  public static boolean isIntact(byte[] block, int at, int end) {
    if (end - at < HEADER_BYTES) {
      return false;
    }
    int type = type(block, at);
    int length = payloadLength(block, at);
    return type >= FULL
        && type <= LAST
        && length <= end - at - HEADER_BYTES
        && MaskedCrc.matches(block, at + TYPE_OFFSET, 1 + length, at);
  }

  public static int type(byte[] block, int at) {
    return block[at + TYPE_OFFSET];
  }

  public static int payloadLength(byte[] block, int at) {
    return (block[at + LENGTH_OFFSET] & 0xFF) | (block[at + LENGTH_OFFSET + 1] & 0xFF) << 8;
  }

  public static boolean beginsRecord(int type) {
    return type == FULL || type == FIRST;
  }

  public static boolean endsRecord(int type) {
    return type == FULL || type == LAST;
  }

  /**
   * Fills in the header at {@code at} of the fragment that ends at the buffer's position.
   *
   * @param buffer a little-endian heap buffer
   */
  static void putHeader(ByteBuffer buffer, int at, int type) {
    int length = buffer.position() - at - HEADER_BYTES;
    buffer.putShort(at + LENGTH_OFFSET, (short) length).put(at + TYPE_OFFSET, (byte) type);
    int checked = buffer.arrayOffset() + at + TYPE_OFFSET;
    buffer.putInt(at, MaskedCrc.of(buffer.array(), checked, 1 + length));
  }
}
