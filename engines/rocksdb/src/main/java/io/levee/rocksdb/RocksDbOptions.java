package io.levee.rocksdb;

import io.levee.engine.spi.DatabaseSettings;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexShorteningMode;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.WALRecoveryMode;

/** Configures RocksDB to use files, memory and disk space as LevelDB does. */
final class RocksDbOptions {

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
            settings.snappy() ? CompressionType.SNAPPY_COMPRESSION : CompressionType.NO_COMPRESSION)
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
