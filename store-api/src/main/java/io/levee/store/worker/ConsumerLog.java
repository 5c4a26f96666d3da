package io.levee.store.worker;

import io.levee.store.PlainText;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.lang.System.Logger.Level;

/**
 * Logs failures of application code and messages that are given up. It uses {@link System.Logger},
 * which prints to standard error without any set-up, whereas SLF4J without a provider is silent.
 */
public final class ConsumerLog {

  /** Applications use this name in their logging configuration, so it must not change. */
  public static final String NAME = "io.levee.store";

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

  private static void log(Level level, String message, Throwable cause) {
    if (LOG.isLoggable(level)) {
      LOG.log(level, PlainText.of(message), cause == null ? null : PlainText.trace(cause));
    }
  }
}
