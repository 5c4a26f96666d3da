package io.levee.leveldb.key;

import io.levee.store.BranchOperation.Kind;
import io.levee.store.Position;

/**
 * A message that a prepared branch holds: it stays in place until the branch completes, and can be
 * neither read nor changed. A message that the branch settles is held only for that subscription.
 *
 * <pre>
 *   kind u8, destination u32, lane u8, sequence u64, bytes u64,
 *   subscription u32 (0: none), target u32 (0: none), reason text
 * </pre>
 *
 * @param kind what the commit does with it
 * @param position where it is stored
 * @param bytes its size in the counters
 * @param subscriptionId the subscription that settles it; 0 for other kinds
 * @param targetId the destination that it moves to; 0 if it is deleted
 * @param reason why it is dead-lettered; empty for other kinds
 */
public record HoldRecord(
    Kind kind, Position position, long bytes, int subscriptionId, int targetId, String reason) {

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    FieldWriter out = new FieldWriter(48 + reason.length()).u8(Enums.number(kind));
    out.u32(position.destinationId()).u8(position.lane()).u64(position.sequence()).u64(bytes);
    return out.u32(subscriptionId).u32(targetId).text(reason).sealed(key);
  }

  /** Reads the stored form. */
  public static HoldRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, HoldRecord::read);
  }

  private static HoldRecord read(FieldReader in) {
    Kind kind = Enums.operation(in.u8());
    Position position = new Position(in.u32(), in.u8(), in.u64());
    return new HoldRecord(kind, position, in.u64(), in.u32(), in.u32(), in.text());
  }
}
