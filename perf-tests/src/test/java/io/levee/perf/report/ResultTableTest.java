package io.levee.perf.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.perf.result.Spread;
import io.levee.perf.result.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class ResultTableTest {

  @Test
  void aRowHasEachPeersRateTheRatioAndBothBounds() {
    List<Verdict> verdicts =
        List.of(
            verdict("Flow", ">= 1.3", true, ">= 2.0", false),
            verdict("Flow", "", true, ">= 2.0", false),
            verdict("Stored", ">= 1.6", false, ">= 2.0", false),
            verdict("XA", ">= 1.0", true, ">= 1.25", true));

    String text = Runs.report(Runs.of("flow", "levee", "kahadb").explained("", verdicts));

    assertThat(text.replaceAll(" +", " "))
        .containsSubsequence(
            "| Workload | Levee | KahaDB | Against | Ratio (range) | Required | Goal | Result |",
            "| Flow | 3,000 | 2,000 | KahaDB | 1.50× (1.40–1.70) | at least 1.3 | at least 2.0 |"
                + " required met, goal missed |",
            "| | | | KahaDB | 1.50× (1.40–1.70) | | at least 2.0 | goal missed |",
            "| Stored | 3,000 |",
            "| ✗ not met |",
            "| XA | 3,000 |",
            "| ✓ met |",
            "2 of 3 required figures met. 1 of 4 goals met.")
        .doesNotContain("Goals and results");
  }

  private static Verdict verdict(
      String title, String required, boolean held, String goal, boolean goalMet) {
    Spread ratio = new Spread(1.4, 1.5, 1.7);
    Map<String, Double> medians = Map.of("levee", 3_000.0, "kahadb", 2_000.0);
    return new Verdict(
        "name", "about", ratio, "x", required, held, "", goal, goalMet, title, "kahadb", medians,
        null);
  }
}
