package io.levee.activemq.host;

import io.levee.store.ByteSizes;
import io.levee.store.DurationText;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** Reads the values of the beans' properties. An error names the property. */
public final class PropertyText {

  private PropertyText() {}

  /**
   * The bytes that {@code text} stands for, in the syntax of {@link ByteSizes}.
   *
   * @param property what it was given for, for the error message
   */
  public static long bytes(String property, String text) {
    return BadProperty.check(property, () -> ByteSizes.parse(text));
  }

  /**
   * A duration: milliseconds, or a whole number with a unit, such as {@code 7d}. Also takes what
   * Spring converts to a {@code long}: a number, or hexadecimal text.
   */
  public static long millis(String property, Object value) {
    return value instanceof Number number
        ? number.longValue()
        : BadProperty.check(property, () -> DurationText.millis(String.valueOf(value)));
  }

  /** The constant of {@code choices} that is written {@code text}, in capital or small letters. */
  public static <E extends Enum<E>> E choice(Class<E> choices, String property, String text) {
    String wanted = text.trim().toUpperCase(Locale.ROOT);
    return Arrays.stream(choices.getEnumConstants())
        .filter(value -> value.name().equals(wanted))
        .findFirst()
        .orElseThrow(() ->
            BadProperty.of(
                "%s must be one of %s, not '%s'".formatted(property, words(choices), text)));
  }

  private static String words(Class<? extends Enum<?>> choices) {
    return Arrays.stream(choices.getEnumConstants())
        .map(value -> value.name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(", "));
  }
}
