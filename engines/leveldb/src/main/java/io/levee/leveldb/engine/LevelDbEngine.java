package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.GuardedEngine;
import io.levee.engine.IndexType;
import io.levee.engine.KeyRange;
import io.levee.engine.RawEngine;
import io.levee.engine.ScanVisitor;
import io.levee.engine.WritePipeline;
import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.leveldb.engine.Opening.Held;
import io.levee.leveldb.engine.backup.LocalSnapshot;
import io.levee.leveldb.engine.directory.DiskSpace;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.index.Index;
import io.levee.leveldb.engine.index.IndexFiles;
import io.levee.leveldb.engine.log.ArchiveScrub;
import io.levee.leveldb.engine.log.CommitLog;
import io.levee.leveldb.engine.log.LogHistory;
import io.levee.leveldb.engine.log.SegmentFiles;
import io.levee.leveldb.engine.migration.Format1Values;
import io.levee.leveldb.engine.session.CatchUp;
import io.levee.leveldb.engine.session.EditEndpoint;
import io.levee.leveldb.engine.session.SessionSource;
import io.levee.leveldb.engine.session.SnapshotServer;
import io.levee.store.Scrubber;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The default engine: a commit log in front of a LevelDB or RocksDB index. A write is one append to
 * the log. A background thread moves keys and small values into the index; larger values stay in
 * the log.
 *
 * <p>Keys that begin with eight zero bytes and {@code "levee"} are reserved for the engine.
 */
public final class LevelDbEngine implements RawEngine {

  private static final Logger log = LoggerFactory.getLogger(LevelDbEngine.class);

  private final Held held;
  private final StoreLocation location;
  private final DiskSpace space;
  private final CommitLog commitLog;
  private final SegmentFiles segments;
  private final Index index;
  private final DeadlineIndex watched;
  private final Checkpoint checkpoint;
  private final MergedReads reads;
  private final LogAppender appender;
  private final IndexWriter writer;
  private final Checkpointer checkpointer;
  private final Maintenance maintenance;
  private final EngineOptions options;
  private final LocalSnapshot snapshot;
  private final SnapshotServer backups;
  private final EditEndpoint edits;
  private final DiskUsage usage;
  private final Optional<RetainedSegments> retained;
  private final BackgroundScrubber scrubber;
  private final boolean created;
  private final StartState startState;

  LevelDbEngine(
      Held held,
      EngineOptions options,
      RecoveredState state,
      StartState startState,
      CommitLog commitLog,
      Index index,
      Duration stallTime,
      Scheduler scheduler) {
    this.held = held;
    this.options = options;
    this.startState = startState;
    this.location = held.location();
    this.space = held.space();
    this.commitLog = commitLog;
    this.index = index;
    this.checkpoint = state.checkpoint();
    checkpoint.markOpened(scheduler.nanoTime());
    Path directory = location.directory();
    ReadViews views = new ReadViews(state.overlay());
    views.retire(state.deadSegments());
    segments = new SegmentFiles(location.fencedPath(), checkpoint.storeId());
    watched = new DeadlineIndex(index, directory, stallTime);
    reads = new MergedReads(location, views, index, segments);
    appender = new LogAppender(location, commitLog, views, state);
    retained =
        options
            .logRetention()
            .map(rule ->
                new RetainedSegments(
                    rule, options, commitLog.pool(), reads, appender, scheduler::nanoTime));
    usage =
        new DiskUsage(
            location.files(),
            () -> commitLog.unusedBytes() + retained.map(RetainedSegments::bytes).orElse(0L),
            commitLog::appendedBytes,
            scheduler::nanoTime);
    long indexBufferBytes = options.indexSettings(directory).writeBufferBytes();
    writer =
        new IndexWriter(
            index, watched, checkpoint, views, space, indexBufferBytes, scheduler::nanoTime);
    checkpointer = new Checkpointer(location, options, appender, writer, checkpoint, views);
    maintenance =
        new Maintenance(
            appender,
            checkpointer,
            new SegmentCollector(
                location,
                index,
                writer,
                checkpoint,
                segments,
                options.segmentBytes(),
                state.fileLengths()),
            new SpaceReclaimer(
                location,
                options,
                checkpoint,
                views,
                segments,
                commitLog.pool(),
                space,
                usage,
                retained),
            scheduler);
    snapshot =
        new LocalSnapshot(
            visitor -> reads.scan(EngineOptions.ALL_KEYS, visitor),
            () -> approximateSizeBytes(EngineOptions.ALL_KEYS),
            space::usableBytes,
            options.floorBytes());
    edits = new EditEndpoint(directory);
    SessionSource sessions =
        new SessionSource(
            reads::snapshot,
            this::approximateSizeBytes,
            edits,
            backup -> options.backupFilter(new GuardedEngine(this), backup));
    backups = new SnapshotServer(directory, epoch().fencedDirectory(), snapshot, sessions);
    created = state.log().segments().isEmpty();
    scrubber =
        new BackgroundScrubber(
            new ScrubbedFiles.Sources(
                location, checkpoint, new GuardedEngine(this), index, appender, checkpointer),
            options.scrub(),
            scheduler);
  }

