package io.levee.perf.contest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import io.levee.perf.process.Build;
import io.levee.perf.result.Result;
import io.levee.perf.result.SyncDelay;
import io.levee.perf.result.Turn;
import io.levee.perf.result.Verdict;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a workload of stock brokers is planned and judged. Nothing is run. */
@Tag("slow")
@Tag("harnesses")
final class StockWorkloadTest {

  @TempDir private Path directory;
  private Workload headline;

  @BeforeEach
  void read() throws IOException {
    headline = Workload.named("headline-stock");
  }

  @Test
  void headlineRunsOnBothDisksWithoutJitOptions() {
    assertThat(headline.syncDelays())
        .map(SyncDelay::toString)
        .containsExactly("none", "overlap-2ms");
    assertThat(headline.jvmOptions()).containsExactly("-Xms64M", "-Xmx1G");
  }

  /** Rounds that end when the error looks small would understate it. */
  @Test
  void theHeadlineHasAFixedNumberOfRounds() throws IOException {
    for (String name : Suites.all().get("headline")) {
      assertThat(Workload.named(name).caps().rounds()).as(name).isNull();
    }
  }

  @Test
  void noWorkloadHasJitOptions() throws IOException {
    assertThat(Workload.named("headline-restart").jvmOptions())
        .containsExactly("-Xms1g", "-Xmx1g", "-XX:+AlwaysPreTouch");
  }

