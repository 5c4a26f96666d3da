package io.levee.leveldb.engine;

import io.levee.engine.Engine;
import io.levee.engine.IndexType;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.engine.spi.DatabaseSettings;
import io.levee.leveldb.engine.OptionValues.Option;
import io.levee.leveldb.engine.log.CommitLog;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The memory and disk settings of a {@link LevelDbEngine}. Start from {@link #defaults}. Each
 * {@code with} method returns a copy, and throws {@link IllegalArgumentException} for a value that
 * is out of range.
 */
public final class EngineOptions {

  private static final long MIB = 1 << 20;

  /** The size of the blocks in which a table is read and compressed. */
  private static final int BLOCK_BYTES = 4 << 10;

  /** A range needs an end; this one misses only keys that begin with 256 bytes of 0xFF. */
  static final KeyRange ALL_KEYS =
      KeyRange.closedOpen(new byte[0], HexFormat.of().parseHex("ff".repeat(256)));

  /** The highest size for {@link #withFiledValues}; it keeps no value in the commit log. */
  public static final int MAX_FILED_BYTES = 1 << 20;

  // StoreOptions has these too, and describes them.
  public static final Option<Long> WRITE_BUFFER_BYTES =
      Option.ofLong("writeBufferBytes", 32 * MIB, 64 << 10, 1 << 30);
  public static final Option<Long> BLOCK_CACHE_BYTES =
      Option.ofLong("blockCacheBytes", 64 * MIB, 64 << 10, 64L << 30);
  public static final Option<Integer> MAX_OPEN_FILES =
      Option.ofInt("maxOpenFiles", 200, 74, 50_000); // LevelDB uses at least 74
  public static final Option<Integer> LOG_VALUE_BYTES =
      Option.ofInt("logValueBytes", 256, 1, MAX_FILED_BYTES);
  public static final Option<Optional<IndexType>> INDEX = Option.of("index", Optional.empty());

  private static final Option<Long> FLOOR_BYTES =
      Option.ofLong("floorBytes", 256 * MIB, 0, Long.MAX_VALUE);
  private static final Option<Long> BALLAST_BYTES =
      Option.ofLong("ballastBytes", 64 * MIB, 0, Long.MAX_VALUE);
  private static final Option<KeyRange> FILED_KEYS = Option.of("filedKeys", ALL_KEYS);
  private static final Option<Boolean> TOLERATES_DAMAGE = Option.of("toleratesDamage", false);
  private static final Option<Optional<Path>> NATIVE_DIRECTORY =
      Option.of("nativeDirectory", Optional.empty());
  private static final Option<ScrubOptions> SCRUB = Option.of("scrub", ScrubOptions.DEFAULT);
  private static final Option<Optional<LogRetention>> LOG_RETENTION =
      Option.of("logRetention", Optional.empty());
  private static final Option<BiFunction<Engine, ScanVisitor, ScanVisitor>> BACKUP_FILTER =
      Option.of("backupFilter", (engine, visitor) -> visitor);

  private final OptionValues values;

  /** Takes this class's options from {@code values}, and ignores any others. */
  public EngineOptions(OptionValues values) {
    this.values = values;
  }

  /**
   * Returns the defaults. They use about 110 MiB of memory, which suits a store that shares a
   * machine with a broker.
   */
  public static EngineOptions defaults() {
    return new EngineOptions(OptionValues.DEFAULTS);
  }

  /**
   * Sets how much log is written between two checkpoints; up to four times as much is replayed
   * after a crash. A segment is half this size, at most 64 MiB. Writes that await a checkpoint use
   * up to this much heap, and LevelDB half as much native memory.
   */
  public EngineOptions withWriteBufferBytes(long bytes) {
    return with(WRITE_BUFFER_BYTES, bytes);
  }

  public long writeBufferBytes() {
    return values.get(WRITE_BUFFER_BYTES);
  }

  /** Sets the size of the cache of uncompressed index blocks. */
  public EngineOptions withBlockCacheBytes(long bytes) {
    return with(BLOCK_CACHE_BYTES, bytes);
  }

  /**
   * Sets how the engine meets a full disk.
   *
   * @param floorBytes the free disk space below which writes are refused. It leaves room for
   *     LevelDB's compactions, which write through memory maps, so that a full disk would kill the
   *     process
   * @param ballastBytes the size of a placeholder file, which an open deletes if less than the
   *     floor is free; 0 for none
   */
  public EngineOptions withDiskReserve(long floorBytes, long ballastBytes) {
    return with(FLOOR_BYTES, floorBytes).with(BALLAST_BYTES, ballastBytes);
  }

  public long floorBytes() {
    return values.get(FLOOR_BYTES);
  }

  public long ballastBytes() {
    return values.get(BALLAST_BYTES);
  }

  /**
   * Lets the values of {@code keys} stay in the commit log, from a size of {@code leastBytes}. With
   * {@link #MAX_FILED_BYTES}, every value is copied into the index. Both may differ at each open.
   */
  public EngineOptions withFiledValues(KeyRange keys, int leastBytes) {
    return with(FILED_KEYS, keys).with(LOG_VALUE_BYTES, leastBytes);
  }

  /**
   * Sets whether the store opens although a segment with values is missing or truncated. If a
   * damaged table stops checkpoints, it also keeps writing to the log until a quarter of the heap
   * is used. Use it to rescue readable data.
   */
  public EngineOptions withToleratesDamage(boolean tolerates) {
    return with(TOLERATES_DAMAGE, tolerates);
  }

  public boolean toleratesDamage() {
    return values.get(TOLERATES_DAMAGE);
  }

  /**
   * Sets where the native library is unpacked. By default the system property {@code
   * levee.native.dir} decides, or else it is unpacked beside the data; for another user's store, in
   * a private temporary directory.
   */
  public EngineOptions withNativeDirectory(Path directory) {
    return with(NATIVE_DIRECTORY, Optional.of(directory));
  }

  /** Sets the index of a new store. An existing store keeps its index. */
  public EngineOptions withIndex(IndexType type) {
    return with(INDEX, Optional.of(type));
  }

  public Optional<IndexType> index() {
    return values.get(INDEX);
  }

  /** Sets how often and how fast the files are verified in the background. */
  public EngineOptions withScrub(ScrubOptions settings) {
    return with(SCRUB, settings);
  }

  public ScrubOptions scrub() {
    return values.get(SCRUB);
  }

  /** Sets which log files are kept for the store's archive, if it has one. */
  public EngineOptions withLogRetention(Optional<LogRetention> retention) {
    return with(LOG_RETENTION, retention);
  }

  public Optional<LogRetention> logRetention() {
    return values.get(LOG_RETENTION);
  }

  /** Sets what stands between a scan and a backup that another process has asked for. */
  public EngineOptions withBackupFilter(BiFunction<Engine, ScanVisitor, ScanVisitor> filter) {
    return with(BACKUP_FILTER, filter);
  }

  ScanVisitor backupFilter(Engine engine, ScanVisitor backup) {
    return values.get(BACKUP_FILTER).apply(engine, backup);
  }

  long segmentBytes() {
    return Math.min(64 * MIB, writeBufferBytes() / 2);
  }

  /** The overlay's size on the heap at which a checkpoint begins. */
  long overlayBytes() {
    return Math.min(Runtime.getRuntime().maxMemory() / 32, writeBufferBytes() / 4);
  }

  CommitLog.Settings logSettings() {
    int filedBytes = values.get(LOG_VALUE_BYTES);
    return new CommitLog.Settings(
        segmentBytes(),
        values.get(FILED_KEYS),
        filedBytes == MAX_FILED_BYTES ? Integer.MAX_VALUE : filedBytes);
  }

  DatabaseSettings indexSettings(Path store) {
    return new DatabaseSettings(
        Math.max(64 << 10, writeBufferBytes() / 4),
        values.get(BLOCK_CACHE_BYTES),
        values.get(MAX_OPEN_FILES),
        BLOCK_BYTES,
        /* snappy= */ true,
        values
            .get(NATIVE_DIRECTORY)
            .or(() -> Optional.ofNullable(System.getProperty("levee.native.dir")).map(Path::of))
            .orElseGet(() -> store.resolve("levee.native")));
  }

  private <T> EngineOptions with(Option<T> option, T value) {
    return new EngineOptions(values.with(option, value));
  }
}
