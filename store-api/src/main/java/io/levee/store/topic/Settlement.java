package io.levee.store.topic;

import java.util.Objects;
import java.util.OptionalLong;

/**
 * What a handler wants done with a message of a consumer group or of a {@link
 * io.levee.store.WorkQueue}. For a work queue, {@link #RETRY} and {@link #REJECT} mean its {@code
 * retry} and {@code reject}.
 *
 * @param kind the action
 * @param delayMillis the delay before redelivery, not negative and only with {@link Kind#RETRY};
 *     empty to use the configured backoff
 */
public record Settlement(Kind kind, OptionalLong delayMillis) {

  /** The actions that settle a message. */
  public enum Kind {
    /** The message has been processed. */
    ACKNOWLEDGE,
    /** The message is redelivered. */
    RETRY,
    /** The group gives up on the message, whatever its delivery count. */
    REJECT
  }

  /** Acknowledges the message, so that it is never redelivered. */
  public static final Settlement ACKNOWLEDGE =
      new Settlement(Kind.ACKNOWLEDGE, OptionalLong.empty());

  /** Redelivers the message after the configured backoff. */
  public static final Settlement RETRY = new Settlement(Kind.RETRY, OptionalLong.empty());

  /**
   * Gives up on the message at once. It goes to the group's dead-letter topic. Without one, it is
   * kept and redelivered.
   */
  public static final Settlement REJECT = new Settlement(Kind.REJECT, OptionalLong.empty());

  public Settlement {
    Objects.requireNonNull(kind, "kind");
    if (delayMillis.isPresent() && (kind != Kind.RETRY || delayMillis.getAsLong() < 0)) {
      throw new IllegalArgumentException(
          ("Only a RETRY settlement may have a delay, and it must not be negative:"
                  + " kind=%s delayMillis=%d")
              .formatted(kind, delayMillis.getAsLong()));
    }
  }

  /** Returns a settlement that redelivers the message after {@code delayMillis}. */
  public static Settlement retryAfterMillis(long delayMillis) {
    return new Settlement(Kind.RETRY, OptionalLong.of(delayMillis));
  }

  /** Applies this settlement. Returns {@code false} if the delivery is no longer valid. */
  boolean settle(ConsumerGroup group, Delivery delivery) {
    return switch (kind) {
      case ACKNOWLEDGE -> group.acknowledge(delivery);
      case REJECT -> group.reject(delivery);
      case RETRY ->
          delayMillis.isPresent()
              ? group.retry(delivery, delayMillis.getAsLong())
              : group.retry(delivery);
    };
  }
}
