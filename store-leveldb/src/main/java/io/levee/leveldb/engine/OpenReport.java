package io.levee.leveldb.engine;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What an open found and did, for an operator to read.
 *
 * @param created whether the directory held no store and one was made
 * @param droppedTailBytes a lower bound for the incomplete bytes that were left out at the end of
 *     the log. They belong to no acknowledged synced write, unless the file was also damaged
 * @param missingOperations a lower bound for the puts and deletes that an earlier run had written
 *     and the log no longer holds: buffered writes that a power cut took. 0 where every write is
 *     synced
 * @param ballastReleased whether the disk was below its floor and the ballast file was deleted
 * @param ignoredMarker why the record of where the log ends was not used, so that a log cut off
 *     between two batches would not have been noticed; empty when it was used
 * @param mirrorMissing whether a format 1 store had neither the marker of a close nor the mirror
 *     that a crash leaves, so that the last writes may be missing unnoticed
 * @param migrated whether the store had storage format 1 and now has format 2
 * @param damage what was found damaged but did not prevent the open, one sentence each
 */
public record OpenReport(
    boolean created,
    long droppedTailBytes,
    long missingOperations,
    boolean ballastReleased,
    Optional<String> ignoredMarker,
    boolean mirrorMissing,
    boolean migrated,
    List<String> damage) {

  public OpenReport {
    damage = List.copyOf(damage);
  }

  /** The report of an open that migrated nothing and found no damage. */
  public OpenReport(
      boolean created,
      long droppedTailBytes,
      long missingOperations,
      boolean ballastReleased,
      Optional<String> ignoredMarker,
      boolean mirrorMissing) {
    this(
        created,
        droppedTailBytes,
        missingOperations,
        ballastReleased,
        ignoredMarker,
        mirrorMissing,
        false,
        List.of());
  }

  /** What an operator has to know of the store in {@code directory}; nothing, as a rule. */
  public List<String> warnings(Path directory) {
    List<String> warnings = new ArrayList<>(damage);
    if (droppedTailBytes > 0 || missingOperations > 0) {
      warnings.add(
          String.format(
              "The store in %s was not closed properly: recovery dropped %d incomplete bytes at the"
                  + " end of the log, and at least %d unsynced operations are missing. A crash loses"
                  + " no synced commit. If files were damaged, truncated or copied, the last"
                  + " confirmed commits may be missing; compare with a backup.",
              directory, droppedTailBytes, missingOperations));
    }
    ignoredMarker.ifPresent(
        reason ->
            warnings.add(
                "The end of the log cannot be checked: "
                    + reason
                    + ". A truncated log would go unnoticed; if files were copied, compare with a"
                    + " backup."));
    if (mirrorMissing) {
      warnings.add(
          String.format(
              "The store in %s has neither a close marker nor a log mirror."
                  + " That is harmless after an interrupted open; if a .mirror file was"
                  + " deleted or not copied, the last confirmed commits may be missing.",
              directory));
    }
    if (ballastReleased) {
      warnings.add(
          String.format(
              "The disk of the store in %s was full: its ballast file was deleted to open it."
                  + " Free some space.",
              directory));
    }
    return warnings;
  }
}
