package io.levee.leveldb.key;

import io.levee.store.BranchId;
import io.levee.store.BranchInfo.State;
import io.levee.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An XA branch that is in doubt, or has a heuristic outcome that is not yet forgotten.
 *
 * <pre>
 *   version u8 (1), state u8, format u32, global id, qualifier,
 *   prepared-at u64, ended-at u64, operations u32, bytes u64,
 *   destination count u32, destination u32 each     cannot be removed while it is in doubt
 *   owner text                                      only if it has one
 * </pre>
 *
 * @param id its XID
 * @param state prepared, or its heuristic outcome
 * @param preparedAtMillis when it was prepared
 * @param endedAtMillis when an operator ended it; 0 while it is in doubt
 * @param operations how many operations its transaction has
 * @param bytes about how many bytes its commit writes
 * @param destinations the destinations that it holds messages of, or will store messages in
 * @param owner who owns it, as the caller of the prepare named them
 */
public record BranchRecord(
    BranchId id,
    State state,
    long preparedAtMillis,
    long endedAtMillis,
    int operations,
    long bytes,
    List<Integer> destinations,
    Optional<String> owner) {

  private static final int VERSION = 1;

  public BranchRecord {
    destinations = List.copyOf(destinations);
  }

  /** Returns the record after a heuristic outcome. The branch then holds nothing. */
  public BranchRecord forced(State outcome, long nowMillis) {
    return new BranchRecord(
        id, outcome, preparedAtMillis, nowMillis, operations, 0, List.of(), owner);
  }

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    FieldWriter out = new FieldWriter(200).u8(VERSION).u8(Enums.number(state));
    out.u32(id.formatId()).sized(id.globalId()).sized(id.qualifier());
    out.u64(preparedAtMillis).u64(endedAtMillis).u32(operations).u64(bytes);
    out.u32(destinations.size());
    destinations.forEach(out::u32);
    owner.ifPresent(out::text);
    return out.sealed(key);
  }

  /** Reads the stored form. */
  public static BranchRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, BranchRecord::read);
  }

  private static BranchRecord read(FieldReader in) {
    Versions.require(in.u8(), VERSION);
    final State state = Enums.branchState(in.u8());
    final int formatId = in.u32();
    final Bytes globalId = in.sized();
    final BranchId id = new BranchId(formatId, globalId, in.sized());
    final long preparedAtMillis = in.u64();
    final long endedAtMillis = in.u64();
    final int operations = in.u32();
    final long bytes = in.u64();
    List<Integer> destinations = new ArrayList<>();
    for (int left = in.u32(); left > 0; left--) {
      destinations.add(in.u32());
    }
    Optional<String> owner = in.remaining() > 0 ? Optional.of(in.text()) : Optional.empty();
    return new BranchRecord(
        id, state, preparedAtMillis, endedAtMillis, operations, bytes, destinations, owner);
  }
}
