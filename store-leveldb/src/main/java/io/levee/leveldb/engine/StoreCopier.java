package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.DiskSpace;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.index.Index;
import io.levee.leveldb.engine.index.IndexFiles;
import io.levee.leveldb.engine.index.IndexReader;
import io.levee.leveldb.engine.index.LevelDbIndex;
import io.levee.leveldb.engine.log.CommitLog;
import io.levee.leveldb.engine.log.SegmentFiles;
import io.levee.leveldb.engine.log.SegmentPool;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Writes a consistent copy of a running store. A snapshot of the index names the segments that
 * belong to it, and an open read view keeps them from being freed meanwhile.
 *
 * <p>The index is copied entry by entry. Sealed segments are hard-linked where possible.
 */
final class StoreCopier {

  private static final int BATCH_BYTES = 2 << 20;

  private final StoreLocation location;
  private final EngineOptions options;
  private final ReadViews views;
  private final IndexReader index;
  private final SegmentFiles segments;
  private final SegmentPool pool;

  StoreCopier(
      StoreLocation location,
      EngineOptions options,
      ReadViews views,
      IndexReader index,
      SegmentFiles segments,
      SegmentPool pool) {
    this.location = location;
    this.options = options;
    this.views = views;
    this.index = index;
    this.segments = segments;
    this.pool = pool;
  }

  /** Copies the store as of its latest checkpoint. An unfinished copy refuses to open. */
  @SuppressWarnings("try") // the lock and the view are only held
  void copyTo(Path directory) {
    try {
      requireUnused(directory);
      StoreDirectory copy = StoreDirectory.at(directory);
      try (DirectoryLock lock = DirectoryLock.take(copy.path());
          ReadViews.View pin = views.enter();
          IndexReader.Cursor snapshot = index.cursor(EngineOptions.ALL_KEYS)) {
        write(copy, snapshot);
      }
    } catch (IOException e) {
      throw location.failure(
          Code.DIRECTORY, "the checkpoint in " + directory + " cannot be written; delete it: ", e);
    }
  }

  private void requireUnused(Path directory) throws IOException {
    Path existing = directory.toAbsolutePath().normalize();
    while (!Files.exists(existing)) {
      existing = existing.getParent();
    }
    if (existing.toRealPath().startsWith(location.directory())) {
      throw new EngineException(
          Code.DIRECTORY, directory + " is inside the store; choose a directory outside it");
    }
    if (Files.isDirectory(directory)) {
      try (Stream<Path> files = Files.list(directory)) {
        if (files.anyMatch(file -> !file.endsWith("lost+found"))) {
          throw new EngineException(
              Code.DIRECTORY,
              directory + " is not empty; choose a new directory for the checkpoint");
        }
      }
    }
  }

  private void write(StoreDirectory copy, IndexReader.Cursor snapshot) throws IOException {
    Checkpoint checkpoint = Checkpoint.read(snapshot, location.directory()).orElseThrow();
    DiskSpace space = new DiskSpace(copy.path(), options.floorBytes());
    space.requireRoomFor(BATCH_BYTES);
    Epoch epoch = Epoch.raise(copy.path());
    copy.beginCreation();
    CommitLog.markEnd(copy.path(), checkpoint.storeId(), checkpoint.position());
    StoreDirectory.markFormat(copy.path());
    for (Path values : NumberedFiles.in(location.door(), NumberedFiles.VALUES).values()) {
      space.requireRoomFor(Files.size(values));
      DurableFiles.force(Files.copy(values, copy.path().resolve(values.getFileName())));
    }
    Index target =
        LevelDbIndex.open(copy.path(), epoch, options.indexSettings(location.directory()), true);
    try (WatchedIndex watched = new WatchedIndex(target, copy.path(), WatchedIndex.STALL_TIME)) {
      copyEntries(snapshot, watched, space);
    }
    copySegments(checkpoint, copy.path(), space); // last, so that a partial copy misses one
    IndexFiles.markClosed(copy.path());
    copy.endCreation();
  }

  private void copySegments(Checkpoint checkpoint, Path copy, DiskSpace space) throws IOException {
    for (Map.Entry<Long, Checkpoint.Usage> entry : checkpoint.segments().entrySet()) {
      long segment = entry.getKey();
      Path target = SegmentFiles.path(copy, segment);
      if (segment == checkpoint.position().segment() || !link(segment, target)) {
        space.requireRoomFor(entry.getValue().length());
        segments.copy(segment, entry.getValue().length(), target);
      }
    }
  }

  private boolean link(long segment, Path target) throws IOException {
    pool.forbidReuse(segment); // overwriting it would change the copy
    try {
      Files.createLink(target, SegmentFiles.path(location.door(), segment));
      return true;
    } catch (FileSystemException | UnsupportedOperationException e) {
      return false; // another file system; copying reports any other cause
    }
  }

  private void copyEntries(IndexReader.Cursor snapshot, WatchedIndex target, DiskSpace space) {
    Batch batch = new Batch();
    for (snapshot.seek(new byte[0]); snapshot.key() != null; ) {
      batch.put(snapshot.key(), snapshot.value());
      snapshot.next();
      if (batch.sizeBytes() >= BATCH_BYTES || snapshot.key() == null) {
        space.requireRoomFor(2L * batch.sizeBytes() + options.writeBufferBytes());
        target.write(batch);
        batch.clear();
      }
    }
  }
}
