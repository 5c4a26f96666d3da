package io.levee.perf;

import io.levee.perf.report.Comparison;
import io.levee.perf.result.Run;
import io.levee.perf.result.Turn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Compares two runs: two commits on one machine, or one commit on two machines. */
@Command(
    name = "compare",
    description = "Compares two result files written by 'run'.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
final class CompareCommand implements Callable<Integer> {

  @Parameters(index = "0", paramLabel = "BEFORE", description = "The first result file.")
  private Path before;

  @Parameters(index = "1", paramLabel = "AFTER", description = "The second result file.")
  private Path after;

  @Option(
      names = "--figure",
      description = "The metric to compare, such as p99_ms.",
      defaultValue = Turn.PER_SECOND)
  private String figure;

  @Override
  public Integer call() throws IOException {
    Comparison comparison = new Comparison(Run.read(before), Run.read(after));
    System.out.println(comparison.table(figure));
    comparison.goals().ifPresent(System.out::println);
    comparison.conditions().ifPresent(System.out::println);
    return 0;
  }
}
