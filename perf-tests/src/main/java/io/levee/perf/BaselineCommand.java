package io.levee.perf;

import io.levee.perf.baseline.BaselineBenchmark;
import io.levee.perf.process.Build;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Compares this build with a built checkout of an earlier commit. */
@Command(
    name = "baseline",
    description = "Compares this build with a built checkout of an earlier commit. Linux only.",
    mixinStandardHelpOptions = true)
final class BaselineCommand implements Callable<Integer> {

  @Parameters(paramLabel = "BASELINE_DIR", description = "The built checkout to compare with.")
  private Path baseline;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "NAME",
      description = "Measures only these rows of the table.")
  private List<String> only = new ArrayList<>();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Rounds for the timed rows (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--scale",
      paramLabel = "F",
      defaultValue = "1",
      description = "Multiplies message counts and durations (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--classpath",
      paramLabel = "PATH",
      description = "Measures the store on this class path instead of this build.")
  private Optional<String> classPath = Optional.empty();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      defaultValue = "target/levee-perf",
      description = "Directory for temporary stores (default: ${DEFAULT-VALUE}).")
  private Path directory;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Build current = classPath.isPresent() ? Build.ofClassPath(classPath.get()) : Build.running();
    BaselineBenchmark benchmark =
        new BaselineBenchmark(Build.ofCheckout(baseline), current, only, rounds, scale);
    try (Workplace workplace = Workplace.below(directory)) {
      return benchmark.run(workplace.fresh("baseline"), System.out) ? 0 : Scenario.NOT_HELD;
    }
  }
}
