package io.levee.cli.console;

import java.util.regex.Pattern;

/** Escapes users' text, so that it cannot start a line, control the terminal or reorder a line. */
public final class Printable {

  private static final Pattern CONTROL =
      Pattern.compile("[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}\\u202a-\\u202e\\u2066-\\u2069]");

  private Printable() {}

  /** Returns {@code text} with each such character written as a Unicode escape. */
  public static String of(String text) {
    return CONTROL
        .matcher(text)
        .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0)));
  }
}
