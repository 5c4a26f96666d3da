package io.levee.leveldb.key;

import java.util.Optional;

/**
 * A delayed job: a message that is added to its queue when it is due.
 *
 * <pre>
 *   lane u8, entry                                  as in {@link EntryRecord}
 * </pre>
 *
 * @param entry the message. Its stored-at time and previous sequence are set when it is due
 */
public record DelayedEntryRecord(int lane, EntryRecord entry) {

  /** Returns the stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    FieldWriter out = new FieldWriter(1 + entry.storedBytes()).u8(lane);
    entry.writeTo(out);
    return out.sealed(key);
  }

  /** Reads the value of any {@code DELAYED_ENTRY} key. Returns empty for the key of a retry. */
  public static Optional<DelayedEntryRecord> jobOf(byte[] key, byte[] stored) {
    return DelayedEntryKeys.retryOf(key).isPresent()
        ? Optional.empty()
        : Optional.of(fromBytes(key, stored));
  }

  /** Reads the stored form. */
  public static DelayedEntryRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, in -> new DelayedEntryRecord(in.u8(), EntryRecord.read(in)));
  }
}
