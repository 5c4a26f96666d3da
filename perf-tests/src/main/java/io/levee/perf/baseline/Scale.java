package io.levee.perf.baseline;

import java.time.Duration;

/** Multiplies message counts and durations, so that a short run takes the same code paths. */
record Scale(double factor) {

  Scale {
    if (!(factor > 0) || Double.isInfinite(factor)) {
      throw new IllegalArgumentException("The scale must be a positive number, not " + factor);
    }
  }

  /** At least 1,000, so that each queue and each set of survivors has a message. */
  long messages(long full) {
    return Math.max(1_000, Math.round(full * factor));
  }

  Duration seconds(int full) {
    return Duration.ofNanos(Math.round(full * 1e9 * factor));
  }
}
