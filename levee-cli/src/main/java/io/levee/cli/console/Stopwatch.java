package io.levee.cli.console;

import java.util.Locale;

/** Measures the time since its creation. */
public final class Stopwatch {

  private static final double NANOS_PER_SECOND = 1e9;

  private final long startedNanos = System.nanoTime();

  public double seconds() {
    return (System.nanoTime() - startedNanos) / NANOS_PER_SECOND;
  }

  /** Formats {@code count}, the elapsed time and the rate per second. */
  public String rate(long count) {
    double seconds = seconds();
    return String.format(
        Locale.ROOT, "%,d in %.1f s, %,.0f/s", count, seconds, count / Math.max(seconds, 1e-3));
  }
}
