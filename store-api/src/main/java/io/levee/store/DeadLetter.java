package io.levee.store;

import java.util.Objects;

/**
 * A message in a dead-letter channel.
 *
 * @param message the message, with its position in the channel
 * @param origin the destination that it came from, which may have been removed since
 * @param originSequence its sequence in that destination, or 0 if it failed in another store
 * @param reason why it was dead-lettered
 * @param deadLetteredAtMillis when it was dead-lettered, by the store's clock, in milliseconds
 *     since the epoch
 * @param redeliveries its redelivery count at that time; {@code message} has the current count
 */
public record DeadLetter(
    StoredMessage message,
    Destination origin,
    long originSequence,
    String reason,
    long deadLetteredAtMillis,
    int redeliveries) {

  public DeadLetter {
    Objects.requireNonNull(message, "message");
    Objects.requireNonNull(origin, "origin");
    Objects.requireNonNull(reason, "reason");
  }
}
