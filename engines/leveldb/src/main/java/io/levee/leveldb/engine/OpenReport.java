package io.levee.leveldb.engine;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Describes what an open found and recovered. {@link #warnings} formats it for an operator.
 *
 * @param created whether a new store was created
 * @param droppedTailBytes a lower bound for the incomplete bytes that were dropped from the end of
 *     the log. They belong to no confirmed synced write, unless the file was also damaged
 * @param missingOperations a lower bound for the buffered puts and deletes that were lost in a
 *     power cut; 0 if every write was synced
 * @param ballastReleased whether the ballast file was deleted because free space was below the
 *     floor
 * @param ignoredMarker why the record of the log's end could not be used; empty if it was used.
 *     Without it, a log that was truncated between two batches goes unnoticed
 * @param mirrorMissing whether a format 1 store had neither a close marker nor a log mirror, so
 *     that its last writes may be missing
 * @param migrated whether the store was migrated from storage format 1 to format 2
 * @param damage the damage that did not prevent the open, one sentence per finding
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

  /** Returns the warnings to log for the store in {@code directory}. The list is usually empty. */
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
    ignoredMarker.ifPresent(reason ->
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
