package io.levee.perf;

import io.levee.perf.contest.Goal;
import io.levee.perf.contest.Trial;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Spread;
import io.levee.perf.result.Verdict;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** The Markdown table that {@link BaselineCommand} prints, with one row for each goal. */
final class BaselineTable {
  private static final String ABSENT = "-";

  private final StringBuilder rows = new StringBuilder();
  private boolean passed = true;

  /** Adds the rows of a trial, whose run is empty if it failed. */
  void add(Trial trial, Optional<Run> run) {
    passed &= run.isPresent() && run.get().verdicts().stream().allMatch(Verdict::held);
    for (Goal row : trial.goals()) {
      rows.append("| ").append(String.join(" | ", cells(trial, row, run))).append(" |\n");
    }
  }

  /** Returns whether every row was measured and meets its required bound. */
  boolean passed() {
    return passed;
  }

  String markdown() {
    return """
    | Row | Workload | Reference | Current | Ratio (range) | Required | Met | Goal | Met |
    |---|---|--:|--:|--:|---|---|---|---|
    %s
    Values are medians. The reference is the baseline unless the row names another.
    Ratios are current / reference within each round; for open times, the inverse.
    """
        .formatted(rows);
  }

  private static List<String> cells(Trial trial, Goal row, Optional<Run> run) {
    // In a trial with two settings, the first is the reference.
    Optional<Result> first = run.map(each -> each.results().get(0));
    Optional<Result> last = run.map(each -> each.results().get(each.results().size() - 1));
    String reference = BaselineWorkloads.reference(trial, row);
    String divisor = row.to() != null ? row.to() : reference;
    Optional<Spread> ratio =
        last.filter(result -> divisor != null)
            .flatMap(result -> result.ratio(row.of(), first.orElseThrow(), divisor, row.figure()));
    Predicate<Predicate<Verdict>> isMet =
        test ->
            run.stream()
                .flatMap(each -> each.verdicts().stream())
                .anyMatch(verdict -> verdict.name().equals(row.name()) && test.test(verdict));
    String required = reference == null ? "completes" : limit(row, row.atLeast(), row.atMost());
    String goal = limit(row, row.goalAtLeast(), row.goalAtMost());
    return List.of(
        row.name(),
        row.title(),
        reference == null ? ABSENT : median(first, reference, row),
        median(last, Trial.LEVEE, row),
        ratio.map(BaselineTable::range).orElse(ABSENT),
        required,
        met(required, isMet.test(Verdict::held)),
        goal,
        met(goal, isMet.test(Verdict::goalMet)));
  }

  private static String median(Optional<Result> result, String peer, Goal row) {
    return result
        .flatMap(each -> each.figure(peer, row.figure()))
        .map(value -> withUnit(value.median(), row))
        .orElse("**failed**");
  }

  private static String range(Spread ratio) {
    return String.format(Locale.ROOT, "%.2f (%.2f-%.2f)", ratio.median(), ratio.min(), ratio.max());
  }

  private static String limit(Goal row, Double lower, Double upper) {
    if (lower == null && upper == null) {
      return ABSENT;
    }
    double bound = lower != null ? lower : upper;
    boolean isRatio = row.to() != null || !row.against().isEmpty();
    return (lower != null ? ">= " : "<= ") + (isRatio ? bound + "x" : withUnit(bound, row));
  }

  private static String met(String limit, boolean met) {
    return limit.equals(ABSENT) ? ABSENT : met ? "yes" : "**no**";
  }

  private static String withUnit(double value, Goal row) {
    String format =
        switch (row.figure()) {
          case "message_us" -> "%,.1f us/msg";
          case "open_ms" -> "%,.1f ms";
          case "written_per_body_byte" -> "%.2f bytes/byte";
          case "allocated_mb" -> "%,.1f MB";
          case "waiting_messages" -> "%,.0f messages";
          default -> "%,.0f msg/s";
        };
    return String.format(Locale.ROOT, format, value);
  }
}
