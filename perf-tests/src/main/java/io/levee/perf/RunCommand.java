package io.levee.perf;

import io.levee.perf.contest.Contest;
import io.levee.perf.contest.Lengths;
import io.levee.perf.contest.Suites;
import io.levee.perf.contest.Workload;
import io.levee.perf.report.Tables;
import io.levee.perf.result.Run;
import io.levee.perf.result.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs workloads, one after the other, and tells who did how much. */
@Command(
    name = "run",
    description = {
      "Runs workloads on their peers in interleaved rounds, and compares the peers.",
      "Exits with status 1 if a required figure is missed; a missed goal is only reported.",
      "Writes one result file per workload, which 'report' and 'compare' read."
    },
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
final class RunCommand implements Callable<Integer> {

  @Parameters(
      arity = "1..*",
      paramLabel = "WORKLOAD",
      description = "Workload or suite names (see 'list'), or workload files.")
  private List<String> names;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory for temporary stores, on the disk to measure.",
      defaultValue = "target/levee-perf")
  private Path directory;

  @Option(
      names = "--results",
      paramLabel = "DIR",
      description = "Directory for the result files, which are named after their workloads.",
      defaultValue = "target/levee-perf/results")
  private Path results;

  @Option(
      names = "--resume",
      description = "Skips workloads that already have a result file, and reports that file.")
  private boolean resume;

  @Option(
      names = "--rounds",
      description = "Rounds per peer. Default: set by the workload.",
      showDefaultValue = Visibility.NEVER)
  private Optional<Integer> rounds = Optional.empty();

  @Option(
      names = "--seconds",
      description = "Length of a round. Default: set by the workload.",
      showDefaultValue = Visibility.NEVER)
  private Optional<Double> seconds = Optional.empty();

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Length of the warm-up. Default: set by the workload.",
      showDefaultValue = Visibility.NEVER)
  private Optional<Double> warmUp = Optional.empty();

  @Option(
      names = "--jvm",
      paramLabel = "OPTION",
      split = " ",
      description = "JVM options for each peer.",
      // With two cores, the JVM has one C2 thread, which starves beside a busy broker's threads.
      defaultValue =
          "-Xms1g -Xmx1g -XX:+AlwaysPreTouch -XX:CICompilerCount=6"
              + " -XX:-UseDynamicNumberOfCompilerThreads")
  private List<String> jvmOptions;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Map<String, Workload> workloads = new LinkedHashMap<>();
    for (String name : Suites.expand(names)) {
      workloads.put(name, withLengths(Workload.named(name)));
    }
    Files.createDirectories(results); // before there is anything to lose
    announce(workloads);
    List<Verdict> verdicts = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (Map.Entry<String, Workload> each : workloads.entrySet()) {
      try {
        verdicts.addAll(run(shortName(each.getKey()), each.getValue()).verdicts());
      } catch (IOException | IllegalArgumentException e) {
        failures.add(each.getKey() + ": " + e.getMessage()); // the others are worth having
      }
    }
    System.out.println(Tables.verdicts(verdicts));
    System.out.println(lastLine(verdicts));
    if (!failures.isEmpty()) {
      throw new IOException(String.join(System.lineSeparator(), failures));
    }
    return verdicts.stream().allMatch(Verdict::held) ? 0 : Scenario.NOT_HELD;
  }

  private Workload withLengths(Workload workload) {
    return workload.withLengths(
        new Lengths(rounds.orElse(null), seconds.orElse(null), warmUp.orElse(null)));
  }

  private void announce(Map<String, Workload> workloads) {
    Duration all = Duration.ZERO;
    for (Map.Entry<String, Workload> each : workloads.entrySet()) {
      if (!isThere(shortName(each.getKey()))) {
        System.out.printf("%-20s about %s%n", each.getKey(), told(each.getValue().duration()));
        all = all.plus(each.getValue().duration());
      }
    }
    System.out.printf("%-20s about %s%n", "total", told(all));
  }

  static String told(Duration duration) {
    return "%d min %02d s".formatted(duration.toMinutes(), duration.toSecondsPart());
  }

  private boolean isThere(String name) {
    return resume && Files.exists(file(name));
  }

  private Path file(String name) {
    return results.resolve(name + ".json");
  }

  private Run run(String name, Workload workload) throws IOException, InterruptedException {
    if (isThere(name)) {
      return workload.explain(Run.read(file(name)));
    }
    long begin = System.nanoTime();
    Run run = contest(name, workload);
    run.write(file(name));
    Duration took = Duration.ofNanos(System.nanoTime() - begin);
    System.out.printf("%s took %s; results are in %s%n", name, told(took), file(name));
    return run;
  }

  private Run contest(String name, Workload workload) throws IOException, InterruptedException {
    try (Workplace workplace = Workplace.below(directory);
        Progress progress = new Progress(workload.turns())) {
      Path place = Files.createDirectories(workplace.fresh("contest"));
      return new Contest(workload, place, jvmOptions, progress).run(name, Versions.measured());
    }
  }

  /** That of a file without its folder and ending. */
  private static String shortName(String name) {
    return Path.of(name).getFileName().toString().replaceFirst("\\.json$", "");
  }

  /** For programs: each goal with the median of what was found. */
  private static String lastLine(List<Verdict> verdicts) {
    return verdicts.stream()
        .map(
            verdict ->
                String.format(Locale.ROOT, "%s=%.2f", verdict.name(), verdict.value().median()))
        .collect(Collectors.joining(" "));
  }
}
