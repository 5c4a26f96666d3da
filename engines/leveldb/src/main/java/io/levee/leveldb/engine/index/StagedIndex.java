package io.levee.leveldb.engine.index;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.engine.IndexType;
import io.levee.engine.spi.DatabaseSettings;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.format.Manifest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A new index that is built in a subdirectory of a store and then replaces the store's index.
 *
 * <p>Its file numbers begin above the old index's, and it ends up without a log. Its files can
 * therefore be moved next to the old ones without affecting them, and renaming {@code CURRENT}
 * switches from one index to the other atomically. An opening deletes the unused index's files.
 */
public final class StagedIndex implements Closeable {

  private static final String DIRECTORY = "levee.convert";
  private static final String CURRENT = "CURRENT";
  private static final List<Pattern> NUMBERED =
      List.of(NumberedFiles.TABLE, NumberedFiles.LOG, NumberedFiles.MANIFEST);

  private final Path fencedPath;
  private final Path staging;
  private final IndexType type;
  private final DatabaseSettings settings;

  /** An index of {@code type} for the store that {@code epoch} owns. Nothing is written yet. */
  public StagedIndex(Epoch epoch, IndexType type, DatabaseSettings settings) {
    this.fencedPath = epoch.fencedPath();
    this.staging = fencedPath.resolve(DIRECTORY);
    this.type = type;
    this.settings = settings;
  }

  /** Deletes the subdirectory, which an interrupted conversion leaves behind. */
  public static void discard(Path fencedPath) throws IOException {
    DurableFiles.deleteTree(fencedPath.resolve(DIRECTORY));
  }

  /** Creates the empty index. The caller fills and closes it, and then calls {@link #seal}. */
  public Index create() throws IOException {
    discard(fencedPath);
    Files.createDirectory(staging);
    open(true).close();
    Manifest.read(staging).raiseNextFile(highestOldNumber() + 1);
    return open(false);
  }

  /** Moves the index's log into a table, and returns a reader of exactly what will be installed. */
  public IndexReader seal() throws IOException {
    open(false).close();
    for (Path log : NumberedFiles.in(staging, NumberedFiles.LOG).values()) {
      Files.delete(log);
    }
    DurableFiles.syncRoots(staging);
    Manifest manifest = Manifest.read(staging);
    long lowest = manifest.tables().keySet().stream().reduce(manifest.logNumber(), Math::min);
    if (lowest <= highestOldNumber()) {
      throw new IllegalStateException(type + " has reused the file number " + lowest);
    }
    return IndexFiles.validateWithOptionalLog(staging).openReader();
  }

  /** Makes the sealed index the store's, and deletes the old one. The close marker must be gone. */
  public void install() throws IOException {
    List<Path> old = new ArrayList<>();
    for (Pattern kind : NUMBERED) {
      old.addAll(NumberedFiles.in(fencedPath, kind).values());
    }
    Manifest manifest = Manifest.read(staging);
    var tables = NumberedFiles.in(staging, NumberedFiles.TABLE);
    for (long number : manifest.tables().keySet()) {
      moveUp(tables.get(number));
    }
    moveUp(manifest.file());
    DurableFiles.sync(fencedPath);
    moveUp(staging.resolve(CURRENT));
    DurableFiles.sync(fencedPath);
    for (Path file : old) {
      Files.delete(file);
    }
  }

  @Override
  public void close() throws IOException {
    discard(fencedPath);
  }

  private Index open(boolean create) throws IOException {
    return NativeIndex.open(type, staging.normalize(), Epoch.raise(staging), settings, create);
  }

  private void moveUp(Path file) throws IOException {
    Files.move(file, fencedPath.resolve(file.getFileName()), ATOMIC_MOVE);
  }

  /** Includes the manifest's log, which an opening creates if it is missing. */
  private long highestOldNumber() throws IOException {
    long highest = Manifest.read(fencedPath).logNumber();
    for (Pattern kind : NUMBERED) {
      highest = NumberedFiles.in(fencedPath, kind).keySet().stream().reduce(highest, Math::max);
    }
    return NumberedFiles.in(fencedPath, NumberedFiles.MIRROR).keySet().stream()
        .reduce(highest, Math::max);
  }
}
