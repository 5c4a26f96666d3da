package io.levee.leveldb.engine.salvage;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.ImportMarker;
import io.levee.leveldb.engine.directory.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The directory that a repair writes to. The new store is built in a subdirectory and then moved
 * up. No store opens while that subdirectory exists, so an interrupted repair cannot be mistaken
 * for a finished one.
 */
public final class RepairTarget implements AutoCloseable {

  private static final String STAGING = StoreDirectory.INCOMPLETE_REPAIR;

  /** Where a broker repairs its store at start; a store ignores that name. */
  private static final String IN_PLACE = "levee.repair";

  private final Path source;
  private final Path directory;
  private final Path staging;

  private final List<Path> created = new ArrayList<>();

  private RepairTarget(Path source, Path directory) {
    this.source = source;
    this.directory = directory;
    this.staging = directory.resolve(STAGING);
  }

  /**
   * Prepares {@code target}, which must be missing or empty, for a repair of {@code source}.
   *
   * @throws EngineException {@code DIRECTORY}
   */
  public static RepairTarget create(Path source, Path target) throws IOException {
    Path store = DamagedDirectory.at(source).path();
    Path directory = resolved(target);
    if (directory.startsWith(store) && !directory.equals(store.resolve(IN_PLACE))) {
      throw new EngineException(
          Code.DIRECTORY,
          "Cannot repair into %s: it is inside the damaged store. Choose a directory outside %s."
              .formatted(target, source));
    }
    requireEmpty(directory);
    RepairTarget prepared = new RepairTarget(store, directory);
    try {
      prepared.createDirectory(prepared.scratch());
      DurableFiles.force(directory);
    } catch (IOException e) {
      try (prepared) {
        throw e;
      }
    }
    return prepared;
  }

  /** The real path of a directory that need not exist. */
  private static Path resolved(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath();
    return Files.exists(absolute) || absolute.getParent() == null
        ? absolute.toRealPath()
        : resolved(absolute.getParent()).resolve(absolute.getFileName()).normalize();
  }

  private static void requireEmpty(Path directory) throws IOException {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new EngineException(Code.DIRECTORY, directory + " is not a directory.");
    }
    if (Files.exists(directory.resolve(STAGING))) {
      throw new EngineException(
          Code.DIRECTORY,
          "A repair into %s is running or was interrupted. If it was interrupted, empty that directory and repeat it."
              .formatted(directory));
    }
    for (Path file : Files.exists(directory) ? list(directory) : List.<Path>of()) {
      if (!file.endsWith("lost+found")) {
        throw new EngineException(
            Code.DIRECTORY,
            "%s is not empty: it contains %s. Choose a new or empty directory."
                .formatted(directory, file.getFileName()));
      }
    }
  }

  /** Fails if another repair has just created the staging directory, which is then not ours. */
  private void createDirectory(Path path) throws IOException {
    Path parent = path.getParent();
    if (parent.equals(staging) || !Files.isDirectory(parent)) {
      createDirectory(parent);
    }
    created.add(Files.createDirectory(path));
  }

  /** The kind of index that the source has. */
  public IndexType index() {
    return StoreDirectory.recordedIndex(source);
  }

  /** An empty directory for temporary files. */
  public Path scratch() {
    return staging.resolve("scratch");
  }

  /** Where to create the new store. */
  public Path store() {
    return staging.resolve("store");
  }

  /** Durably moves the closed store into place. */
  public void publish() throws IOException {
    if (Files.exists(source.resolve(ImportMarker.FILE))) { // the copy holds the same partial import
      Files.createFile(store().resolve(ImportMarker.FILE));
    }
    for (Path file : list(store())) {
      created.add(Files.move(file, directory.resolve(file.getFileName()), ATOMIC_MOVE));
    }
    DurableFiles.force(directory);
    deleteTree(staging);
    DurableFiles.force(directory);
    created.clear();
  }

  /** Deletes what was written, unless it was published. */
  @Override
  public void close() throws IOException {
    for (int i = created.size() - 1; i >= 0; i--) {
      Path path = created.get(i);
      if (!directory.startsWith(path)) {
        deleteTree(path);
      } else if (list(path).isEmpty()) { // the caller may have put files next to the target
        Files.delete(path);
      }
    }
    created.clear();
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  private static void deleteTree(Path root) throws IOException {
    if (Files.isDirectory(root, NOFOLLOW_LINKS)) {
      for (Path file : list(root)) {
        deleteTree(file);
      }
    }
    Files.deleteIfExists(root);
  }
}
