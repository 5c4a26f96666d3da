package io.levee.perf.report;

import io.levee.perf.report.Headline.Phase;
import io.levee.perf.report.Headline.Ratio;
import io.levee.perf.report.Headline.Rival;
import io.levee.perf.report.Headline.Row;
import io.levee.perf.result.Run;
import io.levee.perf.result.SyncDelay;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Draws the ratios of the headline's brokers as a static SVG, from the verdicts of the report. */
public final class HeadlineChart {

  private record Series(Rival rival, Phase phase, String colour) {}

  /** The runs on one disk. */
  private record Panel(SyncDelay delay, List<Headline> runs) {

    Optional<Ratio> ratio(Row row, Series each) {
      return runs.stream()
          .flatMap(run -> run.ratio(row, each.phase(), each.rival()).stream())
          .findFirst();
    }

    String commits() {
      return runs.stream()
          .map(run -> run.run().environment().facts().getOrDefault("levee", "unknown"))
          .distinct()
          .collect(Collectors.joining(" with "));
    }
  }

  private static final String TITLE = "Levee's speed as a ratio to its peers";
  private static final List<Series> SERIES =
      List.of(
          new Series(Rival.KAHADB, Phase.FIRST_MINUTE, "#3f7fbf"),
          new Series(Rival.KAHADB, Phase.STEADY, "#073763"),
          new Series(Rival.BARE_JOURNAL, Phase.STEADY, "#666d75"),
          new Series(Rival.ARTEMIS, Phase.STEADY, "#b85c00"));

  /** For a run that has none of the others. */
  private static final List<Series> OTHER_LEVEES =
      List.of(
          new Series(Rival.BASELINE, Phase.FIRST_MINUTE, "#3f7fbf"),
          new Series(Rival.BASELINE, Phase.STEADY, "#073763"),
          new Series(Rival.VARIANT, Phase.FIRST_MINUTE, "#b85c00"),
          new Series(Rival.VARIANT, Phase.STEADY, "#6b3500"));

  private static final int LEFT = 280;
  private static final int PANEL_WIDTH = 260;
  private static final int PANEL_STEP = 300;
  private static final int BAR_STEP = 17;
  private static final int VALUE_WIDTH = 52;

  private final List<Panel> panels;
  private final List<Series> series;
  private final List<Row> rows;
  private final double axisEnd;
  private final int top;

  private final int bottom;
  private final StringJoiner body = new StringJoiner("\n", "", "\n");
  private final StringBuilder description = new StringBuilder("Above 1, Levee is faster.");

  private HeadlineChart(List<Panel> panels) {
    this.panels = panels;
    series = measured(SERIES).isEmpty() ? measured(OTHER_LEVEES) : measured(SERIES);
    if (series.isEmpty()) {
      throw new IllegalArgumentException(
          "the chart needs a result of %s with Levee and a peer to compare it with; run 'levee perf run headline'"
              .formatted(String.join(" or ", Headline.WORKLOADS)));
    }
    rows =
        Headline.ROWS.stream()
            .filter(row -> ratios(List.of(row), series).findAny().isPresent())
            .toList();
    // All panels have one scale, so that their bars can be compared.
    axisEnd = Math.ceil(ratios(rows, series).map(Ratio::median).reduce(2.0, Math::max));
    top = 70 + 18 * ((series.size() + 1) / 2);
    bottom = rowTop(rows.size());
  }

  /** A row has a bar for each series that ran on any disk. */
  private List<Series> seriesOf(Row row) {
    return series.stream()
        .filter(each -> ratios(List.of(row), List.of(each)).findAny().isPresent())
        .toList();
  }

  private int rowTop(int index) {
    return top
        + rows.stream().limit(index).mapToInt(row -> 10 + BAR_STEP * seriesOf(row).size()).sum();
  }

  /**
   * Returns the SVG document, with a panel for each sync delay, and the rows and peers that ran.
   *
   * @throws IllegalArgumentException if there is no ratio, or two runs of a workload have the same
   *     sync delay
   */
  public static String of(List<Run> runs) {
    List<Headline> all = Headline.of(runs);
    List<Panel> panels = new ArrayList<>();
    for (SyncDelay delay : all.stream().map(each -> each.run().syncDelay()).distinct().toList()) {
      List<Headline> onDisk =
          all.stream().filter(each -> each.run().syncDelay().equals(delay)).toList();
      for (String workload : Headline.WORKLOADS) {
        long found = onDisk.stream().filter(each -> each.run().workload().equals(workload)).count();
        if (found > 1) {
          throw new IllegalArgumentException(
              "the chart needs one result of %s with the sync delay '%s', but found %d; pass the files that one 'levee perf run %s' writes"
                  .formatted(workload, delay, found, workload));
        }
      }
      panels.add(new Panel(delay, onDisk));
    }
    panels.sort(Comparator.comparingLong(panel -> panel.delay().micros()));
    return new HeadlineChart(panels).draw();
  }

  private Stream<Headline> runs() {
    return panels.stream().flatMap(panel -> panel.runs().stream());
  }

  private List<String> workloads() {
    return runs().map(each -> each.run().workload()).distinct().sorted().toList();
  }

  private List<Series> measured(List<Series> candidates) {
    return candidates.stream()
        .filter(each -> ratios(Headline.ROWS, List.of(each)).findAny().isPresent())
        .toList();
  }

  private Stream<Ratio> ratios(List<Row> ofRows, List<Series> ofSeries) {
    Stream.Builder<Ratio> found = Stream.builder();
    for (Panel panel : panels) {
      for (Row row : ofRows) {
        ofSeries.forEach(each -> panel.ratio(row, each).ifPresent(found));
      }
    }
    return found.build();
  }

