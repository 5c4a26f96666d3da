package io.levee.leveldb.engine.index.jni;

import io.levee.engine.Batch;
import io.levee.engine.IndexType;
import io.levee.engine.KeyRange;
import io.levee.engine.spi.Database;
import io.levee.engine.spi.DatabaseProvider;
import io.levee.engine.spi.DatabaseSettings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.fusesource.hawtjni.runtime.Library;
import org.fusesource.leveldbjni.internal.NativeBuffer;
import org.fusesource.leveldbjni.internal.NativeCache;
import org.fusesource.leveldbjni.internal.NativeCompressionType;
import org.fusesource.leveldbjni.internal.NativeDB;
import org.fusesource.leveldbjni.internal.NativeIterator;
import org.fusesource.leveldbjni.internal.NativeOptions;
import org.fusesource.leveldbjni.internal.NativeRange;
import org.fusesource.leveldbjni.internal.NativeReadOptions;
import org.fusesource.leveldbjni.internal.NativeWriteBatch;
import org.fusesource.leveldbjni.internal.NativeWriteOptions;

/**
 * The binding to LevelDB, and the only class that names leveldbjni. It uses the library's lower
 * layer, which has checked exceptions and does not copy entries twice.
 */
final class LevelDbDatabase implements Database {

  /** Saves a malloc for each key and value of a batch. */
  private static final int POOL_BYTES = 64 << 10;

  private static final int LEVELS = 7;

  // leveldbjni looks up the fields of each option class at its first use, without a lock and
  // through a local reference in a global variable. Two first uses at once can crash the JVM.
  private static final FirstCallLock FIRST_OPEN = new FirstCallLock();
  private static final FirstCallLock FIRST_WRITE = new FirstCallLock();

  private final NativeReadOptions reads = new NativeReadOptions().verifyChecksums(true);
  private final NativeCache cache;
  private final NativeDB db;

  private LevelDbDatabase(NativeCache cache, NativeDB db) {
    this.cache = cache;
    this.db = db;
  }

  static final class Provider implements DatabaseProvider {

    @Override
    public IndexType type() {
      return IndexType.LEVELDB;
    }

    @Override
    public void loadLibrary(Path directory) throws IOException {
      new NativeLibrary(
              Library.getPlatform(),
              NativeDB.LIBRARY.getLibraryFileName(),
              NativeDB.class.getClassLoader(),
              NativeDB.LIBRARY::load)
          .loadFrom(directory);
    }

    @Override
    public Database open(File directory, DatabaseSettings settings, boolean create)
        throws IOException {
      return FIRST_OPEN.call(first -> {
        LevelDbDatabase database = openNow(directory, settings, create);
        if (first) {
          database.useEachReadClass();
        }
        return database;
      });
    }

    private static LevelDbDatabase openNow(
        File directory, DatabaseSettings settings, boolean create) throws IOException {
      NativeCache cache = new NativeCache(settings.blockCacheBytes());
      try {
        return new LevelDbDatabase(
            cache, NativeDB.open(options(settings, cache, create), directory));
      } catch (IOException | RuntimeException | Error e) {
        cache.delete();
        throw e;
      }
    }

    /** Without paranoid checks, compaction parses unverified blocks and can abort the JVM. */
    private static NativeOptions options(
        DatabaseSettings settings, NativeCache cache, boolean create) {
      return new NativeOptions()
          .createIfMissing(create)
          .errorIfExists(create)
          .paranoidChecks(true)
          .writeBufferSize(settings.writeBufferBytes())
          .maxOpenFiles(settings.maxOpenFiles())
          .blockSize(settings.blockBytes())
          .compression(
              settings.snappy()
                  ? NativeCompressionType.kSnappyCompression
                  : NativeCompressionType.kNoCompression)
          .cache(cache);
    }
  }

  @Override
  public byte[] get(byte[] key) throws IOException {
    return db.get(reads, key);
  }

  @Override
  public Database.Iterator iterator(byte[] end) {
    return new BoundedIterator(db.iterator(reads), end);
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    return db.getApproximateSizes(new NativeRange(range.first(), range.end()))[0];
  }

  @Override
  public void write(Batch batch) throws IOException {
    NativeWriteBatch updates = new NativeWriteBatch();
    try {
      copy(batch, updates);
      FIRST_WRITE.call(first -> {
        db.write(new NativeWriteOptions().sync(true), updates);
        return updates;
      });
    } finally {
      updates.delete();
    }
  }

  /** LevelDB reports no error here. If the compaction fails, the next write does. */
  @Override
  public void compact(KeyRange range) {
    db.compactRange(range.first(), range.end());
  }

  @Override
  public String tableCounts() {
    StringBuilder levels = new StringBuilder();
    for (int level = 0; level < LEVELS; level++) {
      levels.append(db.getProperty("leveldb.num-files-at-level" + level)).append(' ');
    }
    return levels.toString();
  }

  @Override
  public void close() {
    db.delete();
    cache.delete();
  }

  /** Passes read options, a slice and a range to the library, without reading a data block. */
  private void useEachReadClass() {
    byte[] key = {0};
    db.iterator(reads).delete();
    NativeWriteBatch unwritten = new NativeWriteBatch();
    unwritten.delete(key);
    unwritten.delete();
    db.getApproximateSizes(new NativeRange(key, key));
  }

  private static void copy(Batch batch, NativeWriteBatch updates) {
    NativeBuffer.pushMemoryPool(POOL_BYTES);
    try {
      batch.forEach(
          new Batch.Visitor() {
            @Override
            public void put(byte[] key, byte[] value) {
              updates.put(key, value);
            }

            @Override
            public void delete(byte[] key) {
              updates.delete(key);
            }
          });
    } finally {
      NativeBuffer.popMemoryPool();
    }
  }

  private static final class BoundedIterator implements Database.Iterator {
    private final NativeIterator iterator;
    private final byte[] end;

    BoundedIterator(NativeIterator iterator, byte[] end) {
      this.iterator = iterator;
      this.end = end;
    }

    @Override
    public byte[] seek(byte[] target) throws IOException {
      iterator.seek(target);
      return key();
    }

    @Override
    public byte[] next() throws IOException {
      iterator.next();
      return key();
    }

    @Override
    public byte[] value() throws IOException {
      return iterator.value();
    }

    @Override
    public void close() {
      iterator.delete();
    }

    private byte[] key() throws IOException {
      byte[] found = iterator.isValid() ? iterator.key() : null;
      return found != null && Arrays.compareUnsigned(found, end) < 0 ? found : null;
    }
  }
}
