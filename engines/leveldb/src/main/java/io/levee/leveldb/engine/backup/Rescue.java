package io.levee.leveldb.engine.backup;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Marks the copy of a replica that may lack confirmed commits.
 *
 * @param caughtUpAt when the node last had all commits of a leader; empty if it has not recorded it
 */
public record Rescue(Optional<Instant> caughtUpAt) {

  /** The file beside a node's store that holds {@link #caughtUpAt}. */
  public static final String FILE = "caught-up";

  /** Records {@code time} in a node's directory. Without an fsync, as it is only informative. */
  public static void recordCaughtUp(Path node, Instant time) throws IOException {
    Path unfinished = node.resolve(FILE + ".new");
    Files.writeString(unfinished, time.truncatedTo(ChronoUnit.SECONDS) + "\n");
    Files.move(unfinished, node.resolve(FILE), ATOMIC_MOVE);
  }

  /** Says how old the copy was when it was taken at {@code takenAt}. */
  public String warning(Instant takenAt) {
    return "This is a rescue from a cluster's node, and may lack confirmed commits. "
        + caughtUpAt
            .map(time ->
                "Its state is that of about %s, when the node was last up to date: %s before the rescue."
                    .formatted(time, words(Duration.between(time, takenAt))))
            .orElse("Its age is unknown: the node has no record of when it was last up to date.");
  }

  private static String words(Duration age) {
    return age.toHours() > 0
        ? age.toHours() + " h " + age.toMinutesPart() + " min"
        : Math.max(0, age.toSeconds()) + " s";
  }
}
