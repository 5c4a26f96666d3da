package io.levee.leveldb.key;

/**
 * The original message of a deduplication key. Later messages with that key are duplicates.
 *
 * <pre>
 *   position u64, appended-at u64
 * </pre>
 *
 * @param position its position; the message may have been removed since
 * @param appendedAtMillis when it was appended
 */
public record RepetitionRecord(long position, long appendedAtMillis) {

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    return new FieldWriter(20).u64(position).u64(appendedAtMillis).sealed(key);
  }

  /**
   * Whether it was appended less than {@code millis} ago. A time that is {@code millis} or more in
   * the future came from a wrong clock, so its age is unknown and it does not count.
   */
  public boolean isWithin(long millis, long nowMillis) {
    return Math.abs(nowMillis - appendedAtMillis) < millis;
  }

  /** Reads the stored form. */
  public static RepetitionRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, in -> new RepetitionRecord(in.u64(), in.u64()));
  }
}