  private String label(Series each) {
    String rival =
        each.rival() == Rival.KAHADB
            ? runs().map(Headline::kahaDb).distinct().collect(Collectors.joining(" or "))
            : each.rival().label;
    return rival + ", " + each.phase().label;
  }

  private String draw() {
    int width = LEFT + PANEL_STEP * Math.max(2, panels.size()) - 20;
    text(16, 26, "font-size='16' font-weight='bold'", TITLE);
    text(width - 20, 26, "text-anchor='end'", "Below 1×, Levee is slower");
    for (int i = 0; i < series.size(); i++) {
      rect(16 + 400 * (i % 2), 39 + 18 * (i / 2), 12, 12, series.get(i).colour());
      text(34 + 400 * (i % 2), 50 + 18 * (i / 2), "", "Against " + label(series.get(i)));
    }
    for (int i = 0; i < rows.size(); i++) {
      text(
          LEFT - 12,
          (rowTop(i) + rowTop(i + 1)) / 2.0 + 4,
          "text-anchor='end'",
          rows.get(i).label());
    }
    for (int i = 0; i < panels.size(); i++) {
      panel(panels.get(i), LEFT + PANEL_STEP * i);
    }
    List<String> notes = new ArrayList<>();
    if (rows.stream().anyMatch(row -> row.label().endsWith(Headline.KEEPS_UP))) {
      notes.add(Headline.KEEPS_UP_NOTE);
    }
    notes.add(caption());
    for (int i = 0; i < notes.size(); i++) {
      text(16, bottom + 42 + 16 * i, "font-size='12'", notes.get(i));
    }
    return """
    <svg xmlns='http://www.w3.org/2000/svg' width='%1$s' height='%2$s' viewBox='0 0 %1$s %2$s' \
    role='img' aria-labelledby='title desc' font-family='sans-serif' font-size='12.5' fill='#1f2328'>
    <title id='title'>%3$s</title>
    <desc id='desc'>%4$s</desc>
    <rect width='%1$s' height='%2$s' rx='6' fill='#fff'/>
    %5$s</svg>
    """
        .formatted(
            width,
            bottom + 42 + 16 * notes.size(),
            TITLE,
            escape(description + " " + String.join(" ", notes)),
            body);
  }

  private void panel(Panel panel, int left) {
    String disk = panel.delay().disk();
    text(left, top - 8, "font-weight='bold'", disk);
    rect(left, top, PANEL_WIDTH, bottom - top, "#f0f2f4");
    for (int i = 0; i < rows.size(); i++) {
      description.append(" %s; %s:".formatted(disk, rows.get(i).label()));
      List<Series> bars = seriesOf(rows.get(i));
      for (int j = 0; j < bars.size(); j++) {
        bar(panel, rows.get(i), bars.get(j), left, rowTop(i) + 5 + BAR_STEP * j);
      }
    }
    rect(left + width(1) - 0.75, top - 3, 1.5, bottom - top + 6, "#1f2328");
    for (double tick : new double[] {0, 1, axisEnd}) {
      text(left + width(tick), bottom + 17, "text-anchor='middle'", (long) tick + "×");
    }
  }

  private void bar(Panel panel, Row row, Series each, int left, int y) {
    Optional<Ratio> ratio = panel.ratio(row, each);
    String value =
        ratio
            .map(found -> Tables.number(found.median()) + "×" + found.mark())
            .orElse("not measured");
    description.append(" %s against %s.".formatted(value, label(each)));
    double width = width(ratio.map(Ratio::median).orElse(0.0));
    ratio.ifPresent(_ -> rect(left, y, width, 16, each.colour()));
    // Before the line at 1 if there is room, or else after it, so that it does not cross the value.
    double start = width(1) >= VALUE_WIDTH ? 0 : width(1);
    boolean fits = width - start >= VALUE_WIDTH;
    String fill = "fill='%s'".formatted(fits ? "#fff" : each.colour());
    text(left + 4 + (fits ? start : Math.max(start, width)), y + 12.5, fill, value);
  }

  private String caption() {
    List<String> commits = panels.stream().map(Panel::commits).toList();
    boolean marked = ratios(rows, series).anyMatch(ratio -> !ratio.mark().isEmpty());
    return "Median ratios of %s at commit %s.%s"
        .formatted(
            String.join(" and ", workloads()),
            commits.stream().distinct().count() == 1
                ? commits.get(0)
                : String.join(" and ", commits) + ", from left to right",
            marked ? " " + Headline.NOT_WARM + " The warm-up did not end with a quiet JIT." : "");
  }

  private double width(double ratio) {
    return PANEL_WIDTH * ratio / axisEnd;
  }

  private void rect(double x, double y, double width, double height, String fill) {
    body.add(
        String.format(
            Locale.ROOT,
            "<rect x='%.1f' y='%.1f' width='%.1f' height='%.1f' fill='%s'/>",
            x,
            y,
            width,
            height,
            fill));
  }

  private void text(double x, double y, String attributes, String text) {
    body.add(
        String.format(
            Locale.ROOT, "<text x='%.1f' y='%.1f' %s>%s</text>", x, y, attributes, escape(text)));
  }

  /** XML has no escape for most control characters, or for half of a surrogate pair. */
  private static String escape(String text) {
    return Page.escape(text).replaceAll("[\\p{Cc}\\p{Cs}\\uFFFE\\uFFFF]", "?");
  }
}
