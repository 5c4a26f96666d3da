package io.levee.leveldb.key;

/**
 * The start of a log topic after a trim. Later appends do not invalidate it.
 *
 * @param first the first position that the topic retains
 * @param oldest the position of the first message at or after {@code first}
 * @param gone how many messages the topic no longer has
 * @param bytesGone their total size
 */
public record Beginning(long first, long oldest, long gone, long bytesGone) {

  /**
   * Returns the beginning of a topic that has a message at every position from {@code first} on.
   */
  public static Beginning dense(long first, long bytesBefore) {
    return new Beginning(first, first, first - 1, bytesBefore);
  }
}
