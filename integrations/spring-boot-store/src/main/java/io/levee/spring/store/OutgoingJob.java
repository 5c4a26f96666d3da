package io.levee.spring.store;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.PriorityLanes;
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

  /**
   * Maps the priority of a job to a lane of its queue. Normal jobs use lane 0, like every other way
   * into a queue. A queue gets its {@link PriorityLanes} with its first job of another priority.
   *
   * <p>In a queue that the application has declared with lanes, lane 0 is already the first.
   */
  static int lane(MessageStore store, Destination queue, JobOptions.Priority priority) {
    if (priority == JobOptions.Priority.NORMAL) {
      return 0;
    }
    DestinationInfo info = store.find(queue).filter(it -> it.options().lanes() > 1).orElse(null);
    if (info == null) {
      store.addPriorityLanes(queue);
      return lane(store, queue, priority);
    }
    if (priority == JobOptions.Priority.LOW) {
      return info.options().lanes() - 1;
    }
    return PriorityLanes.wereAdded(store, info) ? PriorityLanes.HIGH : 0;
  }
}
