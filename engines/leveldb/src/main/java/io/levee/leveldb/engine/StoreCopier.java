package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.StagedTarget;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.directory.TargetChecks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Writes a stream of entries as a new store, for a restore or a copy of a running store. */
public final class StoreCopier {

  private static final int BATCH_BYTES = 1 << 20;

  private StoreCopier() {}

  /**
   * Creates a store in {@code directory}, which must be missing or empty, and outside other stores.
   * After a failure the directory is as it was, and after a crash it does not open.
   *
   * @param source what is copied; the new store is no more open to other users
   * @param entries reports all keys and values to the visitor that it is given. A null value
   *     deletes its key
   */
  public static void write(
      Path source,
      Path directory,
      EngineOptions options,
      Consumer<BiConsumer<byte[], byte[]>> entries) {
    copy(Optional.of(source), directory, options, entries);
  }

  /** As {@link #write}, into {@code store}, which is {@code top} or a directory in it. */
  public static void write(
      Path source,
      Path top,
      Path store,
      EngineOptions options,
      Consumer<BiConsumer<byte[], byte[]>> entries) {
    try (StagedTarget target = StagedTarget.at(top).copyOf(source)) {
      target.createDirectories();
      write(source, store, options, entries);
    } catch (IOException e) {
      throw cannotWrite(top, e);
    }
  }

  /** As {@link #write}, under a name that a cluster node reserves for itself. */
  public static void writeReserved(
      Path directory, EngineOptions options, Consumer<BiConsumer<byte[], byte[]>> entries) {
    copy(Optional.empty(), directory, options, entries);
  }

  /** Returns the real path of {@code directory}, which must be missing or empty. */
  public static Path requireEmpty(Path directory) throws IOException {
    Path real = TargetChecks.resolve(directory);
    TargetChecks.requireEmpty(real, Set.of());
    return real;
  }

  private static void copy(
      Optional<Path> source,
      Path directory,
      EngineOptions options,
      Consumer<BiConsumer<byte[], byte[]>> entries) {
    try (StagedTarget target =
        source.isPresent()
            ? StagedTarget.at(directory).copyOf(source.get())
            : StagedTarget.unchecked(directory)) {
      Path staged = target.stageStore(StoreDirectory.INCOMPLETE_COPY);
      load(staged, withLibraryIn(target.path(), options), entries);
      target.commit();
    } catch (IOException e) {
      throw cannotWrite(directory, e);
    }
  }

  private static EngineException cannotWrite(Path directory, IOException e) {
    return new EngineException(
        Code.DIRECTORY, "Cannot write a store into " + directory + ": " + e, e);
  }

  /** Unpacks the native library in {@code directory}, because a loaded one must not move. */
  public static EngineOptions withLibraryIn(Path directory, EngineOptions options) {
    return options.withNativeDirectory(options.indexSettings(directory).nativeDirectory());
  }

  private static void load(
      Path staging, EngineOptions options, Consumer<BiConsumer<byte[], byte[]>> entries) {
    try (Engine engine =
        LevelDbEngine.open(staging, options.withLogRetention(Optional.empty())).engine()) {
      Batch batch = new Batch();
      entries.accept((key, value) -> {
        if (Checkpoint.isReserved(key)) {
          throw new EngineException(
              Code.CORRUPT,
              "The source is damaged: it has a key that is reserved for the engine. Nothing was"
                  + " copied. Use another backup, or an earlier commit of an archive.");
        }
        if (value == null) {
          batch.delete(key);
        } else {
          batch.put(key, value);
        }
        if (batch.sizeBytes() >= BATCH_BYTES) {
          engine.write(batch, Durability.BUFFERED);
          batch.clear();
        }
      });
      engine.write(batch, Durability.SYNC);
    }
  }
}
