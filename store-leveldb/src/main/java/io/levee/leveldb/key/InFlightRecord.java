package io.levee.leveldb.key;

/**
 * A message that a consumer group has dispatched and not yet settled.
 *
 * <pre>
 *   due at u64, deliveries u32
 * </pre>
 *
 * @param dueAtMillis when it is due for redelivery
 * @param deliveries how often it was dispatched
 */
public record InFlightRecord(long dueAtMillis, int deliveries) {

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    return new FieldWriter(16).u64(dueAtMillis).u32(deliveries).sealed(key);
  }

  /** Reads the stored form. */
  public static InFlightRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, in -> new InFlightRecord(in.u64(), in.u32()));
  }
}
