package io.levee.ratis.node;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Reports how far a starting node has replayed its Raft log. Ratis replays it from the last
 * snapshot, and only once the cluster has a leader. Not thread-safe.
 */
final class ReplayProgress {

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final long snapshot;
  private final long last;
  private long reported;
  private long reportedNanos;

  /** The entries after index {@code snapshot} and up to index {@code last} are replayed. */
  ReplayProgress(long snapshot, long last) {
    this.snapshot = snapshot;
    this.last = last;
    this.reported = snapshot;
  }

  /**
   * Returns the line to log, if one is due.
   *
   * @param read the index of the last replayed entry
   * @param end the index of the log's last entry, which falls if a new leader truncates the log
   */
  Optional<String> advance(long read, long end, long nowNanos) {
    boolean done = read >= Math.min(last, end);
    boolean due = done || reported == snapshot || nowNanos - reportedNanos >= INTERVAL_NANOS;
    if (reported >= last || read <= reported || !due) {
      return Optional.empty();
    }
    reported = done ? last : read;
    reportedNanos = nowNanos;
    long count = Math.min(read, last) - snapshot;
    return Optional.of(
        done
            ? "has replayed its Raft log: %d entries.".formatted(count)
            : "is replaying its Raft log: %d of %d entries (%d %%)."
                .formatted(count, last - snapshot, 100 * count / (last - snapshot)));
  }
}
