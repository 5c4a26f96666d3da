package io.levee.activemq.host;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** A property that is one of a few words. */
public final class Choice {

  private Choice() {}

  /** The constant of {@code choices} that is written {@code text}, in capital or small letters. */
  public static <E extends Enum<E>> E parse(Class<E> choices, String property, String text) {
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
