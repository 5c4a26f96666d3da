package io.levee.leveldb.key;

/**
 * A message that the commit of a branch will store. Its body is already stored in chunks under
 * their final keys, so the commit writes only the entry.
 *
 * <pre>
 *   destination u32, lane u8, entry                 the entry as in {@link EntryRecord}
 *   lane + 80 hex, a delayed job: due-at u64 precedes the entry
 * </pre>
 *
 * @param destinationId the destination that it is added to
 * @param lane the lane that it is appended to
 * @param entry the message; the commit sets its stored-at time and previous sequence
 * @param dueAtMillis when a delayed job is due, or 0
 */
public record PreparedRecord(int destinationId, int lane, EntryRecord entry, long dueAtMillis) {

  private static final int DELAYED = 0x80;

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    FieldWriter out = new FieldWriter(5 + entry.storedBytes()).u32(destinationId);
    if (dueAtMillis == 0) {
      out.u8(lane);
    } else {
      out.u8(lane | DELAYED).u64(dueAtMillis);
    }
    entry.writeTo(out);
    return out.sealed(key);
  }

  /** Reads the stored form. */
  public static PreparedRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, PreparedRecord::read);
  }

  private static PreparedRecord read(FieldReader in) {
    int destinationId = in.u32();
    int lane = in.u8();
    long dueAtMillis = (lane & DELAYED) != 0 ? in.u64() : 0;
    return new PreparedRecord(destinationId, lane & ~DELAYED, EntryRecord.read(in), dueAtMillis);
  }
}
