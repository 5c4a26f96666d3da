package io.levee.leveldb.housekeeping;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.housekeeping.DeadSpace.Stretch;
import io.levee.leveldb.housekeeping.Housekeeper.Stop;
import io.levee.leveldb.key.Keys;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Compacts the index to free disk space. Ranges with many deleted keys come from {@link DeadSpace}.
 * Everything else is found by size: when the store is much larger than its {@link LiveData}, the
 * whole index is compacted. That covers a few large values, deletes spread over many queues,
 * overwritten values, and what was deleted before the store was opened.
 *
 * <p>Compaction competes with commits, so it pauses while there are any, unless space is short.
 */
public final class CompactChore implements Housekeeper.Chore {

  private static final int REST_TIMES_WORK = 9;

  /** The other chores run between slices. */
  private static final long MAX_WORK_NANOS = 5_000_000_000L;

  /** Limits the pause after a long compaction, during which the disk could fill up. */
  private static final long MAX_REST_NANOS = 10_000_000_000L;

  /** How long one request to {@link #hurry} lasts. */
  private static final long URGENT_NANOS = 3_000_000_000L;

  /** A backlog that shrinks by this much per round is draining, so compaction waits. */
  private static final long DRAINED_BYTES = 1 << 20;

  private static final long MIN_EXCESS_BYTES = 4 << 20;
  private static final long MIN_URGENT_EXCESS_BYTES = 64 << 10;

  /** The least time before a full compaction is retried on what the last one could not free. */
  private static final long MIN_RETRY_NANOS = 15_000_000_000L;

  private final Engine engine;
  private final LiveData live;
  private final DeadSpace deadSpace;
  private final LongSupplier commitNumber;
  private final long reserveBytes;
  private final RangeSlices slices;
  private final Queue<Stretch> due = new ConcurrentLinkedQueue<>();
  private volatile long urgentUntilNanos = System.nanoTime();
  private final AtomicBoolean requested = new AtomicBoolean();
  private long workedNanos;
  private long workedUntil = System.nanoTime();
  private long lastRoundCommit = -1;
  private long lastRoundLiveBytes;
  private long flushedCommit = -1;

  /** The running full compaction, or null. */
  private FullCompaction full;

  private volatile Remainder remainder = new Remainder(0, -1, System.nanoTime());

  private record FullCompaction(long liveBytes, long commit, long beganAtNanos) {}

  /** The excess that the last full compaction left, because it is live data without a counter. */
  private record Remainder(long bytes, long commit, long retryAtNanos) {}

  public CompactChore(
      Engine engine,
      LiveData live,
      DeadSpace deadSpace,
      LongSupplier commitNumber,
      long reserveBytes) {
    this.engine = engine;
    this.live = live;
    this.deadSpace = deadSpace;
    this.commitNumber = commitNumber;
    this.reserveBytes = reserveBytes;
    this.slices = new RangeSlices(engine);
  }

  /**
   * Reclaims even small amounts, without pauses, for a few seconds and at least one round.
   * Thread-safe and cheap.
   */
  public void hurry() {
    requested.set(true);
    long now = System.nanoTime();
    if (urgentUntilNanos - now < URGENT_NANOS * 2 / 3) {
      urgentUntilNanos = now + URGENT_NANOS;
      engine.reclaimSpace();
    }
  }

  @Override
  public void run(Stop stopping) {
    long begin = System.nanoTime();
    boolean urgent = requested.getAndSet(false) || begin - urgentUntilNanos < 0 || isNearReserve();
    long commit = commitNumber.getAsLong();
    boolean busy = commit != lastRoundCommit;
    lastRoundCommit = commit;
    long restNanos = Math.min(MAX_REST_NANOS, REST_TIMES_WORK * workedNanos);
    long liveBytes = live.bytes();
    boolean draining = lastRoundLiveBytes - liveBytes >= DRAINED_BYTES;
    lastRoundLiveBytes = liveBytes;
    if (busy && !urgent && (draining || begin - workedUntil < restNanos)) {
      return;
    }
    try {
      plan(commit, urgent);
      compactWhatIsDue(stopping);
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.DISK_FULL) { // each refused commit reports that
        throw e;
      }
    }
    workedUntil = System.nanoTime();
    workedNanos = workedUntil - begin;
  }

  private boolean isNearReserve() {
    return engine.usableDiskBytes() - reserveBytes < reserveBytes / 2;
  }

  private void plan(long commit, boolean urgent) {
    if (full == null && needsFullCompaction(commit, urgent)) {
      full = new FullCompaction(live.bytes(), commit, System.nanoTime());
      deadSpace.clear();
      due.clear();
      addSlices(new Stretch(Keys.ALL, 0));
    }
    if (due.isEmpty()) { // otherwise the queue could grow faster than it is compacted
      deadSpace.takeDue(live.keys(), urgent).forEach(this::addSlices);
    }
  }

  private boolean needsFullCompaction(long commit, boolean urgent) {
    Remainder left = remainder;
    boolean retry = commit != left.commit() && System.nanoTime() - left.retryAtNanos() >= 0;
    long liveBytes = live.bytes();
    long tolerated =
        (retry ? 0 : left.bytes())
            + (urgent
                ? Math.max(MIN_URGENT_EXCESS_BYTES, liveBytes / 32)
                : Math.max(MIN_EXCESS_BYTES, liveBytes / 4));
    // The engine's sizes lag behind the commits, and leave out the index's log, until a flush.
    long roughBytes = urgent ? engine.diskBytes() : storedBytes();
    if (commit != flushedCommit && roughBytes - liveBytes >= tolerated) {
      engine.compact(Keys.BEYOND_ALL);
      flushedCommit = commit;
      liveBytes = Math.max(liveBytes, live.bytes());
    }
    return commit == flushedCommit && storedBytes() - liveBytes >= tolerated;
  }

  private void compactWhatIsDue(Stop stopping) {
    long enough = System.nanoTime() + MAX_WORK_NANOS;
    while (!due.isEmpty() && !stopping.isRequested() && System.nanoTime() < enough) {
      engine.compact(due.element().range());
      due.remove(); // only now, so that it is retried after a full disk
    }
    if (full != null && due.isEmpty()) {
      long now = System.nanoTime();
      remainder =
          new Remainder(
              Math.max(0, storedBytes() - Math.max(full.liveBytes(), live.bytes())),
              full.commit(),
              now + Math.max(MIN_RETRY_NANOS, 20 * (now - full.beganAtNanos())));
      full = null;
    }
  }

  private void addSlices(Stretch stretch) {
    slices.of(stretch.range()).forEach(slice -> due.add(new Stretch(slice, stretch.deadShare())));
  }

  /** The index's tables, and the values in the log that they point to. */
  private long storedBytes() {
    return engine.approximateSizeBytes(Keys.ALL);
  }

  /** Estimates the dead bytes that await erasing or compaction. Thread-safe. */
  public long deadBytes() {
    long noted = deadBytes(due) + deadBytes(deadSpace.notDue(live.keys()));
    long measured = storedBytes() - live.bytes() - remainder.bytes();
    return live.purgedBytes() + Math.max(noted, measured < MIN_EXCESS_BYTES ? 0 : measured);
  }

  private long deadBytes(Collection<Stretch> stretches) {
    return stretches.stream().mapToLong(stretch -> stretch.deadBytes(engine)).sum();
  }
}
