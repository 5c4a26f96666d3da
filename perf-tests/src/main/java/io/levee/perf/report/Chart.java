package io.levee.perf.report;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.levee.perf.result.Spread;
import java.util.List;
import java.util.Locale;

/**
 * A chart in the form that the page's script reads.
 *
 * @param title what it shows
 * @param about how to read it
 * @param kind how it is drawn
 * @param choices the labels of the reader's selectors; empty if there is one view
 * @param views one for each combination of the choices
 */
record Chart(String title, String about, Kind kind, List<String> choices, List<View> views) {

  /** How a chart is drawn. */
  enum Kind {
    /** A bar for each point, in groups by {@link View#marks}. */
    @JsonProperty("bars")
    BARS,
    /** A line for each peer. */
    @JsonProperty("lines")
    LINES
  }

  /** How the values of an axis are laid out. */
  enum Scale {
    LINEAR,
    LOGARITHMIC,
    /** Percentiles; a value of 1 is 90 %, of 2 is 99 %, of 3 is 99.9 %. */
    PERCENTILE;

    @JsonValue
    String json() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Chooses a logarithmic axis if the values span a wide range. */
    static Scale of(double smallest, double largest) {
      return smallest > 0 && largest / smallest >= 30 ? LOGARITHMIC : LINEAR;
    }
  }

  /** An axis with its label. */
  record Axis(String title, Scale scale) {}

  /**
   * The data for one combination of choices.
   *
   * @param chosen a value for each of the chart's choices
   * @param marks the labels of bar groups or of x values; empty for a numeric axis
   */
  record View(List<String> chosen, Axis x, Axis y, List<Mark> marks, List<Line> lines) {}

  /** A label for an {@linkplain Point#x x value}. */
  record Mark(double x, String text) {}

  /** The points of one peer. */
  record Line(String contestant, List<Point> points) {}

  /**
   * A point.
   *
   * @param x for bars, the number of the group
   * @param y the median
   * @param min the lowest measured value
   * @param max the highest measured value
   */
  record Point(double x, double y, double min, double max) {

    static Point of(double x, double y) {
      return new Point(x, y, y, y);
    }

    static Point of(double x, Spread spread) {
      return new Point(x, spread.median(), spread.min(), spread.max());
    }
  }
}
