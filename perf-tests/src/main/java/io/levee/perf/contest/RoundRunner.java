package io.levee.perf.contest;

import io.levee.perf.result.Turn;
import io.levee.perf.work.Done;
import io.levee.perf.work.Work;
import java.io.IOException;
import java.nio.file.Path;

/** Runs the rounds of one peer in this JVM, and measures what they cost the peer's JVM. */
final class RoundRunner {

  /** A shorter round is only a functional check, and does not wait for background work. */
  private static final double LEAST_MEASURED_SECONDS = 0.5;

  private final Work work;
  private final Path directory;
  private final MeasuredJvm jvm;
  private final boolean externalStore;

  /** With {@code externalStore}, a database server does the storing, so costs are not reported. */
  RoundRunner(Work work, Path directory, MeasuredJvm jvm, boolean externalStore) {
    this.work = work;
    this.directory = directory;
    this.jvm = jvm;
    this.externalStore = externalStore;
  }

  /** Work with an end of its own is repeated, so that a faster peer does not warm up less. */
  void warmUp(double seconds) throws Exception {
    work.ready();
    long end = System.nanoTime() + (long) (seconds * 1e9);
    work.turn(seconds);
    for (double left = secondsUntil(end);
        left >= LEAST_MEASURED_SECONDS;
        left = secondsUntil(end)) {
      work.ready();
      work.turn(left);
    }
    jvm.memory(); // collects garbage if a measured round does
    if (settles(seconds)) {
      awaitQuiet();
    }
  }

  Turn round(double seconds) throws Exception {
    boolean settles = settles(seconds);
    if (work.ready() && settles) {
      awaitQuiet();
    }
    Usage before = Usage.now(jvm.handle(), directory);
    JitTime jit = jvm.jitTime();
    Done done = work.turn(seconds).with(JitTime.PERCENT, jvm.jitTime().percentSince(jit));
    double settlingSeconds = settles ? awaitQuiet() : 0;
    Usage used = Usage.now(jvm.handle(), directory).since(before);
    done = done.with(jvm.memory());
    if (!settles) {
      done = done.without(Usage.OF_SETTLING);
    }
    if (!work.isCountedWhole() || externalStore) {
      done = done.without(Usage.OF_WHOLE_TURN);
    }
    return used.tell(externalStore ? done.without(Usage.OF_THIS_PROCESS) : done, settlingSeconds);
  }

  private double awaitQuiet() throws IOException, InterruptedException {
    return Usage.awaitQuiet(jvm.handle());
  }

  private boolean settles(double seconds) {
    return seconds >= LEAST_MEASURED_SECONDS && work.rests();
  }

  private static double secondsUntil(long nanos) {
    return (nanos - System.nanoTime()) / 1e9;
  }
}
