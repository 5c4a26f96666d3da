package io.levee.leveldb.engine;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.backup.CopyTarget;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.store.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Writes a stream of entries as a new store, for a restore or a copy of a running store.
 *
 * <p>The store is built in a subdirectory and then moved up. No release opens a directory with that
 * subdirectory in it, so a copy that was killed never passes for a store.
 */
@Internal
public final class StoreCopier {

  private static final String STAGING = StoreDirectory.INCOMPLETE_COPY;
  private static final int BATCH_BYTES = 1 << 20;

  private StoreCopier() {}

  /**
   * Creates a store in {@code directory}, which must be missing or empty. After a failure the
   * directory is as it was.
   *
   * @param entries reports all keys and values to the visitor that it is given
   */
  public static void write(
      Path directory, EngineOptions options, Consumer<BiConsumer<byte[], byte[]>> entries) {
    try {
      CopyTarget.requireEmpty(directory, Set.of());
      CopyTarget.requireOutsideStores(directory);
      Path existing = CopyTarget.firstExisting(directory);
      Path staging = Files.createDirectory(Files.createDirectories(directory).resolve(STAGING));
      try {
        DurableFiles.force(directory);
        load(staging, withLibraryIn(directory, options), entries);
        moveUp(staging, directory);
      } catch (IOException | RuntimeException | Error e) {
        remove(directory, existing, e);
        throw e;
      }
    } catch (IOException e) {
      throw new EngineException(
          Code.DIRECTORY, "Cannot write a store into " + directory + ": " + e, e);
    }
  }

  /** A library that is loaded must not move. */
  private static EngineOptions withLibraryIn(Path directory, EngineOptions options) {
    return options.withNativeDirectory(options.indexSettings(directory).nativeDirectory());
  }

  private static void load(
      Path staging, EngineOptions options, Consumer<BiConsumer<byte[], byte[]>> entries) {
    try (Engine engine = LevelDbEngine.open(staging, options).engine()) {
      Batch batch = new Batch();
      entries.accept(
          (key, value) -> {
            batch.put(key, value);
            if (batch.sizeBytes() >= BATCH_BYTES) {
              engine.write(batch, Durability.BUFFERED);
              batch.clear();
            }
          });
      engine.write(batch, Durability.SYNC);
    }
  }

  private static void moveUp(Path staging, Path directory) throws IOException {
    for (Path file : list(staging)) {
      Files.move(file, directory.resolve(file.getFileName()), ATOMIC_MOVE);
    }
    DurableFiles.force(directory);
    Files.delete(staging);
    DurableFiles.force(directory);
  }

  /** Empties {@code directory}, and removes it with its parents up to {@code existing}. */
  private static void remove(Path directory, Path existing, Throwable failure) {
    try {
      for (Path file : list(directory)) {
        if (!file.endsWith("lost+found") && !file.endsWith(STAGING)) {
          deleteTree(file);
        }
      }
      deleteTree(directory.resolve(STAGING));
      for (Path made = directory.toAbsolutePath();
          !made.equals(existing);
          made = made.getParent()) {
        Files.delete(made);
      }
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  private static void deleteTree(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }
}
