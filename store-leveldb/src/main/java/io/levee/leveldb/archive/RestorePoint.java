package io.levee.leveldb.archive;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A state in an archive: the one after a commit, the one at a time, or the newest.
 *
 * @param commit the last commit to include
 * @param time the state stops before the first commit that is later than this, by the store's clock
 * @param timeline the {@linkplain ArchiveReport.Timeline#id id} of a timeline. It is needed if
 *     several match, or if several are not {@linkplain ArchiveReport.Timeline#retired retired}
 */
public record RestorePoint(OptionalLong commit, Optional<Instant> time, Optional<String> timeline) {

  /** The newest commit in the archive. */
  public static final RestorePoint NEWEST =
      new RestorePoint(OptionalLong.empty(), Optional.empty(), Optional.empty());

  /** Throws {@link IllegalArgumentException} if both a commit and a time are given. */
  public RestorePoint {
    Objects.requireNonNull(commit, "commit");
    Objects.requireNonNull(time, "time");
    Objects.requireNonNull(timeline, "timeline");
    if (commit.isPresent() && time.isPresent()) {
      throw new IllegalArgumentException("A restore point has a commit or a time, not both.");
    }
  }

  /** Returns the state after the commit with this number. */
  public static RestorePoint ofCommit(long commit) {
    return new RestorePoint(OptionalLong.of(commit), Optional.empty(), Optional.empty());
  }

  /** Returns the state that the store had at {@code time}. */
  public static RestorePoint at(Instant time) {
    return new RestorePoint(OptionalLong.empty(), Optional.of(time), Optional.empty());
  }

  /** Returns a copy that looks only at the timeline with this id. */
  public RestorePoint onTimeline(String id) {
    return new RestorePoint(commit, time, Optional.of(id));
  }
}
