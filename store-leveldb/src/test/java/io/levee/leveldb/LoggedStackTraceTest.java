package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.worker.ConsumerLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;

final class LoggedStackTraceTest {

  private static LogRecord logged(Throwable failure) {
    Logger logger = Logger.getLogger(ConsumerLog.NAME);
    List<LogRecord> records = new ArrayList<>();
    logger.setFilter(records::add);
    try {
      ConsumerLog.warn("A handler has failed.", failure);
    } finally {
      logger.setFilter(null);
    }
    return records.get(0);
  }

  @Test
  void aStackTraceIsEscaped() {
    Exception cause = new IOException("cause\nforged");
    Exception failure = new IllegalStateException("harmless", cause);
    cause.addSuppressed(new IOException("suppressed\nforged", failure));

    assertThat(new SimpleFormatter().format(logged(failure)))
        .contains("java.io.IOException: cause\\u000aforged", "suppressed\\u000aforged")
        .contains("LoggedStackTraceTest.aStackTraceIsEscaped")
        .doesNotContain("\nforged");
  }

  @Test
  void aHarmlessExceptionIsLoggedItself() {
    Exception failure = new IllegalStateException("harmless");

    assertThat(logged(failure).getThrown()).isSameAs(failure);
  }
}
