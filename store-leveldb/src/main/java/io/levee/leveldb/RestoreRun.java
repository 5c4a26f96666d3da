package io.levee.leveldb;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.leveldb.archive.write.TimelineKey;
import io.levee.leveldb.damage.LeftOut;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.StoreCopier;
import io.levee.leveldb.engine.backup.BackupManifest;
import io.levee.leveldb.engine.backup.BackupReader;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Writes the entries of a backup or an archive as a new store, in the layout of the directory that
 * was backed up.
 */
final class RestoreRun {

  private RestoreRun() {}

  static BackupInfo run(
      Path backup, Path directory, StoreOptions options, ProgressListener progress)
      throws IOException {
    try (BackupReader reader = BackupReader.open(backup)) {
      BackupManifest manifest = reader.manifest();
      List<String> warnings =
          write(
              backup,
              manifest,
              entries ->
                  reader.forEachPiece(
                      "Restoring",
                      progress,
                      piece ->
                          piece.forEachEntry((key, value) -> {
                            if (!TimelineKey.is(key)) {
                              entries.accept(key, value);
                            } else if (TimelineKey.isStampOf(value, manifest.commitNumber())) {
                              TimelineKey.expectArchive(
                                  manifest.commitNumber(), options.clock().millis(), entries);
                            }
                          })),
              directory,
              options);
      return BackupRun.info(manifest, manifest.bytes(), warnings);
    }
  }

  /** Writes {@code changes}, as {@link StoreCopier#write} takes them, and returns warnings. */
  static List<String> write(
      Path source,
      BackupManifest manifest,
      Consumer<BiConsumer<byte[], byte[]>> changes,
      Path directory,
      StoreOptions options)
      throws IOException {
    Map<byte[], String> leftOut = new TreeMap<>(Arrays::compareUnsigned);
    Consumer<BiConsumer<byte[], byte[]>> entries =
        target ->
            changes.accept((key, value) -> {
              // A later commit of an archive may delete the message.
              leftOut.compute(key, (same, old) -> LeftOut.warning(key, value).orElse(null));
              target.accept(key, value);
            });
    Path real = StoreCopier.requireEmpty(directory);
    EngineOptions given = options.engineOptions();
    // Any other index is the default wherever it runs.
    boolean keepRocksDb =
        given.index().isEmpty() && manifest.index().equals(IndexType.ROCKSDB.id());
    List<String> warnings = new ArrayList<>();
    try {
      copy(
          source,
          manifest,
          entries,
          directory,
          keepRocksDb ? given.withIndex(IndexType.ROCKSDB) : given);
    } catch (EngineException e) {
      if (!keepRocksDb || e.code() != Code.NATIVE_LIBRARY) {
        throw e;
      }
      copy(source, manifest, entries, directory, given);
      warnings.add("The restored store uses LevelDB instead of RocksDB: " + e.detail());
    }
    brokerIn(directory, manifest)
        .filter(name -> !name.isEmpty())
        .ifPresent(name -> note(name, real, warnings));
    if (!leftOut.isEmpty()) {
      warnings.addAll(leftOut.values());
      rebuild(BrokerLayout.storeIn(directory), options, warnings);
    }
    return warnings;
  }

  /** Takes what was left out off the counters and indexes. Without that the store still works. */
  private static void rebuild(Path store, StoreOptions options, List<String> warnings) {
    try {
      new InPlaceRepair(store).rebuildRestored(options);
    } catch (StoreException e) {
      warnings.add(
          "The restored store may still count what was left out. Run 'levee repair' on it. Cause: "
              + e.getMessage());
    }
  }

  private static void copy(
      Path source,
      BackupManifest manifest,
      Consumer<BiConsumer<byte[], byte[]>> entries,
      Path directory,
      EngineOptions options) {
    Optional<String> broker = brokerIn(directory, manifest);
    try {
      StoreCopier.write(
          source,
          directory,
          broker.isPresent() ? directory.resolve(BrokerLayout.STORE) : directory,
          options,
          entries);
    } catch (EngineException e) {
      throw e.code() == Code.DISK_FULL ? tooLarge(manifest, directory, options, e) : e;
    }
  }

  /** Present if {@code directory} becomes a broker's, with the store in a subdirectory. */
  private static Optional<String> brokerIn(Path directory, BackupManifest manifest) {
    return manifest.broker().filter(name -> !BrokerLayout.isBrokersStore(directory));
  }

  /** The store is complete without the name, which the next broker writes if it is missing. */
  private static void note(String broker, Path directory, List<String> warnings) {
    Path file = directory.resolve(BrokerLayout.NAME_FILE);
    try {
      Files.writeString(file, broker + "\n", CREATE_NEW, WRITE, SYNC);
    } catch (IOException e) {
      warnings.add("Cannot write the broker's name to " + file + ": " + e);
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
