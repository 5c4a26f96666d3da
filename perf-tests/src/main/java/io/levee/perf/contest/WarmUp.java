package io.levee.perf.contest;

import io.levee.perf.result.Turn;
import java.util.Locale;
import java.util.Map;

/**
 * A warm-up by the rule for all peers: the load runs until the JIT compiler threads of each JVM
 * have used less than {@value #QUIET_PERCENT} % of a core for {@value #WINDOW_SECONDS} s.
 *
 * @param seconds how long it took
 * @param quiet false if it ended at its cap
 */
record WarmUp(double seconds, boolean quiet) {

  static final int QUIET_PERCENT = 5;
  static final int WINDOW_SECONDS = 2;

  /** How long some load took, and the compilers' CPU time in the JVM that used the most. */
  record Window(double seconds, double compilerSeconds) {}

  interface Load {
    Window run(double seconds) throws Exception;
  }

  static WarmUp untilQuiet(Load load, double leastSeconds, double capSeconds) throws Exception {
    double windowSeconds = Math.min(WINDOW_SECONDS, leastSeconds);
    double seconds =
        leastSeconds > windowSeconds ? load.run(leastSeconds - windowSeconds).seconds() : 0;
    boolean quiet;
    do {
      Window window = load.run(windowSeconds);
      seconds += window.seconds();
      quiet = 100 * window.compilerSeconds() < QUIET_PERCENT * window.seconds();
    } while (!quiet && seconds < capSeconds);
    return new WarmUp(seconds, quiet);
  }

  /** Returns the metrics for the rounds that follow it. */
  Map<String, Double> metrics() {
    return Map.of(Turn.WARMED_UP, quiet ? 1.0 : 0.0, "warm_up_seconds", seconds);
  }

  String describe() {
    return String.format(
        Locale.ROOT, "the JIT is %s after %.0f s", quiet ? "quiet" : "STILL BUSY", seconds);
  }
}
