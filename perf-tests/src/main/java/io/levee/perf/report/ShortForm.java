package io.levee.perf.report;

import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Turn;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Shrinks a run so that it can be committed. All metrics of all rounds stay. The latencies of the
 * rounds are merged, at a lower precision.
 */
public final class ShortForm {

  private static final int POINTS = 40;
  private static final double TENTHS = 10;

  private ShortForm() {}

  /** Returns the short form, whose report has the same tables. */
  public static Run of(Run run) {
    return new Run(
        run.workload(),
        run.title(),
        run.about(),
        run.startedAt(),
        run.environment(),
        run.results().stream().map(ShortForm::of).toList(),
        run.verdicts());
  }

  private static Result of(Result result) {
    Map<String, List<Turn>> turns = new LinkedHashMap<>();
    result.turns().forEach((who, all) -> turns.put(who, of(all)));
    return new Result(result.trial(), result.setting(), turns);
  }

  private static List<Turn> of(List<Turn> turns) {
    List<Turn> shorter = new ArrayList<>();
    for (Turn turn : turns) {
      String latencies = shorter.isEmpty() ? Latencies.together(turns) : "";
      Map<String, List<double[]>> series = new LinkedHashMap<>();
      turn.series().forEach((name, points) -> series.put(name, thinned(points)));
      shorter.add(new Turn(rounded(turn.figures()), latencies, turn.stalls(), series));
    }
    return shorter;
  }

  /** Rounds to six digits, which exceeds the precision of any measurement. */
  private static Map<String, Double> rounded(Map<String, Double> figures) {
    Map<String, Double> rounded = new LinkedHashMap<>();
    figures.forEach((name, value) ->
        rounded.put(name, Double.valueOf(String.format(Locale.ROOT, "%.5e", value))));
    return rounded;
  }

  /** Keeps the first, the last and the highest point among others. */
  private static List<double[]> thinned(List<double[]> points) {
    int step = Math.max(1, points.size() / POINTS);
    double most = points.stream().mapToDouble(point -> point[1]).max().orElse(0);
    List<double[]> left = new ArrayList<>();
    for (int i = 0; i < points.size(); i++) {
      double[] point = points.get(i);
      if (i % step == 0 || i == points.size() - 1 || point[1] == most) {
        left.add(new double[] {Math.round(point[0] * TENTHS) / TENTHS, point[1]});
      }
    }
    return left;
  }
}
