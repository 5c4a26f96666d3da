package io.levee.leveldb.engine.backup;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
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

  /**
   * Has the node of {@code store} catch up. Call it before the snapshot is taken.
   *
   * @param allowed whether the caller accepts a rescue
   * @return empty if the store has all that was confirmed, or is not in a node's directory
   * @throws StoreException {@code CLUSTER_UNAVAILABLE} for a rescue that is not allowed
   */
  public static Optional<Rescue> unlessCurrent(Path store, boolean allowed) throws IOException {
    if (!Files.isDirectory(store)
        || !Files.exists(store.toRealPath().resolveSibling(BrokerLayout.NODE_FILE))) {
      return Optional.empty();
    }
    Optional<String> obstacle =
        isOpen(store) ? CatchUp.await(store) : Optional.of(CatchUp.NOT_RUNNING);
    if (obstacle.isEmpty()) {
      return Optional.empty();
    }
    Rescue rescue = new Rescue(readCaughtUp(store.toRealPath().resolveSibling(FILE)));
    return Optional.of(rescue.ifAllowed(allowed, obstacle.get()));
  }

  /** The same for a replica that this process has open, also outside its node's directory. */
  public static Optional<Rescue> unlessCurrent(Engine replica, boolean allowed) {
    return replica
        .service(CatchUp.class)
        .orElseGet(CatchUp::new)
        .await()
        .map(obstacle -> new Rescue(Optional.empty()).ifAllowed(allowed, obstacle));
  }

  private Rescue ifAllowed(boolean allowed, String obstacle) {
    if (!allowed) {
      throw new StoreException(
          StoreException.Code.CLUSTER_UNAVAILABLE,
          ("The store is a cluster's replica and may lack confirmed commits, so it was not copied."
                  + " %s Use a running node that has a leader. To take what this node has, run"
                  + " the levee command with --rescue.")
              .formatted(obstacle));
    }
    return this;
  }

  private static boolean isOpen(Path store) throws IOException {
    try {
      DirectoryLock.takeForReading(store).close();
      return false;
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.LOCKED) {
        throw e;
      }
      return true;
    }
  }

  private static Optional<Instant> readCaughtUp(Path file) throws IOException {
    try {
      return Optional.of(
          Instant.parse(Files.readString(file, StandardCharsets.ISO_8859_1).strip()));
    } catch (NoSuchFileException | DateTimeParseException e) {
      return Optional.empty(); // the warning says that the age is unknown
    }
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
