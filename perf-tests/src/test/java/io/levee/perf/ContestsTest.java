package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.levee.perf.contest.SyncDelayLibraryTest;
import io.levee.perf.result.Environment;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.SyncDelay;
import io.levee.perf.result.Turn;
import io.levee.perf.result.Verdict;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs contests from the command line, and checks that they report metrics, but not the values. */
@Tag("slow")
public class ContestsTest {

  /** These tests check what is reported, not speed, so the peers' JVMs should start quickly. */
  public static final List<String> QUICK_START =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote");

  static final String SMALL_JVM =
      "--jvm=-Xms128m -Xmx128m -XX:+AlwaysPreTouch " + String.join(" ", QUICK_START);

  @TempDir private Path directory;

  @Test
  void theSmokeRunEndsWithItsThreeRatios() throws IOException {
    String printed =
        run("run", "smoke", "--rounds=1", "--max-rounds=2", "--seconds=0.1", "--warm-up=0.1");

    assertThat(printed.lines().reduce((first, second) -> second).orElseThrow())
        .matches("store16=[0-9.]+ broker16=[0-9.]+ limit16=[0-9.]+");
    Run run = Run.read(directory.resolve("smoke.json"));
    assertThat(run.environment().facts())
        .containsKeys("processor", "java", "levee", "java options", "seed of the bodies")
        .doesNotContainValue("unknown");
    // One round has no standard error, so a second one follows.
    assertThat(run.verdicts()).allMatch(verdict -> verdict.errorPercent() != null);
    for (Result result : run.results()) {
      for (String contestant : result.turns().keySet()) {
        assertThat(result.turns().get(contestant)).hasSize(2);
        Turn turn = result.turns().get(contestant).get(0);
        assertThat(turn.figures())
            .as(result.title() + " " + contestant)
            .containsKeys("p999_ms", "live_heap_mb", "native_mb");
        assertThat(turn.figures().get(Turn.PER_SECOND)).isPositive();
        assertThat(turn.latencies()).isNotEmpty();
      }
    }
  }

  @Test
  @Tag("harnesses")
  void stockBrokersRunWithTheSyncDelayAndRecordIt() throws IOException {
    SyncDelayLibraryTest.assumeCompiler();
    Path baseline = directory.resolve("baseline");
    Files.createDirectories(baseline.resolve("levee-cli/target/lib"));

    run(
        "run",
        "headline-stock",
        "--only=cold,cold-one,one",
        "--peers=raw-log",
        "--baseline=" + baseline,
        "--sync-delay=queue-20ms",
        "--rounds=1",
        "--seconds=0.1",
        "--warm-up=0.05");

    Path file = directory.resolve("headline-stock-queue-20ms.json");
    Run run = Run.read(file);
    assertThat(run.environment().facts())
        .containsEntry("sync delay in ms", "20")
        .containsEntry("sync model", "queue")
        .containsEntry("clients", "in another process")
        .containsKey("baseline");
    assertThat(run.results())
        .extracting(Result::trial, result -> List.copyOf(result.turns().keySet()))
        .containsExactly(
            tuple("cold", List.of("baseline")),
            tuple("cold-one", List.of("baseline")),
            tuple("one", List.of("baseline", "raw-log")));
    for (Result result : run.results()) {
      for (List<Turn> turns : result.turns().values()) {
        assertThat(turns.get(0).figures())
            .containsKeys("processor_us", "jit_percent", Turn.WARMED_UP);
        assertThat(turns.get(0).figures().get("p50_ms")).isGreaterThanOrEqualTo(20);
      }
    }
    assertThat(report(file))
        .contains("Throughput of stock brokers, queued syncs of +20 ms", "Levee baseline");
    assertThat(run("report", file.toString(), "--headline"))
        .startsWith("| 20 ms per sync, queued | Levee baseline, first minute |");
  }

