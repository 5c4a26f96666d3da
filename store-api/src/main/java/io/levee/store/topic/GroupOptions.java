package io.levee.store.topic;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * How a {@link ConsumerGroup} delivers and retries messages. Start from {@link
 * #withAckDeadlineMillis}.
 *
 * @param ackDeadlineMillis how long a worker has to settle a message before it is redelivered, at
 *     least 1. It has no default, because it decides how long a stuck worker holds a message.
 *     Measured like a work queue's {@linkplain io.levee.store.WorkQueueOptions#leaseMillis lease}.
 *     When the store is reopened, the message is available again at once
 * @param maxInFlight the maximum number of messages in flight, 1 to 10,000. With 1, the next
 *     message waits until the previous one is settled, which preserves the topic's order
 * @param maxDeliveries the delivery limit, or 0 for none. The group gives up on a message that is
 *     due again after this many deliveries. One that a restart has interrupted counts only if the
 *     message ran alone; see {@link ConsumerGroup}
 * @param deadLetterTopic the log topic that receives the messages that the group gives up on;
 *     requires a delivery limit. Without one, the group keeps redelivering them
 * @param backoffMillis the delay before redelivery when a worker retries a message without giving a
 *     delay: the first value after the first delivery, and so on. The last value repeats, and an
 *     empty list means no delay
 */
public record GroupOptions(
    long ackDeadlineMillis,
    int maxInFlight,
    int maxDeliveries,
    Optional<String> deadLetterTopic,
    List<Long> backoffMillis) {

  /** The largest allowed {@link #maxInFlight}. */
  public static final int MAX_IN_FLIGHT = 10_000;

  public GroupOptions {
    Objects.requireNonNull(deadLetterTopic, "deadLetterTopic");
    backoffMillis = List.copyOf(backoffMillis);
    require(ackDeadlineMillis >= 1, "ackDeadlineMillis must be positive, not", ackDeadlineMillis);
    require(
        maxInFlight >= 1 && maxInFlight <= MAX_IN_FLIGHT,
        "maxInFlight must be 1 to 10,000, not",
        maxInFlight);
    require(
        maxDeliveries >= 0,
        "maxDeliveries must be positive, or 0 for no limit, not",
        maxDeliveries);
    require(
        deadLetterTopic.isEmpty() || maxDeliveries > 0,
        "A dead-letter topic requires a delivery limit. Set maxDeliveries to use topic",
        deadLetterTopic.orElse(""));
    require(
        backoffMillis.stream().allMatch(millis -> millis >= 0),
        "backoffMillis must not contain a negative delay:",
        backoffMillis);
  }

  private static void require(boolean right, String rule, Object value) {
    if (!right) {
      throw new IllegalArgumentException(rule + " " + value);
    }
  }

  /**
   * Creates options with the given deadline, one message in flight, no delivery limit, no
   * dead-letter topic and no backoff.
   */
  public static GroupOptions withAckDeadlineMillis(long millis) {
    return new GroupOptions(millis, 1, 0, Optional.empty(), List.of());
  }

  /** Returns a copy that allows this many messages {@linkplain #maxInFlight in flight}. */
  public GroupOptions holding(int messages) {
    return new GroupOptions(
        ackDeadlineMillis, messages, maxDeliveries, deadLetterTopic, backoffMillis);
  }

  /** Returns a copy with the given {@linkplain #maxDeliveries delivery limit}. */
  public GroupOptions givingUpAfter(int deliveries) {
    return new GroupOptions(
        ackDeadlineMillis, maxInFlight, deliveries, deadLetterTopic, backoffMillis);
  }

  /**
   * Returns a copy with the given {@linkplain #deadLetterTopic dead-letter topic}. Call {@link
   * #givingUpAfter} first.
   *
   * @throws IllegalArgumentException if these options have no delivery limit
   */
  public GroupOptions deadLetteringTo(String topic) {
    return new GroupOptions(
        ackDeadlineMillis, maxInFlight, maxDeliveries, Optional.of(topic), backoffMillis);
  }

  /** Returns a copy with the given {@linkplain #backoffMillis() retry delays}. */
  public GroupOptions backingOff(List<Long> millis) {
    return new GroupOptions(ackDeadlineMillis, maxInFlight, maxDeliveries, deadLetterTopic, millis);
  }

  /** Returns the retry delay after the given delivery, counted from 1. */
  public long backoffMillis(int deliveries) {
    return backoffMillis.isEmpty()
        ? 0
        : backoffMillis.get(Math.min(deliveries, backoffMillis.size()) - 1);
  }
}
