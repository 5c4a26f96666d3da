package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.perf.contest.Suites;
import io.levee.perf.contest.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** The commands, options, workloads and scripts that these pages name exist. */
class PerformanceDocumentTest {

  private static final Path ROOT = Path.of("..");

  @ParameterizedTest
  @ValueSource(strings = {"performance.md", "operate/sizing.md", "internals/testing.md"})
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
  void theTableOfOptionsNamesThoseOfRun() throws IOException {
    CommandLine run = new CommandLine(new RunCommand());

    assertThat(namesInTable("Option of `run`"))
        .isNotEmpty()
        .isSubsetOf(run.getCommandSpec().optionsMap().keySet());
  }

  @Test
  void theStatedLengthsAreThoseOfTheHeadlineWorkload() throws IOException {
    Workload workload = Workload.named("headline-throughput");

    assertThat(text("performance.md").replace('\n', ' '))
        .contains(
            "%d rounds of %.0f s, after a warm-up of %.0f s"
                .formatted(workload.rounds(), workload.seconds(), workload.warmUpSeconds()));
  }

  @Test
  void theTestingPageNamesExactlyTheScripts() throws IOException {
    try (Stream<Path> scripts = Files.list(ROOT.resolve("scripts"))) {
      assertThat(matches("scripts/([a-z0-9-]+)", text("internals/testing.md")))
          .hasSameElementsAs(scripts.map(script -> script.getFileName().toString()).toList());
    }
  }

  /** The first word of each code span in the first column of the table with this heading. */
  private static List<String> namesInTable(String heading) throws IOException {
    return text("performance.md")
        .lines()
        .dropWhile(line -> !line.startsWith("| " + heading + " |"))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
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
    return Files.readString(ROOT.resolve("docs").resolve(page));
  }
}
