package io.levee.perf.report;

import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Spread;
import io.levee.perf.result.Turn;
import io.levee.perf.result.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares two runs in the peers and settings that they share. */
public final class Comparison {

  /** One peer in one setting that both runs have. */
  private record Pair(String contestant, Result before, Result after) {

    Optional<List<String>> row(String figure) {
      Optional<Spread> then = before.figure(contestant, figure);
      Optional<Spread> now = after.figure(contestant, figure);
      if (then.isEmpty() || now.isEmpty()) {
        return Optional.empty();
      }
      double from = then.get().median();
      double to = now.get().median();
      return Optional.of(
          List.of(
              before.title(),
              contestant,
              Tables.spread(then.get(), ""),
              Tables.spread(now.get(), ""),
              Tables.number(to / from)));
    }

    Set<String> figures() {
      Set<String> both = figures(before);
      both.retainAll(figures(after));
      return both;
    }

    private Set<String> figures(Result result) {
      return result.turns().get(contestant).stream()
          .map(Turn::figures)
          .flatMap(figures -> figures.keySet().stream())
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  private final List<Pair> pairs = new ArrayList<>();
  private final Run before;
  private final Run after;

  /**
   * Prepares the comparison.
   *
   * @throws IllegalArgumentException if the runs share no peer in any setting
   */
  public Comparison(Run before, Run after) {
    this.before = before;
    this.after = after;
    for (Result then : before.results()) {
      for (Result now : after.results()) {
        if (then.title().equals(now.title())) {
          then.turns().keySet().stream()
              .filter(now.turns()::containsKey)
              .forEach(contestant -> pairs.add(new Pair(contestant, then, now)));
        }
      }
    }
    if (pairs.isEmpty()) {
      throw new IllegalArgumentException(
          "the runs have no trial and peer in common; the first has %s; the second has %s"
              .formatted(content(before), content(after)));
    }
  }

  private static String content(Run run) {
    return run.results().stream()
        .map(result -> result.title() + " of " + String.join(", ", result.turns().keySet()))
        .collect(Collectors.joining("; "));
  }

  /**
   * Returns a metric of both runs, and the ratio of the second to the first.
   *
   * @throws IllegalArgumentException if they do not have that metric
   */
  public String table(String figure) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of(figure, "peer", "before", "after", "after / before"));
    pairs.forEach(pair -> pair.row(figure).ifPresent(rows::add));
    if (rows.size() == 1) {
      throw new IllegalArgumentException(
          "the metric '%s' is not in both runs; available: %s".formatted(figure, common()));
    }
    return Tables.table(rows);
  }

  /** Returns the differences in commit, machine and versions. */
  public Optional<String> conditions() {
    Map<String, String> then = before.environment().facts();
    Map<String, String> now = after.environment().facts();
    return sideBySide(
        "environment",
        Stream.concat(then.keySet().stream(), now.keySet().stream())
            .distinct()
            .filter(name -> !Objects.equals(then.get(name), now.get(name)))
            .map(name ->
                List.of(Words.fact(name), then.getOrDefault(name, ""), now.getOrDefault(name, "")))
            .toList());
  }

  /**
   * Returns the goals that both have. Ratios within a run are more comparable than absolute rates.
   */
  public Optional<String> goals() {
    List<List<String>> rows = new ArrayList<>();
    for (Verdict then : before.verdicts()) {
      after.verdicts().stream()
          .filter(now -> now.about().equals(then.about()))
          .findFirst()
          .ifPresent(now ->
              rows.add(
                  List.of(
                      then.about(),
                      Tables.spread(then.value(), ""),
                      Tables.spread(now.value(), ""))));
    }
    return sideBySide("goal", rows);
  }

  private static Optional<String> sideBySide(String title, List<List<String>> rows) {
    List<List<String>> all = new ArrayList<>(rows);
    all.add(0, List.of(title, "before", "after"));
    return rows.isEmpty() ? Optional.empty() : Optional.of(Tables.table(all));
  }

  private String common() {
    return pairs.stream()
        .flatMap(pair -> pair.figures().stream())
        .distinct()
        .collect(Collectors.joining(", "));
  }
}
