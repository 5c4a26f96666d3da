package io.levee.faults.clients.oracle;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Round;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The metrics and findings of some rounds on one store. */
public record Outcome(List<Sample> samples, List<Finding> findings) {

  /** The outcome of no rounds. */
  public static final Outcome NONE = new Outcome(List.of(), List.of());

  /**
   * The metrics of one lane in one round.
   *
   * @param messages how many distinct messages arrived
   * @param repeats how many of them arrived again
   * @param resumedAfter zero if commits did not resume
   */
  public record Sample(
      Lane lane, Round round, int messages, int rollbacks, int repeats, Duration resumedAfter) {}

  /** Returns the outcome of these rounds and the other's. */
  public Outcome plus(Outcome other) {
    return new Outcome(
        Stream.concat(samples.stream(), other.samples.stream()).toList(),
        Stream.concat(findings.stream(), other.findings.stream()).toList());
  }
}
