package io.levee.activemq.migration;

import io.levee.activemq.access.AdapterLog;
import io.levee.store.PlainText;
import java.io.IOException;
import java.time.Duration;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.activemq.command.ActiveMQDestination;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs what is copied, and ends the copy when it is given up. */
final class CopyProgress implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final BooleanSupplier givenUp;
  private final Timer timer = new Timer("levee-migration-progress", true);
  private final AtomicLong messages = new AtomicLong();
  private volatile String step = "opening the old store";
  private long subscriptions;
  private long jobs;
  private long loggedMessages;
  private long loggedSubscriptions;

  /** Logs from its own thread until it is closed, because the old store can block for minutes. */
  CopyProgress(BooleanSupplier givenUp, Duration interval) {
    this.givenUp = givenUp;
    timer.schedule(
        new TimerTask() {
          @Override
          public void run() {
            LOG.info("Migrating: {} messages so far, now {}", messages.get(), step);
          }
        },
        interval.toMillis(),
        interval.toMillis());
  }

  void requireGoingOn() throws IOException {
    if (givenUp.getAsBoolean()) {
      throw new IOException("The broker was stopped during the migration.");
    }
  }

  void begin(Object part) {
    step = "copying " + PlainText.of(part.toString());
  }

  /** Logs what was counted since the previous destination. */
  void end(ActiveMQDestination destination) {
    LOG.info(
        "Copied {}: {} messages{}",
        PlainText.of(destination.toString()),
        messages.get() - loggedMessages,
        destination.isTopic()
            ? ", " + (subscriptions - loggedSubscriptions) + " durable subscriptions"
            : "");
    loggedMessages = messages.get();
    loggedSubscriptions = subscriptions;
  }

  void message() throws IOException {
    requireGoingOn();
    messages.incrementAndGet();
  }

  void subscription() {
    subscriptions++;
  }

  void jobs(long count) {
    jobs += count;
  }

  boolean isEmpty() {
    return !hasMoreThanJobs() && jobs == 0;
  }

  boolean hasMoreThanJobs() {
    return messages.get() + subscriptions > 0;
  }

  @Override
  public void close() {
    timer.cancel();
  }

  @Override
  public String toString() {
    return "%d messages, %d durable subscriptions and %d scheduled messages"
        .formatted(messages.get(), subscriptions, jobs);
  }
}
