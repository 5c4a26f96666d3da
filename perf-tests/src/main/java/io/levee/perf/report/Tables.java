package io.levee.perf.report;

import io.levee.perf.result.Result;
import io.levee.perf.result.Spread;
import io.levee.perf.result.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Markdown tables that are also readable on a terminal. */
public final class Tables {

  private Tables() {}

  /** Returns each peer's metrics, as medians of its rounds. */
  public static String contestants(Result result) {
    List<List<String>> rows = new ArrayList<>();
    List<String> head = new ArrayList<>(List.of(result.title()));
    head.addAll(result.turns().keySet());
    rows.add(head);
    for (String figure : new Sweep(List.of(result)).figures()) {
      List<String> row = new ArrayList<>(List.of(figure));
      for (String contestant : result.turns().keySet()) {
        row.add(result.figure(contestant, figure).map(s -> number(s.median())).orElse(""));
      }
      rows.add(row);
    }
    return table(rows);
  }

  /** Returns a run's bounds with the measured values. */
  public static String verdicts(List<Verdict> verdicts) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of("metric", "name", "median", "min", "max", "error", "required", "", "goal", ""));
    for (Verdict each : verdicts) {
      rows.add(
          List.of(
              each.about(),
              each.name(),
              number(each.value().median()) + " " + each.unit(),
              number(each.value().min()),
              number(each.value().max()),
              error(each).strip(),
              each.bound(),
              each.bound().isEmpty() ? "" : each.held() ? "met" : "NOT MET",
              each.goal(),
              each.goal().isEmpty() ? "" : each.goalMet() ? "met" : "missed"));
    }
    return table(rows);
  }

  /** Counts the required bounds and the goals that are met. Omits a kind that has none. */
  static String tally(List<Verdict> verdicts) {
    Stream<Verdict> required = verdicts.stream().filter(each -> !each.bound().isEmpty());
    Stream<Verdict> goals = verdicts.stream().filter(each -> !each.goal().isEmpty());
    return (tally(required.map(Verdict::held).toList(), "required figures")
            + tally(goals.map(Verdict::goalMet).toList(), "goals"))
        .strip();
  }

  private static String tally(List<Boolean> met, String kind) {
    return met.isEmpty()
        ? ""
        : "%d of %d %s met. ".formatted(Collections.frequency(met, true), met.size(), kind);
  }

  /** Returns the median, followed by the range. */
  static String spread(Spread found, String unit) {
    String median = number(found.median()) + unit;
    return found.min() == found.max()
        ? median
        : "%s (%s–%s)".formatted(median, number(found.min()), number(found.max()));
  }

  /** Returns the standard error as it follows a ratio; empty without one. */
  static String error(Verdict verdict) {
    return verdict.errorPercent() == null
        ? ""
        : String.format(Locale.ROOT, " ±%.1f %%", verdict.errorPercent());
  }

  /** Returns a verdict's value with its range, and with its standard error if it has one. */
  static String measured(Verdict verdict) {
    return spread(verdict.value(), verdict.unit().equals("x") ? "×" : "") + error(verdict);
  }

  /** Formats a number with only its meaningful digits. */
  static String number(double value) {
    double size = Math.abs(value);
    return String.format(Locale.ROOT, size >= 100 ? "%,.0f" : size >= 10 ? "%.1f" : "%.2f", value);
  }

  /** The first row is the header. Numeric columns are right-aligned. */
  static String table(List<List<String>> rows) {
    List<List<String>> columns =
        IntStream.range(0, rows.get(0).size())
            .mapToObj(column -> column(rows.stream().map(row -> row.get(column)).toList()))
            .toList();
    return IntStream.range(0, columns.get(0).size())
        .mapToObj(line ->
            columns.stream()
                .map(column -> column.get(line))
                .collect(Collectors.joining("|", "|", "|\n")))
        .collect(Collectors.joining());
  }

  /** Pads the cells of a column to one width, and adds the line below the header. */
  private static List<String> column(List<String> cells) {
    List<String> escaped = cells.stream().map(cell -> cell.replace("|", "\\|")).toList();
    int width = Math.max(1, escaped.stream().mapToInt(String::length).max().orElse(0));
    boolean numbers = cells.stream().skip(1).allMatch(Tables::isNumber);
    List<String> column = new ArrayList<>();
    for (String cell : escaped) {
      column.add(String.format(numbers ? " %" + width + "s " : " %-" + width + "s ", cell));
    }
    String dashes = "-".repeat(width + 1);
    column.add(1, numbers ? dashes + ":" : ":" + dashes);
    return column;
  }

  /** Whether the cell starts with a number or is empty. */
  private static boolean isNumber(String cell) {
    return cell.matches("(-?\\d.*)?");
  }
}
