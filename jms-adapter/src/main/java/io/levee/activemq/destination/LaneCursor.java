package io.levee.activemq.destination;

import java.util.Arrays;

/**
 * The last sequence that was paged in, for each lane. Guarded by its own monitor, which callers
 * hold while they deliver a page, so that a reset waits for the page to end.
 */
final class LaneCursor {

  private final long[] sequences;

  LaneCursor(int lanes) {
    sequences = new long[lanes];
  }

  long after(int lane) {
    return sequences[lane];
  }

  void advance(int lane, long sequence) {
    sequences[lane] = sequence;
  }

  /** Moves every lane to {@code sequence}, forwards or backwards. */
  synchronized void set(long sequence) {
    Arrays.fill(sequences, sequence);
  }

  void reset() {
    set(0);
  }
}
