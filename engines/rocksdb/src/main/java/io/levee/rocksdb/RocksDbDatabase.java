package io.levee.rocksdb;

import io.levee.engine.Batch;
import io.levee.engine.KeyRange;
import io.levee.engine.spi.Database;
import io.levee.engine.spi.DatabaseSettings;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexShorteningMode;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** An open RocksDB database. rocksdbjni frees no handle by itself, so every one is closed here. */
final class RocksDbDatabase implements Database {

  private final Cache cache;
  private final Options options;
  private final RocksDB db;

  private RocksDbDatabase(Cache cache, Options options, RocksDB db) {
    this.cache = cache;
    this.options = options;
    this.db = db;
  }

  static Database open(File directory, DatabaseSettings settings, boolean create)
      throws IOException {
    Cache cache = new LRUCache(settings.blockCacheBytes());
    Options options = RocksDbOptions.of(settings, cache, create);
    try {
      return new RocksDbDatabase(cache, options, RocksDB.open(options, directory.getPath()));
    } catch (RocksDBException e) {
      options.close();
      cache.close();
      throw failure(e);
    }
  }

  @Override
  public byte[] get(byte[] key) throws IOException {
    try {
      return db.get(key);
    } catch (RocksDBException e) {
      throw failure(e);
    }
  }

  @Override
  public Database.Iterator iterator(byte[] end) {
    return new BoundedIterator(db, end);
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    try (Slice first = new Slice(range.first());
        Slice end = new Slice(range.end())) {
      List<Range> ranges = List.of(new Range(first, end));
      return db.getApproximateSizes(ranges, SizeApproximationFlag.INCLUDE_FILES)[0];
    }
  }

