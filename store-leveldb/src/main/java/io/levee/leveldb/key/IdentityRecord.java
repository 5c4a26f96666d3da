package io.levee.leveldb.key;

import java.util.Optional;

/**
 * Where the message of an identity is stored in its destination.
 *
 * <pre>
 *   lane u8, sequence u64
 *   lane FF, a delayed job: the sequence is its number, followed by generation u32, due-at u64
 * </pre>
 */
public record IdentityRecord(int lane, long sequence, int generation, long dueAtMillis) {

  private static final int DELAYED = 0xFF;

  public IdentityRecord(int lane, long sequence) {
    this(lane, sequence, 0, 0);
  }

  /** Returns the record that reserves an identity for a delayed job. */
  public static IdentityRecord ofDelayed(int generation, Due due) {
    return new IdentityRecord(DELAYED, due.number(), generation, due.atMillis());
  }

  /** Whether the message is a delayed job, which has no lane and no sequence yet. */
  public boolean isDelayed() {
    return lane == DELAYED;
  }

  /** Returns the place of the delayed job, if it is one of {@code liveGeneration}. */
  public Optional<Due> dueIn(int liveGeneration) {
    return isDelayed() && generation == liveGeneration
        ? Optional.of(new Due(dueAtMillis, sequence))
        : Optional.empty();
  }

  /** Returns the stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    FieldWriter out = new FieldWriter(13).u8(lane).u64(sequence);
    if (isDelayed()) {
      out.u32(generation).u64(dueAtMillis);
    }
    return out.sealed(key);
  }

  /** Reads the stored form. */
  public static IdentityRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, IdentityRecord::read);
  }

  private static IdentityRecord read(FieldReader in) {
    int lane = in.u8();
    return lane == DELAYED
        ? new IdentityRecord(lane, in.u64(), in.u32(), in.u64())
        : new IdentityRecord(lane, in.u64());
  }
}
