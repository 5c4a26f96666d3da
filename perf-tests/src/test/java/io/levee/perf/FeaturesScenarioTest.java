package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.levee.perf.report.FeatureTable;
import io.levee.perf.report.FeatureTable.Row;
import io.levee.perf.report.FeatureTable.Times;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class FeaturesScenarioTest {

  @Test
  void theTableHasTheWorstRatioFirstAndMarksRows() {
    Times peer = new Times(1, 10);
    String table =
        FeatureTable.of(
            List.of(
                new Row("level", 1, new Times(1, 10), "KahaDB", false, peer),
                new Row("steep", 1, new Times(0.1, 1.3), "KahaDB", false, peer),
                new Row("slow", 1, new Times(2, 5), "KahaDB", false, peer),
                new Row("both", 1, new Times(1, 40), "KahaDB", false, peer),
                new Row("bytes", 1, new Times(10, 120), "reading", true, peer)));

    assertThat(cells(table.lines().toList()))
        .extracting(row -> String.join(" ", row[1], row[4], row[5], row[6], row[8]).strip())
        .containsExactly(
            "bytes 0.100 0.0833 12.0",
            "both 1 0.25 40.0 BEHIND SUPERLINEAR",
            "slow 0.5 2 2.50 BEHIND",
            "level 1 1 10.0",
            "steep 10 7.69 13.0 SUPERLINEAR");
  }

  @Test
  void aWrongCountFailsARow() {
    assertThatIllegalStateException().isThrownBy(() -> Feature.timed(2, () -> 1));
    assertThatIllegalStateException().isThrownBy(() -> Feature.timed(2, () -> {}, () -> 1));
  }

  @Test
  void selectedRowsRunAndAreSorted() throws Exception {
    List<String[]> rows = run("--only=library-send,library-browse,library-xa");

    assertThat(rows)
        .extracting(row -> row[1])
        .containsExactlyInAnyOrder("library-send", "library-browse", "library-xa");
    assertThat(rows)
        .extracting(row -> Math.min(Double.parseDouble(row[4]), Double.parseDouble(row[5])))
        .isSorted();
  }

  @Test
  @Tag("slow")
  @Tag("harnesses")
  void everyRowRuns() throws Exception {
    assertThat(run("--jvm=-XX:TieredStopAtLevel=1"))
        .extracting(row -> row[1].replaceFirst("-.*", ""))
        .containsOnly(
            "jms", "amqp", "stomp", "mqtt", "jmx", "levee", "library", "spring", "cluster");
  }

  private static List<String[]> run(String option) throws Exception {
    Launcher features =
        Launcher.testJvm(List.of(), Main.class)
            .arguments("features", "--scale=0.01", "--rounds=1", option);
    try (ChildProcess child = features.start()) {
      List<String> output = child.readLines();
      assertThat(child.waitFor()).as(String.join("\n", output)).isIn(0, Scenario.NOT_HELD);
      return cells(output);
    }
  }

  private static List<String[]> cells(List<String> output) {
    return output.stream()
        .filter(line -> line.startsWith("|"))
        .skip(2)
        .map(line -> line.split(" *\\| *", -1))
        .toList();
  }
}
