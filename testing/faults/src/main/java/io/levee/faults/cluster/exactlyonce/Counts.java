package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.journal.Attempt;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * The faults of a run, and its transactions by what the application was told. Each transaction that
 * received an order is in one of the five counts from {@code timeouts} to {@code noOutcome}.
 *
 * @param timeouts transactions whose work outlasted their timeout
 * @param unknown commits that failed without saying whether they took effect
 * @param noOutcome transactions that are running, or whose process was killed
 * @param emptyRollbacks transactions that failed without having received an order
 */
record Counts(
    int kills,
    int managerKills,
    long timeouts,
    long committed,
    long rolledBack,
    long unknown,
    long noOutcome,
    long emptyRollbacks) {

  static Counts of(int kills, int managerKills, List<Attempt> attempts, long emptyRollbacks) {
    return new Counts(
        kills,
        managerKills,
        count(attempts, each -> each.timedOut() && each.outcome().isPresent()),
        count(attempts, each -> !each.timedOut() && each.endedAs(Event.COMMITTED)),
        count(attempts, each -> !each.timedOut() && each.endedAs(Event.ROLLED_BACK)),
        count(attempts, each -> !each.timedOut() && each.endedAs(Event.UNKNOWN)),
        count(attempts, each -> each.outcome().isEmpty()),
        emptyRollbacks);
  }

  private static long count(List<Attempt> attempts, Predicate<Attempt> condition) {
    return attempts.stream().filter(condition).count();
  }

  /** Returns the means per broker kill. They leave out the timeouts. */
  String perKill() {
    if (kills == 0) {
      return "no broker was killed";
    }
    return String.format(
        Locale.ROOT,
        "per broker kill: committed=%.1f rolled-back=%.2f empty-rolled-back=%.2f",
        (double) committed / kills,
        (double) rolledBack / kills,
        (double) emptyRollbacks / kills);
  }

  @Override
  public String toString() {
    return "kills=%d manager-kills=%d timeouts=%d committed=%d rolled-back=%d"
            .formatted(kills, managerKills, timeouts, committed, rolledBack)
        + " unknown=%d no-outcome=%d empty-rolled-back=%d"
            .formatted(unknown, noOutcome, emptyRollbacks);
  }
}
