package io.levee.perf.contest;

/**
 * Lengths that replace those of a workload, from a trial or from the command line. Each is null
 * where the workload's own applies.
 *
 * @param rounds the rounds per peer
 * @param seconds the length of a round
 * @param warmUpSeconds the length of the warm-up
 */
public record Lengths(Integer rounds, Double seconds, Double warmUpSeconds) {

  static final Lengths NONE = new Lengths(null, null, null);

  public Lengths {
    if ((rounds != null && rounds < 1)
        || (seconds != null && seconds <= 0)
        || (warmUpSeconds != null && warmUpSeconds < 0)) {
      throw new IllegalArgumentException(
          ("a workload needs at least one round longer than 0 s, and no negative warm-up; found"
                  + " rounds=%s, seconds=%s, warmUpSeconds=%s")
              .formatted(rounds, seconds, warmUpSeconds));
    }
  }

  /** These lengths, with the missing ones taken from {@code defaults}. */
  public Lengths or(Lengths defaults) {
    return new Lengths(
        rounds != null ? rounds : defaults.rounds,
        seconds != null ? seconds : defaults.seconds,
        warmUpSeconds != null ? warmUpSeconds : defaults.warmUpSeconds);
  }

  /** These lengths, without those that {@code overrides} sets. */
  Lengths without(Lengths overrides) {
    return new Lengths(
        overrides.rounds == null ? rounds : null,
        overrides.seconds == null ? seconds : null,
        overrides.warmUpSeconds == null ? warmUpSeconds : null);
  }
}
