package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.perf.contest.BacklogRun;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import io.levee.perf.result.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("harnesses")
final class DeepBacklogTest {

  @TempDir private Path results;

  @Test
  void aKilledBrokerDeliversItsWholeBacklog() throws IOException {
    assertThat(run("--queues=3", "--cold")).isIn(0, Scenario.NOT_HELD);

    assertThat(metrics("deep-backlog-cold", "levee"))
        .containsEntry(BacklogRun.COMPLETED, 1.0)
        .containsEntry(BacklogRun.BLOCKED, 0.0)
        .containsKeys(BacklogRun.FILL, BacklogRun.DRAIN, BacklogRun.RESTART, BacklogRun.GAP);
  }

  /** The memory store holds every message in memory, so it cannot get past this limit. */
  @Test
  void blockedProducersEndTheRun() throws IOException {
    run("--queues=1", "--peers=memory", "--queue-memory=10000", "--patience=1");

    Map<String, Double> metrics = metrics("deep-backlog", "memory");
    assertThat(metrics).containsEntry(BacklogRun.COMPLETED, 0.0).doesNotContainKey(BacklogRun.FILL);
    assertThat(metrics.get(BacklogRun.BLOCKED)).isPositive();
  }

  @ParameterizedTest
  @CsvSource({
    "levee, filled_per_second, 80,",
    "levee, filled_per_second, 79, fill_to_reference",
    "levee, drained_per_second, 79, drain_to_reference",
    "levee, drained_per_second, , drain_to_reference",
    "levee, first_delivery_ms, 150,",
    "levee, first_delivery_ms, 151, restart_to_reference",
    "levee, blocked_sends, 1, levee_10_blocked_sends",
    "levee, gap_ms, 5001, levee_10_gap_ms",
    "levee, completed, 0, levee_10_completed",
    "kahadb, blocked_sends, 1,"
  })
  void limitsApplyToLevee(String peer, String metric, Double value, String missed) {
    Map<String, Double> good =
        Map.of(
            BacklogRun.FILL, 100.0,
            BacklogRun.DRAIN, 100.0,
            BacklogRun.RESTART, 100.0,
            BacklogRun.GAP, 100.0,
            BacklogRun.BLOCKED, 0.0,
            BacklogRun.COMPLETED, 1.0);
    Map<String, Double> deep = new HashMap<>(good);
    deep.compute(metric, (name, old) -> value);
    DeepBacklog scenario = new DeepBacklog();

    scenario.judge(List.of(result(1, peer, good), result(10, peer, deep)));

    assertThat(scenario.verdicts().stream().filter(each -> !each.held()).map(Verdict::name))
        .isEqualTo(missed == null ? List.of() : List.of(missed));
  }

  @ParameterizedTest
  @CsvSource({
    "--queues=0, 2",
    "--queues=31, 2",
    "--bytes=7, 2",
    "--peers=baseline, 2",
    "--peers=artemis, 3"
  })
  void wrongOptionsAreRejected(String option, int status) {
    assertThat(option.startsWith("--queues") ? run(option) : run("--queues=1", option))
        .isEqualTo(status);
    assertThat(results).isEmptyDirectory();
  }

  private static Result result(long messages, String peer, Map<String, Double> metrics) {
    return new Result(
        "backlog",
        new Setting(Map.of("messages", messages)),
        Map.of(peer, List.of(new Turn(metrics, "", List.of(), Map.of()))));
  }

  private int run(String... options) {
    List<String> arguments =
        new ArrayList<>(
            List.of("deep-backlog", "--messages=30", "--reference=0", "--results=" + results));
    ContestsTest.QUICK_START.forEach(option -> arguments.add("--jvm=" + option));
    arguments.addAll(List.of(options));
    return Main.run(arguments.toArray(String[]::new));
  }

  private Map<String, Double> metrics(String name, String peer) throws IOException {
    Run run = Run.read(results.resolve(name + ".json"));
    return run.results().get(0).turns().get(peer).get(0).figures();
  }
}
