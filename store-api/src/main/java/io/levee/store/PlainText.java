package io.levee.store;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Keeps users' text, such as names and ids, from acting on a terminal or a log. */
@Internal
public final class PlainText {

  private PlainText() {}

  /** Returns {@code text} with control and formatting characters as JSON escapes. */
  public static String of(String text) {
    StringBuilder plain = new StringBuilder();
    text.codePoints()
        .forEach(c -> {
          if (isEscaped(c)) {
            for (char unit : Character.toChars(c)) {
              plain.append("\\u").append(HexFormat.of().toHexDigits(unit));
            }
          } else {
            plain.appendCodePoint(c);
          }
        });
    return plain.toString();
  }

  /** Whether {@link #of} escapes this character. */
  public static boolean isEscaped(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          true;
      default -> false;
    };
  }

  /** Returns {@code word} as one argument for this system's shell. */
  public static String quote(String word) {
    return quote(word, File.separatorChar == '\\');
  }

  /** Any client can name a queue, so no name may become a command or reach the terminal raw. */
  public static String quote(String word, boolean windows) {
    if (word.matches("[\\w./:-]+")) {
      return word;
    }
    boolean printable = of(word).equals(word);
    if (windows) { // cmd and PowerShell share no escape, and PowerShell may drop the quotes
      return printable && word.matches("[^\"%!$`&|<>^\\u201c-\\u201e]+") && !word.endsWith("\\")
          ? '"' + word + '"'
          : "TYPE_THE_NAME_HERE";
    }
    return printable
        ? "'" + word.replace("'", "'\\''") + "'"
        : "$'"
            + HexFormat.of().withPrefix("\\x").formatHex(word.getBytes(StandardCharsets.UTF_8))
            + "'";
  }

  /** Returns {@code failure}, or a stand-in for a log whose stack trace prints escaped messages. */
  public static Throwable trace(Throwable failure) {
    return PlainTrace.of(failure);
  }
}
