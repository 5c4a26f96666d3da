package io.levee.store;

import java.util.Locale;

/** Keeps users' text, such as names and ids, from acting on a terminal or a log. */
@Internal
public final class PlainText {

  private PlainText() {}

  /** Returns {@code text} with control and formatting characters as JSON escapes. */
  public static String of(String text) {
    StringBuilder plain = new StringBuilder();
    text.codePoints()
        .forEach(
            c -> {
              switch (Character.getType(c)) {
                case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> {
                  for (char unit : Character.toChars(c)) {
                    plain.append(String.format(Locale.ROOT, "\\u%04x", (int) unit));
                  }
                }
                default -> plain.appendCodePoint(c);
              }
            });
    return plain.toString();
  }

  /** Returns {@code failure}, or a stand-in for a log whose stack trace prints escaped messages. */
  public static Throwable trace(Throwable failure) {
    return PlainTrace.of(failure);
  }
}
