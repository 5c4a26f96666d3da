package io.levee.leveldb.measure;

import io.levee.engine.Engine;
import io.levee.store.ScrubStatus;
import io.levee.store.Scrubber;
import io.levee.store.Stall.Cause;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreMetrics.StallTime;
import io.levee.store.StoreMetrics.Volume;
import io.levee.store.StoreStatus;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Everything that one opening of a store measures of itself. For any thread; but {@link #completed}
 * is called by the publisher alone.
 */
public final class Measures {

  private final MeasuredEngine engine;
  private final LatencyRecorder commits;
  private final LongAdder transactions = new LongAdder();
  private final LongAdder refusals = new LongAdder();
  private final LongestStalls longest;
  private final StallRecorder queueFull;
  private final StallRecorder slowWrites;
  private final StallRecorder diskReserve;
  private volatile boolean reserveRefuses;

  /**
   * Measures from now on what is done to {@code engine} through {@link #engine}.
   *
   * @param clock tells when a stall began
   * @param nanoTime {@link System#nanoTime}
   */
  public Measures(Engine engine, InstantSource clock, LongSupplier nanoTime) {
    this.commits = new LatencyRecorder(nanoTime);
    this.longest = new LongestStalls(clock);
    ActivityTracker tracker = new ActivityTracker();
    this.queueFull = new StallRecorder(Cause.QUEUE_FULL, longest, tracker, nanoTime);
    this.slowWrites = new StallRecorder(Cause.SLOW_WRITE, longest, tracker, nanoTime);
    this.diskReserve = new StallRecorder(Cause.DISK_RESERVE, longest, tracker, nanoTime);
    this.engine = new MeasuredEngine(engine, tracker, slowWrites, nanoTime);
  }

  /** The engine, measured. */
  public Engine engine() {
    return engine;
  }

  /** Where those are noted who wait because too much is committed at once. */
  public StallRecorder queueFull() {
    return queueFull;
  }

  /**
   * Notes a transaction that is about to be answered.
   *
   * @param begunNanos when it was handed over
   * @param grows whether it takes disk space for good
   * @param refusal why it is refused, or {@code null}
   */
  public void completed(long begunNanos, long nowNanos, boolean grows, Throwable refusal) {
    commits.record(nowNanos - begunNanos, nowNanos);
    (refusal == null ? transactions : refusals).increment();
    if (refusal instanceof StoreException e && e.code() == Code.DISK_RESERVE) {
      reserveRefuses(true);
    } else if (reserveRefuses && grows && refusal == null) {
      reserveRefuses(false);
    }
  }

  private synchronized void reserveRefuses(boolean refuses) {
    if (refuses && !reserveRefuses) {
      diskReserve.begin();
    } else if (!refuses && reserveRefuses) {
      diskReserve.end();
    }
    reserveRefuses = refuses;
  }

  /** How many transactions were committed. */
  public long transactions() {
    return transactions.sum();
  }

  /** All figures, with those that others keep. */
  public StoreMetrics metrics(StoreStatus status, Volume in, Volume out, long branchesInDoubt) {
    if (status.usableDiskBytes() > status.reserveBytes()) {
      reserveRefuses(false); // also when nobody has tried again
    }
    StallTime slow = slowWrites.time();
    return new StoreMetrics(
        status,
        refusals.sum(),
        in,
        out,
        commits.latency(),
        engine.syncs(),
        engine.pages(),
        engine.openPages(),
        Map.of(
            Cause.QUEUE_FULL, queueFull.time(),
            Cause.DISK_RESERVE, diskReserve.time(),
            Cause.SLOW_WRITE, new StallTime(slow.count(), slow.millis(), engine.isWriteStalled())),
        longest.all(),
        engine.compactions(),
        branchesInDoubt,
        engine.service(Scrubber.class).map(Scrubber::status).orElse(ScrubStatus.NONE));
  }
}
