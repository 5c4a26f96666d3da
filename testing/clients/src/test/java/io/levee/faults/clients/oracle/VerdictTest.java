package io.levee.faults.clients.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Round;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.model.Store;
import io.levee.faults.clients.oracle.Finding.Kind;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VerdictTest {

  private static final Lane LANE = new Lane(Stack.RA_10, true);

  @Test
  void safetyFindingsCountWhateverTheControlDoes() {
    Outcome both = outcome(found(1, Kind.LOST), found(1, Kind.DOUBLED), found(1, Kind.TORN));

    assertThat(Verdict.against(both, both)).hasSize(3);
  }

  @Test
  void stallCountsIfTheControlKeepsWorking() {
    Outcome control =
        outcome(found(1, Kind.DOUBLED), found(1, Kind.LATE), found(1, Kind.DEAD_LETTERED));

    assertThat(Verdict.against(outcome(found(1, Kind.INCOMPLETE)), control)).hasSize(1);
  }

  @Test
  void controlExcusesAsManyRoundsAsItFails() {
    Outcome control = outcome(found(3, Kind.DEAD_LETTERED), found(3, Kind.INCOMPLETE));
    Finding first = found(1, Kind.INCOMPLETE);

    assertThat(Verdict.against(outcome(first), control)).isEmpty();
    assertThat(Verdict.against(outcome(first, found(2, Kind.INCOMPLETE)), control)).hasSize(2);
  }

  @Test
  void controlExcusesNoOtherLaneEventOrRequest() {
    Finding refused = found(1, Kind.REFUSED);
    Round other = new Round(1, Disruption.KILL, 1);
    Outcome control =
        outcome(
            new Finding(refused.round(), "ra-10.fast", Kind.REFUSED, "ORDER", ""),
            new Finding(other, refused.client(), Kind.REFUSED, "ORDER", ""),
            new Finding(refused.round(), refused.client(), Kind.REFUSED, "SCRATCH", ""));

    assertThat(Verdict.against(outcome(refused), control)).containsExactly(refused);
  }

  @Test
  void tableShowsMeanRollbacksAndMarksWhatCounts() {
    Finding stall = found(1, Kind.INCOMPLETE);
    Map<Store, Outcome> outcomes = new EnumMap<>(Store.class);
    outcomes.put(Store.LEVEE, new Outcome(List.of(sample(1, 2), sample(2, 3)), List.of(stall)));
    outcomes.put(
        Store.KAHADB, new Outcome(List.of(sample(1, 10)), List.of(found(1, Kind.DOUBLED))));

    Table table =
        new Table(List.of(Stack.RA_10), List.of(Disruption.DROP), outcomes, List.of(stall));

    assertThat(table.lines())
        .startsWith("       levee    kahadb", "       drop     drop", "ra-10  -/2.5I!  -/10X");
  }

  private static Outcome.Sample sample(int round, int rollbacks) {
    Round drop = new Round(round, Disruption.DROP, round);
    return new Outcome.Sample(LANE, drop, 1, rollbacks, 0, Duration.ZERO);
  }

  private static Finding found(int round, Kind kind) {
    return new Finding(
        new Round(round, Disruption.DROP, round), LANE.toString(), kind, "ORDER", "");
  }

  private static Outcome outcome(Finding... findings) {
    return new Outcome(List.of(), List.of(findings));
  }
}
