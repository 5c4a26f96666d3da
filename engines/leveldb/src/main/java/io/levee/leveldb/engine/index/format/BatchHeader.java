package io.levee.leveldb.engine.index.format;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The start of a write batch in a LevelDB log.
 *
 * @param offset where its record begins
 * @param sequence the sequence number of its first operation
 * @param operations the number of puts and deletes, which may be 0
 * @param mark its sync mark, if it has one
 */
public record BatchHeader(long offset, long sequence, long operations, OptionalLong mark) {

  private static final int MARK_BYTES = 2 + Long.BYTES;
  private static final int MARK_OFFSET = 8 + 4 + 1 + 1;

  /** How much of a record {@link #parse} needs. */
  public static final int BYTES = MARK_OFFSET + MARK_BYTES;

  /** The offset of the first operation within a record. */
  public static final int OPERATIONS_OFFSET = Long.BYTES + Integer.BYTES;

  // The tags of the operations that follow the header.
  public static final int DELETE = 0;
  public static final int PUT = 1;

  /** The deletion of an empty key: its type and a length. */
  private static final int MIN_OPERATION_BYTES = 2;

  /** Parses the record that starts with {@code head}; empty if it is too short for a batch. */
  public static Optional<BatchHeader> parse(long offset, byte[] head) {
    if (head.length < OPERATIONS_OFFSET) {
      return Optional.empty();
    }
    ByteBuffer fields = ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN);
    long sequence = fields.getLong();
    long operations = Integer.toUnsignedLong(fields.getInt());
    return Optional.of(new BatchHeader(offset, sequence, operations, syncMark(head)));
  }

  /** The sequence number of its last operation. */
  public long lastSequence() {
    return sequence + operations - 1;
  }

  /** How much of the file had been synced when this batch was written. */
  public long syncedEnd() {
    return mark.orElse(offset);
  }

  /**
   * Whether this batch, found after a gap, can belong to the log. One that is too old, or too new
   * for the size of the gap, is part of a stored value that happens to contain a log.
   *
   * @param before the last sequence number before the gap
   * @param exact false if {@code before} is only an upper bound
   */
  public boolean canFollowGap(long gap, long before, boolean exact) {
    return sequence <= before + 1 + (offset - gap) / MIN_OPERATION_BYTES
        && (!exact || sequence > before);
  }

  /**
   * Returns the sync mark of the batch that begins with {@code head}, if it has one. It records how
   * much of its log had been synced when the batch was written. After a power cut, the batch may be
   * on disk while earlier unsynced bytes are not, which is no damage. A batch without a mark was
   * written when everything before it was synced, so a gap before it is damage.
   *
   * <p>Only format 1 wrote marks. The mark is the batch's first operation, a delete of an unused
   * key:
   *
   * <pre>
   *   batch = sequence u64, operations u32, 0 u8, key length u8, key, ...     little-endian
   *   key   = 00 00, synced end u64                                           big-endian
   * </pre>
   */
  private static OptionalLong syncMark(byte[] head) {
    boolean marked =
        head.length >= BYTES
            && head[MARK_OFFSET - 2] == 0
            && head[MARK_OFFSET - 1] == MARK_BYTES
            && head[MARK_OFFSET] == 0
            && head[MARK_OFFSET + 1] == 0;
    return marked
        ? OptionalLong.of(ByteBuffer.wrap(head).getLong(MARK_OFFSET + 2))
        : OptionalLong.empty();
  }
}
