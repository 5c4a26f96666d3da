package io.levee.perf.baseline;

import io.levee.perf.process.Build;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Measures two builds in one run and prints the comparison. */
public final class BaselineBenchmark {

  private final Build baseline;
  private final Build current;
  private final int rounds;
  private final Scale scale;
  private final List<Row> rows;

  /**
   * Validates the settings.
   *
   * @param only the names of the rows to measure; empty for all
   * @param scale the factor for message counts and durations
   */
  public BaselineBenchmark(
      Build baseline, Build current, List<String> only, int rounds, double scale) {
    if (rounds < 1) {
      throw new IllegalArgumentException("The number of rounds must be at least 1, not " + rounds);
    }
    this.baseline = baseline;
    this.current = current;
    this.rounds = rounds;
    this.scale = new Scale(scale);
    this.rows = Rows.select(only, this.scale);
  }

  /**
   * Runs with stores below {@code directory}. Progress goes to standard error.
   *
   * @return true if every row was measured and meets its required figure
   */
  public boolean run(Path directory, PrintStream out) throws IOException, InterruptedException {
    // Read first: a checkout can move on during a long run.
    String commits = "Baseline: " + baseline.commit() + ". Current: " + current.commit() + ".";
    Set<Workload> wanted = rows.stream().flatMap(Row::workloads).collect(Collectors.toSet());
    Map<Side, Build> builds = Map.of(Side.BASELINE, baseline, Side.CURRENT, current);
    Table table =
        new Table(rows, new Runner(builds, wanted, scale, directory.toAbsolutePath()).run(rounds));
    out.printf("%s Rounds: %d. Scale: %s.%n%n", commits, rounds, scale.factor());
    out.print(table.markdown());
    return table.passed();
  }
}