  @ParameterizedTest
  @CsvSource({
    "stored, >= 1.0, '', >= 0.95, >= 0.95",
    "one, >= 1.0, '', >= 0.95, >= 0.95",
    "batch, >= 1.0, '', >= 0.95, >= 0.95",
    "flow, >= 1.0, '', >= 0.95, >= 0.95",
    "fill, >= 1.0, '', >= 0.95, >= 0.95",
    "drain, >= 1.0, >= 1.5, >= 0.95, >= 0.95",
    "xa, >= 1.0, >= 1.2, >= 0.95, >= 0.95",
    "cold, '', >= 1.0, '', ''",
    "cold-one, '', >= 1.0, '', ''"
  })
  void targetsAreTheSameOnBothDisks(
      String trial, String required, String goal, String ofBaseline, String ofBareJournal) {
    Map<String, Double> rates =
        Map.of("levee", 1.0, "kahadb-serial", 1.0, "baseline", 1.0, "bare-journal", 1.0);
    for (SyncDelay delay : headline.syncDelays()) {
      assertThat(judge(trial, delay, rates))
          .extracting(Verdict::name, Verdict::bound, Verdict::goal)
          .contains(
              tuple(delay.qualifyName(trial), required, goal),
              tuple(delay.qualifyName(trial + "-baseline"), ofBaseline, ""),
              tuple(delay.qualifyName(trial + "-bare"), "", ofBareJournal));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "none, stored, >= 1.4, false",
    "overlap-2ms, stored-overlap-2ms, >= 1.25, true",
    "queue-2ms, stored-queue-2ms, '', true"
  })
  void boundsFollowTheSyncDelay(String delay, String name, String bound, boolean held)
      throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("own.json"),
            """
            {"rounds": 1, "seconds": 1,
             "trials": [{"name": "stored", "work": "sends", "contestants": ["levee", "kahadb"],
               "goals": [{"name": "stored", "of": "levee", "to": "kahadb",
                 "bySyncDelay": {"none": {"atLeast": 1.4}, "overlap-2ms": {"atLeast": 1.25}}}]}]}
            """);
    Result result = result("stored", Map.of("levee", List.of(130.0), "kahadb", List.of(100.0)));

    assertThat(Workload.named(file.toString()).judge(List.of(result), SyncDelay.parse(delay)))
        .extracting(Verdict::name, Verdict::bound, Verdict::held)
        .containsExactly(tuple(name, bound, held));
  }

  @Test
  void onlyPeersWithAnImpreciseRatioGetAnotherRound() {
    List<Double> noisy = List.of(100.0, 150.0, 100.0);
    Result result =
        result(
            "one",
            Map.of(
                "levee",
                List.of(100.0, 101.0, 102.0),
                "kahadb",
                List.of(50.0, 50.0, 50.0),
                "kahadb-serial",
                noisy,
                "variant",
                noisy,
                "bare-journal",
                List.of(100.0, 150.0), // has skipped a round
                "raw-log",
                noisy)); // is in no ratio

    assertThat(trial("one").imprecise(result, 3))
        .containsExactlyInAnyOrder("levee", "kahadb-serial", "variant");
    Result oneRound = result("one", Map.of("levee", List.of(100.0), "kahadb", List.of(50.0)));
    assertThat(trial("one").imprecise(oneRound, 1)).contains("kahadb");
  }

  @Test
  void lengthsFromTheCommandLineReplaceTheCaps() {
    assertThat(headline.withLengths(new Lengths(3, null, 9.0)).caps())
        .isEqualTo(new Caps(null, 9.0));
    assertThat(
            headline
                .withCaps(new Caps(20, null), null)
                .withLengths(new Lengths(3, null, 9.0))
                .caps())
        .isEqualTo(new Caps(3, 9.0));
    assertThat(headline.withCaps(new Caps(2, 1.0), null).lengths(trial("one"), "raw-log", true))
        .isEqualTo(new Lengths(2, 1.0, 1.0));
  }

  @Test
  void theColdTrialsAreOneMinuteOfOneBroker() {
    List<Trial> cold = headline.trials().stream().filter(Trial::cold).toList();

    assertThat(headline.trials()).startsWith(cold.toArray(Trial[]::new));
    assertThat(cold.subList(1, cold.size())).allMatch(Trial::continues);
    assertThat(cold.stream().mapToDouble(each -> each.lengths().seconds()).sum()).isEqualTo(60);
    for (Trial each : cold.subList(1, cold.size())) {
      assertThat(each.choices()).isEqualTo(trial(each.name().replace("cold-", "")).choices());
    }
  }

  @Test
  void onlyTheVariantHasItsOptions() {
    PeerJvms jvms = PeerJvms.withOptions(List.of("-Xmx1G")).withVariant(List.of("-Xint"));

    assertThat(jvms.launcher("variant", Worker.class).toString()).contains("-Xmx1G -Xint");
    assertThat(jvms.launcher("levee", Worker.class).toString()).doesNotContain("-Xint");
    assertThat(judge("one", SyncDelay.NONE, Map.of("levee", 1.0, "variant", 2.0)))
        .extracting(Verdict::name, verdict -> verdict.value().median(), Verdict::held)
        .contains(tuple("one-variant", 0.5, true));
  }

  @Test
  void selectionKeepsTheGoalsOfTheRemainingPeers() {
    Workload selected =
        headline
            .select("stored"::equals, List.of("levee", "kahadb-serial")::contains)
            .orElseThrow();

    assertThat(selected.trials()).extracting(Trial::name).containsExactly("stored");
    assertThat(selected.trials().get(0).goals())
        .extracting(Goal::name, Goal::toBestOf)
        .containsExactly(tuple("stored", List.of("kahadb-serial")));
    assertThat(headline.select("fill"::equals, "memory"::equals)).isEmpty();
  }

  @Test
  void baselineIsComparedEvenIfTheWorkloadDoesNotNameIt() {
    assertThat(judge("stored", SyncDelay.NONE, Map.of("levee", 150.0, "baseline", 100.0)))
        .extracting(Verdict::name, verdict -> verdict.value().median())
        .containsExactly(tuple("stored-baseline", 1.5), tuple("stored-processor_us-baseline", 1.0));
  }

  @Test
  void onlyTheBaselineLoadsTheOtherBuildFirst() throws IOException {
    Path jars = Files.createDirectories(directory.resolve("levee-cli/target/lib"));
    PeerJvms plain = PeerJvms.withOptions(List.of());
    PeerJvms jvms = plain.withBaseline(Optional.of(Build.ofCheckout(directory)));

    assertThat(jvms.launcher("baseline", Worker.class).toString())
        .contains("-cp " + jars + File.separator + "*" + File.pathSeparator);
    assertThat(jvms.launcher("levee", Worker.class).toString()).doesNotContain(jars.toString());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> plain.launcher("baseline", Worker.class))
        .withMessageContaining("--baseline");
  }

  @Test
  void coldTrialHasOneRoundAndWarmsUpOnlyTheClients() {
    Workload longer = headline.withLengths(new Lengths(9, null, 3.0));
    Trial cold = longer.trials().get(0);

    assertThat(longer.lengths(cold, "levee", false)).isEqualTo(new Lengths(1, 15.0, 0.0));
    assertThat(longer.clientWarmUpSeconds(cold)).isEqualTo(3);
    assertThat(Workload.clientWarmUpPeers(cold)).containsExactly("memory", "artemis");
  }

  @ParameterizedTest
  @CsvSource({
    "true, expiries, false, does not support 'stockBrokers'",
    "false, sends, true, needs 'stockBrokers'"
  })
  void unsupportedTrialsAreRejected(boolean stock, String work, boolean cold, String message)
      throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("own.json"),
            """
            {"rounds": 1, "seconds": 1, "stockBrokers": %s,
             "trials": [{"name": "own", "work": "%s", "cold": %s, "contestants": ["levee"]}]}
            """
                .formatted(stock, work, cold));

    assertThatIOException()
        .isThrownBy(() -> Workload.named(file.toString()))
        .withMessageContaining(message);
  }

  private Trial trial(String name) {
    return headline.trials().stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private List<Verdict> judge(String trial, SyncDelay delay, Map<String, Double> rates) {
    Map<String, List<Double>> rounds = new HashMap<>();
    rates.forEach((peer, rate) -> rounds.put(peer, List.of(rate)));
    return headline.judge(List.of(result(trial, rounds)), delay);
  }

  private Result result(String trial, Map<String, List<Double>> rates) {
    Map<String, List<Turn>> turns = new HashMap<>();
    rates.forEach((peer, rounds) ->
        turns.put(
            peer,
            rounds.stream()
                .map(rate -> Map.of(Turn.PER_SECOND, rate, "processor_us", 1.0))
                .map(metrics -> new Turn(metrics, "", List.of(), Map.of()))
                .toList()));
    return new Result(trial, trial(trial).settings().get(0), turns);
  }
}
