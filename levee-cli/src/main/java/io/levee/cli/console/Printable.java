package io.levee.cli.console;

import io.levee.store.PlainText;

/** Escapes users' text, so that it cannot start a line, control the terminal or reorder a line. */
public final class Printable {

  private Printable() {}

  public static String of(String text) {
    return PlainText.of(text);
  }
}
