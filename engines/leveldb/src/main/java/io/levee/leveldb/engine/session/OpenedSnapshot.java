package io.levee.leveldb.engine.session;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.GuardedEngine;
import io.levee.leveldb.engine.backup.BackupManifest;
import io.levee.leveldb.engine.backup.BackupReader;
import io.levee.leveldb.engine.backup.BlockSource;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;

/**
 * A backup or the snapshot of a running store, open for reading.
 *
 * @param engine read-only; the caller closes it
 * @param takenAt every commit that was confirmed before this time is included
 * @param backup its manifest, if it is a backup
 */
public record OpenedSnapshot(Engine engine, Instant takenAt, Optional<BackupManifest> backup) {

  /**
   * Verifies the backup where it is, and keeps it from being updated until the engine is closed.
   */
  public static OpenedSnapshot ofBackup(Path directory, ProgressListener progress)
      throws IOException {
    BackupReader reader = BackupReader.open(directory);
    try {
      BlockIndex index = new BlockIndex();
      long bytes = reader.manifest().bytes();
      reader.forEachPiece("Verifying the backup", progress, piece -> index.add(piece, bytes));
      return new OpenedSnapshot(
          engine(index, reader.blocks()),
          reader.manifest().createdAt(),
          Optional.of(reader.manifest()));
    } catch (RuntimeException | Error e) {
      reader.close();
      throw e;
    }
  }

  /**
   * Copies a snapshot of the running store into a file in {@code temporary}. The store holds
   * nothing for it after this call. Reads fail with {@code DISK_FULL} while the store's disk is
   * close to its reserve, and the copy or the output fills it.
   *
   * @param outputMayShareDisk false if the caller is known to write nothing to the store's disk
   */
  public static OpenedSnapshot ofRunning(
      Path store, Path temporary, boolean outputMayShareDisk, ProgressListener progress)
      throws IOException {
    Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    TemporaryCopy copy = new TemporaryCopy(store, temporary, outputMayShareDisk, progress);
    try {
      receive(store, copy);
      return new OpenedSnapshot(engine(copy.index(), copy), now, Optional.empty());
    } catch (RuntimeException | Error e) {
      copy.close();
      throw e;
    }
  }

  /**
   * Opens a snapshot of the running store that is transferred only as far as it is read. The store
   * holds it until the engine is closed, or has read nothing for a minute.
   *
   * @param toEdit whether the caller will use the engine's service {@link RemoteSession}
   */
  public static OpenedSnapshot paged(Path store, boolean toEdit) {
    Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    Purpose purpose = toEdit ? Purpose.EDIT : Purpose.INSPECTION;
    RemoteSession session = RemoteSession.open(store, purpose, Spool.TIMEOUT, Set.of());
    return new OpenedSnapshot(new GuardedEngine(new PagedEngine(session)), now, Optional.empty());
  }

  private static void receive(Path store, TemporaryCopy copy) {
    try {
      new RemoteSnapshot(store, Purpose.INSPECTION, Spool.TIMEOUT).read(Set.of(), copy);
    } catch (EngineException e) {
      throw e.code() == Code.DISK_FULL
          ? new EngineException(Code.DISK_FULL, e.detail() + " " + copy.advice(), e)
          : e;
    }
  }

  private static Engine engine(BlockIndex index, BlockSource source) {
    return new GuardedEngine(new SnapshotEngine(index, source));
  }
}
