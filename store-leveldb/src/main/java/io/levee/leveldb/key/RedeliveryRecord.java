package io.levee.leveldb.key;

/**
 * The delivery state of a message. It is stored only while it differs from {@link #NONE}.
 *
 * <pre>
 *   count u32
 *   unless both are 0: due-at u64, unfinished u8
 * </pre>
 *
 * @param count the number of failed attempts
 * @param dueAtMillis when the wait for a retry ends, or 0 if the message is not waiting
 * @param unfinished a consumer's mark for a run that has not ended; see {@link CrashMarks}
 */
public record RedeliveryRecord(int count, long dueAtMillis, int unfinished) {

  /** The state of a message without this record. */
  public static final RedeliveryRecord NONE = new RedeliveryRecord(0);

  public RedeliveryRecord(int count) {
    this(count, 0, 0);
  }

  /** Whether a work queue must skip the message. A {@code DELAYED_ENTRY} key ends that. */
  public boolean isWaiting() {
    return dueAtMillis != 0;
  }

  /** Returns the stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    FieldWriter out = new FieldWriter(17).u32(count);
    if (dueAtMillis != 0 || unfinished != 0) {
      out.u64(dueAtMillis).u8(unfinished);
    }
    return out.sealed(key);
  }

  /** Reads the stored form. */
  public static RedeliveryRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, RedeliveryRecord::read);
  }

  private static RedeliveryRecord read(FieldReader in) {
    int count = in.u32();
    return in.remaining() == 0
        ? new RedeliveryRecord(count)
        : new RedeliveryRecord(count, in.u64(), in.u8());
  }
}