  /**
   * Opens the store in {@code directory}, and creates one if the directory is missing or empty. A
   * store of format 1 is migrated.
   *
   * @throws EngineException with {@link Code#LOCKED}, {@link Code#DIRECTORY}, {@link Code#CORRUPT},
   *     {@link Code#DISK_FULL} or {@link Code#NATIVE_LIBRARY}; no data was changed then
   */
  public static OpenedEngine open(Path directory, EngineOptions options) {
    return open(directory, options, view -> {});
  }

  /**
   * As {@link #open(Path, EngineOptions)}. If there is a store, {@code check} may read it before
   * any file is changed, and refuse it by throwing. The engine it is given is closed afterwards.
   */
  public static OpenedEngine open(Path directory, EngineOptions options, Consumer<Engine> check) {
    return new Opening(directory, options).readWrite(true, check);
  }

  /**
   * Opens the existing store in {@code directory}.
   *
   * @throws EngineException as {@link #open}; with {@link Code#DIRECTORY} when there is no store
   */
  public static OpenedEngine openExisting(Path directory, EngineOptions options) {
    return openExisting(directory, options, view -> {});
  }

  /** As {@link #open(Path, EngineOptions, Consumer)}, but never creates a store. */
  public static OpenedEngine openExisting(
      Path directory, EngineOptions options, Consumer<Engine> check) {
    return new Opening(directory, options).readWrite(false, check);
  }

  /**
   * Opens the store in {@code directory} without writing anything there. It may be of either
   * format, closed or killed, and on a read-only mount. Writers are locked out until the close.
   * Writes are refused with {@link Code#READ_ONLY}.
   *
   * @throws EngineException with {@link Code#LOCKED} when the store is open for writing, {@link
   *     Code#DIRECTORY} or {@link Code#CORRUPT}
   */
  public static OpenedEngine openReadOnly(Path directory, EngineOptions options) {
    return new Opening(directory, options).readOnly();
  }

  private Epoch epoch() {
    return location.epoch().orElseThrow();
  }

  void start() {
    maintenance.start();
    backups.start();
    scrubber.start(created);
  }

