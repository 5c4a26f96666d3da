package io.levee.store.topic;

/**
 * How often those may append to a topic whom nobody knows: so many messages at once, and then one
 * after the other, as many in the same time.
 *
 * @param messages how many, at least 1
 * @param perMillis the time for those, at least 1
 */
public record PublicRate(long messages, long perMillis) {

  public PublicRate {
    if (messages < 1 || perMillis < 1) {
      throw new IllegalArgumentException(
          "A public rate needs a positive message count and period, not %d messages per %d ms"
              .formatted(messages, perMillis));
    }
  }
}
