package io.levee.activemq.host;

import io.levee.store.DurationText;

/**
 * A property that is a duration: milliseconds, or a whole number with a unit, such as {@code 7d}.
 */
public final class Millis {

  private Millis() {}

  /** Also takes what Spring converts to a {@code long}: a number, or hexadecimal text. */
  public static long parse(String property, Object value) {
    return value instanceof Number number
        ? number.longValue()
        : BadProperty.check(property, () -> DurationText.millis(String.valueOf(value)));
  }
}
