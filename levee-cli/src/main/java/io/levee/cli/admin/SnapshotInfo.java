package io.levee.cli.admin;

import io.levee.leveldb.archive.select.SelectedMessages;
import io.levee.leveldb.engine.session.OpenedSnapshot;
import java.nio.file.Path;

/**
 * The JSON field {@code snapshot}, which says that a result is not that of a stopped store.
 *
 * @param of {@code running store}, {@code backup} or {@code archive}
 * @param takenAt in ISO 8601; for an archive, the time of the last commit that was read
 */
public record SnapshotInfo(String of, String takenAt) {

  private static final String BACKUP = "backup";
  private static final String ARCHIVE = "archive";

  static SnapshotInfo from(OpenedSnapshot snapshot) {
    return new SnapshotInfo(
        snapshot.backup().isPresent() ? BACKUP : "running store", snapshot.takenAt().toString());
  }

  static SnapshotInfo ofArchive(SelectedMessages selected) {
    return new SnapshotInfo(ARCHIVE, selected.range().lastTime().toString());
  }

  /** Warns that an export of this state is not the store's last. */
  public String staleness() {
    if (of.equals(ARCHIVE)) {
      return "This selection includes consumed messages. For a state of the store, use 'levee restore'.";
    }
    return of.equals(BACKUP)
        ? ("This is the backup of %s: later messages are missing, and those that were consumed"
                + " later are still included. To move a broker, stop it and export its store.")
            .formatted(takenAt)
        : ("The store is still running: messages sent after %s are missing, and those that are"
                + " consumed later are still included. To move a broker, stop it and export again.")
            .formatted(takenAt);
  }

  String describe(Path directory) {
    return (of.equals(BACKUP) ? "the backup in " : "a snapshot of the running store in ")
        + directory
        + ", taken at "
        + takenAt;
  }
}
