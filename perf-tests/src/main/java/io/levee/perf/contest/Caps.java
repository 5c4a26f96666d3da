package io.levee.perf.contest;

/**
 * How far a workload may go beyond its {@link Lengths}, which are then minimums. Each is null where
 * the length is fixed.
 *
 * @param rounds rounds continue up to this number, until the standard error of each ratio of rates
 *     is below {@value #ERROR_PERCENT} %
 * @param warmUpSeconds a warm-up continues up to this length, until the {@linkplain WarmUp JIT is
 *     quiet}
 */
public record Caps(Integer rounds, Double warmUpSeconds) {

  /** The standard error at which a ratio needs no more rounds. */
  public static final int ERROR_PERCENT = 5;

  static final Caps NONE = new Caps(null, null);

  public Caps {
    if ((rounds != null && rounds < 1) || (warmUpSeconds != null && !(warmUpSeconds >= 0))) {
      throw new IllegalArgumentException(
          "caps need at least one round, and no negative warm-up; found rounds=%s, warmUpSeconds=%s"
              .formatted(rounds, warmUpSeconds));
    }
  }

  /** These caps, with the missing ones taken from {@code defaults}. */
  Caps or(Caps defaults) {
    return new Caps(
        rounds != null ? rounds : defaults.rounds,
        warmUpSeconds != null ? warmUpSeconds : defaults.warmUpSeconds);
  }

  /** Lengths from the command line also replace the caps that there are. */
  Caps replacedBy(Lengths overrides) {
    return new Caps(
            rounds == null ? null : overrides.rounds(),
            warmUpSeconds == null ? null : overrides.warmUpSeconds())
        .or(this);
  }

  /** Returns complete lengths, shortened to these caps. */
  Lengths limit(Lengths lengths) {
    return new Lengths(
        rounds == null ? lengths.rounds() : Math.min(lengths.rounds(), rounds),
        lengths.seconds(),
        warmUpSeconds == null
            ? lengths.warmUpSeconds()
            : Math.min(lengths.warmUpSeconds(), warmUpSeconds));
  }
}
