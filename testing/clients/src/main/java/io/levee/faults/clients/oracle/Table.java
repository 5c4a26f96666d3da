package io.levee.faults.clients.oracle;

import static java.util.stream.Collectors.joining;

import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.oracle.Outcome.Sample;
import io.levee.faults.harness.Fault;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Formats the matrix of each store: a row per stack, and a column per event. */
public final class Table {

  private final Outcome levee;
  private final Outcome control;
  private final List<Problem> counting;

  /** {@code control} may be {@link Outcome#NONE}. */
  public Table(Outcome levee, Outcome control) {
    this.levee = levee;
    this.control = control;
    counting = levee.worseThan(control);
  }

  /** Returns the table of each store, with its totals and examples, and the legend. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>(table("levee", levee, counting));
    lines.addAll(control.samples().isEmpty() ? List.of() : table("kahadb", control, List.of()));
    lines.add(
        "Rollbacks per event with a fast/slow handler, and problems. ! counts against Levee.");
    lines.add(
        Stream.of(Problem.Kind.values())
            .map(kind -> kind.letter + " " + Fault.label(kind))
            .collect(joining(", ")));
    return lines;
  }

  private List<String> table(String store, Outcome outcome, List<Problem> marked) {
    List<Disruption> events = outcome.samples().stream().map(Sample::event).distinct().toList();
    List<String> lines =
        new ArrayList<>(List.of(row(store, events.stream().map(Object::toString))));
    for (Stack stack :
        outcome.samples().stream().map(each -> each.lane().stack()).distinct().toList()) {
      Function<Disruption, String> cells =
          event ->
              Lane.of(List.of(stack)).stream()
                  .map(lane -> cell(outcome, marked, lane, event))
                  .collect(joining("/"));
      lines.add(row(stack.toString(), events.stream().map(cells)));
    }
    lines.add(totals(outcome.samples()));
    Set<List<Object>> seen = new HashSet<>();
    for (Problem problem : outcome.problems()) {
      if (seen.add(List.of(problem.client(), problem.event(), problem.kind()))) {
        lines.add(
            "%s [bad trials: levee %d, kahadb %d] %.160s"
                .formatted(
                    marked.contains(problem) ? "!" : " ",
                    levee.badTrials(problem),
                    control.badTrials(problem),
                    problem));
      }
    }
    return lines;
  }

  private static String row(String title, Stream<String> cells) {
    return Stream.concat(Stream.of(title), cells)
        .map("%-16s"::formatted)
        .collect(joining())
        .strip();
  }

  private static String cell(Outcome outcome, List<Problem> marked, Lane lane, Disruption event) {
    OptionalDouble mean =
        outcome.samples().stream()
            .filter(sample -> sample.lane().equals(lane) && sample.event() == event)
            .mapToInt(Sample::rollbacks)
            .average();
    String rollbacks =
        mean.isEmpty() ? "-" : String.format(Locale.ROOT, "%.1f", mean.getAsDouble());
    Stream<String> letters =
        in(outcome.problems(), lane, event).map(each -> "" + each.kind().letter);
    String mark = in(marked, lane, event).findAny().isPresent() ? "!" : "";
    return rollbacks.replace(".0", "") + letters.distinct().sorted().collect(joining()) + mark;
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
