package io.levee.leveldb.key;

/**
 * A message that a consumer group has dispatched and not yet settled.
 *
 * <pre>
 *   due at u64, deliveries u32
 *   leased u8, unfinished u8, excused u32     since 3.0; earlier versions ignore them
 * </pre>
 *
 * @param dueAtMillis when it is due for redelivery
 * @param deliveries how often it was dispatched
 * @param leased whether a worker has it. Otherwise it waits for a retry
 * @param unfinished the mark of its run; see {@link CrashMarks}
 * @param excused how many of the deliveries do not count towards the group's limit
 */
public record InFlightRecord(
    long dueAtMillis, int deliveries, boolean leased, int unfinished, int excused) {

  public InFlightRecord(long dueAtMillis, int deliveries) {
    this(dueAtMillis, deliveries, false, 0, 0);
  }

  /** Returns the state after an opening of the store, which ends every lease. */
  public InFlightRecord reopened() {
    return leased ? leasedUntil(0) : this;
  }

  /** Whether an opening of the store has ended its lease. */
  public boolean isInterrupted() {
    return leased && dueAtMillis == 0;
  }

  public InFlightRecord leasedUntil(long millis) {
    return new InFlightRecord(millis, deliveries, true, unfinished, excused);
  }

  public InFlightRecord waitingUntil(long millis) {
    return new InFlightRecord(millis, deliveries, false, 0, excused);
  }

  public InFlightRecord marked(int mark) {
    return new InFlightRecord(dueAtMillis, deliveries, leased, mark, excused);
  }

  /** Returns a copy whose latest delivery does not count towards the limit. */
  public InFlightRecord excusing() {
    return new InFlightRecord(dueAtMillis, deliveries, leased, unfinished, excused + 1);
  }

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    FieldWriter out = new FieldWriter(22).u64(dueAtMillis).u32(deliveries);
    return out.u8(leased ? 1 : 0).u8(unfinished).u32(excused).sealed(key);
  }

  /** Reads the stored form. */
  public static InFlightRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, InFlightRecord::read);
  }

  private static InFlightRecord read(FieldReader in) {
    long dueAtMillis = in.u64();
    int deliveries = in.u32();
    return in.remaining() == 0
        ? new InFlightRecord(dueAtMillis, deliveries)
        : new InFlightRecord(dueAtMillis, deliveries, in.u8() != 0, in.u8(), in.u32());
  }
}
