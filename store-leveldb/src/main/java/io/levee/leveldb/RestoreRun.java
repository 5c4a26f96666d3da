package io.levee.leveldb;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.StoreCopier;
import io.levee.leveldb.engine.backup.BackupManifest;
import io.levee.leveldb.engine.backup.BackupReader;
import io.levee.leveldb.engine.backup.CopyTarget;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Writes a backup's entries as a new store, in the layout of the directory that was backed up. */
final class RestoreRun {

  private RestoreRun() {}

  static BackupInfo run(
      Path backup, Path directory, StoreOptions options, ProgressListener progress)
      throws IOException {
    try (BackupReader reader = BackupReader.open(backup)) {
      BackupManifest manifest = reader.manifest();
      CopyTarget.requireEmpty(directory, Set.of());
      Optional<String> broker =
          manifest.broker().filter(name -> !BrokerLayout.isBrokersStore(directory));
      List<String> warnings = new ArrayList<>();
      EngineOptions engineOptions = options.engineOptions();
      try {
        StoreCopier.write(
            broker.isPresent() ? directory.resolve(BrokerLayout.STORE) : directory,
            engineOptions,
            entries -> {
              reader.forEachPiece("Restoring", progress, piece -> piece.forEachEntry(entries));
              broker.filter(name -> !name.isEmpty()).ifPresent(name -> note(name, directory));
            });
      } catch (EngineException e) {
        throw e.code() == Code.DISK_FULL ? tooLarge(manifest, directory, engineOptions, e) : e;
      }
      return BackupRun.info(manifest, manifest.bytes(), warnings);
    }
  }

  private static void note(String broker, Path directory) {
    try {
      Path file = directory.resolve(BrokerLayout.NAME_FILE);
      Files.writeString(file, broker + "\n", CREATE_NEW, WRITE, SYNC);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static EngineException tooLarge(
      BackupManifest manifest, Path directory, EngineOptions options, EngineException cause) {
    return new EngineException(
        Code.DISK_FULL,
        ("The disk of %s is too full: the restore needs about %d free bytes. Nothing was restored."
                + " Free some space.")
            .formatted(directory, manifest.bytes() + options.floorBytes() + options.ballastBytes()),
        cause);
  }
}