  /** Moves the values of format 1 value files into the log. Returns warnings about what stays. */
  List<String> moveFormat1Values() throws IOException {
    if (NumberedFiles.in(location.fencedPath(), NumberedFiles.VALUES).isEmpty()) {
      return List.of();
    }
    try {
      checkpointer.checkpoint();
      return Format1Values.moveAll(
          location.fencedPath(),
          index,
          new Format1Values.Target() {
            @Override
            public void write(Batch batch) {
              LevelDbEngine.this.write(batch, Durability.BUFFERED);
            }

            @Override
            public void checkpoint() {
              checkpointer.checkpoint();
            }
          });
    } catch (EngineException e) {
      // The values can be read where they are, so neither cause may keep the store from opening.
      if (e.code() != Code.DISK_FULL && !checkpointer.isStoppedByDamage()) {
        throw e;
      }
      return List.of(
          "Some format 1 value files stay in use until a later start, because " + e.detail());
    }
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return reads.get(key);
  }

  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    return reads.scan(range, visitor);
  }

  @Override
  public void write(Batch batch, Durability durability) {
    boolean sync = durability == Durability.SYNC;
    if (batch.isEmpty() && !sync) {
      return;
    }
    admit(batch);
    appender.append(batch, sync);
    checkpointIfFull();
  }

  private void admit(Batch batch) {
    space.requireRoomFor(2L * batch.sizeBytes()); // in the log, and perhaps in the index
    checkpointer.admitWrite();
  }

  private void checkpointIfFull() {
    if (checkpointer.isFull()) {
      maintenance.wake();
    }
  }

  @Override
  public Optional<WritePipeline> pipeline() {
    return CommitLog.canOverlapSyncs(
            System.getProperty("os.name", ""), System.getProperty("os.version", ""))
        ? Optional.of(new Pipeline())
        : Optional.empty();
  }

  private final class Pipeline implements WritePipeline {
    private final MergedReads unconfirmed = reads.withUnconfirmed();

    @Override
    public PendingWrite begin(Batch batch, Durability durability) {
      boolean sync = durability == Durability.SYNC;
      if (sync || !batch.isEmpty()) {
        admit(batch);
      }
      PendingWrite pending = appender.begin(batch, sync);
      checkpointIfFull();
      return pending;
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return unconfirmed.get(key);
    }

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      return unconfirmed.scan(range, visitor);
    }
  }

  @Override
  public void compact(KeyRange range) {
    location.requireOwned(); // LevelDB would try forever to write a table
    maintenance.reclaimNow();
    writer.requireRoom(0);
    if (range.contains(Checkpoint.PREFIX)) {
      // LevelDB rewrites its lowest level only where a newer table overlaps it.
      checkpointer.exclusively(() -> writer.commit(new Batch()));
    }
    checkpointer.failOnError(() -> watched.compact(range));
    usage.forget();
  }

  @Override
  public void reclaimSpace() {
    maintenance.hurry();
  }

  @Override
  public void checkpointTo(Path directory) {
    checkpointer.checkpoint();
    IndexType type = StoreDirectory.recordedIndex(epoch().fencedDirectory());
    // As a restored store, the copy has no part in the original's archive.
    byte[] archiveKey = options.logRetention().map(LogRetention::key).orElse(null);
    StoreCopier.write(
        epoch().fencedDirectory(),
        directory,
        options.withIndex(type),
        copy ->
            snapshot.forEachEntry((key, value) -> {
              if (!Arrays.equals(key, archiveKey)) {
                copy.accept(key, value);
              }
            }));
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    return RangeSizes.approximate(range, index, checkpoint);
  }

  @Override
  public long diskBytes() {
    return usage.bytes();
  }

  @Override
  public long usableDiskBytes() {
    return space.usableBytes();
  }

  @Override
  public <T> Optional<T> service(Class<T> type) {
    if (type == StartState.class) {
      return Optional.of(type.cast(startState));
    }
    if (type == EditEndpoint.class) {
      return Optional.of(type.cast(edits));
    }
    if (type == CatchUp.class) {
      return Optional.of(type.cast(backups.catchUp()));
    }
    if (type == LogHistory.class) {
      return retained.map(this::history).map(type::cast);
    }
    if (type == Maintenance.class) {
      return Optional.of(type.cast(maintenance));
    }
    if (type == ArchiveScrub.Host.class) {
      return Optional.of(type.cast(scrubber.archive));
    }
    return type == Scrubber.class ? Optional.of(type.cast(scrubber)) : Optional.empty();
  }

  private LogHistory history(RetainedSegments kept) {
    return new LogHistory(
        location.directory(),
        location.fencedPath(),
        checkpoint.storeId(),
        appender::position,
        kept::bytes,
        kept::newestDropped);
  }

  @Override
  public void close() {
    scrubber.stop();
    backups.stop();
    maintenance.stop();
    try (var lock = held.lock()) {
      boolean clean;
      try (segments;
          commitLog;
          watched) {
        clean = isOwned() && !appender.hasFailed() && finish();
      }
      if (clean && lock.isOn(location.directory())) {
        IndexFiles.markClosed(location.fencedPath());
        epoch().release();
      }
    } catch (IOException e) {
      throw location.failure(Code.DIRECTORY, "the store's files cannot be closed: ", e);
    }
  }

  /** False if the store was taken over, or its directory was deleted or replaced. */
  private boolean isOwned() throws IOException {
    return epoch().isCurrent() && held.lock().isOn(location.directory());
  }

  /** Returns whether the index is at rest. Only a log that cannot be synced fails the close. */
  private boolean finish() {
    try {
      if (!checkpointer.hasFailed()) {
        maintenance.reclaimNow();
      }
    } catch (EngineException e) {
      log.warn(
          "The final checkpoint of the store in {} failed; the next open replays the log: {}",
          location.directory(),
          e.detail());
    }
    appender.finish();
    return !checkpointer.hasFailed();
  }
}
