package io.levee.perf;

import io.levee.perf.contest.Contest;
import io.levee.perf.contest.PeerJvms;
import io.levee.perf.contest.Workload;
import io.levee.perf.process.Build;
import io.levee.perf.result.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the workload {@code baseline.json} on this build and on that of an earlier commit. */
@Command(
    name = "baseline",
    description = {
      "Compares this build with a built checkout of an earlier commit. Linux only.",
      "The targets assume that the other build has storage format 1, as 211d4ec does."
    },
    mixinStandardHelpOptions = true)
final class BaselineCommand implements Callable<Integer> {
  private static final String SMALL_HEAP_TRIAL = "backlog";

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
    Build earlier = Build.ofCheckout(baseline);
    List<Workload> workloads = BaselineWorkloads.select(only, rounds, scale);
    // Read first: a checkout can move on during a long run.
    String commits = "Baseline: " + earlier.commit() + ". Current: " + current.commit() + ".";
    BaselineTable table = new BaselineTable();
    for (Workload workload : workloads) {
      table.add(workload.trials().get(0), run(workload, current, earlier));
    }
    System.out.printf("%s Rounds: %d. Scale: %s.%n%n", commits, rounds, scale);
    System.out.print(table.markdown());
    return table.passed() ? 0 : Scenario.NOT_HELD;
  }

  /** Returns empty after a failure, which does not end the command: the other rows are useful. */
  private Optional<Run> run(Workload workload, Build current, Build earlier)
      throws IOException, InterruptedException {
    String name = workload.trials().get(0).name();
    try (Workplace workplace = Workplace.below(directory);
        Progress progress = Progress.onStandardError(workload.turns())) {
      Path place = Files.createDirectories(workplace.fresh(name)).toAbsolutePath();
      String heap = name.equals(SMALL_HEAP_TRIAL) ? "256m" : "1g";
      // A killed JVM cannot delete the native library that it extracted.
      List<String> options = List.of("-Xms" + heap, "-Xmx" + heap, "-Djava.io.tmpdir=" + place);
      PeerJvms jvms =
          PeerJvms.withOptions(options).withCurrent(current).withBaseline(Optional.of(earlier));
      try {
        return Optional.of(new Contest(workload, place, jvms, progress).run(name, Map.of()));
      } catch (IOException e) {
        System.err.printf("%n%s: %s%n", name, e.getMessage());
        return Optional.empty();
      }
    }
  }
}
