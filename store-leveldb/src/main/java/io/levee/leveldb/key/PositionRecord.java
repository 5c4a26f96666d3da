package io.levee.leveldb.key;

/**
 * A position in a topic: that of a named reader, or of the message with an identity.
 *
 * <pre>
 *   position u64
 * </pre>
 *
 * @param position the position
 */
public record PositionRecord(long position) {

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    return new FieldWriter(12).u64(position).sealed(key);
  }

  /** Reads the stored form. */
  public static PositionRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, in -> new PositionRecord(in.u64()));
  }
}
