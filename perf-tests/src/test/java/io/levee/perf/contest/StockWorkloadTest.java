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

  @ParameterizedTest
  @CsvSource({
    "none, stored, >= 1.4, false",
    "overlap-2ms, stored-overlap-2ms, >= 1.25, true",
    "queue-2ms, stored-queue-2ms, '', true"
  })
  void boundsFollowTheSyncDelay(String delay, String name, String bound, boolean held) {
    assertThat(judgeStored(headline, delay, Map.of("levee", 130.0, "kahadb", 100.0)))
        .extracting(Verdict::name, Verdict::bound, Verdict::held)
        .containsExactly(tuple(name, bound, held));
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
    assertThat(judgeStored(headline, "none", Map.of("levee", 150.0, "baseline", 100.0)))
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
    "true, moves, false, does not support 'stockBrokers'",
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

  private static List<Verdict> judgeStored(
      Workload workload, String delay, Map<String, Double> rates) {
    Map<String, List<Turn>> turns = new HashMap<>();
    rates.forEach(
        (peer, rate) -> {
          Map<String, Double> metrics = Map.of(Turn.PER_SECOND, rate, "processor_us", 1.0);
          turns.put(peer, List.of(new Turn(metrics, "", List.of(), Map.of())));
        });
    Result result = new Result("stored", workload.trials().get(1).settings().get(0), turns);
    return workload.judge(List.of(result), SyncDelay.parse(delay));
  }
}