  @ParameterizedTest
  @Tag("harnesses")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          --only=stord                | no trial 'stord' in [headline-stock]; available: cold, cold-one
          --peers=kaha                | no peer 'kaha' in [headline-stock]; available: levee, kahadb
          --only=fill --peers=memory  | none of the trials [fill] has one of the peers [memory]
          --sync-delay=2              | '2' is not a sync delay
          --max-rounds=0              | caps need at least one round
          --cold-starts=0             | at least one cold start
          --baseline=absent           | absent is not a built checkout
          """)
  void wrongSelectionIsRejectedBeforeAnythingRuns(String options, String message) {
    assertThat(runToFailure(("run headline-stock " + options).split(" ", -1)))
        .contains(message)
        .hasLineCount(1);
  }

  @Test
  @Tag("harnesses")
  void aResultIsWrittenAsAPage() throws IOException {
    Path workload = directory.resolve("own.json");
    Files.writeString(
        workload,
        """
        // A user-defined workload.
        {"title": "own", "rounds": 1, "seconds": 0.1, "warmUpSeconds": 0.1, "restSeconds": 0,
         "reusedWarmUpSeconds": 0.1,
         "trials": [{"name": "store", "work": "store-sends", "contestants": ["raw-log"],
                     "settings": {"threads": [1, 2], "bytes": [10]}}]}
        """);
    Path results = directory.resolve("kept");
    run("run", workload.toString(), "--results=" + results);

    assertThat(report(results))
        .contains("<canvas", "p99 latency (ms)", "Plain file", "seconds per round");
  }

  @Test
  @Tag("harnesses")
  void aBrokerThatIsKilledAtWorkHasAMessageForItsNextStart() throws IOException {
    Path workload =
        Files.writeString(
            directory.resolve("kills.json"),
            """
            {"title": "own", "rounds": 1, "seconds": 0.4, "warmUpSeconds": 0, "restSeconds": 0,
             "trials": [{"name": "killed", "work": "restarts", "between": "killed-at-work",
                         "contestants": ["levee"],
                         "settings": {"waiting": [1], "traffic": [20], "bytes": [10]}}]}
            """);

    assertThat(run("run", workload.toString(), "--results=" + directory.resolve("kept")))
        .contains("first_delivery_ms");
  }

  @Test
  @Tag("harnesses")
  void whatOneWorkloadFoundIsKeptWhenAnotherFails() throws IOException {
    String wrong = workload("wrong", "postgres95");
    String right = workload("right", "raw-log");
    String kept = "--results=" + directory.resolve("kept");

    assertThat(runToFailure("run", wrong, right, kept))
        .contains("unknown store 'postgres95'", "raw-log", "right took 0 min");
    assertThat(directory.resolve("kept/wrong.json")).doesNotExist();
    assertThat(run("run", right, "--resume", kept)).doesNotContain("right took", "right  ");
  }

  @ParameterizedTest
  @Tag("harnesses")
  @CsvSource({"goalAtMost, true", "atMost, false"})
  void onlyAMissedRequiredFigureFailsTheRun(String bound, boolean passes) throws IOException {
    Path workload = Path.of(workload("own", "raw-log"));
    Files.writeString(
        workload, Files.readString(workload).replace("\"of\"", "\"" + bound + "\": -1, \"of\""));

    int status =
        Main.run(
            withDirectory("run", workload.toString(), "--results=" + directory.resolve("kept")));

    assertThat(status).isEqualTo(passes ? 0 : Scenario.NOT_HELD);
    assertThat(Run.read(directory.resolve("kept/own.json")).verdicts())
        .extracting(Verdict::held, Verdict::goalMet)
        .containsExactly(tuple(passes, !passes));
  }

  private String workload(String name, String contestant) throws IOException {
    return Files.writeString(
            directory.resolve(name + ".json"),
            """
            {"title": "own", "rounds": 1, "seconds": 0.1, "warmUpSeconds": 0, "restSeconds": 0,
             "trials": [{"name": "store", "work": "store-sends", "contestants": ["%s"],
                         "settings": {"threads": [1], "bytes": [10]},
                         "goals": [{"name": "told", "of": "%s"}]}]}
            """
                .formatted(contestant, contestant))
        .toString();
  }

  @Test
  @Tag("harnesses")
  void reportKeepsTheSyncDelaysOfOneWorkloadApartAndInOrder() throws IOException {
    for (String delay : List.of("none", "queue-2ms", "overlap-10ms")) {
      Environment environment = new Environment(SyncDelay.parse(delay).facts());
      Run run = new Run("own", "Own", "", "2026-01-01", environment, List.of(), List.of());
      run.write(directory.resolve(run.name() + ".json"));
    }

    assertThat(report(directory))
        .containsSubsequence(
            ">Own</h2>",
            ">Own, queued syncs of +2 ms</h2>",
            ">Own, overlapping syncs of +10 ms</h2>");
  }

  @Test
  @Tag("harnesses")
  void whatCannotBeReadIsNamedInOneLine() throws IOException {
    Path foreign = Files.writeString(directory.resolve("foreign.json"), "{\"speed\": 1}");

    assertThat(runToFailure("report", "absent.json"))
        .isEqualToIgnoringNewLines("levee perf report: no such file: absent.json");
    assertThat(runToFailure("report", foreign.toString()))
        .startsWith("levee perf report: " + foreign + " is not a result file")
        .hasLineCount(1);
  }

  @Test
  @Tag("harnesses")
  void theListNamesEveryWorkload() {
    assertThat(run("list"))
        .contains("smoke", "limit: levee-store, raw-log", "goals                suite of");
  }

  private String report(Path results) throws IOException {
    Path page = directory.resolve("report.html");
    run("report", results.toString(), "--html=" + page);
    return Files.readString(page);
  }

  private String run(String... arguments) {
    return printed(true, arguments);
  }

  private String runToFailure(String... arguments) {
    return printed(false, arguments);
  }

  private String printed(boolean succeeds, String... arguments) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = System.out;
    PrintStream errors = System.err;
    PrintStream here = new PrintStream(printed, true, StandardCharsets.UTF_8);
    System.setOut(here);
    if (!succeeds) {
      System.setErr(here);
    }
    try {
      int status = Main.run(withDirectory(arguments));
      assertThat(status == 0 || status == Scenario.NOT_HELD)
          .as(printed.toString(StandardCharsets.UTF_8))
          .isEqualTo(succeeds);
    } finally {
      System.setOut(out);
      System.setErr(errors);
    }
    return printed.toString(StandardCharsets.UTF_8);
  }

  private String[] withDirectory(String... arguments) {
    if (!arguments[0].equals("run")) {
      return arguments;
    }
    List<String> more = new ArrayList<>(List.of(arguments));
    more.add(SMALL_JVM);
    more.add("--dir=" + Path.of("target", "levee-perf"));
    if (more.stream().noneMatch(each -> each.startsWith("--results"))) {
      more.add("--results=" + directory);
    }
    return more.toArray(String[]::new);
  }
}
