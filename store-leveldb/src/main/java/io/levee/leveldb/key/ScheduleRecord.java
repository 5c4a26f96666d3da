package io.levee.leveldb.key;

/**
 * The totals of a log topic's delayed messages. It is not stored if there are none.
 *
 * <pre>
 *   count u64, bytes u64, from: due-at u64, number u64
 * </pre>
 *
 * @param count how many there are
 * @param bytes their sizes, summed
 * @param from the low watermark: no message is before it, so scans skip the deleted keys there
 */
public record ScheduleRecord(long count, long bytes, Due from) {

  /** The totals of a topic without delayed messages. */
  public static final ScheduleRecord NONE = new ScheduleRecord(0, 0, Due.NEVER);

  /** Returns the totals with one more message. */
  public ScheduleRecord with(Due due, long moreBytes) {
    return new ScheduleRecord(count + 1, bytes + moreBytes, due.compareTo(from) < 0 ? due : from);
  }

  /** Returns the totals with fewer messages and a new low watermark. */
  public ScheduleRecord without(long fewer, long fewerBytes, Due newFrom) {
    return count == fewer ? NONE : new ScheduleRecord(count - fewer, bytes - fewerBytes, newFrom);
  }

  /** Whether there may be one that is due. */
  public boolean isDueAt(long nowMillis) {
    return from.atMillis() <= nowMillis;
  }

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    FieldWriter out = new FieldWriter(36).u64(count).u64(bytes);
    return out.u64(from.atMillis()).u64(from.number()).sealed(key);
  }

  /** Reads the stored form. */
  public static ScheduleRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(
        key, stored, in -> new ScheduleRecord(in.u64(), in.u64(), new Due(in.u64(), in.u64())));
  }
}
