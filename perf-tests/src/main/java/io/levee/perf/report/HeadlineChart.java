package io.levee.perf.report;

import io.levee.perf.result.Run;
import io.levee.perf.result.SyncDelay;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;

/** Draws the ratios of {@code headline-stock} as a static SVG, from the verdicts of the report. */
public final class HeadlineChart {

  private record Row(String trial, String label) {}

  /** {@code suffix} follows the trial in the name of the verdict, which needs all {@code peers}. */
  private record Series(String suffix, String label, String colour, List<String> peers) {}

  private record Panel(String label, Run run, int left) {}

  private static final String WORKLOAD = "headline-stock";
  private static final String TITLE = "Levee's rate as a ratio to KahaDB and Artemis";
  private static final List<Row> ROWS =
      List.of(
          new Row("stored", "A commit per message, 16 + 16 clients"),
          new Row("one", "A commit per message, 1 + 1 clients"),
          new Row("batch", "Transactions of 100 messages"),
          new Row("flow", "16 producers, consumers that keep up"),
          new Row("fill", "16 producers, no consumers"),
          new Row("xa", "XA transactions"));
  private static final List<Series> SERIES =
      List.of(
          new Series(
              "", "the better KahaDB setting", "#0b5394", List.of("kahadb", "kahadb-serial")),
          new Series("-artemis", "Artemis", "#b85c00", List.of("artemis")));
  private static final int PANEL_WIDTH = 260;
  private static final int TOP = 88;
  private static final int ROW_HEIGHT = 44;
  private static final int BOTTOM = TOP + ROW_HEIGHT * ROWS.size();
  private static final int VALUE_WIDTH = 46;

  private final List<Panel> panels;
  private final double axisEnd;
  private final StringJoiner body = new StringJoiner("\n", "", "\n");
  private final StringBuilder description = new StringBuilder("Above 1, Levee is faster.");

  private HeadlineChart(List<Run> runs) {
    panels =
        List.of(
            new Panel("Local disk", find(runs, SyncDelay.NONE), 280),
            new Panel("2 ms per sync", find(runs, SyncDelay.parse("overlap-2ms")), 580));
    // Both panels have one scale, so that their bars can be compared.
    axisEnd = Math.max(2, Math.ceil(Math.max(highest(panels.get(0)), highest(panels.get(1)))));
  }

  /**
   * Returns the SVG document. A ratio that was not measured has a note instead of a bar.
   *
   * @throws IllegalArgumentException unless there is exactly one run for each of the two panels
   */
  public static String of(List<Run> runs) {
    return new HeadlineChart(runs).draw();
  }

  private static Run find(List<Run> runs, SyncDelay delay) {
    List<Run> found =
        runs.stream()
            .filter(run -> run.workload().equals(WORKLOAD) && run.syncDelay().equals(delay))
            .toList();
    if (found.size() != 1) {
      throw new IllegalArgumentException(
          "the chart needs one result of %s with the sync delay '%s', but found %d; pass the two files that one 'levee perf run %s' writes"
              .formatted(WORKLOAD, delay, found.size(), WORKLOAD));
    }
    return found.get(0);
  }

  private static Optional<Double> ratio(Panel panel, Row row, Series series) {
    String name = panel.run().syncDelay().qualifyName(row.trial() + series.suffix());
    return panel.run().verdicts().stream()
        .filter(each -> each.name().equals(name))
        .filter(each -> each.medians().keySet().containsAll(series.peers()))
        .map(each -> each.value().median())
        .filter(Double::isFinite)
        .findFirst();
  }

  private static double highest(Panel panel) {
    return ROWS.stream()
        .flatMap(row -> SERIES.stream().flatMap(series -> ratio(panel, row, series).stream()))
        .reduce(0.0, Math::max);
  }

  private String draw() {
    text(16, 26, "font-size='16' font-weight='bold'", TITLE);
    for (int i = 0; i < SERIES.size(); i++) {
      rect(16 + 264 * i, 39, 12, 12, SERIES.get(i).colour());
      text(34 + 264 * i, 50, "", "Against " + SERIES.get(i).label());
    }
    text(840, 50, "text-anchor='end'", "Below 1×, Levee is slower");
    for (int i = 0; i < ROWS.size(); i++) {
      text(268, TOP + ROW_HEIGHT * i + 26, "text-anchor='end'", ROWS.get(i).label());
    }
    panels.forEach(this::panel);
    text(16, BOTTOM + 42, "font-size='12'", caption());
    return """
        <svg xmlns='http://www.w3.org/2000/svg' width='860' height='410' viewBox='0 0 860 410' \
        role='img' aria-labelledby='title desc' font-family='sans-serif' font-size='12.5' fill='#1f2328'>
        <title id='title'>%s</title>
        <desc id='desc'>%s</desc>
        <rect width='860' height='410' rx='6' fill='#fff'/>
        %s</svg>
        """
        .formatted(TITLE, escape(description + " " + caption()), body);
  }

  private void panel(Panel panel) {
    text(panel.left(), TOP - 8, "font-weight='bold'", panel.label());
    rect(panel.left(), TOP, PANEL_WIDTH, BOTTOM - TOP, "#f0f2f4");
    for (int i = 0; i < ROWS.size(); i++) {
      description.append(" %s; %s:".formatted(panel.label(), ROWS.get(i).label()));
      for (int j = 0; j < SERIES.size(); j++) {
        bar(panel, ROWS.get(i), SERIES.get(j), TOP + ROW_HEIGHT * i + 5 + 17 * j);
      }
    }
    rect(panel.left() + width(1) - 0.75, TOP - 3, 1.5, BOTTOM - TOP + 6, "#1f2328");
    for (double tick : new double[] {0, 1, axisEnd}) {
      text(panel.left() + width(tick), BOTTOM + 17, "text-anchor='middle'", (long) tick + "×");
    }
  }

  private void bar(Panel panel, Row row, Series series, int y) {
    Optional<Double> ratio = ratio(panel, row, series);
    String value = ratio.map(each -> Tables.number(each) + "×").orElse("not measured");
    description.append(" %s against %s.".formatted(value, series.label()));
    double width = width(ratio.orElse(0.0));
    ratio.ifPresent(unused -> rect(panel.left(), y, width, 16, series.colour()));
    // At the start of the bar, where the line at 1 does not cross the value.
    boolean fits = width >= VALUE_WIDTH;
    String fill = "fill='%s'".formatted(fits ? "#fff" : series.colour());
    text(panel.left() + 4 + (fits ? 0 : width), y + 12.5, fill, value);
  }

  private String caption() {
    List<String> sources = panels.stream().map(panel -> source(panel.run())).distinct().toList();
    return "Median ratios of %s: %s."
        .formatted(
            WORKLOAD,
            String.join(" on the left; ", sources) + (sources.size() > 1 ? " on the right" : ""));
  }

  private static String source(Run run) {
    return "commit %s, %s"
        .formatted(
            run.environment().facts().getOrDefault("levee", "unknown"),
            Words.setting("rounds", run.rounds()));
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
