package io.levee.activemq.migration;

import io.levee.activemq.access.AdapterLog;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts what is copied, tells the log of it now and then, and ends it when it is given up. */
final class CopyProgress {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final long TELL_EVERY = 500_000;

  private final BooleanSupplier givenUp;
  private long messages;
  private long subscriptions;
  private long jobs;

  CopyProgress(BooleanSupplier givenUp) {
    this.givenUp = givenUp;
  }

  void requireGoingOn() throws IOException {
    if (givenUp.getAsBoolean()) {
      throw new IOException("The broker was stopped during the migration.");
    }
  }

  void message() throws IOException {
    requireGoingOn();
    messages++;
    if (messages % TELL_EVERY == 0) {
      LOG.info("Copied {} messages so far", messages);
    }
  }

  void subscription() {
    subscriptions++;
  }

  void jobs(long count) {
    jobs += count;
  }

  @Override
  public String toString() {
    return "%d messages, %d durable subscriptions and %d scheduled messages"
        .formatted(messages, subscriptions, jobs);
  }
}
