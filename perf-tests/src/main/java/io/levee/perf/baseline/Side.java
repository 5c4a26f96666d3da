package io.levee.perf.baseline;

import java.util.List;

/** One of the two builds under comparison. */
enum Side {
  BASELINE,
  CURRENT;

  /** Alternates which build runs first, so that drift in the machine's speed affects both. */
  static List<Side> order(int round) {
    return round % 2 == 0 ? List.of(BASELINE, CURRENT) : List.of(CURRENT, BASELINE);
  }
}
