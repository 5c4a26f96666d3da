package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.commit.EngineErrors;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.StoreCopier;
import io.levee.leveldb.engine.salvage.Findings;
import io.levee.leveldb.engine.salvage.RepairTarget;
import io.levee.leveldb.engine.salvage.Salvage;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.tools.repair.LostFile;
import io.levee.leveldb.tools.repair.StoreRebuilder;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Writes everything that can be read from a damaged store into a new one, and reports what is lost.
 * Counters and indexes are rebuilt, and the new store passes {@link StoreCheck}. The source is only
 * read, and must not be open. Heap use does not depend on the number of messages.
 *
 * <p>If anything may be lost, the new store gets the file {@link RepairReport#LOST_FILE}.
 */
public final class StoreRepair {

  private static final KeyRange ALL_KEYS = KeyRange.closedOpen(new byte[0], new byte[] {-1});

  private StoreRepair() {}

  /** Repairs with the default options and {@link NameResolver#NONE}. */
  public static RepairReport repair(Path source, Path target, ProgressListener progress) {
    return repair(source, target, StoreOptions.DEFAULT, NameResolver.NONE, progress);
  }

  /**
   * Repairs the store in {@code source}, of any storage format, into {@code target}. The new store
   * has the same kind of index, unless {@code options} choose one. After a failure the target is as
   * it was, and after a crash it does not open.
   *
   * @param source the store's own directory; for a broker, the subdirectory {@code store}
   * @param target a missing or empty directory outside the source
   * @param options the buffers, the disk reserve and the clock for writing the new store
   * @param names recovers lost names from the data
   * @throws StoreException {@code DIRECTORY_UNUSABLE} if the source is not a store or the target
   *     cannot be used; {@code DIRECTORY_LOCKED}, {@code DISK_FULL}, {@code NEWER_FORMAT}, {@code
   *     NATIVE_LIBRARY}
   */
  public static RepairReport repair(
      Path source,
      Path target,
      StoreOptions options,
      NameResolver names,
      ProgressListener progress) {
    Objects.requireNonNull(options, "options");
    Objects.requireNonNull(names, "names");
    Objects.requireNonNull(progress, "progress");
    try (RepairTarget directory = RepairTarget.create(source, target)) {
      RepairReport report = write(source, directory, options, names, progress);
      directory.publish();
      return report;
    } catch (EngineException e) {
      throw e.code() == EngineException.Code.DISK_FULL ? diskFull(target, e) : EngineErrors.of(e);
    } catch (IOException e) {
      throw new StoreException(
          Code.DIRECTORY_UNUSABLE, "Cannot repair %s into %s: %s".formatted(source, target, e), e);
    }
  }

  private static RepairReport write(
      Path source,
      RepairTarget target,
      StoreOptions options,
      NameResolver names,
      ProgressListener progress)
      throws IOException {
    EngineOptions engineOptions =
        StoreCopier.withLibraryIn(target.libraryHome(), options.engineOptions())
            .withToleratesDamage(false)
            .withIndex(options.index().orElse(target.index()));
    byte[] firstKey = Keys.store(FormatRecord.NAME);
    try (Salvage salvage =
            Salvage.open(source, target.scratch(), Seal::isIntact, firstKey, progress);
        Engine engine = LevelDbEngine.open(target.store(), engineOptions).engine();
        LostFile losses = new LostFile(target.store())) {
      Findings findings = salvage.findings();
      RepairReport report =
          new StoreRebuilder(names, progress, options.clock().millis())
              .rebuild(
                  salvage.engine(),
                  findings.commitsLost() ? List.of(ALL_KEYS) : findings.uncertainRanges(),
                  () -> salvage.findings().damage(),
                  engine,
                  losses,
                  losses.keepEarlier(source));
      requireConsistent(StoreCheck.faults(engine, progress));
      return report;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static void requireConsistent(List<String> faults) {
    if (!faults.isEmpty()) {
      throw new StoreException(
          Code.CORRUPT,
          ("The repaired store failed its check and was deleted: %s. The source is unchanged."
                  + " Repair to another disk; if that fails too, report it as a bug.")
              .formatted(faults.get(0)));
    }
  }

  private static StoreException diskFull(Path target, EngineException cause) {
    return new StoreException(
        Code.DISK_FULL,
        ("The disk of %s is too full for the repaired store. The partial copy was deleted, and the"
                + " source is unchanged. Free some space, or repair to another disk.")
            .formatted(target),
        cause);
  }
}
