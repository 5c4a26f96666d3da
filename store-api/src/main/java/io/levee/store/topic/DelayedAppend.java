package io.levee.store.topic;

import java.util.Objects;

/**
 * What a delayed message is cancelled by. It may be stored, and holds for as long as the message is
 * delayed.
 *
 * @param topic the topic that will have it
 * @param dueAtMillis when the topic has it, not negative
 * @param number the store's number for it; of those that are due at the same time the lowest comes
 *     first
 */
public record DelayedAppend(String topic, long dueAtMillis, long number) {

  public DelayedAppend {
    Objects.requireNonNull(topic, "topic");
    if (dueAtMillis < 0 || number < 0) {
      throw new IllegalArgumentException(
          ("The due time and number of a delayed message must not be negative:"
                  + " dueAtMillis=%d number=%d")
              .formatted(dueAtMillis, number));
    }
  }
}
