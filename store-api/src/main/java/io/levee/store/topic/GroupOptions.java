package io.levee.store.topic;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * How a group hands out messages.
 *
 * @param ackDeadlineMillis how long a worker has for a message before it is handed out again; at
 *     least 1. There is no default: a deadline that the store guessed would decide how long a
 *     crashed worker holds a message. When the clock is set back meanwhile, it is longer by as much
 * @param maxInFlight how many messages the group holds unsettled at once, 1 to 10,000. One keeps
 *     the topic's order: the next message waits until the one before is settled
 * @param maxDeliveries a message that is due once more than this is given up on; 0 for never
 * @param deadLetterTopic where a message goes that is given up on; only together with {@code
 *     maxDeliveries}
 * @param backoffMillis how long a message waits that a worker gives back without a delay of his
 *     own: the first value after its first delivery, and so on; the last one from then on. None for
 *     not at all
 */
public record GroupOptions(
    long ackDeadlineMillis,
    int maxInFlight,
    int maxDeliveries,
    Optional<String> deadLetterTopic,
    List<Long> backoffMillis) {

  /** The most messages that a group can hold unsettled. */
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

  /** One message at a time, as often as it takes. */
  public static GroupOptions withAckDeadlineMillis(long millis) {
    return new GroupOptions(millis, 1, 0, Optional.empty(), List.of());
  }

  /** The same, holding so many messages at once. */
  public GroupOptions holding(int messages) {
    return new GroupOptions(
        ackDeadlineMillis, messages, maxDeliveries, deadLetterTopic, backoffMillis);
  }

  /** The same, giving up on a message after so many deliveries. */
  public GroupOptions givingUpAfter(int deliveries) {
    return new GroupOptions(
        ackDeadlineMillis, maxInFlight, deliveries, deadLetterTopic, backoffMillis);
  }

  /** The same, appending what is given up on to the topic of that name. */
  public GroupOptions deadLetteringTo(String topic) {
    return new GroupOptions(
        ackDeadlineMillis, maxInFlight, maxDeliveries, Optional.of(topic), backoffMillis);
  }

  /** The same, with other pauses. */
  public GroupOptions backingOff(List<Long> millis) {
    return new GroupOptions(ackDeadlineMillis, maxInFlight, maxDeliveries, deadLetterTopic, millis);
  }

  /** How long a message waits that was delivered so often. */
  public long backoffMillis(int deliveries) {
    return backoffMillis.isEmpty()
        ? 0
        : backoffMillis.get(Math.min(deliveries, backoffMillis.size()) - 1);
  }
}
