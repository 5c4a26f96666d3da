package io.levee.store;

/**
 * How far a store's archive has got.
 *
 * @param archivedCommit the newest commit that is in the archive, or in one of its gaps
 * @param lagCommits the number of confirmed commits after that one
 * @param lagMillis how long the oldest of them has waited, at most a second too high; 0 if there is
 *     none
 * @param backlogBytes the disk space of log files that the store keeps only for the archive. It is
 *     not part of {@link StoreStatus#diskBytes}
 * @param gaps how often the archive has lost commits and needed a new base backup. The count
 *     survives restarts and takeovers
 * @param restorable whether {@code archivedCommit} can be restored. False until the first base
 *     backup is complete, from a gap or damage until the next one is, and while the store cannot
 *     find its files in the archive
 * @param error why the last attempt to find or write to the archive failed, or an empty string
 */
public record ArchiveStatus(
    long archivedCommit,
    long lagCommits,
    long lagMillis,
    long backlogBytes,
    long gaps,
    boolean restorable,
    String error) {}
