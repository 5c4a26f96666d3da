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
 * How a {@link LevelDbEngine} uses memory and disk.
 *
 * @param writeBufferBytes how much log is written between two checkpoints; up to four times as much
 *     is replayed after a crash. A segment is half of it, at most 64 MiB. The heap holds up to as
 *     much in the overlay, and LevelDB half as much outside the heap
 * @param blockCacheBytes memory for blocks that were read, uncompressed
 * @param maxOpenFiles the table files that are kept open
 * @param blockBytes the unit in which a table is read and compressed
 * @param snappy whether tables are compressed
 * @param floorBytes the free disk space below which nothing is written. LevelDB writes through
 *     memory maps, and a disk that is full kills the process; the floor leaves room for what it
 *     writes on its own account, in compactions
 * @param ballastBytes the size of a file that only takes up space, and is deleted at an open that
 *     finds less than the floor; 0 for none
 * @param filedKeys the keys whose values may stay in the commit log; may change between openings
 * @param filedBytes the length from which they do. With {@link #MAX_FILED_BYTES}, every value is
 *     stored in LevelDB
 * @param toleratesDamage whether the store opens although a segment with values is missing or cut
 *     off, and keeps writing to the log when a damaged table stops checkpoints, until a quarter of
 *     the heap is used. For saving what can be read
 * @param nativeDirectory where the native library is unpacked; if empty, in the directory that the
 *     system property {@code levee.native.dir} names, or else beside the data
 * @param index the index of a new store; if empty, the one that the system property {@code
 *     levee.index} names, or else LevelDB where its library loads and RocksDB elsewhere. An
 *     existing store keeps its index
 * @param scrub how often and how fast the files are verified in the background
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
    ScrubOptions scrub) {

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
  }

  /** With the default {@link #scrub}. */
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

  /** With the default {@link #index}. */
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

  /** For a store that shares a machine with a broker: about 110 MiB of memory. */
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

  /** These options with another {@link #writeBufferBytes}. */
  public EngineOptions withWriteBufferBytes(long bytes) {
    return with(changed -> changed.writeBufferBytes = bytes);
  }

  /** These options with another {@link #blockCacheBytes}. */
  public EngineOptions withBlockCacheBytes(long bytes) {
    return with(changed -> changed.blockCacheBytes = bytes);
  }

  /** These options with another {@link #maxOpenFiles}. */
  public EngineOptions withMaxOpenFiles(int files) {
    return with(changed -> changed.maxOpenFiles = files);
  }

  /** These options with another {@link #floorBytes} and {@link #ballastBytes}. */
  public EngineOptions withDiskReserve(long newFloorBytes, long newBallastBytes) {
    return with(
        changed -> {
          changed.floorBytes = newFloorBytes;
          changed.ballastBytes = newBallastBytes;
        });
  }

  /** These options with other {@link #filedKeys} and {@link #filedBytes}. */
  public EngineOptions withFiledValues(KeyRange keys, int leastBytes) {
    return with(
        changed -> {
          changed.filedKeys = keys;
          changed.filedBytes = leastBytes;
        });
  }

  /** These options with tables compressed or not. */
  public EngineOptions withSnappy(boolean compressed) {
    return with(changed -> changed.snappy = compressed);
  }

  /** These options with another {@link #toleratesDamage}. */
  public EngineOptions withToleratesDamage(boolean tolerates) {
    return with(changed -> changed.toleratesDamage = tolerates);
  }

  /** These options with the native library unpacked into {@code directory}. */
  public EngineOptions withNativeDirectory(Path directory) {
    return with(changed -> changed.nativeDirectory = Optional.of(directory));
  }

  /** These options with {@code type} as the {@link #index} of a new store. */
  public EngineOptions withIndex(IndexType type) {
    return with(changed -> changed.index = Optional.of(type));
  }

  /** These options with other {@link #scrub} settings. */
  public EngineOptions withScrub(ScrubOptions settings) {
    return with(changed -> changed.scrub = settings);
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
          scrub);
    }
  }

  static void within(String name, long value, long least, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          name + " is " + value + "; it must be between " + least + " and " + most);
    }
  }
}
