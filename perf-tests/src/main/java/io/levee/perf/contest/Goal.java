package io.levee.perf.contest;

import io.levee.perf.result.Result;
import io.levee.perf.result.Spread;
import io.levee.perf.result.Turn;
import io.levee.perf.result.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A figure that is judged or told at the end of a run.
 *
 * @param name a short name; {@code {threads}} stands for what the setting has
 * @param figure which figure of a turn; without one, how much was done in a second
 * @param of whose
 * @param to divided by whose; without one the figure itself is meant
 * @param when in which settings: those that have these values; without any, in all
 * @param against divided by the figure in the setting that has these values instead
 * @param atLeast what it must not be below, if anything
 * @param atMost what it must not be above, if anything
 * @param why what is known of it where it does not hold, and what would be needed; for reports
 */
public record Goal(
    String name,
    String figure,
    String of,
    String to,
    Map<String, Long> when,
    Map<String, Long> against,
    Double atLeast,
    Double atMost,
    String why) {

  public Goal {
    figure = figure == null ? Turn.PER_SECOND : figure;
    when = when == null ? Map.of() : Map.copyOf(when);
    against = against == null ? Map.of() : Map.copyOf(against);
    why = why == null ? "" : why;
  }

  /** What came of it in each setting that it is about, and in which nobody needed is missing. */
  List<Verdict> judge(List<Result> results) {
    results.forEach(this::requireMeasured);
    return results.stream()
        .filter(result -> result.setting().has(when))
        .filter(result -> against.isEmpty() || !result.setting().has(against))
        .map(result -> judge(result, results))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Refuses a figure that its contestant's turns lack: the goal would vanish, and seem to hold. */
  private void requireMeasured(Result result) {
    boolean asked = !bound().isEmpty() && result.setting().has(when);
    if (asked && result.turns().containsKey(of) && result.figure(of, figure).isEmpty()) {
      throw new IllegalArgumentException(
          "goal '%s' uses the metric '%s', which was not measured; available: %s"
              .formatted(name, figure, result.turns().get(of).get(0).figures().keySet()));
    }
  }

  private Optional<Verdict> judge(Result result, List<Result> all) {
    String measure = (to == null ? "" : " to " + to) + (against.isEmpty() ? "" : " to " + against);
    return found(result, all)
        .map(
            value ->
                new Verdict(
                    result.setting().fill(name),
                    "%s: %s of %s%s".formatted(result.title(), figure, of, measure),
                    value,
                    measure.isEmpty() ? "" : "x",
                    bound(),
                    holds(value.median()),
                    why));
  }

  private Optional<Spread> found(Result result, List<Result> all) {
    if (to == null && against.isEmpty()) {
      return result.figure(of, figure);
    }
    return all.stream()
        .filter(other -> other.setting().equals(result.setting().with(against)))
        .findFirst()
        .flatMap(other -> result.ratio(of, other, to == null ? of : to, figure));
  }

  private String bound() {
    return atLeast != null ? ">= " + atLeast : atMost != null ? "<= " + atMost : "";
  }

  private boolean holds(double value) {
    return (atLeast == null || value >= atLeast) && (atMost == null || value <= atMost);
  }
}
