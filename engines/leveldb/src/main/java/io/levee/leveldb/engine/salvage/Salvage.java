package io.levee.leveldb.engine.salvage;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.GuardedEngine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.LostIndexWrites;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.log.CommitLogSalvage;
import io.levee.leveldb.engine.resync.DamageNotes;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/** The readable records of a damaged store. The store stays locked against writers until close. */
public final class Salvage implements AutoCloseable {

  /** With less free space than this, a failed write of a scratch file is taken for a full disk. */
  private static final long FULL_DISK_BYTES = 1 << 20;

  private final SalvagedEngine records;
  private final Engine engine;
  private final DamageNotes notes;
  private final List<KeyRange> uncertainRanges;
  private final boolean commitsLost;

  private Salvage(SalvagedEngine records, DamageNotes notes, Reconstruction reconstruction) {
    this.records = records;
    this.engine = new GuardedEngine(records);
    this.notes = notes;
    this.uncertainRanges = reconstruction.uncertainRanges();
    this.commitsLost = reconstruction.commitsLost();
  }

  /**
   * Reads the store in {@code source}.
   *
   * @param scratch an empty directory for temporary files, which the caller deletes after close
   * @param isSealed whether a value belongs to a key; verifies operations of a damaged record
   * @param firstKey a key that only the first commit of a store writes
   * @throws EngineException {@code DIRECTORY}, {@code LOCKED} or {@code DISK_FULL}
   */
  public static Salvage open(
      Path source,
      Path scratch,
      BiPredicate<byte[], byte[]> isSealed,
      byte[] firstKey,
      ProgressListener progress) {
    try {
      DamagedDirectory directory = DamagedDirectory.at(source);
      DirectoryLock lock = DirectoryLock.takeForReading(directory.path());
      try {
        return read(directory, lock, scratch, isSealed, firstKey, progress);
      } catch (IOException | RuntimeException | Error e) {
        lock.close();
        throw e;
      }
    } catch (UncheckedIOException e) {
      throw failure(source, scratch, e.getCause());
    } catch (IOException e) {
      throw failure(source, scratch, e);
    }
  }

  /**
   * Whether {@code CURRENT}, the manifest, a table or one of LevelDB's logs is damaged or missing.
   * Reads all of them, and no value in the commit log.
   */
  @SuppressWarnings("try") // the lock is only held
  public static boolean isIndexDamaged(Path source, BiPredicate<byte[], byte[]> isSealed)
      throws IOException {
    DamagedDirectory directory = DamagedDirectory.at(source);
    try (DirectoryLock lock = DirectoryLock.takeForReading(directory.path())) {
      Path files = StoreDirectory.filesForReading(directory.path());
      DamageNotes notes = new DamageNotes();
      new IndexSurvey(files, directory.isFormat1(), isSealed, notes)
          .run(entry -> {}, ProgressListener.NONE);
      return !notes.sentences().isEmpty()
          || (!directory.isFormat1() && LostIndexWrites.existIn(files));
    }
  }

  private static Salvage read(
      DamagedDirectory directory,
      DirectoryLock lock,
      Path scratch,
      BiPredicate<byte[], byte[]> isSealed,
      byte[] firstKey,
      ProgressListener progress)
      throws IOException {
    Path path = StoreDirectory.filesForReading(directory.path());
    DamageNotes notes = new DamageNotes();
    ExternalSorter sorter = new ExternalSorter(scratch);
    IndexSurvey survey = new IndexSurvey(path, directory.isFormat1(), isSealed, notes);
    survey.run(sorter::add, progress);
    if (directory.isFormat1() && survey.entries() > 0 && !survey.hasSealedValue()) {
      throw new EngineException(
          Code.DIRECTORY, path + " holds a LevelDB database that is not a Levee store");
    }
    CommitLogSalvage log =
        new CommitLogSalvage(path, survey.checkpoints().storeId(), isSealed, notes);
    Reconstruction reconstruction = new Reconstruction(survey, log, sorter, notes, progress);
    ScratchTable table = new ScratchTable(scratch.resolve("keys"));
    try {
      reconstruction.run(path, firstKey, table);
      sorter.deleteFiles();
      return new Salvage(
          new SalvagedEngine(path, table, log, notes, lock::close), notes, reconstruction);
    } catch (IOException | RuntimeException | Error e) {
      table.close();
      throw e;
    }
  }

  private static EngineException failure(Path source, Path scratch, IOException e) {
    if (Files.isDirectory(scratch) && scratch.toFile().getUsableSpace() < FULL_DISK_BYTES) {
      return new EngineException(
          Code.DISK_FULL, "The disk of " + scratch + " is full. Repair to a larger one.", e);
    }
    return new EngineException(Code.DIRECTORY, "Cannot salvage " + source + ": " + e, e);
  }

  /**
   * The records, read-only. No read fails because of damage: a key whose value is unreadable has an
   * empty value.
   */
  public Engine engine() {
    return engine;
  }

  /**
   * The damaged bytes of a value that {@link #engine} returns as empty, if the commit log has them.
   * They can help to name what is lost, and must never be stored.
   */
  public Optional<byte[]> unverifiedValue(byte[] key) {
    return records.unverifiedValue(key);
  }

  /** Complete as far as the keys go; damaged values are added when they are read. */
  public Findings findings() {
    return new Findings(notes.sentences(), uncertainRanges, commitsLost);
  }

  @Override
  public void close() {
    engine.close();
  }
}
