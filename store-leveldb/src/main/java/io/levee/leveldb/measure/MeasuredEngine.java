package io.levee.leveldb.measure;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.engine.WritePipeline;
import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.store.Latency;
import io.levee.store.Stall.Activity;
import io.levee.store.StoreMetrics.Compactions;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Hands every call on to an engine, and measures those that can take long. */
final class MeasuredEngine extends ForwardingEngine {

  static final long SLOW_WRITE_NANOS = 100_000_000;

  private final Engine engine;
  private final ActivityTracker tracker;
  private final StallRecorder slowWrites;
  private final LongSupplier nanoTime;
  private final LatencyRecorder syncs;
  private final LatencyRecorder pages;
  private final AtomicInteger openPages = new AtomicInteger();
  private final LongAdder compactions = new LongAdder();
  private final LongAdder compactionNanos = new LongAdder();
  private final LongAdder compactedBytes = new LongAdder();
  private final AtomicInteger openWrites = new AtomicInteger();
  private volatile long progressNanos;
  private OptionalLong stalledUntil = OptionalLong.empty();

  MeasuredEngine(
      Engine engine, ActivityTracker tracker, StallRecorder slowWrites, LongSupplier nanoTime) {
    super(engine);
    this.engine = engine;
    this.tracker = tracker;
    this.slowWrites = slowWrites;
    this.nanoTime = nanoTime;
    this.syncs = new LatencyRecorder(nanoTime);
    this.pages = new LatencyRecorder(nanoTime);
  }

  Latency syncs() {
    return syncs.latency();
  }

  Latency pages() {
    return pages.latency();
  }

  int openPages() {
    return openPages.get();
  }

  /** Whether writes are in progress, and none has ended for as long as a slow write takes. */
  boolean isWriteStalled() {
    return openWrites.get() > 0 && nanoTime.getAsLong() - progressNanos >= SLOW_WRITE_NANOS;
  }

  private void writeBegins(long now) {
    if (openWrites.get() == 0) {
      progressNanos = now;
    }
    openWrites.getAndIncrement();
  }

  Compactions compactions() {
    return new Compactions(
        tracker.isCompacting(),
        compactions.sum(),
        TimeUnit.NANOSECONDS.toMillis(compactionNanos.sum()),
        compactedBytes.sum());
  }

  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    return measureScan(() -> super.scan(range, visitor));
  }

  private boolean measureScan(BooleanSupplier scan) {
    openPages.getAndIncrement();
    long begin = nanoTime.getAsLong();
    try {
      return scan.getAsBoolean();
    } finally {
      long now = nanoTime.getAsLong();
      openPages.getAndDecrement();
      pages.record(now - begin, now);
    }
  }

  @Override
  public void write(Batch batch, Durability durability) {
    boolean sync = durability == Durability.SYNC;
    Activity activity = sync ? Activity.SYNCING : Activity.WRITING;
    long begin = nanoTime.getAsLong();
    writeBegins(begin);
    tracker.committing(activity);
    try {
      engine.write(batch, durability);
    } finally {
      writeEnded(begin, sync);
      tracker.committing(Activity.PLANNING);
    }
  }

  private void writeEnded(long begin, boolean sync) {
    long now = nanoTime.getAsLong();
    progressNanos = now;
    openWrites.getAndDecrement();
    if (sync) {
      syncs.record(now - begin, now);
    }
    if (now - begin >= SLOW_WRITE_NANOS) {
      slowWriteEnded(begin, now);
    }
  }

  /** Overlapping writes that wait through the same stall count it once. */
  private synchronized void slowWriteEnded(long begin, long now) {
    long nanos = Math.min(now - begin, now - stalledUntil.orElse(begin));
    if (nanos >= SLOW_WRITE_NANOS) {
      slowWrites.add(tracker.now(), nanos);
      stalledUntil = OptionalLong.of(now);
    }
  }

  @Override
  public Optional<WritePipeline> pipeline() {
    return engine.pipeline().map(MeasuredPipeline::new);
  }

  @Override
  public void compact(KeyRange range) {
    compactedBytes.add(approximateSizeBytes(range));
    tracker.compactionBegins();
    long begin = nanoTime.getAsLong();
    try {
      super.compact(range);
    } finally {
      tracker.compactionEnded();
      compactionNanos.add(nanoTime.getAsLong() - begin);
      compactions.increment();
    }
  }

  private final class MeasuredPipeline implements WritePipeline {
    private final WritePipeline pipeline;

    MeasuredPipeline(WritePipeline pipeline) {
      this.pipeline = pipeline;
    }

    @Override
    public PendingWrite begin(Batch batch, Durability durability) {
      long begin = nanoTime.getAsLong();
      writeBegins(begin);
      tracker.committing(Activity.WRITING);
      try {
        PendingWrite pending = pipeline.begin(batch, durability);
        return () -> confirm(pending, begin, durability == Durability.SYNC);
      } finally {
        openWrites.getAndDecrement(); // a failed store does not confirm every write
        tracker.committing(Activity.PLANNING);
      }
    }

    private void confirm(PendingWrite pending, long begin, boolean sync) {
      writeBegins(begin);
      tracker.overlappingSyncBegins();
      try {
        pending.confirm();
      } finally {
        writeEnded(begin, sync);
        tracker.overlappingSyncEnded();
      }
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return pipeline.get(key);
    }

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      return measureScan(() -> pipeline.scan(range, visitor));
    }
  }
}
