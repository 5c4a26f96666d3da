package io.levee.cli.console;

import io.levee.store.PlainText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/** A plain-text table. Numbers are grouped by thousands and right-aligned; text is left-aligned. */
public final class TextTable {
  private static final String GAP = "  ";

  private final List<String> headings;
  private final List<List<Object>> rows = new ArrayList<>();
  private final BitSet numeric = new BitSet();

  public TextTable(String... headings) {
    this.headings = List.of(headings);
  }

  /** Adds a row with one cell per heading. */
  public void add(Object... cells) {
    rows.add(List.of(cells));
    for (int column = 0; column < cells.length; column++) {
      if (cells[column] instanceof Number) {
        numeric.set(column);
      }
    }
  }

  /** Prints a blank line and the table, or nothing if it has no rows. */
  public void print(PrintWriter out) {
    if (rows.isEmpty()) {
      return;
    }
    int[] widths = new int[headings.size()];
    for (int column = 0; column < widths.length; column++) {
      widths[column] = headings.get(column).length();
      for (List<Object> row : rows) {
        widths[column] = Math.max(widths[column], text(row.get(column)).length());
      }
    }
    out.println();
    out.println(line(headings, widths));
    rows.forEach(row -> out.println(line(row, widths)));
  }

  private String line(List<?> cells, int[] widths) {
    List<String> padded = new ArrayList<>();
    for (int column = 0; column < widths.length; column++) {
      String text = text(cells.get(column));
      String padding = " ".repeat(widths[column] - text.length());
      padded.add(numeric.get(column) ? padding + text : text + padding);
    }
    return String.join(GAP, padded).stripTrailing();
  }

  private static String text(Object cell) {
    return cell instanceof Number number
        ? String.format(Locale.ROOT, "%,d", number.longValue())
        : PlainText.of(cell.toString());
  }
}