  @Override
  public void write(Batch batch) throws IOException {
    try (WriteBatch updates = new WriteBatch();
        WriteOptions synced = new WriteOptions()) {
      batch.forEach(new BatchCopier(updates));
      db.write(synced.setSync(true), updates);
    } catch (RocksDBException e) {
      throw failure(e);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Flushes the write buffer whatever the range, as LevelDB does, which releases the log. Includes
   * the last level, because RocksDB moves tables there with their tombstones.
   */
  @Override
  public void compact(KeyRange range) throws IOException {
    try (FlushOptions flush = new FlushOptions();
        CompactRangeOptions how = new CompactRangeOptions()) {
      db.flush(flush.setWaitForFlush(true).setAllowWriteStall(true));
      how.setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
          .setExclusiveManualCompaction(false)
          .setAllowWriteStall(true);
      db.compactRange(db.getDefaultColumnFamily(), range.first(), range.end(), how);
    } catch (RocksDBException e) {
      throw failure(e);
    }
  }

  @Override
  public String tableCounts() {
    try {
      StringBuilder levels = new StringBuilder();
      for (int level = 0; level < RocksDbOptions.LEVELS; level++) {
        levels.append(db.getProperty("rocksdb.num-files-at-level" + level)).append(' ');
      }
      return levels.toString();
    } catch (RocksDBException e) {
      throw new IllegalStateException("RocksDB does not report its levels", e);
    }
  }

  @Override
  public void close() {
    db.close();
    options.close();
    cache.close();
  }

  /** Words the status as {@link Database} requires. */
  private static IOException failure(RocksDBException e) {
    Status.Code code = e.getStatus() == null ? Status.Code.Undefined : e.getStatus().getCode();
    String reason = String.valueOf(e.getMessage());
    String kind =
        switch (code) {
          case Corruption -> "Corruption: ";
          case IOError -> reason.startsWith("While lock file") ? "IO error: lock: " : "IO error: ";
          default -> code + ": ";
        };
    return new IOException(kind + reason, e);
  }

  private record BatchCopier(WriteBatch updates) implements Batch.Visitor {

    @Override
    public void put(byte[] key, byte[] value) {
      try {
        updates.put(key, value);
      } catch (RocksDBException e) {
        throw new UncheckedIOException(failure(e));
      }
    }

    @Override
    public void delete(byte[] key) {
      try {
        updates.delete(key);
      } catch (RocksDBException e) {
        throw new UncheckedIOException(failure(e));
      }
    }
  }

  /** The upper bound keeps RocksDB from skipping tombstones beyond the range. */
  private static final class BoundedIterator implements Database.Iterator {
    private final Slice end;
    private final ReadOptions bounded;
    private final RocksIterator iterator;

    BoundedIterator(RocksDB db, byte[] end) {
      this.end = new Slice(end);
      this.bounded = new ReadOptions().setIterateUpperBound(this.end);
      this.iterator = db.newIterator(bounded);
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
    public byte[] value() {
      return iterator.value();
    }

    @Override
    public void close() {
      iterator.close();
      bounded.close();
      end.close();
    }

    /** An error looks like the end of the range until the status is read. */
    private byte[] key() throws IOException {
      if (iterator.isValid()) {
        return iterator.key();
      }
      try {
        iterator.status();
        return null;
      } catch (RocksDBException e) {
        throw failure(e);
      }
    }
  }

  /** Configures RocksDB to use files, memory and disk space as LevelDB does. */
  private static final class RocksDbOptions {

    static final int LEVELS = 7;

    private static final long MIB = 1 << 20;

    private RocksDbOptions() {}

    /** New options, which the caller closes. */
    static Options of(DatabaseSettings settings, Cache cache, boolean create) {
      Properties withoutSetter = new Properties();
      withoutSetter.setProperty("write_identity_file", "false");
      withoutSetter.setProperty("db_host_id", ""); // otherwise every table records the host name
      try (DBOptions database = DBOptions.getDBOptionsFromProps(withoutSetter);
          ColumnFamilyOptions family = new ColumnFamilyOptions()) {
        Options options = new Options(database, family);
        options.setCreateIfMissing(create).setErrorIfExists(create);
        setFormat(options, settings, cache);
        setFailStop(options);
        setResources(options, settings);
        return options;
      }
    }

    /** Part of the storage format: the store's Java reader understands only these choices. */
    private static void setFormat(Options options, DatabaseSettings settings, Cache cache) {
      options
          .setWriteDbidToManifest(true) // tells its manifest from LevelDB's
          .setNumLevels(LEVELS)
          .setCompressionType(
              settings.snappy()
                  ? CompressionType.SNAPPY_COMPRESSION
                  : CompressionType.NO_COMPRESSION)
          .setTableFormatConfig(
              new BlockBasedTableConfig()
                  .setFormatVersion(2)
                  .setUniformCvThreshold(-1) // otherwise a block's restart count carries a flag
                  .setChecksumType(ChecksumType.kCRC32c)
                  .setIndexShortening(IndexShorteningMode.kNoShortening)
                  .setBlockSize(settings.blockBytes())
                  .setBlockCache(cache));
    }

    /** The store has already removed a torn end from the log, and stops at the first error. */
    private static void setFailStop(Options options) {
      options
          .setParanoidChecks(true)
          .setWalRecoveryMode(WALRecoveryMode.AbsoluteConsistency)
          .setMaxBgErrorResumeCount(0);
    }

    /**
     * Native memory is two write buffers, the block cache, and the index blocks of the open tables.
     * The disk reserve and the stall detection count on LevelDB's small tables and first level.
     */
    private static void setResources(Options options, DatabaseSettings settings) {
      options
          .setWriteBufferSize(settings.writeBufferBytes())
          .setMaxWriteBufferNumber(2)
          .setMaxOpenFiles(settings.maxOpenFiles())
          .setMaxFileOpeningThreads(1)
          .setTableCacheNumshardbits(2)
          .setSkipStatsUpdateOnDbOpen(true)
          .setTargetFileSizeBase(2 * MIB)
          .setLevelCompactionDynamicLevelBytes(false)
          .setMaxBytesForLevelBase(10 * MIB)
          .setLevel0SlowdownWritesTrigger(10)
          .setLevel0StopWritesTrigger(12)
          .setMaxManifestFileSize(4 * MIB)
          .setAllowFAllocate(false)
          .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
          .setKeepLogFileNum(1)
          .setStatsDumpPeriodSec(0)
          .setStatsPersistPeriodSec(0);
    }
  }
}
