package io.levee.perf.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** The result of {@code levee perf features}. */
public final class FeatureTable {

  private static final int MAX_GROWTH = 12;
  private static final String LEGEND =
      """

      A ratio is the peer's time divided by Levee's, so above 1 Levee is faster. KahaDB has its better setting.
      The large input is ten times the small one, and growth is how many times as long Levee took for it.
      A row is BEHIND if a ratio to a store is below 1, and SUPERLINEAR if its growth is above 12.\
      """;

  /** The seconds for the small and for the large input. */
  public record Times(double small, double large) {
    public Times faster(Times other) {
      return new Times(Math.min(small, other.small), Math.min(large, other.large));
    }
  }

  /** With {@code bound}, the peer does only a part of the work, so the row is never behind. */
  public record Row(String name, int size, Times levee, String against, boolean bound, Times peer) {
    public double worstRatio() {
      return Math.min(peer.small / levee.small, peer.large / levee.large);
    }

    public double growth() {
      return levee.large / levee.small;
    }

    public boolean isBehind() {
      return !bound && worstRatio() < 1;
    }

    public boolean scalesBadly() {
      return growth() > MAX_GROWTH;
    }

    private List<String> cells() {
      return List.of(
          name,
          against,
          String.format(Locale.ROOT, "%,d", size),
          ratio(peer.small / levee.small),
          ratio(peer.large / levee.large),
          Tables.number(growth()),
          Tables.number(levee.large * 1e3),
          ((isBehind() ? "BEHIND" : "") + (scalesBadly() ? " SUPERLINEAR" : "")).strip());
    }
  }

  private FeatureTable() {}

  /** A ratio to the bytes alone can be far below 0.01. */
  private static String ratio(double value) {
    return new BigDecimal(value, new MathContext(3)).toPlainString();
  }

  /** Returns the table, with the worst ratio first, and its legend. */
  public static String of(List<Row> rows) {
    List<List<String>> lines = new ArrayList<>();
    lines.add(
        List.of("row", "against", "input", "small ratio", "large ratio", "growth", "large ms", ""));
    rows.stream()
        .sorted(Comparator.comparingDouble(Row::worstRatio))
        .forEach(row -> lines.add(row.cells()));
    return Tables.table(lines) + LEGEND;
  }
}
