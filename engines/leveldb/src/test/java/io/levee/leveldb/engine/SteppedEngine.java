package io.levee.leveldb.engine;

import io.levee.engine.ForwardingEngine;
import io.levee.engine.WritePipeline;
import io.levee.leveldb.engine.index.Index;
import io.levee.store.Scrubber;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * An engine without a checkpointer or scrubber thread. The test runs their steps and moves their
 * clock. A writer still begins a checkpoint itself when the overlay is twice full.
 */
public final class SteppedEngine extends ForwardingEngine {

  private static final Duration TICK = Duration.ofMillis(500);

  private final ManualScheduler scheduler;
  private final OpenedEngine opened;
  private final Maintenance maintenance;
  private final BackgroundScrubber scrubber;

  private SteppedEngine(OpenedEngine opened, ManualScheduler scheduler) {
    super(opened.engine());
    this.scheduler = scheduler;
    this.opened = opened;
    this.maintenance = opened.engine().service(Maintenance.class).orElseThrow();
    this.scrubber = (BackgroundScrubber) opened.engine().service(Scrubber.class).orElseThrow();
  }

  public static SteppedEngine open(Path directory) {
    return open(directory, TestStore.options());
  }

  public static SteppedEngine open(Path directory, EngineOptions options) {
    return open(directory, options, UnaryOperator.identity());
  }

  public static SteppedEngine open(
      Path directory, EngineOptions options, UnaryOperator<Index> decorator) {
    ManualScheduler scheduler = new ManualScheduler();
    Opening opening = new Opening(directory, options, decorator, Duration.ofSeconds(60), scheduler);
    return new SteppedEngine(opening.readWrite(true, view -> {}), scheduler);
  }

  OpenReport report() {
    return opened.report();
  }

  @Override
  public Optional<WritePipeline> pipeline() {
    return opened.engine().pipeline();
  }

  /** Checkpoints, collects and frees segments until nothing more is due. */
  public void maintain() {
    boolean more = true;
    while (more) {
      more = maintenance.tryStep();
    }
  }

  /** Moves the clock, with {@link #maintain} as often as the thread would run it. */
  public void advance(Duration time) {
    maintain();
    for (long left = time.toNanos(); left > 0; left -= TICK.toNanos()) {
      scheduler.nanos.addAndGet(Math.min(left, TICK.toNanos()));
      maintain();
    }
  }

  /** Runs a pass if one is due or requested, with {@link #maintain} whenever it waits. */
  void scrubIfDue() {
    scrubIfDue(this::maintain);
  }

  /** Runs a pass if one is due or requested. Each wait moves the clock and runs {@code onWait}. */
  void scrubIfDue(Runnable onWait) {
    scheduler.onWait = onWait;
    scrubber.runPassIfDue();
    scrubber.archive.runPassIfDue();
  }

  private static final class ManualScheduler implements Scheduler {
    /** Far from the system's value, so that code which mixes the two clocks fails. */
    private final AtomicLong nanos = new AtomicLong(Long.MIN_VALUE / 2);

    private Runnable onWait = () -> {};

    @Override
    public long nanoTime() {
      return nanos.get();
    }

    @Override
    public void start(Thread thread) {}

    @Override
    public void park(long duration) {
      if (duration > 0) {
        nanos.addAndGet(duration);
        onWait.run();
      }
    }
  }
}
