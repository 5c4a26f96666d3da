package io.levee.faults.clients.oracle;

import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Lane;
import java.time.Duration;
import java.util.List;

/** The metrics and problems of a series on one store. */
public record Outcome(List<Sample> samples, List<Problem> problems) {
  /** The outcome of a control that did not run. */
  public static final Outcome NONE = new Outcome(List.of(), List.of());

  /**
   * The metrics of one lane in one trial.
   *
   * @param messages how many distinct messages arrived
   * @param repeats how many of them arrived again
   * @param resumedAfter zero if commits did not resume
   */
  public record Sample(
      Lane lane,
      Disruption event,
      int messages,
      int rollbacks,
      int repeats,
      Duration resumedAfter) {}

  /**
   * Returns every safety problem, and each other one that the control does not share. Thread timing
   * differs between runs, so it compares the numbers of bad trials in a cell, not the trials.
   */
  public List<Problem> worseThan(Outcome control) {
    return problems.stream()
        .filter(each -> each.kind().isSafety() || badTrials(each) > control.badTrials(each))
        .toList();
  }

  /** Counts the trials of a cell that have such a problem, or one that excuses it. */
  long badTrials(Problem like) {
    return problems.stream()
        .filter(each -> each.excuses(like))
        .map(Problem::trial)
        .distinct()
        .count();
  }
}
