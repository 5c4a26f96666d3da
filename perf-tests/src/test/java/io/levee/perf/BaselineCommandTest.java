package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.perf.contest.Trial;
import io.levee.perf.contest.Workload;
import io.levee.perf.result.Environment;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("harnesses")
final class BaselineCommandTest {
  private final BaselineTable table = new BaselineTable();

  @Test
  void theRatioIsTheMedianOfEachRoundsRatio() throws IOException {
    add(
        "transactions",
        turns(Turn.PER_SECOND, 100, 200, 300),
        turns(Turn.PER_SECOND, 200, 220, 900));

    assertThat(table.markdown())
        .contains(
            "| 200 msg/s | 220 msg/s | 2.00 (1.10-3.00) | >= 1.6x | yes | >= 2.5x | **no** |");
    assertThat(table.passed()).isTrue();
  }

  @Test
  void aLongerOpenMissesItsRequiredFigure() throws IOException {
    add("open-clean", turns("open_ms", 100), turns("open_ms", 200));

    assertThat(table.markdown())
        .contains("| 100.0 ms | 200.0 ms | 0.50 (0.50-0.50) | >= 0.85x | **no**");
    assertThat(table.passed()).isFalse();
  }

  @Test
  void diskLimitsFollowTheLiveData() throws IOException {
    add("disk-1-in-100", turns("allocated_mb", 20), turns("allocated_mb", 100));

    assertThat(table.markdown()).contains("<= 106.4 MB | yes | <= 70.9 MB | **no**");
  }

  @Test
  void aFailedTrialFailsEvenARowWithoutLimits() throws IOException {
    table.add(workload("json-drain").trials().get(0), Optional.empty());

    assertThat(table.markdown()).contains("**failed**");
    assertThat(table.passed()).isFalse();
  }

  @Test
  void aScaleAboveOneLengthensTheRounds() throws IOException {
    Workload scaled = BaselineWorkloads.select(List.of("xa"), 3, 2.5).get(0);

    assertThat(scaled.seconds()).isEqualTo(10);
    assertThat(scaled.trials().get(0).choices()).containsEntry("passSeconds", List.of(10L));
  }

  @Test
  void anUnknownRowIsRejectedWithAllNames() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> workload("fil"))
        .withMessageEndingWith(
            "fill-1, fill-1-file, fill-1-bytes, drain, fill-100, fill-100-file, fill-100-bytes,"
                + " cold-drain, transactions, large-bodies, one-client, open-clean, open-killed,"
                + " xa, topic-append, topic-replay, disk-1-in-100, disk-1-in-1000, backlog-heap,"
                + " backlog-cost, json-fill, json-drain, json-disk");
  }

  @Test
  void aTinyRunMeasuresBothBuildsAndDeletesItsStores(@TempDir Path checkout) throws IOException {
    Files.createDirectories(checkout.resolve("levee-cli/target/lib"));
    // Not in the temporary directory, which may be in memory.
    Path stores = Files.createTempDirectory(Path.of("target"), "baseline-");
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream out = System.out;
    System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
    try {
      int status =
          Main.run(
              "baseline",
              checkout.toString(),
              "--only=transactions",
              "--rounds=1",
              "--scale=0.001",
              "--dir=" + stores);
      assertThat(status).isIn(0, Scenario.NOT_HELD);
    } finally {
      System.setOut(out);
    }

    assertThat(output.toString(StandardCharsets.UTF_8))
        .startsWith("Baseline: ")
        .contains("| transactions |", " msg/s |")
        .doesNotContain("failed");
    assertThat(stores).isEmptyDirectory();
    Files.delete(stores);
  }

  private void add(String row, List<Turn> baseline, List<Turn> current) throws IOException {
    Workload workload = workload(row);
    Trial trial = workload.trials().get(0);
    Map<String, List<Turn>> turns = Map.of(Trial.BASELINE, baseline, Trial.LEVEE, current);
    List<Result> results = List.of(new Result(trial.name(), new Setting(Map.of()), turns));
    Run run = new Run(row, workload.title(), "", "", new Environment(Map.of()), results, List.of());
    table.add(trial, Optional.of(workload.explain(run)));
  }

  private static List<Turn> turns(String metric, double... values) {
    return DoubleStream.of(values)
        .mapToObj(value -> new Turn(Map.of(metric, value), "", List.of(), Map.of()))
        .toList();
  }

  private static Workload workload(String row) throws IOException {
    return BaselineWorkloads.select(List.of(row), 3, 1).get(0);
  }
}
