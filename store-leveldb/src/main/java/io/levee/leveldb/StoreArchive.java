package io.levee.leveldb;

import static java.util.Objects.requireNonNull;

import io.levee.leveldb.archive.ArchiveReport;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.RestoredState;
import io.levee.leveldb.archive.files.Layout;
import io.levee.leveldb.archive.read.ArchiveVerifier;
import io.levee.leveldb.archive.read.Replay;
import io.levee.leveldb.archive.write.TimelineKey;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.nio.file.Path;

/**
 * Verifies and restores the archive that a store writes {@linkplain StoreOptions#withArchive(Path)
 * if asked to}. Both only read the archive, and work while a store writes it or a tool copies it.
 *
 * <p>Every method throws {@link StoreException}: {@code DIRECTORY_UNUSABLE} for a wrong or
 * unreadable directory, and {@code INTERRUPTED}.
 */
public final class StoreArchive {

  private StoreArchive() {}

  /** Returns whether {@code directory} holds an archive, and not a backup, a store or nothing. */
  public static boolean isArchive(Path directory) {
    return StoreBackup.translating(
        "Cannot read " + requireNonNull(directory, "directory"),
        ProgressListener.NONE,
        listener -> Layout.isArchive(directory));
  }

  /** Reads every file, and reports what can be restored and what is missing or damaged. */
  public static ArchiveReport verify(Path archive, ProgressListener progress) {
    return StoreBackup.translating(
        "Cannot verify " + requireNonNull(archive, "archive"),
        progress,
        listener -> ArchiveVerifier.run(archive, listener));
  }

  /** Restores with {@link StoreOptions#DEFAULT} and without progress. */
  public static RestoredState restore(Path archive, Path directory, RestorePoint point) {
    return restore(archive, directory, point, StoreOptions.DEFAULT, ProgressListener.NONE);
  }

  /**
   * Writes the state after exactly one commit as a closed store, like {@link
   * StoreBackup#restore(Path, Path, StoreOptions, ProgressListener)}. XA branches that were
   * prepared then are in doubt again. The new store needs an archive, in which it starts a timeline
   * of its own. To open it without, use {@link StoreOptions#withoutArchive} once, or open it
   * read-only.
   *
   * @param directory missing or empty, as it is again after a failure
   * @throws StoreException {@code CORRUPT} if a file that is needed is missing or damaged, and
   *     {@code DIRECTORY_UNUSABLE} if the point is in a gap, outside the archive or on several
   *     timelines. The message names the last commit that can be reached. Also {@code DISK_FULL}
   */
  public static RestoredState restore(
      Path archive,
      Path directory,
      RestorePoint point,
      StoreOptions options,
      ProgressListener progress) {
    requireNonNull(directory, "directory");
    requireNonNull(point, "point");
    requireNonNull(options, "options");
    return StoreBackup.translating(
        "Cannot restore " + requireNonNull(archive, "archive"),
        progress,
        listener ->
            Replay.run(
                archive,
                point,
                listener,
                replay ->
                    RestoreRun.write(
                        archive.resolve(replay.manifest().storeId().toString()),
                        replay.manifest(),
                        changes -> {
                          replay.forEachChange(changes);
                          TimelineKey.expectArchive(
                              replay.commit(), options.clock().millis(), changes);
                        },
                        directory,
                        options)));
  }
}
