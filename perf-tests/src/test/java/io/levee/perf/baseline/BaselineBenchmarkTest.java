package io.levee.perf.baseline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.perf.process.Build;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BaselineBenchmarkTest {

  private final Results results = new Results();

  @Test
  void theRatioIsTheMedianOfEachRoundsRatio() {
    round(Workload.TRANSACTIONS, Metric.MESSAGES_PER_SECOND, 100, 200);
    round(Workload.TRANSACTIONS, Metric.MESSAGES_PER_SECOND, 200, 220);
    round(Workload.TRANSACTIONS, Metric.MESSAGES_PER_SECOND, 300, 900);

    assertThat(table("transactions").markdown())
        .contains(
            "| 200 msg/s | 220 msg/s | 2.00 (1.10-3.00) | >= 1.6x | yes | >= 2.5x | **no** |");
    assertThat(table("transactions").passed()).isTrue();
  }

  @Test
  void aLongerOpenMissesItsRequiredFigure() {
    round(Workload.OPEN_CLEAN, Metric.MILLIS, 100, 200);

    assertThat(table("open-clean").markdown()).contains("0.50 (0.50-0.50) | >= 0.85x | **no**");
    assertThat(table("open-clean").passed()).isFalse();
  }

  @Test
  void diskLimitsFollowTheLiveData() {
    round(Workload.DISK_1_IN_100, Metric.DISK_MEGABYTES, 20, 100);

    assertThat(table("disk-1-in-100").markdown())
        .contains("<= 106.4 MB | yes | <= 70.9 MB | **no**");
  }

  @Test
  void aFailedRoundFailsEvenARowWithoutLimits() {
    round(Workload.JSON_DRAIN, Metric.MESSAGES_PER_SECOND, 100, 200);
    results.fail(Side.CURRENT, Workload.JSON_DRAIN);

    assertThat(table("json-drain").markdown()).contains("**failed**");
    assertThat(table("json-drain").passed()).isFalse();
  }

  @Test
  void anUnknownRowIsRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> table("fil"))
        .withMessageContaining("fill-100");
  }

  @Test
  void aTinyRunMeasuresBothBuildsAndDeletesItsStores(@TempDir Path directory) throws Exception {
    ByteArrayOutputStream output = new ByteArrayOutputStream();

    new BaselineBenchmark(Build.running(), Build.running(), List.of("transactions"), 1, 0.001)
        .run(directory, new PrintStream(output, true, StandardCharsets.UTF_8));

    assertThat(output.toString(StandardCharsets.UTF_8))
        .contains("| transactions |", " msg/s |")
        .doesNotContain("failed");
    assertThat(directory).isEmptyDirectory();
  }

  private void round(Workload workload, Metric metric, double baseline, double current) {
    results.add(Side.BASELINE, workload, Map.of(metric, baseline));
    results.add(Side.CURRENT, workload, Map.of(metric, current));
  }

  private Table table(String row) {
    return new Table(Rows.select(List.of(row), new Scale(1)), results);
  }
}
