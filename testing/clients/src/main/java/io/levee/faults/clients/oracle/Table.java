package io.levee.faults.clients.oracle;

import static java.util.stream.Collectors.joining;

import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.model.Store;
import io.levee.faults.clients.oracle.Outcome.Sample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Formats the matrix: a row per stack, and a column per store and event. */
public final class Table {
  private static final int PRINTED_WIDTH = 200;

  private final Map<Store, Outcome> outcomes = new EnumMap<>(Store.class);
  private final List<Problem> counting;
  private final List<Stack> stacks;
  private final List<Disruption> events;

  /** {@code control} may be {@link Outcome#NONE}. */
  public Table(Outcome levee, Outcome control) {
    outcomes.put(Store.LEVEE, levee);
    if (!control.samples().isEmpty()) {
      outcomes.put(Store.KAHADB, control);
    }
    counting = levee.worseThan(control);
    stacks = levee.samples().stream().map(sample -> sample.lane().stack()).distinct().toList();
    events = levee.samples().stream().map(Sample::event).distinct().toList();
  }

  /** Returns the first problem of each kind in each cell. */
  public List<String> examples() {
    List<String> lines = new ArrayList<>();
    Set<List<Object>> seen = new HashSet<>();
    for (Store store : outcomes.keySet()) {
      for (Problem problem : outcomes.get(store).problems()) {
        if (seen.add(List.of(store, problem.client(), problem.event(), problem.kind()))) {
          String mark = store == Store.LEVEE && counting.contains(problem) ? "! " : "  ";
          String trials =
              outcomes.entrySet().stream()
                  .map(each -> each.getKey() + " " + each.getValue().badTrials(problem))
                  .collect(joining(", "));
          String line = "%s%s [bad trials: %s] %s".formatted(mark, store, trials, problem);
          lines.add(line.substring(0, Math.min(line.length(), PRINTED_WIDTH)));
        }
      }
    }
    return lines;
  }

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
        "Rollbacks per event with a fast/slow handler, and problems. ! counts against Levee.");
    lines.add(
        Stream.of(Problem.Kind.values())
            .map(kind -> kind.letter + " " + kind.name().toLowerCase(Locale.ROOT))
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
            .filter(sample -> sample.lane().equals(lane) && sample.event() == event)
            .mapToInt(Sample::rollbacks)
            .average()
            .stream()
            .mapToObj(mean -> String.format(Locale.ROOT, "%.1f", mean).replace(".0", ""))
            .findAny()
            .orElse("-");
    String letters =
        in(outcome.problems(), lane, event)
            .map(Problem::kind)
            .distinct()
            .sorted()
            .map(kind -> String.valueOf(kind.letter))
            .collect(joining());
    boolean counts = store == Store.LEVEE && in(counting, lane, event).findAny().isPresent();
    return rollbacks + letters + (counts ? "!" : "");
  }

  private static Stream<Problem> in(List<Problem> problems, Lane lane, Disruption event) {
    return problems.stream()
        .filter(found -> found.client().equals(lane.toString()) && found.event() == event);
  }

  private static String totals(List<Sample> samples) {
    String slowest =
        samples.stream()
            .max(Comparator.comparing(Sample::resumedAfter))
            .map(s -> "%d (%s, %s)".formatted(s.resumedAfter().toMillis(), s.lane(), s.event()))
            .orElse("-");
    return "messages=%d repeats=%d rollbacks=%d slowest-resume-ms=%s"
        .formatted(
            samples.stream().mapToInt(Sample::messages).sum(),
            samples.stream().mapToInt(Sample::repeats).sum(),
            samples.stream().mapToInt(Sample::rollbacks).sum(),
            slowest);
  }
}
