package io.levee.store.topic;

import java.util.Objects;
import java.util.OptionalLong;

/**
 * What a handler wants done with a message of a consumer group or of a {@link
 * io.levee.store.WorkQueue}. For a work queue, {@link #RETRY} and {@link #REJECT} mean its {@code
 * retry} and {@code reject}.
 *
 * @param kind what happens to it
 * @param delayMillis when a message that is given back is handed out again, 0 or more; empty for
 *     when the group's options say
 */
public record Settlement(Kind kind, OptionalLong delayMillis) {

  /** What can happen to it. */
  public enum Kind {
    /** It is done. */
    ACKNOWLEDGE,
    /** It is handed out again. */
    RETRY,
    /** The group gives up on it, whatever its deliveries. */
    REJECT
  }

  /** It is done, for good. */
  public static final Settlement ACKNOWLEDGE =
      new Settlement(Kind.ACKNOWLEDGE, OptionalLong.empty());

  /** It is given back, and waits as long as the group's options say. */
  public static final Settlement RETRY = new Settlement(Kind.RETRY, OptionalLong.empty());

  /** It is given up on at once, and goes to the group's dead-letter topic if there is one. */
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

  /** It is given back, to be handed out again after a delay. */
  public static Settlement retryAfterMillis(long delayMillis) {
    return new Settlement(Kind.RETRY, OptionalLong.of(delayMillis));
  }

  /** Has it happen; {@code false} when the delivery does not hold the message any more. */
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
