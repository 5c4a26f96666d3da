package io.levee.perf.baseline;

import io.levee.perf.result.Spread;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** Judges the results and formats them as Markdown. */
record Table(List<Row> rows, Results results) {

  private static final String ABSENT = "-";

  /** True if every row was measured and meets its required figure. */
  boolean passed() {
    return rows.stream()
        .allMatch(
            row -> isMeasured(row) && row.required().map(limit -> isMet(row, limit)).orElse(true));
  }

  String markdown() {
    StringBuilder text = new StringBuilder();
    text.append(
        "| Row | Workload | Reference | Current | Ratio (range) | Required | Met | Goal | Met |\n");
    text.append("|---|---|--:|--:|--:|---|---|---|---|\n");
    for (Row row : rows) {
      String cells =
          String.join(
              " | ",
              row.name(),
              row.description(),
              row.reference().map(this::medianCell).orElse(ABSENT),
              medianCell(row.current()),
              ratio(row).map(Table::ratioCell).orElse(ABSENT),
              limitCells(row, row.required()),
              limitCells(row, row.goal()));
      text.append("| ").append(cells).append(" |\n");
    }
    text.append(
        "\nValues are medians. The reference is the baseline unless the row names another.");
    text.append(
        "\nRatios are current / reference within each round; for open times, the inverse.\n");
    return text.toString();
  }

  private boolean isMeasured(Row row) {
    return spread(row.current()).isPresent()
        && row.reference().map(series -> spread(series).isPresent()).orElse(true);
  }

  private boolean isMet(Row row, Limit limit) {
    return limit.isMet(spread(row.current()), ratio(row));
  }

  private Optional<Spread> spread(Series series) {
    return Spread.of(results.of(series).stream().mapToDouble(Double::doubleValue).toArray());
  }

  /** Pairs the values of each round, because they ran under similar load. */
  private Optional<Spread> ratio(Row row) {
    List<Double> reference = row.reference().map(results::of).orElse(List.of());
    List<Double> current = results.of(row.current());
    // The limits on open time are stated as speedups.
    boolean inverse = row.current().metric() == Metric.MILLIS;
    return Spread.of(
        IntStream.range(0, Math.min(reference.size(), current.size()))
            .mapToDouble(round -> current.get(round) / reference.get(round))
            .map(ratio -> inverse ? 1 / ratio : ratio)
            .toArray());
  }

  private String medianCell(Series series) {
    return spread(series)
        .map(spread -> series.metric().format(spread.median()))
        .orElse("**failed**");
  }

  private static String ratioCell(Spread ratio) {
    return String.format(Locale.ROOT, "%.2f (%.2f-%.2f)", ratio.median(), ratio.min(), ratio.max());
  }

  private String limitCells(Row row, Optional<Limit> limit) {
    return limit
        .map(
            each ->
                each.describe(row.current().metric()) + (isMet(row, each) ? " | yes" : " | **no**"))
        .orElse(ABSENT + " | " + ABSENT);
  }
}
