package io.levee.perf;

import static io.levee.perf.HeadlineResults.turns;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.perf.contest.Workload;
import io.levee.perf.report.HeadlineTables;
import io.levee.perf.report.Page;
import io.levee.perf.result.Run;
import io.levee.perf.result.Turn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class HeadlineTablesTest {

  @Test
  void showsBothPhasesWithErrorsAndMarks() throws IOException {
    Map<String, List<Turn>> measured =
        Map.of(
            "cold-one levee", turns(true, 700),
            "cold-one kahadb", turns(true, 1000),
            "one levee", turns(true, 1000, 1100, 1210),
            "one kahadb", turns(true, 500, 500, 500),
            "one kahadb-serial", turns(true, 1000, 1000, 1000),
            "one bare-journal", turns(false, 2000, 2200),
            "drain levee", turns(false, 30_000),
            "drain kahadb", turns(true, 20_000));
    Run run =
        HeadlineResults.run(
            "headline-stock",
            "overlap-2ms",
            "abc",
            (trial, peer) -> measured.getOrDefault(trial + " " + peer, List.of()));

    assertThat(HeadlineTables.of(List.of(run)))
        .isEqualTo(
            """
            | 2 ms per sync | Levee, first minute | Levee, steady | Against KahaDB, first minute \
            | Against KahaDB, steady | Against the bare journal, steady |
            |---|--:|--:|--:|--:|--:|
            | `one` | 700 | 1,100 | **0.70** | 1.10 ±6.9 % | 0.50† ±0.0 % |
            | `drain` | | 30,000† | | 1.50† | |
            """);
    assertThat(Page.of(List.of(run), ""))
        .contains("1.10× (1.00–1.21) ±6.9 %")
        .contains(
            "before the JIT was quiet: Bare journal in <code>one</code>, Levee in <code>drain</code>.");
  }

  @Test
  void aRunWithoutLeveeShowsThePeersRates() throws IOException {
    Run run =
        HeadlineResults.run(
            "headline-stock",
            "none",
            "abc",
            (trial, peer) -> (trial + peer).equals("xakahadb") ? turns(true, 900) : List.of());

    assertThat(HeadlineTables.of(List.of(run)))
        .isEqualTo("| Local disk | KahaDB, steady |\n|---|--:|\n| `xa` | 900 |\n");
  }

  @Test
  void aFailedBacklogIsMarked() throws IOException {
    Run run =
        HeadlineResults.deepBacklog(
            Map.of("completed", 1.0, "filled_per_second", 2000.0, "blocked_sends", 0.0),
            Map.of("completed", 0.0, "filled_per_second", 1000.0, "blocked_sends", 4.0));

    assertThat(HeadlineTables.of(List.of(run)))
        .isEqualTo(
            """
            | 1,000 queues | Fill | Blocked sends |
            |---|--:|--:|
            | Levee, 1,000,000 messages | 2,000 | 0 |
            | Levee, 10,000,000 messages (**failed**) | 1,000 | 4 |
            | Levee, ratio | 0.50 | |
            """);
    assertThat(Page.of(List.of(run), "")).contains("A deep backlog");
  }

  @Test
  void aResultOfRelease1IsReadAndNotCalledWarm() throws IOException {
    Run old = Run.read(Path.of("src/test/resources/headline-stock-1.0.0.json"));

    assertThat(old.verdicts()).isNotEmpty().allMatch(each -> each.errorPercent() == null);
    assertThat(HeadlineTables.of(List.of(Workload.named("headline-stock").explain(old))))
        .containsPattern("\\| `one` \\| [\\d,.]+† \\| \\**[\\d.]+\\**† \\|");
  }

  @Test
  void otherResultsAreRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> HeadlineTables.of(List.of()))
        .withMessageContaining("levee perf run headline");
  }
}
