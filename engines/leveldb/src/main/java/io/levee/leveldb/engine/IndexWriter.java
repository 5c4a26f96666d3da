package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.directory.DiskSpace;
import io.levee.leveldb.engine.index.IndexReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the index, always in one synced batch with the {@link Checkpoint} that accounts for the
 * change. Used by one thread at a time.
 */
final class IndexWriter {

  private static final Logger log = LoggerFactory.getLogger(LevelDbEngine.class);

  /** From this many neighbouring keys on, one cursor is cheaper than a get for each. */
  private static final int MIN_RUN = 16;

  /** Keys are neighbours if they differ only in this many last bytes. */
  private static final int RUN_SUFFIX_BYTES = 4;

  /** LevelDB maps its files ahead of what it writes. */
  private static final long MAPPING_BYTES = 2 << 20;

  private final IndexReader reader;
  private final DeadlineIndex index;
  private final Checkpoint checkpoint;
  private final ReadViews views;
  private final DiskSpace space;
  private final long indexBufferBytes;
  private final LongSupplier nanoTime;
  private boolean warned;

  IndexWriter(
      IndexReader reader,
      DeadlineIndex index,
      Checkpoint checkpoint,
      ReadViews views,
      DiskSpace space,
      long indexBufferBytes,
      LongSupplier nanoTime) {
    this.reader = reader;
    this.index = index;
    this.checkpoint = checkpoint;
    this.views = views;
    this.space = space;
    this.indexBufferBytes = indexBufferBytes;
    this.nanoTime = nanoTime;
  }

  /**
   * Refuses with {@code DISK_FULL} unless there is room for {@code bytes} in LevelDB's log and in a
   * table. LevelDB writes through memory maps, so running out of space would kill the process.
   */
  void requireRoom(long bytes) {
    space.requireFree(2 * bytes + indexBufferBytes + MAPPING_BYTES);
  }

  /** Writes a frozen overlay to the index and advances the checkpoint past it. */
  void apply(LogAppender.Frozen frozen) {
    checkpoint.advance(frozen.end(), frozen.sealedLengths());
    Batch batch = new Batch();
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    for (Overlay.Cursor entry = frozen.overlay().cursor(); entry.key() != null; entry.next()) {
      if (!keys.isEmpty() && !areNeighbours(keys.get(0), entry.key())) {
        addRun(keys, values, batch);
      }
      keys.add(entry.key());
      values.add(entry.stored());
    }
    addRun(keys, values, batch);
    commit(batch);
  }

  private static boolean areNeighbours(byte[] one, byte[] other) {
    int shared = one.length - RUN_SUFFIX_BYTES;
    return one.length == other.length
        && shared > 0
        && Arrays.equals(one, 0, shared, other, 0, shared);
  }

  /** Adds neighbouring keys to the batch, and clears the lists. */
  private void addRun(List<byte[]> keys, List<byte[]> values, Batch batch) {
    int resolved = 0;
    if (!keys.isEmpty() && checkpoint.loggedBytes(Checkpoint.firstByte(keys.get(0))) > 0) {
      resolved = keys.size() >= MIN_RUN ? addByCursor(keys, values, batch) : 0;
      for (; resolved < keys.size(); resolved++) {
        addByGet(keys.get(resolved), values.get(resolved), batch);
      }
    }
    // The index has no pointer under these keys, so there is nothing to release.
    for (; resolved < keys.size(); resolved++) {
      add(keys.get(resolved), values.get(resolved), batch);
    }
    keys.clear();
    values.clear();
  }

  /** Returns how many keys it added; fewer than all if it met a damaged block. */
  private int addByCursor(List<byte[]> keys, List<byte[]> values, Batch batch) {
    int done = 0;
    try (IndexReader.Cursor old = reader.cursor(KeyRange.closed(keys.get(0), keys.getLast()))) {
      old.seek(keys.get(0));
      for (; done < keys.size(); done++) {
        byte[] key = keys.get(done);
        if (isBefore(old, key)) {
          old.next();
        }
        if (isBefore(old, key)) {
          old.seek(key);
        }
        replace(key, Arrays.equals(old.key(), key) ? old.value() : null, values.get(done), batch);
      }
    } catch (EngineException e) {
      tolerateDamage(e);
    }
    return done;
  }

  private static boolean isBefore(IndexReader.Cursor cursor, byte[] key) {
    return cursor.key() != null && Arrays.compareUnsigned(cursor.key(), key) < 0;
  }

  private void addByGet(byte[] key, byte[] stored, Batch batch) {
    byte[] old;
    try {
      old = reader.get(key);
    } catch (EngineException e) {
      tolerateDamage(e);
      add(key, stored, batch);
      return;
    }
    replace(key, old, stored, batch);
  }

  /** An unreadable old pointer is not released, which at worst keeps its segment. */
  private void tolerateDamage(EngineException e) {
    if (e.code() != Code.CORRUPT) {
      throw e;
    }
    if (!warned) {
      warned = true;
      log.warn("Some disk space may not be reclaimed, because {}", e.detail());
    }
  }

  private void replace(byte[] key, byte[] old, byte[] stored, Batch batch) {
    if (StoredValues.isPointer(old)) {
      checkpoint.release(key, StoredValues.pointer(old));
    }
    if (old != null || stored != null) {
      add(key, stored, batch);
    }
  }

  private void add(byte[] key, byte[] stored, Batch batch) {
    if (stored == null) {
      batch.delete(key);
      return;
    }
    if (StoredValues.isPointer(stored)) {
      checkpoint.reference(key, StoredValues.pointer(stored));
    }
    batch.put(key, stored);
  }

  /** Writes {@code batch} with the checkpoint. Only then are the segments that it empties dead. */
  void commit(Batch batch) {
    List<Long> dead = checkpoint.writeTo(batch, nanoTime.getAsLong());
    index.write(batch);
    views.retire(dead);
  }
}
