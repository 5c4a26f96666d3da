package io.levee.leveldb.key;

import io.levee.store.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Says which keys an operator's edit removed, because its commit can also hold the work of
 * consumers. The commit deletes this key, which never existed. So the archive gets it, and no store
 * keeps it.
 *
 * <pre>
 *   STORE "edit", label u64, purge u8 (0, 1), first key, last key of the same length
 * </pre>
 *
 * <p>A mark with {@link Keys#settled} keys says which sequences a durable subscription lost. It
 * comes in addition to the mark of those messages. Sequence 0 stands for no message.
 *
 * @param label names the edit in 48 bits, plus any {@link #dispatched} prefix; never {@link
 *     #NO_LABEL}
 * @param purge whether it took whatever the range still held, and not each key of the range
 * @param last differs from {@code first} only for a purge, and for consecutive sequences
 */
public record EditMark(long label, boolean purge, Bytes first, Bytes last) {

  /** The label of an edit that leaves no marks. */
  public static final long NO_LABEL = 0;

  private static final long DISPATCHED = 0xdL << 48;
  private static final byte[] PREFIX = Keys.store("edit");
  private static final int HEAD_BYTES = PREFIX.length + 9;

  /** The label for what the purge {@code label} took although a consumer had it. */
  public static long dispatched(long label) {
    return label | DISPATCHED;
  }

  public boolean isDispatched() {
    return label == dispatched(label);
  }

  public byte[] toKey() {
    return ByteBuffer.allocate(HEAD_BYTES + 2 * first.size())
        .put(PREFIX)
        .putLong(label)
        .put((byte) (purge ? 1 : 0))
        .put(first.asBuffer())
        .put(last.asBuffer())
        .array();
  }

  /** Empty for any other key. */
  public static Optional<EditMark> fromKey(byte[] key) {
    int size = (key.length - HEAD_BYTES) / 2;
    if (size <= 0 || !Arrays.equals(key, 0, PREFIX.length, PREFIX, 0, PREFIX.length)) {
      return Optional.empty();
    }
    return Optional.of(
        new EditMark(
            ByteBuffer.wrap(key).getLong(PREFIX.length),
            key[HEAD_BYTES - 1] == 1,
            Bytes.copyOf(key, HEAD_BYTES, size),
            Bytes.copyOf(key, HEAD_BYTES + size, size)));
  }

  public boolean covers(byte[] key) {
    return Arrays.compareUnsigned(first.toArray(), key) <= 0
        && Arrays.compareUnsigned(key, last.toArray()) <= 0;
  }
}
