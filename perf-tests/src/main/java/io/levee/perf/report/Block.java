package io.levee.perf.report;

import java.util.List;

/** A part of the report, which {@link Page} writes as HTML. */
sealed interface Block {

  /**
   * A section's heading.
   *
   * @param level 1 for the whole report, 2 for its sections, 3 for subsections
   */
  record Heading(int level, String text) implements Block {}

  /** A paragraph. Text between backticks is code. */
  record Text(String text) implements Block {}

  /**
   * A table.
   *
   * @param title its caption
   * @param rows the first row is the header, and the first column has the row labels
   * @param detail whether a page shows it collapsed
   */
  record Grid(String title, List<List<String>> rows, boolean detail) implements Block {}

  /** A chart. The tables beside it have its values. */
  record Drawing(Chart chart) implements Block {}
}
