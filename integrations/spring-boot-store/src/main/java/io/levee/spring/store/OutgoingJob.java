package io.levee.spring.store;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import java.time.Duration;
import java.time.Instant;

/** A job that is about to be enqueued. Its header is {@linkplain JobHeaders encoded}. */
record OutgoingJob(String queue, Bytes header, Bytes body, JobOptions options) {

  /** Leaves room to add the current time to a delay. */
  private static final long MAX_MILLIS = Long.MAX_VALUE / 4;

  /** Declares a missing queue, and keeps the options of one that the application has declared. */
  static Destination declare(MessageStore store, Destination destination) {
    if (store.find(destination).isEmpty()) {
      store.declare(destination);
    }
    return destination;
  }

  /** Returns when the job is due if it commits at {@code nowMillis}. */
  long dueMillis(long nowMillis) {
    return options
        .dueTime()
        .map(time -> Math.max(nowMillis, ceilMillis(Duration.between(Instant.EPOCH, time))))
        .orElse(nowMillis + ceilMillis(options.delay()));
  }

  private static long ceilMillis(Duration time) {
    return time.toSeconds() >= MAX_MILLIS / 1_000
        ? MAX_MILLIS
        : time.isNegative() ? 0 : time.plusNanos(999_999).toMillis();
  }
}
