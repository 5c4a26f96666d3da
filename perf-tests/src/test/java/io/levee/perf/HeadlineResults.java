package io.levee.perf;

import io.levee.perf.contest.Trial;
import io.levee.perf.contest.Workload;
import io.levee.perf.result.Environment;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Setting;
import io.levee.perf.result.SyncDelay;
import io.levee.perf.result.Turn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.DoubleStream;

/** Synthetic results of the bundled workloads. */
final class HeadlineResults {

  private HeadlineResults() {}

  /**
   * Returns a judged run.
   *
   * @param turns gives those of a trial and a peer; none leaves the peer out of the trial
   */
  static Run run(
      String name, String delay, String commit, BiFunction<String, String, List<Turn>> turns)
      throws IOException {
    Workload workload = Workload.named(name).withOtherLevee(Trial.BASELINE);
    List<Result> results = new ArrayList<>();
    for (Trial trial : workload.trials()) {
      Map<String, List<Turn>> byPeer = new LinkedHashMap<>();
      trial.contestants().forEach(peer -> byPeer.put(peer, turns.apply(trial.name(), peer)));
      byPeer.values().removeIf(List::isEmpty);
      for (Setting setting :
          byPeer.isEmpty() ? List.<Setting>of() : Setting.combinations(trial.choices())) {
        results.add(new Result(trial.name(), setting, byPeer));
      }
    }
    Map<String, String> facts = new HashMap<>(SyncDelay.parse(delay).facts());
    facts.put("levee", commit);
    return workload.explain(
        new Run(
            name, workload.title(), "", "2026-01-02", new Environment(facts), results, List.of()));
  }

  /** Returns a round for each value, which is that of all its metrics. */
  static List<Turn> turns(boolean warmedUp, double... values) {
    return DoubleStream.of(values)
        .mapToObj(value ->
            Map.of(
                Turn.PER_SECOND,
                value,
                "processor_us",
                value,
                "first_delivery_ms",
                value,
                "delivery_p99_ms",
                value,
                "disk_mb",
                value,
                Turn.WARMED_UP,
                warmedUp ? 1.0 : 0.0))
        .map(metrics -> new Turn(metrics, "", List.of(), Map.of()))
        .toList();
  }

  /** Returns a run of {@code deep-backlog} with its default sizes. */
  static Run deepBacklog(Map<String, Double> reference, Map<String, Double> deep) {
    return new Run(
        "deep-backlog",
        "A deep backlog",
        "",
        "2026-01-02",
        new Environment(Map.of()),
        List.of(backlog(1_000_000, reference), backlog(10_000_000, deep)),
        List.of());
  }

  private static Result backlog(long messages, Map<String, Double> metrics) {
    return new Result(
        "backlog",
        new Setting(Map.of("messages", messages, "queues", 1_000L)),
        Map.of("levee", List.of(new Turn(metrics, "", List.of(), Map.of()))));
  }
}
