package io.levee.leveldb.engine.migration;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Recovers the logs of a format 1 store and removes its mirrors.
 *
 * <p>Format 1 never synced LevelDB's log {@code n.log}. It synced {@code n.mirror}, a file of the
 * same format, which replaced the log after a crash. {@link MirrorSelector} compares the two.
 */
public final class Format1Logs {

  private final IndexFiles files;
  private final boolean hasMirrors;
  private final List<String> warnings;

  private Format1Logs(IndexFiles files, boolean hasMirrors, List<String> warnings) {
    this.files = files;
    this.hasMirrors = hasMirrors;
    this.warnings = warnings;
  }

  /**
   * Validates the format 1 store in {@code directory}, closed or crashed, without changing it.
   *
   * @throws EngineException {@code CORRUPT} if a file is damaged and no other can replace it
   */
  public static Format1Logs validate(Path directory) throws IOException {
    MirrorSelector selector = new MirrorSelector(directory);
    IndexFiles files = IndexFiles.validate(directory, selector);
    return new Format1Logs(files, selector.hasMirrors(), selector.warnings());
  }

  /** The validated files, with mirrors standing in for logs. Do not call their {@code prepare}. */
  public IndexFiles files() {
    return files;
  }

  /** Whether there is neither a close marker nor a mirror, so that commits may be missing. */
  public boolean mirrorMissing() {
    return !hasMirrors && !files.wasClosed() && files.ignoredMarker().isEmpty();
  }

  /** One message for each damaged or missing mirror whose log is used instead. */
  public List<String> warnings() {
    return warnings;
  }

  /**
   * Does what {@link IndexFiles#prepare} does and deletes the mirrors. The directory is a valid
   * format 1 store after every step.
   */
  public void prepare(Epoch epoch) throws IOException {
    if (files.wasClosed()) {
      deleteMirrors(epoch.fencedPath()); // without the close marker they would be replayed
      files.prepare(epoch);
    } else {
      files.prepare(epoch); // copies each chosen file to the name of its log
      deleteMirrors(epoch.fencedPath());
    }
  }

  /** Oldest first, each durably: format 1 empties every log that is newer than all mirrors. */
  private static void deleteMirrors(Path fencedPath) throws IOException {
    for (Path mirror : NumberedFiles.in(fencedPath, NumberedFiles.MIRROR).values()) {
      Files.delete(mirror);
      DurableFiles.sync(fencedPath);
    }
  }
}
