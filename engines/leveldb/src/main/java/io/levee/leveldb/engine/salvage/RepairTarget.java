package io.levee.leveldb.engine.salvage;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.ImportMarker;
import io.levee.leveldb.engine.directory.StagedTarget;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.directory.TargetChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** The {@link StagedTarget} of a repair, with what the new store inherits from its source. */
public final class RepairTarget implements AutoCloseable {

  /** Where a broker repairs its store at start; a store ignores that name. */
  private static final String IN_PLACE = "levee.repair";

  private final Path source;
  private final StagedTarget target;
  private final Path store;

  private RepairTarget(Path source, StagedTarget target) throws IOException {
    this.source = source;
    this.target = target;
    this.store = target.stageStore(StoreDirectory.INCOMPLETE_REPAIR);
    Files.createDirectory(scratch());
  }

  /**
   * Prepares {@code target}, which must be missing or empty, for a repair of {@code source}.
   *
   * @throws EngineException {@code DIRECTORY}
   */
  public static RepairTarget create(Path source, Path target) throws IOException {
    Path store = DamagedDirectory.at(source).path();
    Path directory = TargetChecks.resolve(target);
    boolean inPlace = directory.equals(store.resolve(IN_PLACE));
    if (directory.startsWith(store) && !inPlace) {
      throw new EngineException(
          Code.DIRECTORY,
          "Cannot repair into %s: it is inside the damaged store. Choose a directory outside %s."
              .formatted(target, source));
    }
    TargetChecks.requireEmpty(directory, Set.of());
    StagedTarget staged = inPlace ? StagedTarget.unchecked(target) : StagedTarget.at(target);
    try {
      return new RepairTarget(store, staged.copyOf(store));
    } catch (IOException | RuntimeException e) {
      try (staged) {
        throw e;
      }
    }
  }

  /** The kind of index that the source has. */
  public IndexType index() {
    return StoreDirectory.recordedIndex(source);
  }

  /** The store whose directory takes the native library, which must not move once it is loaded. */
  public Path libraryHome() {
    return target.path().startsWith(source) ? source : target.path();
  }

  /** An empty directory for temporary files. */
  public Path scratch() {
    return store.resolveSibling("scratch");
  }

  /** Where to create the new store. */
  public Path store() {
    return store;
  }

  /** Durably moves the closed store into place. */
  public void publish() throws IOException {
    if (Files.exists(source.resolve(ImportMarker.FILE))) { // the copy holds the same partial import
      Files.createFile(store.resolve(ImportMarker.FILE));
    }
    target.commit();
  }

  /** Deletes what was written, unless it was published. */
  @Override
  public void close() throws IOException {
    target.close();
  }
}
