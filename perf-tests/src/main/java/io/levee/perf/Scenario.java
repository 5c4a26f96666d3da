package io.levee.perf;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What all scenarios share: where they keep their stores, and how they report. */
@Command(mixinStandardHelpOptions = true, showDefaultValues = true)
abstract class Scenario implements Callable<Integer> {

  /** How a run ends in which a bound was not kept. */
  static final int NOT_HELD = 1;

  @Spec private CommandSpec spec;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory for temporary stores, on the disk to measure.",
      defaultValue = "target/levee-perf")
  private Path directory;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Also writes the metrics to this JSON file.")
  private Optional<Path> json = Optional.empty();

  /** Measures. */
  abstract void measure(Workplace workplace, Report report) throws Exception;

  @Override
  public final Integer call() throws Exception {
    Report report = new Report(System.out);
    try (Workplace workplace = Workplace.below(directory)) {
      measure(workplace, report);
    }
    if (json.isPresent()) {
      report.writeJson(json.get());
    }
    return report.allHeld() ? 0 : NOT_HELD;
  }

  /** Ends the command with a usage error unless the options are {@code valid}. */
  final void require(boolean valid, String message) {
    if (!valid) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  final Optional<Path> json() {
    return json;
  }

  final Path directory() {
    return directory;
  }
}
