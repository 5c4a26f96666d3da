package io.levee.perf.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.perf.result.Run;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class ContentsTest {

  private final Run run = Runs.of("store", "levee", "kahadb");
  private final String text = Runs.report(run);

  @Test
  void thePageSaysWhatWroteIt() throws IOException {
    assertThat(Page.of(List.of(run), "levee perf report own.json"))
        .contains("Written by <code>levee perf report own.json</code>");
  }

  @Test
  void goalsAreToldInPlainWordsWithWhatCameOfThem() {
    assertThat(text)
        .contains("1 of 2 required figures met.")
        .contains("Throughput (ops/s), Levee against KahaDB; store, 16 threads, 1 KiB messages")
        .containsPattern("0\\.50× \\(0\\.45–0\\.60\\) *\\| *at least 0\\.4 *\\| *\\| *✓ met")
        .containsPattern("at least 0\\.6 *\\| *\\| *✗ not met");
  }

  @Test
  void aRunSaysUnderWhichConditionsItWasMade() {
    assertThat(text).contains("measured on 2026-01-02 in 3 rounds. Nothing is forced.");
  }

  @Test
  void onlyAGoalThatDoesNotHoldIsExplained() {
    assertThat(text)
        .containsOnlyOnce("Not met: ")
        .containsOnlyOnce("1 KiB messages. The disk is slow.");
  }

  @Test
  void aGoalMayCompareTwoSettings() {
    String about = "work waiting=1000000 bytes=128: open_ms of levee-store to {waiting=1000}";

    assertThat(Words.verdict(about, Contestant.all(List.of("levee-store"))))
        .isEqualTo(
            "Time to open the store (ms), Levee without adapter; work, a backlog of 1,000,000,"
                + " 128 B messages, against a backlog of 1,000");
  }

  @Test
  void aFigureHasItsMedianAndItsSpread() {
    assertThat(text)
        .contains("With 1 KiB messages.", "All metrics with 16 threads")
        .containsPattern("Throughput \\(ops/s\\) *\\| *1,600 \\(1,440–1,920\\) *\\| *3,200 ")
        .contains("start 10.0, end 20.0, peak 30.0");
  }

  @Test
  void theLongestStallIsTheFirst() {
    assertThat(text)
        .containsSubsequence("Stalls", "3,200", "16 threads, round 1, after 1.50 s", "1,920");
  }
}
