package io.levee.store;

import java.util.List;
import java.util.Optional;

/**
 * How a {@link WorkQueue} leases and retries messages. The options are not stored. Start from
 * {@link #DEFAULT}.
 *
 * @param leaseMillis how long a worker has for a message before another may take it over, at least
 *     1. Measured by a monotonic clock, unless the application has given the store a clock of its
 *     own
 * @param backoffMillis the delay after the first failed attempt, the second, and so on. The last
 *     value repeats and must be positive
 * @param deadLetterChannel where a message goes after its last attempt. Without one, a failing
 *     message is retried forever
 * @param maxAttempts at least 1 with a dead-letter channel, and 0 without one
 */
public record WorkQueueOptions(
    long leaseMillis,
    List<Long> backoffMillis,
    Optional<String> deadLetterChannel,
    int maxAttempts) {

  /** A lease of 30 s, a backoff of 1, 2, 5, 15 and then 60 s, and no dead-letter channel. */
  public static final WorkQueueOptions DEFAULT =
      new WorkQueueOptions(
          30_000, List.of(1_000L, 2_000L, 5_000L, 15_000L, 60_000L), Optional.empty(), 0);

  public WorkQueueOptions {
    backoffMillis = List.copyOf(backoffMillis);
    deadLetterChannel.ifPresent(Destination::deadLetterChannel); // validates the name
    require(leaseMillis >= 1, "leaseMillis must be positive, not", leaseMillis);
    require(
        backoffMillis.stream().allMatch(millis -> millis >= 0),
        "backoffMillis must not contain a negative delay:",
        backoffMillis);
    require(
        !backoffMillis.isEmpty() && backoffMillis.getLast() > 0,
        "backoffMillis must end with a positive delay, because the last one repeats:",
        backoffMillis);
    require(
        deadLetterChannel.isPresent() ? maxAttempts >= 1 : maxAttempts == 0,
        "maxAttempts must be at least 1 with a dead-letter channel and 0 without one, not",
        maxAttempts);
  }

  private static void require(boolean valid, String rule, Object value) {
    if (!valid) {
      throw new IllegalArgumentException(rule + " " + value);
    }
  }

  /** Returns a copy with the given lease time. */
  public WorkQueueOptions withLeaseMillis(long millis) {
    return new WorkQueueOptions(millis, backoffMillis, deadLetterChannel, maxAttempts);
  }

  /** Returns a copy with the given retry delays. */
  public WorkQueueOptions backingOff(List<Long> millis) {
    return new WorkQueueOptions(leaseMillis, millis, deadLetterChannel, maxAttempts);
  }

  /** Returns a copy that moves a message to {@code channel} after that many failed attempts. */
  public WorkQueueOptions deadLetteringTo(String channel, int maxAttempts) {
    return new WorkQueueOptions(leaseMillis, backoffMillis, Optional.of(channel), maxAttempts);
  }

  /** Returns the delay after the given failed attempt, counted from 1. */
  public long backoffMillis(int attempt) {
    require(attempt >= 1, "attempt must be at least 1, not", attempt);
    return backoffMillis.get(Math.min(attempt, backoffMillis.size()) - 1);
  }
}
