package io.levee.leveldb.engine;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.GuardedEngine;
import io.levee.engine.RawEngine;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;

/**
 * The order in which a directory becomes an engine: everything that can refuse comes before LevelDB
 * is let in, for LevelDB repairs, deletes and creates where it should ask.
 */
final class Opening {

  /** What LevelDB itself does at an open; closes what it has opened when it fails. */
  interface NativeOpen {
    RawEngine open(Held held, boolean create) throws IOException;
  }

  /** What an engine holds besides LevelDB's handles, and gives back when it is closed. */
  record Held(
      Path directory,
      EngineOptions options,
      DiskSpace space,
      DirectoryLock lock,
      Epoch epoch,
      NativeNames names) {

    /** What the system or LevelDB says, with the names of files as everybody knows them. */
    String plain(Exception e) {
      return String.valueOf(e.getMessage())
          .replace(epoch.door().toString(), directory.toString())
          .replace(names.door().toString(), directory.toString());
    }
  }

  /** Beside logs and merged tables, an open takes a log, two small files and a margin. */
  private static final long OPEN_MARGIN_BYTES = 4 << 20;

  private final Path directory;
  private final boolean create;
  private final EngineOptions options;
  private final NativeOpen nativeOpen;

  /** Opens {@code directory}; whether a store may be made there, {@code create} says. */
  Opening(Path directory, boolean create, EngineOptions options, NativeOpen nativeOpen) {
    this.directory = directory;
    this.create = create;
    this.options = options;
    this.nativeOpen = nativeOpen;
  }

  OpenedEngine run() {
    try {
      return Uninterrupted.call(this::openDirectory);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private EngineException unusable(IOException e) {
    return new EngineException(Code.DIRECTORY, directory + " cannot be used as a store: " + e, e);
  }

  private OpenedEngine openDirectory() throws IOException {
    StoreDirectory store =
        create ? StoreDirectory.at(directory) : StoreDirectory.existing(directory);
    DirectoryLock lock = DirectoryLock.take(store.path());
    try {
      DiskSpace space = new DiskSpace(store.path(), options.floorBytes());
      boolean released = ballast(store, space).releaseIfNeeded();
      Epoch epoch = Epoch.raise(store.path()); // what is read from here on nobody else adds to
      try {
        return open(store, space, released, lock, epoch);
      } catch (ClosedByInterruptException e) {
        throw e; // and it is done again
      } catch (IOException e) {
        throw epoch.explain(unusable(e));
      }
    } catch (IOException | RuntimeException | Error e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Changes files by the names of this epoch only: who has lost the store meanwhile reaches none.
   */
  private OpenedEngine open(
      StoreDirectory store, DiskSpace space, boolean released, DirectoryLock lock, Epoch epoch)
      throws IOException {
    boolean fresh = store.isFresh();
    CloseMarker marker = CloseMarker.read(store.path());
    boolean mirrorMissing = false;
    if (!fresh && !marker.isBelieved()) {
      mirrorMissing = !MirroredLogs.restore(epoch.door()) && marker.distrust().isEmpty();
    }
    LogScan.Result found =
        fresh ? requireNothing(marker) : scan(marker, store.path(), epoch.door());
    space.requireToOpen(fresh ? Long.MAX_VALUE : found.openBytes() + OPEN_MARGIN_BYTES);
    ballast(store, space).refill();
    if (!fresh && !marker.isBelieved()) {
      for (LogScan.Longer each : found.longer()) {
        FormerFiles.cut(epoch.door().resolve(each.log().getFileName()), each.end());
      }
      FormerFiles.part(epoch.door());
    }
    NativeNames.leadAside(store.path()); // not before: its manifest would name what lies aside
    MirroredLogs.delete(epoch.door());
    CloseMarker.delete(epoch.door());
    epoch.requireCurrent();
    Held held = new Held(store.path(), options, space, lock, epoch, NativeNames.of(epoch));
    RawEngine raw = fresh ? create(store, held) : nativeOpen.open(held, false);
    return new OpenedEngine(
        new GuardedEngine(raw),
        new OpenReport(
            fresh,
            found.droppedTailBytes(),
            found.missingOperations(),
            released,
            marker.distrust(),
            mirrorMissing));
  }

  private Ballast ballast(StoreDirectory store, DiskSpace space) {
    return new Ballast(store.path(), options.ballastBytes(), space);
  }

  private static LogScan.Result requireNothing(CloseMarker marker) {
    marker.requireNone();
    return LogScan.NOTHING;
  }

  /** The lengths first: of a manifest that was cut off, a scan would blame the logs and tables. */
  private static LogScan.Result scan(CloseMarker marker, Path directory, Path door)
      throws IOException {
    marker.requireLengths();
    LogScan.Result found = scan(directory, door);
    marker.requireWhole(found);
    return found;
  }

  private static LogScan.Result scan(Path directory, Path door) throws IOException {
    try {
      return LogScan.scan(directory);
    } catch (EngineException e) {
      if (!UnwrittenEdits.leaveOut(door)) {
        throw e;
      }
      return LogScan.scan(directory);
    }
  }

  private RawEngine create(StoreDirectory store, Held held) throws IOException {
    store.beginCreation();
    RawEngine raw = nativeOpen.open(held, true);
    try {
      store.endCreation();
      return raw;
    } catch (IOException | RuntimeException e) {
      raw.close();
      throw e;
    }
  }
}
