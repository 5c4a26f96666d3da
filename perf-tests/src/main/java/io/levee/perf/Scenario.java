package io.levee.perf;

import io.levee.perf.result.Spread;
import io.levee.perf.result.Verdict;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * A measurement of Levee alone against fixed limits. Speeds differ between machines, so the limits
 * are on ratios, on sizes, and on times that no machine should need.
 */
@Command(mixinStandardHelpOptions = true, showDefaultValues = true)
abstract class Scenario implements Callable<Integer> {

  /** The exit status if a bound was missed. */
  static final int NOT_HELD = 1;

  private final List<Verdict> verdicts = new ArrayList<>();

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

  /** Measures, and reports through {@link #metric}, {@link #atLeast} and {@link #atMost}. */
  abstract void measure(Workplace workplace) throws Exception;

  @Override
  public Integer call() throws Exception {
    try (Workplace workplace = Workplace.below(directory)) {
      measure(workplace);
    }
    if (json.isPresent() && !verdicts.isEmpty()) {
      Files.writeString(json.get(), json());
    }
    return allHeld() ? 0 : NOT_HELD;
  }

  final List<Verdict> verdicts() {
    return List.copyOf(verdicts);
  }

  final boolean allHeld() {
    return verdicts.stream().allMatch(Verdict::held);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency
  static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }

  /** Reports a value that has no limit. */
  final void metric(String name, double value, String unit) {
    add(name, value, unit, "", true);
    print("  %-44s %,16.2f %s", name, value, unit);
  }

  final void atLeast(String name, double value, double bound, String unit) {
    limited(name, value, unit, ">= " + bound, value >= bound);
  }

  final void atMost(String name, double value, double bound, String unit) {
    limited(name, value, unit, "<= " + bound, value <= bound);
  }

  private void limited(String name, double value, String unit, String bound, boolean held) {
    add(name, value, unit, bound, held);
    print("* %-44s %,16.2f %s, must be %s: %s", name, value, unit, bound, held ? "met" : "NOT MET");
  }

  final void add(String name, double value, String unit, String bound, boolean held) {
    verdicts.add(new Verdict(name, name, new Spread(value, value, value), unit, bound, held, ""));
  }

  /** The names need no escaping. JSON has no NaN, so that becomes null. */
  final String json() {
    Map<String, Double> values = new LinkedHashMap<>();
    verdicts.forEach(verdict -> values.put(verdict.name(), verdict.value().median()));
    values.replaceAll((name, value) -> Double.isFinite(value) ? value : null);
    return values.entrySet().stream()
        .map(each -> "  \"" + each.getKey() + "\": " + each.getValue())
        .collect(Collectors.joining(",\n", "{\n", "\n}\n"));
  }

  /** Runs {@code levee perf} in a child JVM that shares this one's output; returns its status. */
  static int runInChild(String heap, List<String> arguments)
      throws IOException, InterruptedException {
    // Not as a peer, which exits at an OutOfMemoryError and would leave its store behind.
    Launcher java = Launcher.java(List.of("-Xmx" + heap), Main.class);
    try (ChildProcess child = java.arguments(arguments).inheritIo().start()) {
      return child.waitFor();
    }
  }

  /** Ends the command with a usage error unless the options are {@code valid}. */
  final void require(boolean valid, String message) {
    if (!valid) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  /** Returns the command's name and its arguments. */
  final List<String> commandLine() {
    return spec.root().commandLine().getParseResult().expandedArgs();
  }

  final Path directory() {
    return directory;
  }
}
