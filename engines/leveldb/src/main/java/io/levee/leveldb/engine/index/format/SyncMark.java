package io.levee.leveldb.engine.index.format;

import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * Records in a batch how much of its log had been synced when the batch was written. After a power
 * cut, the batch may be on disk while earlier unsynced bytes are not, which is no damage. A batch
 * without a mark was written when everything before it was synced, so a gap before it is damage.
 *
 * <p>Only format 1 wrote marks. The mark is the batch's first operation, a delete of an unused key:
 *
 * <pre>
 *   batch = sequence u64, operations u32, 0 u8, key length u8, key, ...     little-endian
 *   key   = 00 00, synced end u64                                           big-endian
 * </pre>
 */
final class SyncMark {

  private static final int KEY_BYTES = 2 + Long.BYTES;
  private static final int KEY_OFFSET = 8 + 4 + 1 + 1;

  /** The bytes at the start of a batch that {@link #of} needs. */
  static final int HEAD_BYTES = KEY_OFFSET + KEY_BYTES;

  private SyncMark() {}

  /**
   * Returns the synced length in the batch that begins with {@code head}; empty if it has no mark.
   */
  static OptionalLong of(byte[] head) {
    boolean marked =
        head.length >= HEAD_BYTES
            && head[KEY_OFFSET - 2] == 0
            && head[KEY_OFFSET - 1] == KEY_BYTES
            && head[KEY_OFFSET] == 0
            && head[KEY_OFFSET + 1] == 0;
    return marked
        ? OptionalLong.of(ByteBuffer.wrap(head).getLong(KEY_OFFSET + 2))
        : OptionalLong.empty();
  }
}
