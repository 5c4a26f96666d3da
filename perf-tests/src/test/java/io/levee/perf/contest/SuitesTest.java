package io.levee.perf.contest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class SuitesTest {

  @Test
  void aSuiteStandsForItsWorkloadsEachOnce() throws IOException {
    assertThat(Suites.expand(List.of("own.json", "expiry", "goals", "archive")))
        .containsExactly("own.json", "expiry", "fan-out", "archive");
  }

  @Test
  void everyGoalIsInASuite() throws IOException {
    List<String> inSuites =
        Suites.expand(List.of("goals", "headline-everyday", "headline-stock", "headline-restart"));

    assertThat(Suites.all().get("headline"))
        .contains("headline-everyday", "headline-stock", "headline-restart");
    assertThat(Workload.names()).containsAll(inSuites);
    for (String name : Workload.names()) {
      boolean asks =
          Workload.named(name).trials().stream()
              .flatMap(trial -> trial.goals().stream())
              .anyMatch(Goal::hasBound);
      assertThat(inSuites.contains(name)).as(name).isEqualTo(asks);
    }
  }

  @Test
  void theHeadlineOfLeveeAndItsRivalsTakesAtMostFortyMinutes() throws IOException {
    List<String> peers = List.of("levee", "baseline", "kahadb", "kahadb-serial", "bare-journal");
    Workload headline =
        Workload.named("headline-stock")
            .withOtherLevee(Trial.BASELINE)
            .select(trial -> true, peers::contains)
            .orElseThrow();

    assertThat(headline.duration()).isLessThanOrEqualTo(Duration.ofMinutes(40));
  }

  @Test
  void theGoalsFitIntoWhatSomebodyWaitsFor() throws IOException {
    Duration all = Duration.ZERO;
    for (String name : Suites.all().get("goals")) {
      all = all.plus(Workload.named(name).duration());
    }

    assertThat(all).isLessThan(Duration.ofMinutes(35));
  }
}
