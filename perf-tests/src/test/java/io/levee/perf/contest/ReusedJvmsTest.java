package io.levee.perf.contest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.levee.perf.ContestsTest;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Trials that share their peers' JVMs, and have their own lengths. */
@Tag("slow")
@Tag("harnesses")
class ReusedJvmsTest {

  private static final String WORKLOAD =
      """
      {"title": "own", "rounds": 1, "seconds": 10, "warmUpSeconds": 100, "reusedWarmUpSeconds": 5,
       "restSeconds": 0,
       "trials": [{"name": "flow", "work": "sends", "contestants": ["levee", "memory"],
                   "settings": {"threads": [1]}},
                  {"name": "second", "work": "sends", "contestants": ["levee", "memory"],
                   "lengths": {"rounds": 2},
                   "settings": {"threads": [1]}}]}
      """;

  @TempDir private Path directory;

  @Test
  void eachPeerHasOneJvmForAllRuns() throws Exception {
    Workload workload = workload(WORKLOAD).withLengths(new Lengths(null, 0.05, 0.05));
    Path place = Files.createDirectory(directory.resolve("contest"));
    Rounds rounds = new Rounds();
    PeerJvms jvms = PeerJvms.withOptions(ContestsTest.QUICK_START);
    List<Run> saved = new ArrayList<>();
    Run run;
    Run resumed;
    Rounds resumedRounds = new Rounds();

    try (WorkerPool pool = new WorkerPool()) {
      run =
          new Contest(workload, place, jvms, rounds)
              .run("own", Map.of(), pool, Optional.empty(), saved::add);
      resumed =
          new Contest(workload, place, jvms, resumedRounds)
              .run("own", Map.of(), pool, Optional.of(saved.get(0)), saved::add);
    }

    assertThat(saved)
        .allMatch(Run::unfinished)
        .map(each -> each.results().size())
        .containsExactly(1, 2, 2);
    assertThat(run.unfinished()).isFalse();
    assertThat(resumed.results()).hasSize(2).startsWith(run.results().get(0));
    assertThat(resumedRounds.peers).as("only the second trial").hasSize(6);
    try (Stream<Path> left = Files.list(place)) {
      assertThat(left.map(file -> file.getFileName().toString()))
          .as("one log per JVM, and no store")
          .containsExactlyInAnyOrder("1-levee.log", "2-memory.log");
    }
    assertThat(rounds.peers).hasSize(10).hasSize(workload.turns());
    assertThat(run.results().get(0).figure("levee", JitTime.PERCENT)).isPresent();
    assertThat(run.results().get(1).turns().values().stream().flatMap(List::stream)).hasSize(4);
  }

  @Test
  void onlyANewJvmHasTheLongWarmUp() throws IOException {
    assertThat(workload(WORKLOAD).duration())
        .isEqualTo(Duration.ofSeconds(2 * (100 + 10) + 2 * (5 + 2 * 10)));
  }

  @Test
  void theCommandLineOverridesRoundsAndCapsWarmUps() throws IOException {
    Workload workload = workload(WORKLOAD).withLengths(new Lengths(1, null, 2.0));

    assertThat(workload.lengths(workload.trials().get(1), "levee", true))
        .isEqualTo(new Lengths(1, 10.0, 2.0));
  }

  @Test
  void impossibleLengthsAreRejected() {
    assertRejected("\"rounds\": 2", "\"rounds\": 0", "rounds=0");
    assertRejected("UpSeconds\": 5", "UpSeconds\": -5", "must not be negative");
  }

  private void assertRejected(String valid, String invalid, String message) {
    assertThatIOException()
        .isThrownBy(() -> workload(WORKLOAD.replace(valid, invalid)))
        .withMessageContaining(message);
  }

  private Workload workload(String json) throws IOException {
    return Workload.named(Files.writeString(directory.resolve("own.json"), json).toString());
  }

  private static final class Rounds implements Contest.Observer {
    final List<String> peers = new ArrayList<>();

    @Override
    public void begins(String trial, Setting setting, String contestant) {
      peers.add(contestant);
    }

    @Override
    public void ended() {}

    @Override
    public void result(Result result) {}
  }
}
