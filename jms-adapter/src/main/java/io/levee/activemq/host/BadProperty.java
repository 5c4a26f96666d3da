package io.levee.activemq.host;

import io.levee.activemq.access.AdapterLog;
import io.levee.store.PlainText;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Logs why a property is refused, because ActiveMQ's launcher logs only Spring's outermost
 * exception.
 */
public final class BadProperty {

  private static final Pattern BURYING =
      Pattern.compile("org\\.(springframework\\.beans|apache\\.activemq\\.console)\\.");

  private BadProperty() {}

  /** Returns the exception to throw. {@code problem} names the property. */
  public static IllegalArgumentException of(String problem) {
    IllegalArgumentException refusal = new IllegalArgumentException(problem);
    log("Invalid Levee property. " + problem);
    return refusal;
  }

  /** Logs only under Spring or the launcher. Any other caller reports the exception itself. */
  public static void log(String line) {
    if (StackWalker.getInstance()
        .walk(calls -> calls.anyMatch(call -> BURYING.matcher(call.getClassName()).lookingAt()))) {
      LoggerFactory.getLogger(AdapterLog.NAME).error("{}", PlainText.of(line));
    }
  }

  /** Returns the result of {@code parser}, and adds the property's name if that refuses. */
  public static <T> T check(String property, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      String reason = String.valueOf(e.getMessage());
      IllegalArgumentException refusal =
          of(reason.startsWith(property) ? reason : property + ": " + reason);
      refusal.initCause(e);
      throw refusal;
    }
  }
}
