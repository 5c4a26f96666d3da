package io.levee.leveldb.archive;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/**
 * Where a store writes its archive, and how much it keeps. Start from {@link #of}. A value that is
 * out of range throws {@link IllegalArgumentException}.
 *
 * @param directory is created if it is missing, and must be outside the store. All nodes of a
 *     cluster, and both brokers of a standby pair, must reach the same directory
 * @param retentionMillis how far back any moment can be restored. One second to 100 years; default
 *     7 days
 * @param maxBytes beyond this size the oldest history is deleted early, but never the last state
 *     that a timeline can restore. So it is if the archive shares a nearly full disk with the
 *     store. A timeline that another store may still write is not counted or deleted. At least 1
 *     MiB, or 0, the default, for no limit
 * @param maxBacklogBytes how much extra disk space the store uses for commits that are not yet
 *     archived. Beyond that, or when its disk runs low, the archive gets a gap. At least 1 MiB;
 *     default 1 GiB. A value below four times the store's {@code writeBufferBytes} counts as that
 *     much
 */
public record ArchiveOptions(
    Path directory, long retentionMillis, long maxBytes, long maxBacklogBytes) {

  private static final long MIB = 1 << 20;

  /** Checks the values. */
  public ArchiveOptions {
    Objects.requireNonNull(directory, "directory");
    require(
        retentionMillis >= 1_000 && retentionMillis <= Duration.ofDays(36_500).toMillis(),
        "retentionMillis must be one second to 100 years, not " + retentionMillis);
    require(
        maxBytes == 0 || maxBytes >= MIB, "maxBytes must be 0 or at least 1 MiB, not " + maxBytes);
    require(
        maxBacklogBytes >= MIB, "maxBacklogBytes must be at least 1 MiB, not " + maxBacklogBytes);
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException("The archive's " + otherwise);
    }
  }

  /** Returns the default options for an archive in {@code directory}. */
  public static ArchiveOptions of(Path directory) {
    return new ArchiveOptions(directory, Duration.ofDays(7).toMillis(), 0, 1024 * MIB);
  }

  /** Returns a copy with the given {@link #retentionMillis}. */
  public ArchiveOptions withRetentionMillis(long retentionMillis) {
    return new ArchiveOptions(directory, retentionMillis, maxBytes, maxBacklogBytes);
  }

  /** Returns a copy with the given {@link #maxBytes}. */
  public ArchiveOptions withMaxBytes(long maxBytes) {
    return new ArchiveOptions(directory, retentionMillis, maxBytes, maxBacklogBytes);
  }

  /** Returns a copy with the given {@link #maxBacklogBytes}. */
  public ArchiveOptions withMaxBacklogBytes(long maxBacklogBytes) {
    return new ArchiveOptions(directory, retentionMillis, maxBytes, maxBacklogBytes);
  }
}
