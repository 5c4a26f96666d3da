package io.levee.store;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The size parser of the adapter, the command line and the shell. Not API. */
@Internal
public final class ByteSizes {

  private static final Pattern SIZE =
      Pattern.compile("(\\d{1,20}(?:\\.\\d{1,20})?)[\\s\\h]*(?:([kmgt]?)i?b?|bytes?)");
  private static final String UNITS = "kmgt";
  private static final BigDecimal LARGEST = BigDecimal.valueOf(Long.MAX_VALUE);

  private ByteSizes() {}

  /**
   * Parses a size such as {@code 4096}, {@code 1.5gb}, {@code 1GiB} or {@code 1 G}. As in ActiveMQ,
   * every unit is a power of 1,024. A fraction needs a unit, and is rounded down to whole bytes.
   *
   * @throws IllegalArgumentException with a message that quotes {@code text}
   */
  public static long parse(String text) {
    Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      throw notASize(text);
    }
    String unit = size.group(2) == null ? "" : size.group(2);
    if (unit.isEmpty() && size.group(1).contains(".")) {
      throw notASize(text);
    }
    long factor = unit.isEmpty() ? 1 : 1L << (10 * (1 + UNITS.indexOf(unit)));
    BigDecimal bytes = new BigDecimal(size.group(1)).multiply(BigDecimal.valueOf(factor));
    if (bytes.compareTo(LARGEST) > 0) {
      throw new IllegalArgumentException(
          "'" + text + "' is too large; the maximum is " + Long.MAX_VALUE + " bytes");
    }
    return bytes.longValue();
  }

  private static IllegalArgumentException notASize(String text) {
    return new IllegalArgumentException(
        "'" + text + "' is not a size such as 4096, 64kb, 512 MiB or 1.5gb");
  }
}
