package io.levee.activemq.access;

import io.levee.store.PlainText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** Escapes what it logs, because any client can put a line break into a name or an ID. */
public final class PlainLogger extends LegacyAbstractLogger {

  private static final long serialVersionUID = 1L;

  private final transient Logger log;

  private PlainLogger(Logger log) {
    this.log = log;
    name = log.getName();
  }

  public static Logger of(String name) {
    return new PlainLogger(LoggerFactory.getLogger(name));
  }

  public static Logger of(Class<?> type) {
    return of(type.getName());
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level, Marker marker, String pattern, Object[] arguments, Throwable failure) {
    String line =
        PlainText.of(String.valueOf(MessageFormatter.basicArrayFormat(pattern, arguments)));
    log.atLevel(level).setCause(failure == null ? null : PlainText.trace(failure)).log(line);
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return null;
  }

  @Override
  public boolean isTraceEnabled() {
    return log.isTraceEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return log.isDebugEnabled();
  }

  @Override
  public boolean isInfoEnabled() {
    return log.isInfoEnabled();
  }

  @Override
  public boolean isWarnEnabled() {
    return log.isWarnEnabled();
  }

  @Override
  public boolean isErrorEnabled() {
    return log.isErrorEnabled();
  }
}
