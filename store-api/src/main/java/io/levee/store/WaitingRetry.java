package io.levee.store;

/**
 * A message that stays in its queue, but that no {@link WorkQueue} delivers before a stored time,
 * because an attempt failed or it was released with a delay.
 *
 * @param dueAtMillis the end of the wait in milliseconds since the epoch
 * @param message the message
 */
public record WaitingRetry(long dueAtMillis, StoredMessage message) {}
