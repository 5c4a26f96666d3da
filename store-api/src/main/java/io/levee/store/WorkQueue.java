package io.levee.store;

import java.util.Optional;

/**
 * Shares the messages of a queue between competing workers. {@link #receive} leases a message to
 * one worker, which then settles it. {@link QueueConsumer} runs that loop for a handler.
 *
 * <p>To add a job, use {@link StoreTransaction#enqueue(Destination, Message) enqueue}, or {@link
 * StoreTransaction#enqueueAfter enqueueAfter} for a delayed one.
 *
 * <p>A leased message stays in the queue, where it can still be browsed, moved, purged or expire.
 * So can one that waits for a retry. Leases are kept in memory and end when the store closes. The
 * time of a retry is stored, and so is the number of failed attempts, as {@link
 * StoredMessage#redeliveries}.
 *
 * <p>The methods that take a delivery return {@code false} and change nothing if it is no longer
 * {@linkplain QueueDelivery valid}, or while a prepared XA branch holds its message.
 *
 * <p>Thread-safe. All instances for one queue share their leases, and none needs to be closed.
 */
public interface WorkQueue {

  /** Returns the queue. */
  Destination destination();

  /** Returns the options of this instance. */
  WorkQueueOptions options();

  /**
   * Leases the oldest available message of the lowest lane that has one, and waits if there is
   * none. Expired messages are skipped, unless the queue {@linkplain DestinationOptions.Expiry#KEEP
   * keeps} them.
   *
   * <p>A message whose lease has expired is available again. Taking it over counts as a failed
   * attempt and invalidates the earlier delivery. A message that has reached {@link
   * WorkQueueOptions#maxAttempts} is dead-lettered instead of being delivered.
   *
   * @param timeoutMillis how long to wait; 0 returns at once
   * @return empty if the timeout passed
   * @throws StoreException {@code UNKNOWN_DESTINATION} if the queue is removed, {@code
   *     STORE_CLOSED}, or {@code INTERRUPTED} with the interrupt status set and nothing leased
   */
  Optional<QueueDelivery> receive(long timeoutMillis);

  /**
   * Removes the message durably. To combine that with other writes or an XA branch, use {@link
   * StoreTransaction#acknowledge(QueueDelivery)}.
   */
  boolean acknowledge(QueueDelivery delivery);

  /** Sets the lease to expire {@code millis} from now. */
  boolean extend(QueueDelivery delivery, long millis);

  /** Makes the message available again after a delay, without counting a failed attempt. */
  boolean release(QueueDelivery delivery, long delayMillis);

  /**
   * Counts a failed attempt. The message is available again after the backoff, or is dead-lettered
   * if this was its last attempt.
   *
   * @param reason stored with the dead letter, cut to 1,024 characters
   */
  default boolean retry(QueueDelivery delivery, String reason) {
    return retry(delivery, reason, options().backoffMillis(delivery.attempt()));
  }

  /** Like {@link #retry(QueueDelivery, String)}, with a delay in place of the backoff. */
  boolean retry(QueueDelivery delivery, String reason, long delayMillis);

  /**
   * Counts a failed attempt and dead-letters the message at once. Without a dead-letter channel the
   * message is never dropped: it is available again after the last backoff delay.
   *
   * @param reason stored with the dead letter, cut to 1,024 characters
   */
  boolean reject(QueueDelivery delivery, String reason);
}
