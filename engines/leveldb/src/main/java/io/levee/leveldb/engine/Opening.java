package io.levee.leveldb.engine;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.GuardedEngine;
import io.levee.engine.IndexType;
import io.levee.engine.spi.DatabaseSettings;
import io.levee.leveldb.engine.StartState.LastStop;
import io.levee.leveldb.engine.directory.Ballast;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.DiskSpace;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.Mount;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.directory.UninterruptibleIo;
import io.levee.leveldb.engine.index.Index;
import io.levee.leveldb.engine.index.IndexFiles;
import io.levee.leveldb.engine.index.IndexReader;
import io.levee.leveldb.engine.index.NativeIndex;
import io.levee.leveldb.engine.index.StagedIndex;
import io.levee.leveldb.engine.index.jni.IndexLibraries;
import io.levee.leveldb.engine.log.CommitLog;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps that open an engine on a directory. All checks that can refuse the store are read-only
 * and run before the index library opens it, because the library repairs, deletes and creates files
 * on its own.
 *
 * @param indexDecorator wraps the index; tests inject faults with it
 * @param stallTime how long the index may make no progress
 * @param scheduler runs and times the background work
 */
record Opening(
    Path directory,
    EngineOptions options,
    UnaryOperator<Index> indexDecorator,
    Duration stallTime,
    Scheduler scheduler) {

  /** The resources that an engine holds besides its log and index, and releases when it closes. */
  record Held(StoreLocation location, DiskSpace space, DirectoryLock lock) {}

  private static final Logger log = LoggerFactory.getLogger(LevelDbEngine.class);

  /**
   * The disk space that an open needs besides logs and compacted tables: a few small files and a
   * margin.
   */
  static final long OPEN_MARGIN_BYTES = 4 << 20;

  Opening(Path directory, EngineOptions options) {
    this(directory, options, UnaryOperator.identity(), DeadlineIndex.STALL_TIME, Scheduler.SYSTEM);
  }

  /** {@code check} reads an existing store before any file changes, and refuses it by throwing. */
  OpenedEngine readWrite(boolean create, Consumer<Engine> check) {
    return uninterrupted(() -> lockAndOpen(create, check));
  }

  OpenedEngine readOnly() {
    return uninterrupted(this::openReadOnly);
  }

  private OpenedEngine uninterrupted(UninterruptibleIo.Operation<OpenedEngine> opening) {
    try {
      return UninterruptibleIo.call(opening);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private EngineException unusable(IOException e) {
    Optional<String> denial =
        e instanceof AccessDeniedException denied && denied.getFile() != null
            ? PrivateFiles.denial(Path.of(denied.getFile()))
            : Optional.empty();
    return new EngineException(
        Code.DIRECTORY, denial.orElse(directory + " cannot be used as a store: " + e), e);
  }

  private OpenedEngine openReadOnly() throws IOException {
    StoreDirectory found = StoreDirectory.existing(directory);
    DirectoryLock lock = DirectoryLock.takeForReading(found.path());
    try {
      StoreDirectory store = found.forReading();
      store.requireCurrentFile();
      StoreValidation validation = StoreValidation.of(store);
      DiskSpace space = new DiskSpace(store.path(), 0);
      IndexReader index = validation.files().openReader();
      try {
        RecoveredState state =
            RecoveredState.read(
                store.files(), index, validation.files().wasClosed(), options.toleratesDamage());
        Engine engine =
            ReadOnlyEngine.over(store.files(), index, state, space, () -> release(index, lock));
        return new OpenedEngine(engine, validation.report(state, false, false, List.of()));
      } catch (IOException | RuntimeException | Error e) {
        index.close();
        throw e;
      }
    } catch (IOException | RuntimeException | Error e) {
      lock.close();
      throw e;
    }
  }

  private static void release(IndexReader index, DirectoryLock lock) throws IOException {
    try (lock) {
      index.close();
    }
  }

  private OpenedEngine lockAndOpen(boolean create, Consumer<Engine> check) throws IOException {
    Mount mount = Mount.of(directory);
    mount.requireSafe(directory);
    StoreDirectory store =
        create ? StoreDirectory.at(directory) : StoreDirectory.existing(directory);
    DirectoryLock lock = DirectoryLock.take(store.path());
    try {
      DiskSpace space = new DiskSpace(store.path(), options.floorBytes());
      boolean released = ballast(store, space).releaseIfNeeded();
      mount.warnings(store.path()).forEach(log::warn);
      // From here on, no former owner confirms a write.
      Epoch epoch = Epoch.raise(store.path(), mount.isNetwork());
      Held held = new Held(new StoreLocation(store.path(), Optional.of(epoch)), space, lock);
      return open(store.ownedBy(epoch), epoch, held, released, check);
    } catch (IOException | RuntimeException | Error e) {
      lock.close();
      throw e;
    }
  }

  private OpenedEngine open(
      StoreDirectory store, Epoch epoch, Held held, boolean released, Consumer<Engine> check)
      throws IOException {
    try {
      return store.isFresh()
          ? create(store, epoch, held, released)
          : recover(store, epoch, held, released, check);
    } catch (ClosedByInterruptException e) {
      throw e; // and the opening is repeated
    } catch (IOException e) {
      throw refusal(epoch, unusable(e));
    } catch (EngineException e) {
      throw refusal(epoch, e);
    } catch (RuntimeException e) { // from the check
      epoch.requireCurrent();
      epoch.release();
      throw e;
    }
  }

  /** Files that a later owner has moved away look like damage, which would invite a repair. */
  private static EngineException refusal(Epoch epoch, EngineException cause) {
    EngineException refusal = cause.code() == Code.TAKEN_OVER ? cause : epoch.explain(cause);
    if (!epoch.release()) {
      return refusal;
    }
    String detail = refusal.detail();
    String moved = detail.replace(epoch.files().toString(), epoch.mark().getParent().toString());
    return moved.equals(detail) ? refusal : new EngineException(refusal.code(), moved, refusal);
  }

  private OpenedEngine create(StoreDirectory store, Epoch epoch, Held held, boolean released)
      throws IOException {
    epoch.confirm(); // or the directory may be empty because a new owner has the files
    IndexFiles.requireNoStore(store.files());
    RecoveredState state = RecoveredState.empty(store.files());
    held.space().requireToOpen(Long.MAX_VALUE);
    DatabaseSettings settings = options.indexSettings(store.path());
    IndexType type =
        IndexLibraries.choose(options.index(), store.path(), settings.nativeDirectory());
    ballast(store, held.space()).refill();
    store.beginCreation();
    StoreDirectory.markFormat(epoch, type);
    Index index = NativeIndex.open(type, store.files(), epoch, settings, true);
    try {
      store.endCreation();
    } catch (IOException | RuntimeException e) {
      index.close();
      throw e;
    }
    return new OpenedEngine(
        new GuardedEngine(start(held, index, state, new StartState(type, LastStop.NONE))),
        new OpenReport(true, 0, 0, released, Optional.empty(), false, false, List.of()));
  }

  private OpenedEngine recover(
      StoreDirectory store, Epoch epoch, Held held, boolean released, Consumer<Engine> check)
      throws IOException {
    StoreValidation validation = StoreValidation.of(store);
    RecoveredState state;
    try (IndexReader reader = validation.files().openReader()) {
      state =
          RecoveredState.read(
              store.files(), reader, validation.files().wasClosed(), options.toleratesDamage());
      try (Engine view =
          ReadOnlyEngine.over(store.files(), reader, state, held.space(), () -> {})) {
        check.accept(view);
      }
    }
    StagedIndex.discard(epoch.fencedPath());
    held.space().requireToOpen(validation.files().openBytes() + OPEN_MARGIN_BYTES);
    DatabaseSettings settings = options.indexSettings(store.path());
    IndexType type = validation.files().type();
    IndexLibraries.loadFor(store.path(), type, settings.nativeDirectory());
    options.index().filter(asked -> asked != type).ifPresent(asked -> warnOfIndex(type, asked));

    // Files are changed only through this epoch's paths, so an open that a newer owner has fenced
    // off changes none.
    List<String> damage =
        new ArrayList<>(
            validation.keepOriginals(
                store.files(), epoch.fencedPath(), state, options.toleratesDamage()));
    LastStop lastStop = validation.files().wasClosed() ? LastStop.CLEAN : LastStop.UNCLEAN;
    ballast(store, held.space()).refill();
    validation.prepare(epoch);
    StoreDirectory.markFormat(epoch, type);
    Index index = NativeIndex.open(type, store.files(), epoch, settings, false);
    LevelDbEngine engine = start(held, index, state, new StartState(type, lastStop));
    try {
      damage.addAll(engine.moveFormat1Values());
      return new OpenedEngine(
          new GuardedEngine(engine), validation.report(state, released, true, damage));
    } catch (IOException | RuntimeException | Error e) {
      closeAfter(e, engine::close);
      throw e;
    }
  }

  private void warnOfIndex(IndexType found, IndexType asked) {
    log.warn(
        "The store in {} keeps its {} index: the index setting applies to new stores only. To change it, stop the store and run: levee convert {} --to {}",
        directory,
        found,
        directory,
        asked.id());
  }

  private static void warnOfLevelDb(StoreLocation location, IndexType type) {
    if (type == IndexType.LEVELDB && location.isOnNetwork()) {
      log.warn(
          "The store in {} has a LevelDB index on a network mount, where an I/O error can crash the JVM; confirmed commits survive that. To avoid it, stop the store and run: levee convert {} --to rocksdb",
          location.directory(),
          location.directory());
    }
  }

  private LevelDbEngine start(Held held, Index opened, RecoveredState state, StartState found)
      throws IOException {
    Index index = indexDecorator.apply(opened);
    CommitLog commitLog;
    try {
      commitLog = CommitLog.open(held.location().fencedPath(), state.log(), options.logSettings());
    } catch (IOException | RuntimeException | Error e) {
      index.close();
      throw e;
    }
    LevelDbEngine engine =
        new LevelDbEngine(held, options, state, found, commitLog, index, stallTime, scheduler);
    try {
      engine.start();
      warnOfLevelDb(held.location(), found.index());
      return engine;
    } catch (RuntimeException | Error e) { // no memory for a thread, perhaps
      closeAfter(e, engine::close);
      throw e;
    }
  }

  private static void closeAfter(Throwable failure, Runnable close) {
    try {
      close.run();
    } catch (EngineException e) {
      failure.addSuppressed(e);
    }
  }

  private Ballast ballast(StoreDirectory store, DiskSpace space) {
    return new Ballast(store.path(), options.ballastBytes(), space);
  }
}
