package io.levee.leveldb.engine;

import io.levee.engine.IndexType;
import io.levee.engine.KeyRange;
import io.levee.engine.spi.DatabaseSettings;
import io.levee.leveldb.engine.log.CommitLog;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The memory and disk settings of a {@link LevelDbEngine}. Start from {@link #defaults}. A value
 * that is out of range throws {@link IllegalArgumentException}.
 *
 * @param writeBufferBytes how much log is written between two checkpoints; up to four times as much
 *     is replayed after a crash. A segment is half this size, at most 64 MiB. Writes that await a
 *     checkpoint use up to this much heap, and LevelDB half as much native memory
 * @param blockCacheBytes the size of the cache of uncompressed index blocks
 * @param maxOpenFiles the number of index tables that are kept open
 * @param blockBytes the size of the blocks in which a table is read and compressed
 * @param snappy whether tables are compressed
 * @param floorBytes the free disk space below which writes are refused. It leaves room for
 *     LevelDB's compactions, which write through memory maps, so that a full disk would kill the
 *     process
 * @param ballastBytes the size of a placeholder file, which an open deletes if less than the floor
 *     is free; 0 for none
 * @param filedKeys the keys whose values may stay in the commit log; may differ at each open
 * @param filedBytes the size from which those values stay in the log. With {@link
 *     #MAX_FILED_BYTES}, every value is copied into the index
 * @param toleratesDamage whether the store opens although a segment with values is missing or
 *     truncated. If a damaged table stops checkpoints, it also keeps writing to the log until a
 *     quarter of the heap is used. Use it to rescue readable data
 * @param nativeDirectory where the native library is unpacked. If empty, the system property {@code
 *     levee.native.dir} decides, or else it is unpacked beside the data; for another user's store,
 *     in a private temporary directory
 * @param index the index of a new store. If empty, the system property {@code levee.index} decides,
 *     or else RocksDB is preferred on a network mount, macOS and Windows, and LevelDB elsewhere. If
 *     that library does not load, the other one is used. An existing store keeps its index
 * @param scrub how often and how fast the files are verified in the background
 * @param logRetention set by {@code StoreOptions.engineOptions()} if the store has an archive
 */
public record EngineOptions(
    long writeBufferBytes,
    long blockCacheBytes,
    int maxOpenFiles,
    int blockBytes,
    boolean snappy,
    long floorBytes,
    long ballastBytes,
    KeyRange filedKeys,
    int filedBytes,
    boolean toleratesDamage,
    Optional<Path> nativeDirectory,
    Optional<IndexType> index,
    ScrubOptions scrub,
    Optional<LogRetention> logRetention) {

  private static final long MIB = 1 << 20;

  /** A range needs an end; this one misses only keys that begin with 256 bytes of 0xFF. */
  static final KeyRange ALL_KEYS =
      KeyRange.closedOpen(new byte[0], HexFormat.of().parseHex("ff".repeat(256)));

  /** The highest {@link #filedBytes}; it keeps no value in the commit log. */
  public static final int MAX_FILED_BYTES = 1 << 20;

  public EngineOptions {
    within("writeBufferBytes", writeBufferBytes, 64 << 10, 1 << 30);
    within("blockCacheBytes", blockCacheBytes, 64 << 10, Long.MAX_VALUE);
    within("maxOpenFiles", maxOpenFiles, 74, 50_000); // LevelDB raises what is below 74 to it
    within("blockBytes", blockBytes, 1 << 10, 4 << 20);
    within("floorBytes", floorBytes, 0, Long.MAX_VALUE);
    within("ballastBytes", ballastBytes, 0, Long.MAX_VALUE);
    Objects.requireNonNull(filedKeys, "filedKeys");
    within("filedBytes", filedBytes, 1, MAX_FILED_BYTES);
    Objects.requireNonNull(nativeDirectory, "nativeDirectory");
    Objects.requireNonNull(index, "index");
    Objects.requireNonNull(scrub, "scrub");
    Objects.requireNonNull(logRetention, "logRetention");
  }

  /** Creates options without a {@link #logRetention}. */
  public EngineOptions(
      long writeBufferBytes,
      long blockCacheBytes,
      int maxOpenFiles,
      int blockBytes,
      boolean snappy,
      long floorBytes,
      long ballastBytes,
      KeyRange filedKeys,
      int filedBytes,
      boolean toleratesDamage,
      Optional<Path> nativeDirectory,
      Optional<IndexType> index,
      ScrubOptions scrub) {
    this(
        writeBufferBytes,
        blockCacheBytes,
        maxOpenFiles,
        blockBytes,
        snappy,
        floorBytes,
        ballastBytes,
        filedKeys,
        filedBytes,
        toleratesDamage,
        nativeDirectory,
        index,
        scrub,
        Optional.empty());
  }

  /** Creates options with the default {@link #scrub}. */
  public EngineOptions(
      long writeBufferBytes,
      long blockCacheBytes,
      int maxOpenFiles,
      int blockBytes,
      boolean snappy,
      long floorBytes,
      long ballastBytes,
      KeyRange filedKeys,
      int filedBytes,
      boolean toleratesDamage,
      Optional<Path> nativeDirectory,
      Optional<IndexType> index) {
    this(
        writeBufferBytes,
        blockCacheBytes,
        maxOpenFiles,
        blockBytes,
        snappy,
        floorBytes,
        ballastBytes,
        filedKeys,
        filedBytes,
        toleratesDamage,
        nativeDirectory,
        index,
        ScrubOptions.DEFAULT);
  }

  /** Creates options with the default {@link #index} and {@link #scrub}. */
  public EngineOptions(
      long writeBufferBytes,
      long blockCacheBytes,
      int maxOpenFiles,
      int blockBytes,
      boolean snappy,
      long floorBytes,
      long ballastBytes,
      KeyRange filedKeys,
      int filedBytes,
      boolean toleratesDamage,
      Optional<Path> nativeDirectory) {
    this(
        writeBufferBytes,
        blockCacheBytes,
        maxOpenFiles,
        blockBytes,
        snappy,
        floorBytes,
        ballastBytes,
        filedKeys,
        filedBytes,
        toleratesDamage,
        nativeDirectory,
        Optional.empty());
  }

  /**
   * Returns the defaults. They use about 110 MiB of memory, which suits a store that shares a
   * machine with a broker.
   */
  public static EngineOptions defaults() {
    return new EngineOptions(
        32 * MIB,
        64 * MIB,
        200,
        4 << 10,
        true,
        256 * MIB,
        64 * MIB,
        ALL_KEYS,
        256,
        false,
        Optional.empty());
  }

  /** Returns a copy with the given {@link #writeBufferBytes}. */
  public EngineOptions withWriteBufferBytes(long bytes) {
    return with(changed -> changed.writeBufferBytes = bytes);
  }

  /** Returns a copy with the given {@link #blockCacheBytes}. */
  public EngineOptions withBlockCacheBytes(long bytes) {
    return with(changed -> changed.blockCacheBytes = bytes);
  }

  /** Returns a copy with the given {@link #maxOpenFiles}. */
  public EngineOptions withMaxOpenFiles(int files) {
    return with(changed -> changed.maxOpenFiles = files);
  }

  /** Returns a copy with the given {@link #floorBytes} and {@link #ballastBytes}. */
  public EngineOptions withDiskReserve(long newFloorBytes, long newBallastBytes) {
    return with(changed -> {
      changed.floorBytes = newFloorBytes;
      changed.ballastBytes = newBallastBytes;
    });
  }

  /** Returns a copy with the given {@link #filedKeys} and {@link #filedBytes}. */
  public EngineOptions withFiledValues(KeyRange keys, int leastBytes) {
    return with(changed -> {
      changed.filedKeys = keys;
      changed.filedBytes = leastBytes;
    });
  }

  /** Returns a copy with the given {@link #snappy}. */
  public EngineOptions withSnappy(boolean compressed) {
    return with(changed -> changed.snappy = compressed);
  }

  /** Returns a copy with the given {@link #toleratesDamage}. */
  public EngineOptions withToleratesDamage(boolean tolerates) {
    return with(changed -> changed.toleratesDamage = tolerates);
  }

  /** Returns a copy with the given {@link #nativeDirectory}. */
  public EngineOptions withNativeDirectory(Path directory) {
    return with(changed -> changed.nativeDirectory = Optional.of(directory));
  }

  /** Returns a copy with the given {@link #index}. */
  public EngineOptions withIndex(IndexType type) {
    return with(changed -> changed.index = Optional.of(type));
  }

  /** Returns a copy with the given {@link #scrub} settings. */
  public EngineOptions withScrub(ScrubOptions settings) {
    return with(changed -> changed.scrub = settings);
  }

  /** Returns a copy with the given {@link #logRetention}. */
  public EngineOptions withLogRetention(Optional<LogRetention> retention) {
    return with(changed -> changed.logRetention = retention);
  }

  long segmentBytes() {
    return Math.min(64 * MIB, writeBufferBytes / 2);
  }

  /** The overlay's size on the heap at which a checkpoint begins. */
  long overlayBytes() {
    return Math.min(Runtime.getRuntime().maxMemory() / 32, writeBufferBytes / 4);
  }

  CommitLog.Settings logSettings() {
    return new CommitLog.Settings(
        segmentBytes(), filedKeys, filedBytes == MAX_FILED_BYTES ? Integer.MAX_VALUE : filedBytes);
  }

  DatabaseSettings indexSettings(Path store) {
    return new DatabaseSettings(
        Math.max(64 << 10, writeBufferBytes / 4),
        blockCacheBytes,
        maxOpenFiles,
        blockBytes,
        snappy,
        nativeDirectory
            .or(() -> Optional.ofNullable(System.getProperty("levee.native.dir")).map(Path::of))
            .orElseGet(() -> store.resolve("levee.native")));
  }

  /** Checked when all of it is together, so that no option is named twice for each other one. */
  private EngineOptions with(Consumer<Settings> change) {
    Settings changed = new Settings(this);
    change.accept(changed);
    return changed.toOptions();
  }

  /** Options on their way to being others. */
  private static final class Settings {
    private long writeBufferBytes;
    private long blockCacheBytes;
    private int maxOpenFiles;
    private final int blockBytes;
    private boolean snappy;
    private long floorBytes;
    private long ballastBytes;
    private KeyRange filedKeys;
    private int filedBytes;
    private boolean toleratesDamage;
    private Optional<Path> nativeDirectory;
    private Optional<IndexType> index;
    private ScrubOptions scrub;
    private Optional<LogRetention> logRetention;

    Settings(EngineOptions from) {
      writeBufferBytes = from.writeBufferBytes;
      blockCacheBytes = from.blockCacheBytes;
      maxOpenFiles = from.maxOpenFiles;
      blockBytes = from.blockBytes;
      snappy = from.snappy;
      floorBytes = from.floorBytes;
      ballastBytes = from.ballastBytes;
      filedKeys = from.filedKeys;
      filedBytes = from.filedBytes;
      toleratesDamage = from.toleratesDamage;
      nativeDirectory = from.nativeDirectory;
      index = from.index;
      scrub = from.scrub;
      logRetention = from.logRetention;
    }

    EngineOptions toOptions() {
      return new EngineOptions(
          writeBufferBytes,
          blockCacheBytes,
          maxOpenFiles,
          blockBytes,
          snappy,
          floorBytes,
          ballastBytes,
          filedKeys,
          filedBytes,
          toleratesDamage,
          nativeDirectory,
          index,
          scrub,
          logRetention);
    }
  }

  static void within(String name, long value, long least, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          name + " is " + value + "; it must be between " + least + " and " + most);
    }
  }
}
