package io.levee.leveldb.key;

/**
 * Reserves an identity for a delayed message. It begins like a {@link PositionRecord} with a
 * position that is never assigned, so the identity is in use but a lookup finds no message.
 *
 * <pre>
 *   position u64 (the largest), due-at u64, number u64
 * </pre>
 *
 * @param due the message's due time and number
 */
public record DelayedIdentityRecord(Due due) {

  /** A position after the end of every topic. */
  public static final long POSITION = Long.MAX_VALUE;

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    return new FieldWriter(28).u64(POSITION).u64(due.atMillis()).u64(due.number()).sealed(key);
  }

  /** Reads the stored form; {@link Due#NEVER} for the identity of a message that has a position. */
  public static DelayedIdentityRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(
        key,
        stored,
        in ->
            new DelayedIdentityRecord(
                in.u64() == POSITION ? new Due(in.u64(), in.u64()) : Due.NEVER));
  }
}
