package io.levee.perf.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.perf.result.Environment;
import io.levee.perf.result.Run;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class ComparisonTest {

  @Test
  void onlyThoseWhoAreInBothRunsAreCompared() {
    Comparison comparison =
        new Comparison(Runs.of("store", "levee", "kahadb"), Runs.of("store", "memory", "levee"));

    assertThat(comparison.table("per_second").lines().skip(2))
        .hasSize(2)
        .allSatisfy(line -> assertThat(line).contains("levee").endsWith(" 2.00 |"));
  }

  @Test
  void goalsAndTheConditionsThatDifferStandSideBySide() {
    Run before = Runs.of("store", "levee", "kahadb");
    Environment other = new Environment(Map.of("cores", "2", "levee", "abc1234"));
    Run after = new Run("own", "", "", "", other, before.results(), before.verdicts());
    Comparison comparison = new Comparison(before, after);

    assertThat(comparison.goals().orElseThrow()).contains("0.50 (0.45–0.60) | 0.50 (0.45–0.60)");
    assertThat(comparison.conditions().orElseThrow()).contains("abc1234").doesNotContain("cores");
    assertThat(new Comparison(before, before).conditions()).isEmpty();
  }

  @Test
  void runsWithoutAnythingInCommonAreRefusedWithWhatTheyHave() {
    assertThatThrownBy(() ->
            new Comparison(
                Runs.of("store", "levee", "kahadb"), Runs.of("broker", "levee", "kahadb")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("store threads=1 bytes=1024 of levee, kahadb", "broker threads=1");
  }

  @Test
  void anUnknownFigureIsRefusedWithThoseThereAre() {
    Comparison comparison =
        new Comparison(Runs.of("store", "levee", "kahadb"), Runs.of("store", "levee", "kahadb"));

    assertThatThrownBy(() -> comparison.table("speed"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("'speed'", "per_second");
  }
}
