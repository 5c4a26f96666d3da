package io.levee.perf.report;

import io.levee.perf.result.Environment;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Spread;
import io.levee.perf.result.Stall;
import io.levee.perf.result.Turn;
import io.levee.perf.result.Verdict;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Synthetic runs with known values. */
final class Runs {

  private Runs() {}

  /** Two peers with 1 and 16 threads. The second is twice as fast. */
  static Run of(String trial, String first, String second) {
    return new Run(
        "own",
        "A workload",
        "Nothing is forced.",
        "2026-01-02T03:04:05Z",
        new Environment(Map.of("cores", "2")),
        List.of(result(trial, 1, first, second), result(trial, 16, first, second)),
        List.of(
            verdict(trial, first, second, ">= 0.4", true),
            verdict(trial, first, second, ">= 0.6", false)));
  }

  /** Returns the headings, paragraphs and tables of a run's report as plain text. */
  static String report(Run run) {
    return Contents.of(List.of(run)).stream()
        .map(block ->
            switch (block) {
              case Block.Heading heading -> heading.text();
              case Block.Text paragraph -> paragraph.text();
              case Block.Grid grid -> grid.title() + "\n" + Tables.table(grid.rows());
              case Block.Drawing _ -> "";
            })
        .collect(Collectors.joining("\n"));
  }

  private static Result result(String trial, long threads, String first, String second) {
    Map<String, List<Turn>> turns = new LinkedHashMap<>();
    turns.put(first, List.of(turn(90 * threads), turn(100 * threads), turn(120 * threads)));
    turns.put(second, List.of(turn(200 * threads)));
    Map<String, Long> setting = new LinkedHashMap<>();
    setting.put("threads", threads);
    setting.put("bytes", 1024L);
    return new Result(trial, new Setting(setting), turns);
  }

  private static Turn turn(long perSecond) {
    return new Turn(
        Map.of(Turn.PER_SECOND, (double) perSecond),
        "",
        List.of(new Stall(1.5, (double) perSecond, "compaction: DB.write")),
        Map.of(
            "disk_mb", List.of(new double[] {0, 10}, new double[] {1, 30}, new double[] {2, 20})));
  }

  private static Verdict verdict(
      String trial, String first, String second, String bound, boolean held) {
    String about = trial + " threads=16 bytes=1024: per_second of " + first + " to " + second;
    return new Verdict(
        "goal", about, new Spread(0.45, 0.5, 0.6), "x", bound, held, "The disk is slow.");
  }
}
