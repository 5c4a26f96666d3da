package io.levee.leveldb.archive.select;

import io.levee.leveldb.archive.RestorePoint;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Which messages to take from an archive.
 *
 * @param since the first commit or time; empty for the oldest base
 * @param until the last commit or time, and the timeline
 * @param removed whether to select by when a message left its destination, and not by its arrival
 * @param addresses accepts the wanted ones, such as {@code queue://orders} or {@code log://clicks}
 */
public record MessageQuery(
    Optional<RestorePoint> since,
    RestorePoint until,
    boolean removed,
    Predicate<String> addresses) {

  /** How a log topic's address begins. */
  static final String LOG = "log://";
}
