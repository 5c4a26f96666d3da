package io.levee.perf;

import java.util.List;
import java.util.concurrent.Callable;

/**
 * A row of {@code levee perf features}.
 *
 * @param size the small input, usually in messages of {@link #BODY_BYTES}
 * @param peers Levee is compared with the fastest of them
 */
record Feature(String name, int size, Work levee, List<Side> peers) {

  static final int BODY_BYTES = 1024;

  /** The messages per transaction, where a row uses batches. */
  static final int BATCH = 100;

  /** Prepares an input of size {@code n}, and returns the seconds of its {@link #timed} part. */
  interface Work {
    double seconds(FeatureBench bench, int n) throws Exception;
  }

  interface Step {
    void run() throws Exception;
  }

  /** A peer's work. A {@code bound} is a part of the work, which no store can beat. */
  record Side(String name, boolean bound, Work work) {}

  Feature(String name, int size, Side peer, Work levee) {
    this(name, size, levee, List.of(peer));
  }

  /** Times {@code step}, and fails unless it returns {@code expected}. */
  static double timed(long expected, Callable<? extends Number> step) throws Exception {
    long begin = System.nanoTime();
    long count = step.call().longValue();
    double seconds = (System.nanoTime() - begin) / 1e9;
    check(expected, count);
    return seconds;
  }

  /** Times {@code step}, and fails unless {@code count} then returns {@code expected}. */
  static double timed(long expected, Step step, Callable<? extends Number> count) throws Exception {
    long begin = System.nanoTime();
    step.run();
    double seconds = (System.nanoTime() - begin) / 1e9;
    check(expected, count.call().longValue());
    return seconds;
  }

  private static void check(long expected, long count) {
    if (count != expected) {
      throw new IllegalStateException("counted %d instead of %d".formatted(count, expected));
    }
  }
}
