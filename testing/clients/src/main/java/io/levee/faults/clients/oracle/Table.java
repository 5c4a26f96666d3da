package io.levee.faults.clients.oracle;

import static java.util.stream.Collectors.joining;

import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.model.Store;
import io.levee.faults.clients.oracle.Outcome.Sample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Formats the matrix: a row per stack, and a column per store and event.
 *
 * @param counting the findings that count against Levee
 */
public record Table(
    List<Stack> stacks,
    List<Disruption> events,
    Map<Store, Outcome> outcomes,
    List<Finding> counting) {

  /** Returns the table, its legend, and the totals of each store. */
  public List<String> lines() {
    List<List<String>> columns = new ArrayList<>();
    columns.add(Stream.concat(Stream.of("", ""), stacks.stream().map(Stack::toString)).toList());
    outcomes.keySet().forEach(store -> events.forEach(event -> columns.add(column(store, event))));
    List<String> lines = new ArrayList<>();
    for (int row = 0; row < stacks.size() + 2; row++) {
      StringBuilder line = new StringBuilder();
      for (List<String> column : columns) {
        int width = column.stream().mapToInt(String::length).max().orElseThrow() + 2;
        line.append(column.get(row)).append(" ".repeat(width - column.get(row).length()));
      }
      lines.add(line.toString().stripTrailing());
    }
    lines.add(
        "Rollbacks per event with a fast/slow handler, and findings. ! counts against Levee.");
    lines.add(
        Stream.of(Finding.Kind.values())
            .map(kind -> kind.letter() + " " + kind.name().toLowerCase(Locale.ROOT))
            .collect(joining(", ")));
    outcomes.forEach((store, outcome) -> lines.add(store + ": " + totals(outcome.samples())));
    return lines;
  }

  private List<String> column(Store store, Disruption event) {
    List<String> column = new ArrayList<>();
    column.add(event == events.get(0) ? store.toString() : "");
    column.add(event.toString());
    for (Stack stack : stacks) {
      column.add(
          cell(store, new Lane(stack, false), event)
              + "/"
              + cell(store, new Lane(stack, true), event));
    }
    return column;
  }

  private String cell(Store store, Lane lane, Disruption event) {
    Outcome outcome = outcomes.get(store);
    String rollbacks =
        outcome.samples().stream()
            .filter(sample -> sample.lane().equals(lane) && sample.round().event() == event)
            .mapToInt(Sample::rollbacks)
            .average()
            .stream()
            .mapToObj(mean -> String.format(Locale.ROOT, "%.1f", mean).replace(".0", ""))
            .findAny()
            .orElse("-");
    String letters =
        in(outcome.findings(), lane, event)
            .map(Finding::kind)
            .distinct()
            .sorted()
            .map(kind -> String.valueOf(kind.letter()))
            .collect(joining());
    boolean counts = store == Store.LEVEE && in(counting, lane, event).findAny().isPresent();
    return rollbacks + letters + (counts ? "!" : "");
  }

  private static Stream<Finding> in(List<Finding> findings, Lane lane, Disruption event) {
    return findings.stream()
        .filter(found -> found.client().equals(lane.toString()) && found.round().event() == event);
  }

  private static String totals(List<Sample> samples) {
    String slowest =
        samples.stream()
            .max(Comparator.comparing(Sample::resumedAfter))
            .map(
                s ->
                    "%d (%s, %s)"
                        .formatted(s.resumedAfter().toMillis(), s.lane(), s.round().event()))
            .orElse("-");
    return "messages=%d repeats=%d rollbacks=%d slowest-resume-ms=%s"
        .formatted(
            samples.stream().mapToInt(Sample::messages).sum(),
            samples.stream().mapToInt(Sample::repeats).sum(),
            samples.stream().mapToInt(Sample::rollbacks).sum(),
            slowest);
  }
}
