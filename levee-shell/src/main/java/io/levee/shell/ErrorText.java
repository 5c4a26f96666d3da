package io.levee.shell;

import io.levee.store.PlainText;
import io.levee.store.StoreException;

/** Formats an error for people and scripts: its name, and what is wrong. */
final class ErrorText {

  private static final int QUOTED_LENGTH = 60;

  private ErrorText() {}

  /** One line, in which users' text cannot control a terminal. */
  static String of(Throwable e) {
    return PlainText.of(unescaped(e));
  }

  /** The start of a text that may be megabytes long. */
  static String abbreviated(String text) {
    return text.length() <= QUOTED_LENGTH ? text : text.substring(0, QUOTED_LENGTH) + "...";
  }

  private static String unescaped(Throwable e) {
    if (e instanceof ShellException refused) {
      return Refusal.told(refused.refusal()) + ": " + e.getMessage();
    }
    if (e instanceof StoreException refused) {
      String message = e.getMessage().substring(refused.code().name().length());
      return Refusal.told(refused.code()) + message;
    }
    return Refusal.told(Refusal.WRONG_OPTION) + ": " + e.getMessage();
  }

  /** Whether {@code e} is an expected error to report to the user, and not a bug. */
  static boolean isForPeople(RuntimeException e) {
    return e instanceof ShellException
        || e instanceof StoreException
        || e instanceof IllegalArgumentException;
  }
}
