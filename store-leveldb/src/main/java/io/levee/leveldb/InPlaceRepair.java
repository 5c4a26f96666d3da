package io.levee.leveldb;

import io.levee.engine.EngineException;
import io.levee.leveldb.commit.EngineErrors;
import io.levee.leveldb.engine.salvage.RepairSwap;
import io.levee.leveldb.engine.salvage.Salvage;
import io.levee.leveldb.key.Seal;
import io.levee.store.Internal;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The steps by which a broker replaces its damaged store with a repaired copy. Each throws {@link
 * StoreException}, and the process may be killed during any of them.
 */
@Internal
public final class InPlaceRepair {

  private interface Step<T> {
    T run() throws IOException;
  }

  private final Path directory;
  private final RepairSwap swap;

  /** For the store in {@code directory}, which must not be open. */
  public InPlaceRepair(Path directory) {
    this.directory = directory;
    this.swap = new RepairSwap(directory);
  }

  /** Whether the damage is in the index: {@code CURRENT}, the manifest, a table or an index log. */
  public boolean isIndexDamaged() {
    return run(() -> Salvage.isIndexDamaged(directory, Seal::isIntact));
  }

  /** Writes the repaired copy into a subdirectory. The store's own files are not changed. */
  public RepairReport writeCopy(
      StoreOptions options, NameResolver names, ProgressListener progress) {
    return StoreRepair.repair(directory, run(swap::emptyCopy), options, names, progress);
  }

  /** Replaces the store's files by the copy. Returns the directory that keeps the originals. */
  public Path install() {
    return run(swap::install);
  }

  /** Repairs a store that was just restored. Its backup has the originals, so they are deleted. */
  void rebuildRestored(StoreOptions options) {
    writeCopy(options, NameResolver.NONE, ProgressListener.NONE);
    run(swap::installAndDiscard);
  }

  /** Completes an interrupted {@link #install}, if there is one. Call it before every opening. */
  public Optional<Path> finishInterrupted() {
    return run(swap::finish);
  }

  private <T> T run(Step<T> step) {
    try {
      return step.run();
    } catch (EngineException e) {
      throw EngineErrors.of(e);
    } catch (IOException e) {
      throw new StoreException(
          Code.DIRECTORY_UNUSABLE, "Cannot repair the store in " + directory + ": " + e, e);
    }
  }
}
