package io.levee.leveldb.engine.index;

import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * Says in a batch how much of its log had been forced when it was written, while there was more: so
 * after a power cut the disk may lack what lies between, and have the batch. One without a mark was
 * written when all before it was forced, and what is missing before that is damage.
 *
 * <p>Only format 1 wrote marks. The mark is the first operation of the batch, and deletes a key
 * that nobody has:
 *
 * <pre>
 *   batch = sequence u64, operations u32, 0 u8, key length u8, key, ...     little-endian
 *   key   = 00 00, forced end u64                                           big-endian
 * </pre>
 */
final class SyncMark {

  private static final int KEY_BYTES = 2 + Long.BYTES;
  private static final int KEY_OFFSET = 8 + 4 + 1 + 1;

  /** How much of a batch tells whether it has one. */
  static final int HEAD_BYTES = KEY_OFFSET + KEY_BYTES;

  private SyncMark() {}

  /** What the batch that begins with {@code head} says; empty when it has no mark. */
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
