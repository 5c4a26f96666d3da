package io.levee.perf.baseline;

import io.levee.perf.result.Spread;
import java.util.Optional;

/**
 * A required figure or a goal.
 *
 * @param kind what is compared with the bound, and how
 * @param bound the inclusive bound
 */
record Limit(Kind kind, double bound) {

  enum Kind {
    MIN_RATIO,
    MAX_RATIO,
    MAX_VALUE,
    COMPLETES
  }

  static Optional<Limit> minRatio(double bound) {
    return Optional.of(new Limit(Kind.MIN_RATIO, bound));
  }

  static Optional<Limit> maxRatio(double bound) {
    return Optional.of(new Limit(Kind.MAX_RATIO, bound));
  }

  static Optional<Limit> maxValue(double bound) {
    return Optional.of(new Limit(Kind.MAX_VALUE, bound));
  }

  static Optional<Limit> completes() {
    return Optional.of(new Limit(Kind.COMPLETES, 0));
  }

  /** Judges the medians. A missing measurement never meets a limit. */
  boolean isMet(Optional<Spread> value, Optional<Spread> ratio) {
    return switch (kind) {
      case MIN_RATIO -> ratio.isPresent() && ratio.get().median() >= bound;
      case MAX_RATIO -> ratio.isPresent() && ratio.get().median() <= bound;
      case MAX_VALUE -> value.isPresent() && value.get().median() <= bound;
      case COMPLETES -> value.isPresent();
    };
  }

  String describe(Metric metric) {
    return switch (kind) {
      case MIN_RATIO -> ">= " + bound + "x";
      case MAX_RATIO -> "<= " + bound + "x";
      case MAX_VALUE -> "<= " + metric.format(bound);
      case COMPLETES -> "completes";
    };
  }
}
