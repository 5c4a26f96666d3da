package io.levee.cli.transfer.load;

import io.levee.activemq.admin.OfflineStore;
import io.levee.activemq.schema.MigrationNotes;
import io.levee.cli.admin.StorePlace;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.ImportMarker;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The store that an import writes to. From {@link #begin} until {@link #complete} or {@link
 * #abandon} it is marked, so that nothing else can open it, even after a crash.
 */
final class ImportTarget implements AutoCloseable {

  /** Imports stop here, which leaves the room that undoing them needs. */
  static final long RESERVE_BYTES = 192L << 20;

  private static final int LARGEST_VALUE = 64 << 20;

  private final StorePlace place;
  private final boolean created;
  private final ImportMarker marker;
  private final ImportClock clock = new ImportClock();
  private final LevelDbMessageStore store;
  private final OfflineStore offline;
  private final UndoLog undo;

  /** Opens the store, or creates it in its empty directory. */
  ImportTarget(StorePlace place, boolean create) throws IOException {
    this.place = place;
    this.marker = ImportMarker.claim(place.path());
    // The source may have been configured with any limits.
    StoreOptions options =
        StoreOptions.DEFAULT
            .withMaxHeaderBytes(LARGEST_VALUE)
            .withMaxValueBytes(LARGEST_VALUE)
            .withMaxRetainedBytes(LARGEST_VALUE)
            .withMaxNameBytes(65_535)
            .withMaxBodyBytes(512L << 30)
            .withDiskReserveBytes(RESERVE_BYTES)
            .withHousekeepingIntervalMillis(0)
            .withClock(clock);
    try {
      store =
          create
              ? LevelDbMessageStore.open(place.path(), options.withCreateIfMissing(true))
              : LevelDbMessageStore.open(place.openEngine(), options);
    } catch (IOException | RuntimeException e) {
      marker.close();
      throw e;
    }
    // An undo removes all that a queue has gained, which must not include the store's own jobs.
    store.delayedJobs().pause();
    // Another command may have filled the directory before this one had its lock.
    created =
        create
            && store.destinations().isEmpty()
            && store.collections().list().isEmpty()
            && store.topics().list().isEmpty();
    offline = new OfflineStore(store);
    undo = new UndoLog(store, offline);
  }

  LevelDbMessageStore store() {
    return store;
  }

  OfflineStore offline() {
    return offline;
  }

  ImportClock clock() {
    return clock;
  }

  UndoLog undoLog() {
    return undo;
  }

  /** Removes what an interrupted import left. Returns whether there was one. */
  boolean undoInterrupted(ProgressListener progress) throws IOException {
    if (!marker.isSet()) {
      return false; // without the marker the store may have been used since, so a log is stale
    }
    undo.undo(progress);
    marker.clear();
    return true;
  }

  void begin() throws IOException {
    if (MigrationNotes.isIncomplete(place.path(), store)) {
      throw new IOException(
          place.path() + " holds an incomplete migration. Start the broker to finish it first.");
    }
    undo.begin();
    marker.set();
  }

  void complete() throws IOException {
    undo.end();
    marker.clear();
  }

  /** Restores the state before the import. A store that the import created is deleted. */
  void abandon(ProgressListener progress) throws IOException {
    clock.fix(0);
    if (!created) {
      undoInterrupted(progress);
      return;
    }
    try {
      store.close();
    } finally {
      deleteStore();
    }
  }

  /** The marker goes last, so that a half deleted store stays closed. */
  private void deleteStore() throws IOException {
    for (Path file : DurableFiles.list(place.path())) {
      if (StoreDirectory.isStoreFile(file.getFileName().toString())) {
        DurableFiles.deleteTree(file);
      }
    }
    marker.clear();
  }

  @Override
  public void close() {
    try (marker) {
      store.close();
    }
  }
}
