package io.levee.store;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The duration parser of the adapter and the command line. Not API. */
@Internal
public final class DurationText {

  /** Lower case only, because {@code 1M} could mean a month. */
  private static final Pattern FORM = Pattern.compile("([-+]?\\d+)(ms|s|m|h|d|)");

  private static final Map<String, Long> UNITS =
      Map.of("", 1L, "ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

  private DurationText() {}

  /**
   * Parses a whole number with a unit, such as {@code 7d}. One without a unit is milliseconds, and
   * may be hexadecimal.
   *
   * @throws IllegalArgumentException with a message that quotes {@code text}
   */
  public static long millis(String text) {
    String compact = text.replaceAll("\\s", "");
    Matcher form = FORM.matcher(compact);
    try {
      return form.matches()
          ? Math.multiplyExact(Long.parseLong(form.group(1)), UNITS.get(form.group(2)))
          : Long.decode(compact);
    } catch (NumberFormatException | ArithmeticException e) {
      throw new IllegalArgumentException(
          "'%s' is not a duration such as 500ms, 30s, 10m, 12h or 7d".formatted(text), e);
    }
  }
}
