package io.levee.leveldb.key;

/**
 * The totals of a queue's {@code DELAYED_ENTRY} keys, stored with its counters.
 *
 * <pre>
 *   generation u32, erasing u8 (0, 1), jobs u64, count u64, bytes u64, from due-at u64, number u64
 * </pre>
 *
 * @param generation the generation of the live keys. A purge starts a new one
 * @param erasing whether keys of earlier generations may still be stored
 * @param jobs how many of the keys are delayed jobs. The others end the wait of a retry
 * @param keys the number of live keys, the bytes of the jobs, and the low watermark
 */
public record QueueSchedule(int generation, boolean erasing, long jobs, ScheduleRecord keys) {

  /** The schedule of a queue that has nothing delayed, and has never purged anything delayed. */
  public static final QueueSchedule NONE = new QueueSchedule(0, false, 0, ScheduleRecord.NONE);

  /** Returns how many messages wait for a retry. */
  public long retries() {
    return keys.count() - jobs;
  }

  /** Returns the schedule with one more delayed job. */
  public QueueSchedule withJob(Due due, long bytes) {
    return new QueueSchedule(generation, erasing, jobs + 1, keys.with(due, bytes));
  }

  /** Returns the schedule without a delayed job. */
  public QueueSchedule withoutJob(long bytes) {
    return new QueueSchedule(generation, erasing, jobs - 1, keys.without(1, bytes, keys.from()));
  }

  /** Returns the schedule with one more waiting retry. */
  public QueueSchedule withRetry(Due due) {
    return new QueueSchedule(generation, erasing, jobs, keys.with(due, 0));
  }

  /** Returns the schedule without a waiting retry. */
  public QueueSchedule withoutRetry() {
    return new QueueSchedule(generation, erasing, jobs, keys.without(1, 0, keys.from()));
  }

  /** Returns the schedule with a new low watermark. */
  public QueueSchedule from(Due from) {
    return new QueueSchedule(generation, erasing, jobs, keys.without(0, 0, from));
  }

  /** Returns an empty schedule that leaves the present keys to be erased. */
  public QueueSchedule purged() {
    return keys.count() == 0
        ? this
        : new QueueSchedule(generation + 1, true, 0, ScheduleRecord.NONE);
  }

  /** Returns the schedule after the earlier generations were erased. */
  public QueueSchedule erased() {
    return new QueueSchedule(generation, false, jobs, keys);
  }

  void writeTo(FieldWriter out) {
    out.u32(generation).u8(erasing ? 1 : 0).u64(jobs).u64(keys.count()).u64(keys.bytes());
    out.u64(keys.from().atMillis()).u64(keys.from().number());
  }

  static QueueSchedule read(FieldReader in) {
    return new QueueSchedule(
        in.u32(),
        in.u8() != 0,
        in.u64(),
        new ScheduleRecord(in.u64(), in.u64(), new Due(in.u64(), in.u64())));
  }
}
