package io.levee.store;

/**
 * A snapshot of a destination, taken from one committed state. Counts and sizes are exact, and
 * sizes include headers and bodies.
 *
 * @param destination its kind and name
 * @param id its id, which is never reused after the destination is removed
 * @param options the options with which it was declared
 * @param messageCount the number of stored messages
 * @param messageBytes the total size of the stored messages
 * @param heldCount how many of them are held by prepared XA branches, whose commit will remove or
 *     move them
 * @param heldBytes the total size of the held messages
 * @param lastSequence the highest sequence assigned; 0 before the first message
 * @param delayedCount the number of {@linkplain StoreTransaction#enqueueAt delayed jobs}, which are
 *     not part of {@code messageCount} until they are due
 * @param delayedBytes the total size of the delayed jobs
 */
public record DestinationInfo(
    Destination destination,
    int id,
    DestinationOptions options,
    long messageCount,
    long messageBytes,
    long heldCount,
    long heldBytes,
    long lastSequence,
    long delayedCount,
    long delayedBytes) {}
