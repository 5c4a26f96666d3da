package io.levee.store.worker;

import io.levee.store.PlainText;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Logs failures of application code and messages that are given up. It uses {@link System.Logger},
 * which prints to standard error without any set-up, whereas SLF4J without a provider is silent.
 */
public final class ConsumerLog {

  /** Applications use this name in their logging configuration, so it must not change. */
  public static final String NAME = "io.levee.store";

  /** The limit of a dead letter's reason. */
  private static final int MAX_REASON_CHARACTERS = 1024;

  private static final System.Logger LOG = System.getLogger(NAME);

  private ConsumerLog() {}

  public static void info(String message) {
    log(Level.INFO, message, null);
  }

  public static void warn(String message) {
    log(Level.WARNING, message, null);
  }

  public static void warn(String message, Throwable cause) {
    log(Level.WARNING, message, cause);
  }

  public static void error(String message, Throwable cause) {
    log(Level.ERROR, message, cause);
  }

  /** Logs why a consumer or subscription has stopped. Closing the store is not an error. */
  public static void stopped(String subject, Throwable reason) {
    if (reason instanceof StoreException e && e.code() == Code.STORE_CLOSED) {
      log(Level.INFO, subject + " stopped because the store was closed.", null);
    } else {
      log(Level.ERROR, subject + " stopped and receives no more messages: " + reason, reason);
    }
  }

  /** The exception and its causes. They can be circular, and a rethrown copy repeats its text. */
  public static String reason(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(5)
        .map(Throwable::toString)
        .distinct()
        .collect(Collectors.joining("; caused by "));
  }

  /** Shortens a reason to what a dead letter can hold. */
  public static String cut(String reason) {
    if (reason.length() <= MAX_REASON_CHARACTERS) {
      return reason;
    }
    boolean splitsPair = Character.isLowSurrogate(reason.charAt(MAX_REASON_CHARACTERS));
    return reason.substring(0, MAX_REASON_CHARACTERS - (splitsPair ? 1 : 0));
  }

  private static void log(Level level, String message, Throwable cause) {
    if (LOG.isLoggable(level)) {
      LOG.log(level, PlainText.of(message), cause == null ? null : PlainText.trace(cause));
    }
  }
}
