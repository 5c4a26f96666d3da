package io.levee.store;

import java.util.Optional;

/**
 * A {@linkplain StoreTransaction#enqueueAt delayed job} that has not joined its queue yet.
 *
 * @param key its due time and number, which identify it within its queue
 * @param lane the lane that it will join
 * @param header its header
 * @param body the payload if it is stored with the header, and otherwise empty. {@link
 *     Delays#openBody} reads a body of any size
 * @param bodySize the size of the payload in bytes, even if {@code body} is empty
 * @param identity the producer's id for the job, if any
 * @param expiresAtMillis the expiry time in milliseconds since the epoch, or 0 for never
 * @param storedAtMillis the time of the commit that delayed it, in milliseconds since the epoch
 */
public record DelayedJob(
    Key key,
    int lane,
    Bytes header,
    Optional<Bytes> body,
    long bodySize,
    Optional<MessageIdentity> identity,
    long expiresAtMillis,
    long storedAtMillis) {

  /**
   * Identifies a delayed job within its queue. It can be stored, and is valid for as long as the
   * job is delayed there.
   *
   * @param dueAtMillis the due time in milliseconds since the epoch, not negative
   * @param number the number that the store assigned, not negative. Jobs with the same due time
   *     join the queue in ascending order of it
   */
  public record Key(long dueAtMillis, long number) {
    public Key {
      if (dueAtMillis < 0 || number < 0) {
        throw new IllegalArgumentException(
            "The due time and number of a delayed job must not be negative: dueAtMillis=%d number=%d"
                .formatted(dueAtMillis, number));
      }
    }
  }
}
