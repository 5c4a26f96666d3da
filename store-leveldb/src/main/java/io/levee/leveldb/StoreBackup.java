package io.levee.leveldb;

import static java.util.Objects.requireNonNull;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.archive.files.Layout;
import io.levee.leveldb.commit.EngineErrors;
import io.levee.leveldb.damage.LeftOut;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.OpenedEngine;
import io.levee.leveldb.engine.ReplicaKey;
import io.levee.leveldb.engine.backup.BackupReader;
import io.levee.leveldb.engine.backup.LocalSnapshot;
import io.levee.leveldb.engine.backup.Rescue;
import io.levee.leveldb.engine.backup.Snapshot;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.session.CatchUp;
import io.levee.leveldb.engine.session.EditEndpoint;
import io.levee.leveldb.engine.session.RemoteSnapshot;
import io.levee.leveldb.key.Keys;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Creates, verifies and restores backups. A backup is a directory that holds a store as of one
 * commit, with checksums. It is not a store itself: {@link #restore} makes one from it.
 *
 * <p>Every method throws {@link StoreException}: {@code CORRUPT} if what it reads is damaged or
 * incomplete, {@code DIRECTORY_UNUSABLE} for a wrong or unwritable directory, {@code
 * DIRECTORY_LOCKED} while another call uses the backup, {@code DISK_FULL}, and {@code INTERRUPTED}.
 * After a failure the store and the previous backup are as they were.
 */
public final class StoreBackup {

  private static final KeyRange ALL_KEYS = KeyRange.closedOpen(new byte[0], Keys.BEYOND_ALL.end());

  interface Work<T> {
    T run(ProgressListener progress) throws IOException;
  }

  private StoreBackup() {}

  /**
   * Backs up the store in {@code directory}, which may be stopped or open in any process. The
   * backup has every commit that was confirmed before the call, and no part of a commit without the
   * rest. An application that has the store open calls {@link LevelDbMessageStore#backupTo}.
   *
   * <p>An unreadable message that {@code levee skip} has set aside is left out, and named in the
   * warnings. Any other damage fails the backup.
   *
   * <p>A stopped store is only read, and cannot be opened for writing meanwhile. A running one is
   * reached through temporary files in its directory, so the caller needs write access there.
   *
   * @param directory a store, or the directory of a broker's adapter
   * @param destination missing, empty, or an earlier backup of this store. That backup is replaced,
   *     and only what has changed is written.
   * @throws StoreException also {@code STORE_CLOSED} if a running store stops meanwhile, and {@code
   *     CLUSTER_UNAVAILABLE} for a cluster's node that is stopped or cannot catch up with a leader
   */
  public static BackupInfo create(Path directory, Path destination, ProgressListener progress) {
    return create(directory, destination, false, progress);
  }

  /**
   * Like {@link #create(Path, Path, ProgressListener)}, but also takes what a cluster's node has if
   * it is stopped or cannot catch up. Such a backup may lack confirmed commits. A warning gives its
   * age, also when it is verified or restored.
   */
  public static BackupInfo rescue(Path directory, Path destination, ProgressListener progress) {
    return create(directory, destination, true, progress);
  }

  private static BackupInfo create(
      Path directory, Path destination, boolean mayRescue, ProgressListener progress) {
    requireNonNull(directory, "directory");
    return translating(
        "Cannot back up to " + requireNonNull(destination, "destination"),
        progress,
        listener -> createFrom(directory, destination, mayRescue, listener));
  }

  /** Reads the whole backup and checks every checksum. Writes nothing. */
  public static BackupInfo verify(Path backup, ProgressListener progress) {
    return translating(
        "Cannot verify " + requireNonNull(backup, "backup"),
        progress,
        listener -> {
          refuseArchive(backup);
          try (BackupReader reader = BackupReader.open(backup)) {
            List<String> leftOut = new ArrayList<>();
            reader.forEachPiece(
                "Verifying", listener, piece -> leftOut.addAll(BackupRun.leftOutOf(piece)));
            return BackupRun.info(reader.manifest(), 0, leftOut);
          }
        });
  }

  /** Restores with {@link StoreOptions#DEFAULT} and without progress. */
  public static BackupInfo restore(Path backup, Path directory) {
    return restore(backup, directory, StoreOptions.DEFAULT, ProgressListener.NONE);
  }

  /**
   * Verifies the backup and writes it as a closed store. The backup of a broker's store becomes a
   * broker's directory, with the store in the subdirectory {@code store}. If the original had an
   * archive, the new store needs one too, or one opening {@linkplain StoreOptions#withoutArchive
   * without}.
   *
   * @param directory missing or empty
   * @param options how the new store's files are written; it can be opened with others. Unless they
   *     name an index, it gets that of the original store if that runs here.
   */
  public static BackupInfo restore(
      Path backup, Path directory, StoreOptions options, ProgressListener progress) {
    requireNonNull(directory, "directory");
    requireNonNull(options, "options");
    return translating(
        "Cannot restore " + requireNonNull(backup, "backup"),
        progress,
        listener -> {
          refuseArchive(backup);
          return RestoreRun.run(backup, directory, options, listener);
        });
  }

  private static void refuseArchive(Path backup) throws IOException {
    if (Files.isReadable(backup) && Layout.isArchive(backup)) {
      throw new StoreException(
          Code.DIRECTORY_UNUSABLE, backup + " is an archive, not a backup. Use StoreArchive.");
    }
  }

  static BackupInfo create(
      StoreComponents store, Optional<Path> home, Path destination, ProgressListener progress) {
    long floorBytes = store.options.engineOptions().floorBytes();
    Snapshot snapshot = snapshotOf(store.unmeasured, floorBytes, store.gateway::requireOpen);
    BackupRun.Source source = new BackupRun.Source(snapshot, home, List.of());
    return translating(
        "Cannot back up to " + requireNonNull(destination, "destination"),
        progress,
        listener -> {
          Instant now = now(store.options);
          catchUp(store.unmeasured, false);
          Optional<Path> original =
              store.unmeasured.service(EditEndpoint.class).map(EditEndpoint::directory);
          return BackupRun.run(source, original, destination, now, listener);
        });
  }

  private static BackupInfo createFrom(
      Path directory, Path destination, boolean mayRescue, ProgressListener progress)
      throws IOException {
    Instant now = now(StoreOptions.DEFAULT);
    Path store = BrokerLayout.storeIn(directory);
    Optional<Rescue> rescue = CatchUp.rescueUnlessCurrent(store, mayRescue);
    OpenedEngine opened;
    try {
      opened = LevelDbEngine.openReadOnly(store, StoreOptions.DEFAULT.engineOptions());
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.LOCKED) {
        throw BackupRun.ofSource(e);
      }
      BackupRun.Source running =
          new BackupRun.Source(
              new RemoteSnapshot(store), Optional.of(directory), List.of(), rescue);
      return BackupRun.run(running, destination, now, progress);
    }
    try (Engine engine = opened.engine()) {
      List<String> warnings = new ArrayList<>(opened.report().warnings(store));
      BackupRun.Source stopped =
          new BackupRun.Source(
              snapshotOf(engine, 0, () -> {}),
              Optional.of(directory),
              warnings,
              rescue.or(() -> catchUp(engine, mayRescue)));
      return BackupRun.run(stopped, destination, now, progress);
    }
  }

  private static Optional<Rescue> catchUp(Engine engine, boolean mayRescue) {
    return engine
        .get(ReplicaKey.bytes())
        .flatMap(replica -> CatchUp.rescueUnlessCurrent(engine, mayRescue));
  }

  /** A close waits for the scan, so {@code requireOpen} ends it. */
  private static Snapshot snapshotOf(Engine engine, long floorBytes, Runnable requireOpen) {
    return new LocalSnapshot(
        visitor ->
            engine.scan(
                ALL_KEYS,
                new LeftOut(
                    engine,
                    (key, value) -> {
                      requireOpen.run();
                      return visitor.visit(key, value);
                    })),
        () -> engine.approximateSizeBytes(ALL_KEYS),
        engine::usableDiskBytes,
        floorBytes);
  }

  private static Instant now(StoreOptions options) {
    return Instant.ofEpochMilli(options.clock().millis());
  }

  static <T> T translating(String failure, ProgressListener progress, Work<T> work) {
    requireNonNull(progress, "progress");
    try {
      return work.run((phase, done, total) -> {
        requireUninterrupted(failure, null);
        progress.progress(phase, done, total);
      });
    } catch (EngineException e) {
      requireUninterrupted(failure, e);
      throw EngineErrors.of(e);
    } catch (IOException | UncheckedIOException e) {
      requireUninterrupted(failure, e);
      Throwable cause = e instanceof UncheckedIOException ? e.getCause() : e;
      throw new StoreException(
          Code.DIRECTORY_UNUSABLE,
          failure + ": " + cause + ". Check the path, its permissions and its disk.",
          cause);
    }
  }

  private static void requireUninterrupted(String failure, Exception cause) {
    if (Thread.currentThread().isInterrupted()) {
      throw new StoreException(Code.INTERRUPTED, failure + ": the call was interrupted.", cause);
    }
  }
}
