package io.levee.perf;

import static io.levee.perf.contest.BacklogRun.BLOCKED;
import static io.levee.perf.contest.BacklogRun.COMPLETED;
import static io.levee.perf.contest.BacklogRun.DRAIN;
import static io.levee.perf.contest.BacklogRun.FILL;
import static io.levee.perf.contest.BacklogRun.GAP;
import static io.levee.perf.contest.BacklogRun.RESTART;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.perf.contest.Suites;
import io.levee.perf.contest.Trial;
import io.levee.perf.contest.Workload;
import io.levee.perf.report.HeadlineTables;
import io.levee.perf.result.Run;
import io.levee.perf.result.SyncDelay;
import io.levee.perf.result.Turn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** The commands, options, workloads and scripts that these pages name exist. */
class PerformanceDocumentTest {

  private static final Path ROOT = Path.of("..");
  private static final String RESULTS = "docs/performance.md";
  private static final String HARNESS = "perf-tests/README.md";
  private static final String TESTING = "testing/README.md";

  @ParameterizedTest
  @ValueSource(strings = {RESULTS, "perf-tests/results.md", HARNESS})
  void everyCommandParsesAndRunsKnownWorkloads(String page) throws IOException {
    List<String> commands = matches("(?m)\\./levee perf (\\w[^`#\\n]*)", text(page));

    assertThat(commands).isNotEmpty();
    for (String command : commands) {
      ParseResult parsed =
          new CommandLine(Main.class)
              .setCaseInsensitiveEnumValuesAllowed(true)
              .parseArgs(command.strip().split(" +", -1))
              .subcommand();
      assertThat(parsed).as(command).isNotNull();
      if (parsed.commandSpec().name().equals("run")) {
        List<String> names = parsed.matchedPositionalValue(0, List.of());
        assertThat(names).as(command).isSubsetOf(workloadsAndSuites());
      }
    }
  }

  @Test
  void theTableOfWorkloadsNamesKnownOnes() throws IOException {
    assertThat(namesInTable("Suite or workload")).isNotEmpty().isSubsetOf(workloadsAndSuites());
  }

  @Test
  void theStatedLengthsAreThoseOfTheHeadlineWorkload() throws IOException {
    Workload workload = Workload.named("headline-stock");
    String coldTrials =
        workload.trials().stream()
            .filter(Trial::cold)
            .map(trial ->
                "`%s` %.0f s"
                    .formatted(
                        trial.name().equals("cold") ? "stored" : trial.name().substring(5),
                        trial.lengths().seconds()))
            .collect(Collectors.joining(", "));

    assertThat(text(RESULTS).replaceAll("\\s+", " "))
        .contains(
            coldTrials,
            "%d rounds of %.0f s".formatted(workload.rounds(), workload.seconds()),
            "%d rounds".formatted(Workload.named("headline-everyday").rounds()),
            "at most %.0f s".formatted(workload.caps().warmUpSeconds()));
  }

  /** The page may have fewer peers than the report can show. */
  @Test
  void theTablesAreThoseThatTheReportPrints() throws IOException {
    BiFunction<String, String, List<Turn>> all = (trial, peer) -> HeadlineResults.turns(true, 1);
    Map<String, Double> backlog =
        Stream.of(FILL, DRAIN, RESTART, GAP, BLOCKED, COMPLETED)
            .collect(Collectors.toMap(metric -> metric, metric -> 1.0));
    List<Run> runs = new ArrayList<>(List.of(HeadlineResults.deepBacklog(backlog, backlog)));
    for (String name : Suites.all().get("headline")) {
      for (SyncDelay delay : Workload.named(name).syncDelays()) {
        runs.add(HeadlineResults.run(name, delay.toString(), "", all));
      }
    }

    for (String printed : HeadlineTables.of(runs).split("\n\n", -1)) {
      List<List<String>> expected = cells(printed.lines());
      List<List<String>> found = cells(table(RESULTS, expected.get(0).get(0)));
      assertThat(found)
          .map(row -> row.get(0))
          .containsAll(expected.stream().map(row -> row.get(0)).toList());
      assertThat(expected.get(0)).containsSubsequence(found.get(0));
    }
  }

  private static List<List<String>> cells(Stream<String> lines) {
    return lines.map(line -> matches("\\|\\s*([^|]*?)\\s*(?=\\|)", line)).toList();
  }

  private static Stream<String> table(String page, String heading) throws IOException {
    return text(page)
        .lines()
        .dropWhile(line -> !line.startsWith("| " + heading + " |"))
        .takeWhile(line -> line.startsWith("|"));
  }

  @Test
  void theTestingPageNamesExactlyTheScripts() throws IOException {
    try (Stream<Path> scripts = Files.list(ROOT.resolve("scripts"))) {
      assertThat(matches("scripts/([a-z0-9-]+)", text(TESTING)))
          .hasSameElementsAs(scripts.map(script -> script.getFileName().toString()).toList());
    }
  }

  /** The first word of each code span in the first column of the table with this heading. */
  private static List<String> namesInTable(String heading) throws IOException {
    return table(HARNESS, heading)
        .skip(2)
        .flatMap(line -> matches("`([\\w-]+)[^`]*`", line.split("\\|", -1)[1]).stream())
        .toList();
  }

  private static List<String> workloadsAndSuites() throws IOException {
    List<String> names = new ArrayList<>(Workload.names());
    names.addAll(Suites.all().keySet());
    return names;
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static String text(String page) throws IOException {
    return Files.readString(ROOT.resolve(page));
  }
}
