package io.levee.perf;

import io.levee.perf.contest.Workload;
import io.levee.perf.report.HeadlineChart;
import io.levee.perf.report.HeadlineTables;
import io.levee.perf.report.Page;
import io.levee.perf.result.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes reports from result files. */
@Command(
    name = "report",
    description = {
      "Turns result files into an HTML page with charts, or into the tables and charts of the performance page.",
      "Without options, writes the page to " + ReportCommand.DEFAULT_PAGE + "."
    },
    mixinStandardHelpOptions = true)
final class ReportCommand implements Callable<Integer> {
  static final String DEFAULT_PAGE = "target/levee-perf/report.html";

  @Parameters(
      arity = "0..*",
      paramLabel = "RUN",
      description = "Result files, or directories of them. Default: ${DEFAULT-VALUE}",
      defaultValue = "target/levee-perf/results")
  private List<Path> files;

  @Option(names = "--html", paramLabel = "FILE", description = "Writes a self-contained HTML page.")
  private Optional<Path> html = Optional.empty();

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description =
          "Writes one chart of the ratios in the results of headline-everyday and headline-stock.")
  private Optional<Path> svg = Optional.empty();

  @Option(
      names = "--headline",
      description =
          "Prints only the tables of docs/performance.md, for the results that there are.")
  private boolean headline;

  @Override
  public Integer call() throws IOException {
    List<Run> runs = runs(files);
    if (runs.isEmpty()) {
      throw new IOException("no result files in " + files + "; run 'levee perf run' first");
    }
    if (svg.isPresent()) { // first, so that nothing is written if a result is missing
      Files.writeString(svg.get(), HeadlineChart.of(runs));
    }
    if (headline) {
      System.out.print(HeadlineTables.of(runs));
    }
    if (html.isPresent() || (!headline && svg.isEmpty())) {
      Path page = html.orElse(Path.of(DEFAULT_PAGE));
      Files.createDirectories(page.toAbsolutePath().getParent());
      Files.writeString(page, Page.of(runs, command()));
      System.out.println("The report is in " + page);
    }
    return 0;
  }

  /**
   * Reads the runs in these files and directories, and judges them by their workloads' current
   * goals. A directory's runs are sorted by workload, and then by sync delay.
   */
  private static List<Run> runs(List<Path> places) throws IOException {
    List<Run> runs = new ArrayList<>();
    List<String> known = Workload.names();
    for (Path place : places) {
      List<Run> found = new ArrayList<>();
      for (Path file : Files.isDirectory(place) ? filesOf(place) : List.of(place)) {
        Run run = Run.read(file);
        found.add(
            known.contains(run.workload()) ? Workload.named(run.workload()).explain(run) : run);
      }
      found.sort(
          Comparator.comparingInt((Run run) -> rank(known, run))
              .thenComparing(Run::workload)
              .thenComparingLong(run -> run.syncDelay().micros()));
      runs.addAll(found);
    }
    return runs;
  }

  private static List<Path> filesOf(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> file.toString().endsWith(".json")).sorted().toList();
    }
  }

  /** The user's own workloads come last. */
  private static int rank(List<String> known, Run run) {
    int index = known.indexOf(run.workload());
    return index < 0 ? known.size() : index;
  }

  /** Returns the command that regenerates the report, without local paths. */
  private String command() {
    StringBuilder command = new StringBuilder("./levee perf report");
    files.forEach(file -> command.append(' ').append(shown(file)));
    html.ifPresent(file -> command.append(" --html ").append(shown(file)));
    svg.ifPresent(file -> command.append(" --svg ").append(shown(file)));
    return command.toString();
  }

  private static Path shown(Path file) {
    return file.isAbsolute() ? file.getFileName() : file;
  }
}
