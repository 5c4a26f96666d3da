package io.levee.faults.clients.oracle;

import static io.levee.faults.clients.model.Disruption.DROP;
import static io.levee.faults.clients.model.Disruption.KILL;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.oracle.Problem.Kind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutcomeTest {
  private static final Lane LANE = new Lane(Stack.RA_10, true);

  @Test
  void safetyProblemsCountWhateverTheControlDoes() {
    Outcome both = outcome(found(1, Kind.LOST), found(1, Kind.DOUBLED), found(1, Kind.TORN));

    assertThat(both.worseThan(both)).hasSize(3);
  }

  @Test
  void stallCountsIfTheControlKeepsWorking() {
    Outcome control =
        outcome(found(1, Kind.DOUBLED), found(1, Kind.LATE), found(1, Kind.DEAD_LETTERED));

    assertThat(outcome(found(1, Kind.INCOMPLETE)).worseThan(control)).hasSize(1);
  }

  @Test
  void controlExcusesAsManyTrialsAsItFails() {
    Outcome control = outcome(found(3, Kind.DEAD_LETTERED), found(3, Kind.INCOMPLETE));
    Problem first = found(1, Kind.INCOMPLETE);

    assertThat(outcome(first).worseThan(control)).isEmpty();
    assertThat(outcome(first, found(2, Kind.INCOMPLETE)).worseThan(control)).hasSize(2);
  }

  @Test
  void controlExcusesNoOtherLaneEventOrRequest() {
    Problem refused = found(1, Kind.REFUSED);
    Outcome control =
        outcome(
            new Problem(1, DROP, "ra-10.fast", Kind.REFUSED, "ORDER", ""),
            new Problem(1, KILL, refused.client(), Kind.REFUSED, "ORDER", ""),
            new Problem(1, DROP, refused.client(), Kind.REFUSED, "SCRATCH", ""));

    assertThat(outcome(refused).worseThan(control)).containsExactly(refused);
  }

  @Test
  void tableShowsMeanRollbacksAndMarksWhatCounts() {
    Table table =
        new Table(
            new Outcome(List.of(sample(2), sample(3)), List.of(found(1, Kind.INCOMPLETE))),
            new Outcome(List.of(sample(10)), List.of(found(1, Kind.DOUBLED))));

    assertThat(table.lines())
        .containsSequence("levee           drop", "ra-10           -/2.5I!")
        .containsSequence("kahadb          drop", "ra-10           -/10X");
  }

  private static Outcome.Sample sample(int rollbacks) {
    return new Outcome.Sample(LANE, DROP, 1, rollbacks, 0, Duration.ZERO);
  }

  private static Problem found(int trial, Kind kind) {
    return new Problem(trial, DROP, LANE.toString(), kind, "ORDER", "");
  }

  private static Outcome outcome(Problem... problems) {
    return new Outcome(List.of(), List.of(problems));
  }
}
