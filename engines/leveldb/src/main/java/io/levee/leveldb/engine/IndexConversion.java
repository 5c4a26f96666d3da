package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.EngineOptions.ALL_KEYS;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.engine.KeyRange;
import io.levee.engine.spi.DatabaseSettings;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.DiskSpace;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.Mount;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.index.IndexFiles;
import io.levee.leveldb.engine.index.IndexReader;
import io.levee.leveldb.engine.index.StagedIndex;
import io.levee.leveldb.engine.index.jni.IndexLibraries;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Replaces the index of a stopped store with one of the other type. The old index is read in Java,
 * so only the new one's library is needed. The commit log is not touched.
 *
 * <p>No data file changes until the new index is complete and verified. After a crash at any point
 * the store opens with one of the two indexes.
 */
public final class IndexConversion {

  /**
   * What a conversion did.
   *
   * @param from the index before; if it is the requested one, nothing was converted
   * @param entries the number of index entries that were copied
   * @param migrated whether the store had storage format 1 and now has format 2
   * @param warnings what an opening would have reported
   */
  public record Result(IndexType from, long entries, boolean migrated, List<String> warnings) {}

  private final StoreDirectory store;
  private final Epoch epoch;
  private final IndexType target;
  private final DatabaseSettings settings;
  private final ProgressListener progress;

  private IndexConversion(
      StoreDirectory store,
      Epoch epoch,
      IndexType target,
      EngineOptions options,
      ProgressListener progress) {
    this.store = store;
    this.epoch = epoch;
    this.target = target;
    this.settings = options.indexSettings(store.path());
    this.progress = progress;
  }

  /**
   * Gives the store in {@code directory} an index of type {@code target}.
   *
   * @throws EngineException as {@link LevelDbEngine#openExisting}
   */
  @SuppressWarnings("try") // the lock is only held
  public static Result run(
      Path directory, IndexType target, EngineOptions options, ProgressListener progress) {
    try {
      StoreDirectory store = StoreDirectory.existing(directory);
      try (DirectoryLock lock = DirectoryLock.take(store.path())) {
        Mount mount = Mount.of(store.path());
        mount.requireSafe(store.path());
        // The new index gets this process's umask, and the old files may have had a stricter one.
        PrivateFiles.restrictLike(store.path(), store.path());
        Epoch epoch = Epoch.raise(store.path(), mount.isNetwork());
        try {
          return new IndexConversion(store.ownedBy(epoch), epoch, target, options, progress)
              .convert();
        } finally {
          epoch.release();
        }
      }
    } catch (IOException e) {
      throw new EngineException(
          Code.DIRECTORY,
          "the store in %s cannot be converted: %s. It is intact; fix the cause and convert it again"
              .formatted(directory, e),
          e);
    }
  }

  private Result convert() throws IOException {
    store.requireCurrentFile();
    StoreValidation validation = StoreValidation.of(store);
    IndexType from = validation.files().type();
    boolean format1 = validation.format1().isPresent();
    try (StagedIndex staged = new StagedIndex(epoch, target, settings)) {
      List<String> warnings;
      long entries = 0;
      try (IndexReader source = validation.files().openReader()) {
        warnings = checkLog(validation, source);
        if (from != target) {
          entries = stage(source, staged, validation.files());
        }
      }
      if (from != target) {
        install(validation, staged);
      }
      boolean migrated = format1 && from != target;
      if (migrated || !format1) {
        // Also completes a conversion that was interrupted after the switch.
        StoreDirectory.markFormat(epoch, target);
      }
      return new Result(from, entries, migrated, warnings);
    }
  }

  /** Refuses a store that an opening would refuse, so that repair still finds the old index. */
  private List<String> checkLog(StoreValidation validation, IndexReader source) throws IOException {
    RecoveredState state =
        RecoveredState.read(store.files(), source, validation.files().wasClosed(), false);
    return validation.report(state, false, false, List.of()).warnings(store.path());
  }

  private long stage(IndexReader source, StagedIndex staged, IndexFiles files) throws IOException {
    IndexLibraries.load(target, settings.nativeDirectory());
    StagedIndex.discard(epoch.fencedPath());
    DiskSpace space = new DiskSpace(store.path(), 0);
    // LevelDB writes through memory maps, so it must never run out of space.
    long margin = 4 * settings.writeBufferBytes() + 4L * IndexCopy.BATCH_BYTES;
    space.requireFree(files.bytes() + margin);
    IndexCopy copied;
    try (DeadlineIndex index =
        new DeadlineIndex(staged.create(), store.path(), DeadlineIndex.STALL_TIME)) {
      Consumer<Batch> write =
          batch -> {
            space.requireFree(2L * batch.sizeBytes() + margin);
            index.write(batch);
          };
      copied = IndexCopy.run(source, write, "Copying the index", progress);
    }
    try (IndexReader written = staged.seal()) {
      IndexCopy found = IndexCopy.run(written, batch -> {}, "Verifying the copy", progress);
      if (!found.equals(copied)) {
        throw new IOException("the new index is " + found + " instead of " + copied);
      }
    }
    return copied.entries();
  }

  /** Older releases are locked out before they could meet an index that they cannot read. */
  private void install(StoreValidation validation, StagedIndex staged) throws IOException {
    validation.prepare(epoch);
    StoreDirectory.markFormat(epoch, IndexType.ROCKSDB);
    staged.install();
    IndexFiles.markClosed(epoch.fencedPath());
  }

  /** What was read from an index in one pass. Two indexes with equal results have equal entries. */
  private record IndexCopy(long entries, long checksum) {

    static final int BATCH_BYTES = 2 << 20;

    /** Passes all entries of {@code source} to {@code target} in key order, in reused batches. */
    static IndexCopy run(
        IndexReader source, Consumer<Batch> target, String phase, ProgressListener progress)
        throws InterruptedIOException {
      long total = source.approximateSizeBytes(ALL_KEYS);
      long entries = 0;
      CRC32C checksum = new CRC32C();
      ByteBuffer lengths = ByteBuffer.allocate(2 * Integer.BYTES);
      Batch batch = new Batch();
      try (IndexReader.Cursor cursor = source.cursor(ALL_KEYS)) {
        for (cursor.seek(ALL_KEYS.first()); cursor.key() != null; entries++) {
          byte[] key = cursor.key();
          byte[] value = cursor.value();
          checksum.update(lengths.clear().putInt(key.length).putInt(value.length).flip());
          checksum.update(key);
          checksum.update(value);
          batch.put(key, value);
          cursor.next();
          if (batch.sizeBytes() >= BATCH_BYTES || cursor.key() == null) {
            if (Thread.currentThread().isInterrupted()) {
              throw new InterruptedIOException("the conversion was interrupted");
            }
            target.accept(batch);
            batch.clear();
            long done = source.approximateSizeBytes(KeyRange.closed(ALL_KEYS.first(), key));
            progress.progress(phase, cursor.key() == null ? total : done, total);
          }
        }
      }
      return new IndexCopy(entries, checksum.getValue());
    }
  }
}
