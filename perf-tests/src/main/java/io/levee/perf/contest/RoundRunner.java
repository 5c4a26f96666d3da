package io.levee.perf.contest;

import io.levee.perf.process.CompilerCpu;
import io.levee.perf.result.Turn;
import io.levee.perf.work.Done;
import io.levee.perf.work.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the rounds of one peer in this JVM, and measures what they cost the peer's JVM. */
final class RoundRunner {

  /** A shorter round is only a functional check, and does not wait for background work. */
  private static final double LEAST_MEASURED_SECONDS = 0.5;

  private final Work work;
  private final Path directory;
  private final MeasuredJvm jvm;

  RoundRunner(Work work, Path directory, MeasuredJvm jvm) {
    this.work = work;
    this.directory = directory;
    this.jvm = jvm;
  }

  /**
   * Warms up the peer's JVM, and this one if it is another.
   *
   * @param capSeconds if not null, the warm-up goes on up to this length until the JIT is quiet
   * @return empty without a cap
   */
  Optional<WarmUp> warmUp(double seconds, Double capSeconds) throws Exception {
    return warmUp(seconds, capSeconds, List.of(jvm.handle(), ProcessHandle.current()));
  }

  /** As {@link #warmUp(double, Double)}, but waits only for the JIT of {@code watched}. */
  Optional<WarmUp> warmUp(double seconds, Double capSeconds, List<ProcessHandle> watched)
      throws Exception {
    Optional<WarmUp> warmUp = Optional.empty();
    if (capSeconds == null) {
      repeat(seconds);
    } else {
      warmUp = Optional.of(WarmUp.untilQuiet(each -> watch(each, watched), seconds, capSeconds));
    }
    jvm.memory(); // collects garbage if a measured round does
    if (settles(seconds)) {
      awaitQuiet();
    }
    return warmUp;
  }

  private WarmUp.Window watch(double seconds, List<ProcessHandle> watched) throws Exception {
    Map<ProcessHandle, CompilerCpu> before = new HashMap<>();
    for (ProcessHandle each : watched) {
      before.put(each, CompilerCpu.of(each));
    }
    long begin = System.nanoTime();
    repeat(seconds);
    double took = (System.nanoTime() - begin) / 1e9;
    double most = 0;
    for (ProcessHandle each : watched) {
      most = Math.max(most, CompilerCpu.of(each).secondsSince(before.get(each)));
    }
    return new WarmUp.Window(took, most);
  }

  /** Work with an end of its own is repeated, so that a faster peer does not warm up less. */
  private void repeat(double seconds) throws Exception {
    work.ready();
    long end = System.nanoTime() + (long) (seconds * 1e9);
    work.turn(seconds);
    for (double left = secondsUntil(end);
        left >= LEAST_MEASURED_SECONDS;
        left = secondsUntil(end)) {
      work.ready();
      work.turn(left);
    }
  }

  Turn round(double seconds) throws Exception {
    return round(seconds, settles(seconds));
  }

  /** Does not wait for background work, which includes the JIT's. */
  Turn coldRound(double seconds) throws Exception {
    return round(seconds, false);
  }

  private Turn round(double seconds, boolean settles) throws Exception {
    if (work.ready() && settles) {
      awaitQuiet();
    }
    work.leadIn();
    Usage before = Usage.now(jvm.handle(), directory);
    JitTime jit = jvm.jitTime();
    Done done = work.turn(seconds).with(JitTime.PERCENT, jvm.jitTime().percentSince(jit));
    double settlingSeconds = settles ? awaitQuiet() : 0;
    Usage used = Usage.now(jvm.handle(), directory).since(before);
    done = done.with(jvm.memory());
    if (!settles) {
      done = done.without(Usage.OF_SETTLING);
    }
    if (!work.isCountedWhole()) {
      done = done.without(Usage.OF_WHOLE_TURN);
    }
    return used.toTurn(done, settlingSeconds);
  }

  private double awaitQuiet() throws IOException, InterruptedException {
    return Usage.awaitQuiet(jvm.handle(), jvm.lookMillis());
  }

  private static boolean settles(double seconds) {
    return seconds >= LEAST_MEASURED_SECONDS;
  }

  private static double secondsUntil(long nanos) {
    return (nanos - System.nanoTime()) / 1e9;
  }
}
