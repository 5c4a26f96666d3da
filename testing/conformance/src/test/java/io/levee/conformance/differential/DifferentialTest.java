package io.levee.conformance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@code scripts/differential}. */
@Tag("slow")
class DifferentialTest {

  /** Chosen to cover every dimension. A change to the generator may need other seeds. */
  private static final List<Long> SEEDS =
      List.of(
          1L, 2L, 3L, 5L, 6L, 8L, 11L, 12L, 16L, 18L, 19L, 22L, 24L, 37L, 42L, 43L, 48L, 105L, 135L,
          164L, 390L, 414L, 442L, 465L, 1013L);

  private static final List<Result> RESULTS = new ArrayList<>();

  @BeforeAll
  static void runScenarios(@TempDir Path directory) throws Exception {
    Runner runner = new Runner(directory, StoreSetup::levee);
    ExecutorService pool = Executors.newFixedThreadPool(6);
    try {
      for (Future<Result> result :
          SEEDS.stream()
              .map(seed -> pool.submit(() -> runner.compare(Generator.scenario(seed))))
              .toList()) {
        RESULTS.add(result.get());
      }
    } finally {
      pool.shutdownNow();
    }
  }

  @Test
  void clientsObserveTheSameOnBothStores() {
    assertThat(RESULTS.stream().filter(Result::differs).map(Result::report)).isEmpty();
  }

  @Test
  void theSeedsExerciseEveryDimension() {
    Set<String> covered = new TreeSet<>();
    comparedToTheEnd().forEach(result -> covered.addAll(result.candidate().covered()));
    assertThat(covered)
        .containsAll(named("receive ", Scenario.AckMode.values()))
        .containsAll(named("XA ", Step.Outcome.values()))
        .containsAll(
            Stream.of(Step.class.getClasses())
                .filter(Class::isRecord)
                .map(Class::getSimpleName)
                .toList())
        .contains(
            "Burst", "failover reconnect", "tcp reconnect", "durable", "non-durable", "selector")
        .contains("prefetch 0", "prefetch 1", "prefetch 4", "prefetch 500");
    // Dead letters are checked among the observations.
    assertThat(EnumSet.complementOf(EnumSet.of(Address.DEAD_LETTERS)))
        .allMatch(address ->
            covered.contains("send " + address) || covered.contains("receive " + address));
    assertThat(comparedToTheEnd().flatMap(result -> result.scenario().settings().stream()))
        .contains(Scenario.Setting.values());
  }

  @Test
  void theSeedsProduceEveryKindOfObservation() {
    String observed =
        comparedToTheEnd()
            .map(Result::candidate)
            .flatMap(trace -> IntStream.range(0, trace.length()).mapToObj(trace::at))
            .map(Object::toString)
            .collect(Collectors.joining());
    assertThat(
            List.of(
                "browsed",
                "drained",
                "redelivered=",
                "throws",
                "in doubt",
                "non-persistent",
                " p0 ",
                " p9 ",
                " 0B",
                " 9000B",
                " 70000B",
                " 900000B",
                " 1100000B",
                "scheduledJobId",
                "queue://jobs",
                "Cause=Message Expired",
                "Cause=Delivery"))
        .allMatch(observed::contains);
  }

  private static Stream<Result> comparedToTheEnd() {
    return RESULTS.stream().filter(result -> result.intended().isEmpty());
  }

  private static List<String> named(String prefix, Enum<?>[] values) {
    return Stream.of(values).map(value -> prefix + value).toList();
  }
}
