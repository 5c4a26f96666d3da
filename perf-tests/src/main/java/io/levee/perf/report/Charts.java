package io.levee.perf.report;

import io.levee.perf.report.Chart.Axis;
import io.levee.perf.report.Chart.Kind;
import io.levee.perf.report.Chart.Line;
import io.levee.perf.report.Chart.Mark;
import io.levee.perf.report.Chart.Point;
import io.levee.perf.report.Chart.Scale;
import io.levee.perf.report.Chart.View;
import io.levee.perf.result.Result;
import io.levee.perf.result.Turn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The charts of one trial. */
final class Charts {

  private final Sweep sweep;

  private Charts(Sweep sweep) {
    this.sweep = sweep;
  }

  /** Returns the charts for which the results have data. */
  static List<Chart> of(Sweep sweep) {
    Charts charts = new Charts(sweep);
    List<Chart> all = new ArrayList<>();
    charts.speed().ifPresent(all::add);
    sweep.varied().keySet().forEach(name -> charts.growth(name).ifPresent(all::add));
    charts.latencies().ifPresent(all::add);
    sweep.results().stream()
        .flatMap(result -> series(result).stream())
        .distinct()
        .forEach(name -> charts.overTime(name).ifPresent(all::add));
    return all;
  }

  /** A group of bars for each value of the setting that has the most values. */
  private Optional<Chart> speed() {
    Map<String, Set<Long>> varied = sweep.varied();
    String rows =
        varied.keySet().stream()
            .max(Comparator.comparingInt(name -> varied.get(name).size()))
            .orElse("");
    List<View> views = new ArrayList<>();
    sweep.along(rows).forEach((others, results) -> views.add(bars(others, rows, results)));
    return chart(
        "Throughput",
        "Higher is better. A bar is the median of the rounds, and its whisker is their range.",
        Kind.BARS,
        List.of("Setting"),
        views);
  }

  private View bars(String others, String name, List<Result> results) {
    List<Mark> marks =
        IntStream.range(0, results.size())
            .mapToObj(row -> new Mark(row, setting(results.get(row), name)))
            .toList();
    List<Line> lines =
        lines(who ->
            IntStream.range(0, results.size())
                .boxed()
                .flatMap(row -> point(row, results.get(row), who, Turn.PER_SECOND))
                .toList());
    Axis speed = new Axis(Words.figure(Turn.PER_SECOND), Scale.LINEAR);
    return new View(List.of(others), speed, new Axis("", Scale.LINEAR), marks, lines);
  }

  private static String setting(Result result, String name) {
    Long value = result.setting().values().get(name);
    return value == null ? "" : Words.setting(name, value);
  }

  /** One metric over one setting. */
  private Optional<Chart> growth(String name) {
    List<View> views = new ArrayList<>();
    for (String figure : sweep.figures()) {
      sweep
          .along(name)
          .forEach((others, results) -> views.add(growth(name, figure, others, results)));
    }
    return chart(
        "Metrics by " + Words.lowerFirst(Words.counted(name)),
        "A point is the median of the rounds, and its whisker is their range.",
        Kind.LINES,
        List.of("Metric", "Setting"),
        views);
  }

  private View growth(String name, String figure, String others, List<Result> results) {
    List<Line> lines =
        lines(who ->
            results.stream()
                .flatMap(result -> point(result.setting().values().get(name), result, who, figure))
                .toList());
    List<Mark> marks =
        results.stream()
            .map(result -> result.setting().values().get(name))
            .map(value -> new Mark(value, Words.value(name, value)))
            .toList();
    return view(List.of(Words.figure(figure), others), Words.counted(name), figure, marks, lines);
  }

  private static Stream<Point> point(double x, Result result, String who, String figure) {
    return result.figure(who, figure).map(spread -> Point.of(x, spread)).stream();
  }

  private Optional<Chart> latencies() {
    List<View> views = new ArrayList<>();
    for (Result result : sweep.results()) {
      List<Line> lines = lines(who -> Latencies.curve(result.turns().getOrDefault(who, List.of())));
      views.add(
          new View(
              List.of(sweep.varied(result)),
              new Axis("Percentile", Scale.PERCENTILE),
              new Axis("Latency (ms)", Scale.LOGARITHMIC),
              List.of(),
              lines));
    }
    return chart(
        "Latency distribution",
        "Lower is better. All rounds are combined.",
        Kind.LINES,
        List.of("Setting"),
        views);
  }

  /** Returns the names of the result's time series. */
  static Set<String> series(Result result) {
    return result.turns().values().stream()
        .flatMap(List::stream)
        .flatMap(turn -> turn.series().keySet().stream())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns a time series of the last round; empty if it was not recorded. */
  static List<Point> last(List<Turn> turns, String name) {
    return turns.stream()
        .skip(Math.max(0, turns.size() - 1))
        .flatMap(turn -> turn.series().getOrDefault(name, List.of()).stream())
        .map(point -> Point.of(point[0], point[1]))
        .toList();
  }

  private Optional<Chart> overTime(String name) {
    List<View> views = new ArrayList<>();
    for (Result result : sweep.results()) {
      List<Line> lines = lines(who -> last(result.turns().getOrDefault(who, List.of()), name));
      views.add(view(List.of(sweep.varied(result)), "Seconds", name, List.of(), lines));
    }
    return chart(
        Words.figure(name) + " over time",
        "Sampled during the last round.",
        Kind.LINES,
        List.of("Setting"),
        views);
  }

  /** Lines over a numeric x axis, with scales that suit their values. */
  private static View view(
      List<String> chosen, String x, String figure, List<Mark> marks, List<Line> lines) {
    return new View(
        chosen,
        new Axis(x, scale(lines, Point::x)),
        new Axis(Words.figure(figure), scale(lines, Point::y)),
        marks,
        lines);
  }

  private static Scale scale(List<Line> lines, Function<Point, Double> coordinate) {
    double[] values =
        lines.stream()
            .flatMap(line -> line.points().stream())
            .mapToDouble(coordinate::apply)
            .sorted()
            .toArray();
    return values.length == 0 ? Scale.LINEAR : Scale.of(values[0], values[values.length - 1]);
  }

  /** A line for each peer that has points. */
  private List<Line> lines(Function<String, List<Point>> points) {
    return sweep.contestants().stream()
        .map(who -> new Line(who, points.apply(who)))
        .filter(line -> !line.points().isEmpty())
        .toList();
  }

  /** Empty when no view shows anything. */
  private static Optional<Chart> chart(
      String title, String about, Kind kind, List<String> choices, List<View> views) {
    List<View> shown = views.stream().filter(view -> !view.lines().isEmpty()).toList();
    return shown.isEmpty()
        ? Optional.empty()
        : Optional.of(new Chart(title, about, kind, choices, shown));
  }
}
