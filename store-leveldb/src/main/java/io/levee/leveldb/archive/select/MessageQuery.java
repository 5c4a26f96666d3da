package io.levee.leveldb.archive.select;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.key.EditMark;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Which messages to take from an archive.
 *
 * @param since the first commit or time; empty for the oldest base
 * @param until the last commit or time, and the timeline
 * @param removed whether to select by when a message left its destination, and not by its arrival
 * @param addresses accepts the wanted ones, such as {@code queue://orders} or {@code log://clicks}
 * @param edit with {@code removed}, the label of the one edit whose removals are wanted
 */
public record MessageQuery(
    Optional<RestorePoint> since,
    RestorePoint until,
    boolean removed,
    Predicate<String> addresses,
    long edit) {

  /** The address of all scheduled jobs. Only an edit's selection has them. */
  public static final String JOBS = "scheduler://";

  /** How a log topic's address begins. */
  static final String LOG = "log://";

  /** A query that is not restricted to an edit. */
  public MessageQuery(
      Optional<RestorePoint> since,
      RestorePoint until,
      boolean removed,
      Predicate<String> addresses) {
    this(since, until, removed, addresses, EditMark.NO_LABEL);
  }

  boolean ofEdit() {
    return edit != EditMark.NO_LABEL;
  }
}
