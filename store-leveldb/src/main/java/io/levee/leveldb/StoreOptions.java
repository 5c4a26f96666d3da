package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.engine.IndexType;
import io.levee.leveldb.commit.CommitSettings;
import io.levee.leveldb.damage.RecordNames;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.ScrubOptions;
import io.levee.leveldb.plan.Limits;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Every setting of a store, validated once. Settings may differ from one opening to the next.
 *
 * @param writeBufferBytes how much commit log is written between two checkpoints; a segment is half
 *     of it, and the heap holds up to as much. At most a twelfth of the disk reserve is used
 * @param blockCacheBytes memory that keeps blocks which were read
 * @param maxOpenFiles tables that are mapped at once
 * @param inlineBytes bodies up to this size lie with their header
 * @param chunkBytes the bytes in each chunk of a larger body
 * @param maxHeaderBytes the largest header
 * @param maxBodyBytes the largest body
 * @param maxNameBytes the longest name of a destination, in UTF-8
 * @param maxRetainedBytes the largest retained value
 * @param maxValueBytes the largest value in a collection
 * @param maxTransactionBytes the largest transaction, in memory
 * @param maxProducers so many producers' last sequences are remembered, of queues and of topics
 *     each
 * @param diskReserveBytes free disk that the store leaves: a write that takes space for good is
 *     refused when less would be left; acknowledging still works
 * @param housekeepingIntervalMillis how often the store looks for expired messages and for space to
 *     give back; 0 for only when it is told to
 * @param flushCommits after so many commits that need not survive a power cut one is made to, and
 *     all before it with it; 0 for never
 * @param flushIntervalMillis a commit that need not survive a power cut does so after about this
 *     time, whether another one follows or not; 0 for never
 * @param skipDamagedMessages whether pages pass over stored messages, and items of collections,
 *     that cannot be read, and tell of them in the log; otherwise a page that would begin with one
 *     is refused
 * @param clock what time it is
 * @param logValueBytes records of this size and more stay in the commit log, uncompressed; smaller
 *     ones are copied into LevelDB. At 1 MiB, the maximum, all are: that compresses them, and
 *     writes each several times
 * @param index the index of a new store. If empty, the system property {@code levee.index} decides,
 *     or else LevelDB is used where its library loads and RocksDB elsewhere. An existing store
 *     keeps its index
 * @param scrubIntervalMillis the time between two passes of the {@link io.levee.store.Scrubber},
 *     which verifies all checksums in the background; 0 for passes on request only
 * @param scrubBytesPerSecond the most that the scrubber reads
 */
public record StoreOptions(
    long writeBufferBytes,
    long blockCacheBytes,
    int maxOpenFiles,
    int inlineBytes,
    int chunkBytes,
    int maxHeaderBytes,
    long maxBodyBytes,
    int maxNameBytes,
    int maxRetainedBytes,
    int maxValueBytes,
    long maxTransactionBytes,
    int maxProducers,
    long diskReserveBytes,
    long housekeepingIntervalMillis,
    int flushCommits,
    long flushIntervalMillis,
    boolean skipDamagedMessages,
    InstantSource clock,
    int logValueBytes,
    Optional<IndexType> index,
    long scrubIntervalMillis,
    long scrubBytesPerSecond) {

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  /** LevelDB lets its first sorted level grow to about this. */
  private static final long FIRST_LEVEL_BYTES = 12 * MIB;

  private static final long MAX_CHUNKS = 4_000_000;

  private static final long CHUNK_KEY_BYTES = 16;

  /** What fits most: 1 KiB messages by the million, large ones now and then. */
  public static final StoreOptions DEFAULT =
      new StoreOptions(
          32 * MIB,
          64L * MIB,
          200,
          4 * KIB,
          256 * KIB,
          4 * MIB,
          2L << 30,
          KIB,
          MIB,
          MIB,
          256L * MIB,
          10_000,
          512L * MIB,
          1_000,
          0,
          0,
          false,
          InstantSource.system());

  public StoreOptions {
    Objects.requireNonNull(clock, "clock");
    Objects.requireNonNull(index, "index");
    within("writeBufferBytes", writeBufferBytes, 64 * KIB, 1 << 30);
    within("blockCacheBytes", blockCacheBytes, 64 * KIB, 64L << 30);
    within("maxOpenFiles", maxOpenFiles, 74, 50_000);
    within("inlineBytes", inlineBytes, 0, MIB);
    within("chunkBytes", chunkBytes, KIB, 16 * MIB);
    within("maxHeaderBytes", maxHeaderBytes, KIB, 64 * MIB);
    within("maxBodyBytes", maxBodyBytes, KIB, 1L << 40);
    within("maxNameBytes", maxNameBytes, 1, 65_535);
    within("maxRetainedBytes", maxRetainedBytes, KIB, 64 * MIB);
    within("maxValueBytes", maxValueBytes, KIB, 64 * MIB);
    within("maxTransactionBytes", maxTransactionBytes, MIB, 512L << 20);
    within("maxProducers", maxProducers, 1, 10_000_000);
    within("diskReserveBytes", diskReserveBytes, 0, 1L << 50);
    within("housekeepingIntervalMillis", housekeepingIntervalMillis, 0, 86_400_000);
    within("logValueBytes", logValueBytes, 1, EngineOptions.MAX_FILED_BYTES);
    within("flushCommits", flushCommits, 0, 1_000_000_000);
    within("flushIntervalMillis", flushIntervalMillis, 0, 86_400_000);
    within("scrubIntervalMillis", scrubIntervalMillis, 0, ScrubOptions.MAX_INTERVAL_MILLIS);
    within(
        "scrubBytesPerSecond",
        scrubBytesPerSecond,
        ScrubOptions.MIN_BYTES_PER_SECOND,
        ScrubOptions.MAX_BYTES_PER_SECOND);
    if (maxBodyBytes / chunkBytes > MAX_CHUNKS) {
      throw new IllegalArgumentException(
          "maxBodyBytes %d needs more than %d chunks of chunkBytes %d. Raise chunkBytes or lower maxBodyBytes."
              .formatted(maxBodyBytes, MAX_CHUNKS, chunkBytes));
    }
    if (maxBodyBytes / chunkBytes * CHUNK_KEY_BYTES > maxTransactionBytes) {
      throw new IllegalArgumentException(
          "maxBodyBytes %d needs too many chunks of chunkBytes %d to delete a body within maxTransactionBytes %d. Raise chunkBytes or maxTransactionBytes, or lower maxBodyBytes."
              .formatted(maxBodyBytes, chunkBytes, maxTransactionBytes));
    }
    if (inlineBytes > maxBodyBytes) {
      throw new IllegalArgumentException(
          "inlineBytes " + inlineBytes + " exceeds maxBodyBytes " + maxBodyBytes);
    }
  }

  /** With the default {@link #logValueBytes}. */
  public StoreOptions(
      long writeBufferBytes,
      long blockCacheBytes,
      int maxOpenFiles,
      int inlineBytes,
      int chunkBytes,
      int maxHeaderBytes,
      long maxBodyBytes,
      int maxNameBytes,
      int maxRetainedBytes,
      int maxValueBytes,
      long maxTransactionBytes,
      int maxProducers,
      long diskReserveBytes,
      long housekeepingIntervalMillis,
      int flushCommits,
      long flushIntervalMillis,
      boolean skipDamagedMessages,
      InstantSource clock) {
    this(
        writeBufferBytes,
        blockCacheBytes,
        maxOpenFiles,
        inlineBytes,
        chunkBytes,
        maxHeaderBytes,
        maxBodyBytes,
        maxNameBytes,
        maxRetainedBytes,
        maxValueBytes,
        maxTransactionBytes,
        maxProducers,
        diskReserveBytes,
        housekeepingIntervalMillis,
        flushCommits,
        flushIntervalMillis,
        skipDamagedMessages,
        clock,
        EngineOptions.defaults().filedBytes());
  }

  /** With the default scrub settings. */
  public StoreOptions(
      long writeBufferBytes,
      long blockCacheBytes,
      int maxOpenFiles,
      int inlineBytes,
      int chunkBytes,
      int maxHeaderBytes,
      long maxBodyBytes,
      int maxNameBytes,
      int maxRetainedBytes,
      int maxValueBytes,
      long maxTransactionBytes,
      int maxProducers,
      long diskReserveBytes,
      long housekeepingIntervalMillis,
      int flushCommits,
      long flushIntervalMillis,
      boolean skipDamagedMessages,
      InstantSource clock,
      int logValueBytes,
      Optional<IndexType> index) {
    this(
        writeBufferBytes,
        blockCacheBytes,
        maxOpenFiles,
        inlineBytes,
        chunkBytes,
        maxHeaderBytes,
        maxBodyBytes,
        maxNameBytes,
        maxRetainedBytes,
        maxValueBytes,
        maxTransactionBytes,
        maxProducers,
        diskReserveBytes,
        housekeepingIntervalMillis,
        flushCommits,
        flushIntervalMillis,
        skipDamagedMessages,
        clock,
        logValueBytes,
        index,
        ScrubOptions.DEFAULT.intervalMillis(),
        ScrubOptions.DEFAULT.bytesPerSecond());
  }

  /** With the default {@link #index}. */
  public StoreOptions(
      long writeBufferBytes,
      long blockCacheBytes,
      int maxOpenFiles,
      int inlineBytes,
      int chunkBytes,
      int maxHeaderBytes,
      long maxBodyBytes,
      int maxNameBytes,
      int maxRetainedBytes,
      int maxValueBytes,
      long maxTransactionBytes,
      int maxProducers,
      long diskReserveBytes,
      long housekeepingIntervalMillis,
      int flushCommits,
      long flushIntervalMillis,
      boolean skipDamagedMessages,
      InstantSource clock,
      int logValueBytes) {
    this(
        writeBufferBytes,
        blockCacheBytes,
        maxOpenFiles,
        inlineBytes,
        chunkBytes,
        maxHeaderBytes,
        maxBodyBytes,
        maxNameBytes,
        maxRetainedBytes,
        maxValueBytes,
        maxTransactionBytes,
        maxProducers,
        diskReserveBytes,
        housekeepingIntervalMillis,
        flushCommits,
        flushIntervalMillis,
        skipDamagedMessages,
        clock,
        logValueBytes,
        Optional.empty());
  }

  private static void within(String name, long value, long least, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          "%s must be %d to %d, not %d".formatted(name, least, most, value));
    }
  }

  /**
   * Free disk below which nothing at all is written, not even an acknowledgement: half the reserve
   * is left for those.
   */
  private long diskFloorBytes() {
    return diskReserveBytes / 2;
  }

  /**
   * How to open the engine below a store with these options, for whoever does that himself. The
   * engine refuses below a floor of its own, half of the store's: it is asked only above.
   */
  public EngineOptions engineOptions() {
    long engineFloorBytes = diskFloorBytes() / 2;
    // LevelDB compacts a dozen fresh tables and the level below them without asking for room, and
    // draining needs a few segments before it frees any. The reserve must hold both.
    long bufferInReserve =
        diskReserveBytes == 0 ? writeBufferBytes : (diskReserveBytes - FIRST_LEVEL_BYTES) / 12;
    long engineBufferBytes = Math.max(64 * KIB, Math.min(writeBufferBytes, bufferInReserve));
    return index
        .map(EngineOptions.defaults()::withIndex)
        .orElseGet(EngineOptions::defaults)
        .withWriteBufferBytes(engineBufferBytes)
        .withBlockCacheBytes(blockCacheBytes)
        .withMaxOpenFiles(maxOpenFiles)
        .withDiskReserve(engineFloorBytes, Math.min(16L * MIB, engineFloorBytes / 2))
        .withFiledValues(EngineOptions.defaults().filedKeys(), logValueBytes)
        .withScrub(
            new ScrubOptions(
                scrubIntervalMillis, scrubBytesPerSecond, clock, StoreOptions::keyDescriber))
        .withToleratesDamage(skipDamagedMessages);
  }

  private static Function<byte[], String> keyDescriber(Engine engine) {
    return RecordNames.online(engine)::describe;
  }

  CommitSettings commitSettings() {
    return new CommitSettings(
        limits(), diskReserveBytes, diskFloorBytes(), flushCommits, flushIntervalMillis, clock);
  }

  private Limits limits() {
    return new Limits(
        inlineBytes,
        chunkBytes,
        maxHeaderBytes,
        maxBodyBytes,
        maxNameBytes,
        maxRetainedBytes,
        maxValueBytes,
        2 * maxTransactionBytes); // keys and seals beside what was asked for
  }

  /** The same with another {@link #writeBufferBytes}. */
  public StoreOptions withWriteBufferBytes(long writeBufferBytes) {
    return with(changed -> changed.writeBufferBytes = writeBufferBytes);
  }

  /** The same with another {@link #blockCacheBytes}. */
  public StoreOptions withBlockCacheBytes(long blockCacheBytes) {
    return with(changed -> changed.blockCacheBytes = blockCacheBytes);
  }

  /** The same with another {@link #maxOpenFiles}. */
  public StoreOptions withMaxOpenFiles(int maxOpenFiles) {
    return with(changed -> changed.maxOpenFiles = maxOpenFiles);
  }

  /** The same with another {@link #inlineBytes}. */
  public StoreOptions withInlineBytes(int inlineBytes) {
    return with(changed -> changed.inlineBytes = inlineBytes);
  }

  /** The same with another {@link #chunkBytes}. */
  public StoreOptions withChunkBytes(int chunkBytes) {
    return with(changed -> changed.chunkBytes = chunkBytes);
  }

  /** The same with another {@link #maxHeaderBytes}. */
  public StoreOptions withMaxHeaderBytes(int maxHeaderBytes) {
    return with(changed -> changed.maxHeaderBytes = maxHeaderBytes);
  }

  /** The same with another {@link #maxBodyBytes}. */
  public StoreOptions withMaxBodyBytes(long maxBodyBytes) {
    return with(changed -> changed.maxBodyBytes = maxBodyBytes);
  }

  /** The same with another {@link #maxNameBytes}. */
  public StoreOptions withMaxNameBytes(int maxNameBytes) {
    return with(changed -> changed.maxNameBytes = maxNameBytes);
  }

  /** The same with another {@link #maxRetainedBytes}. */
  public StoreOptions withMaxRetainedBytes(int maxRetainedBytes) {
    return with(changed -> changed.maxRetainedBytes = maxRetainedBytes);
  }

  /** The same with another {@link #maxValueBytes}. */
  public StoreOptions withMaxValueBytes(int maxValueBytes) {
    return with(changed -> changed.maxValueBytes = maxValueBytes);
  }

  /** The same with another {@link #maxTransactionBytes}. */
  public StoreOptions withMaxTransactionBytes(long maxTransactionBytes) {
    return with(changed -> changed.maxTransactionBytes = maxTransactionBytes);
  }

  /** The same with another {@link #maxProducers}. */
  public StoreOptions withMaxProducers(int maxProducers) {
    return with(changed -> changed.maxProducers = maxProducers);
  }

  /** The same with another {@link #diskReserveBytes}. */
  public StoreOptions withDiskReserveBytes(long diskReserveBytes) {
    return with(changed -> changed.diskReserveBytes = diskReserveBytes);
  }

  /** The same with another {@link #housekeepingIntervalMillis}. */
  public StoreOptions withHousekeepingIntervalMillis(long housekeepingIntervalMillis) {
    return with(changed -> changed.housekeepingIntervalMillis = housekeepingIntervalMillis);
  }

  /** The same with another {@link #flushCommits}. */
  public StoreOptions withFlushCommits(int flushCommits) {
    return with(changed -> changed.flushCommits = flushCommits);
  }

  /** The same with another {@link #flushIntervalMillis}. */
  public StoreOptions withFlushIntervalMillis(long flushIntervalMillis) {
    return with(changed -> changed.flushIntervalMillis = flushIntervalMillis);
  }

  /** The same with another {@link #skipDamagedMessages}. */
  public StoreOptions withSkipDamagedMessages(boolean skipDamagedMessages) {
    return with(changed -> changed.skipDamagedMessages = skipDamagedMessages);
  }

  /** The same with another {@link #clock}. */
  public StoreOptions withClock(InstantSource clock) {
    return with(changed -> changed.clock = clock);
  }

  /** The same with another {@link #logValueBytes}. */
  public StoreOptions withLogValueBytes(int logValueBytes) {
    return with(changed -> changed.logValueBytes = logValueBytes);
  }

  /** The same with {@code index} as the {@link #index} of a new store. */
  public StoreOptions withIndex(IndexType index) {
    return with(changed -> changed.index = Optional.of(index));
  }

  /** The same with another {@link #scrubIntervalMillis}. */
  public StoreOptions withScrubIntervalMillis(long scrubIntervalMillis) {
    return with(changed -> changed.scrubIntervalMillis = scrubIntervalMillis);
  }

  /** The same with another {@link #scrubBytesPerSecond}. */
  public StoreOptions withScrubBytesPerSecond(long scrubBytesPerSecond) {
    return with(changed -> changed.scrubBytesPerSecond = scrubBytesPerSecond);
  }

  /** Checked when all of it is together, so that no setting is named twice for each other one. */
  private StoreOptions with(Consumer<Settings> change) {
    Settings changed = new Settings(this);
    change.accept(changed);
    return changed.toOptions();
  }

  /** Settings on their way to being others. */
  private static final class Settings {
    private long writeBufferBytes;
    private long blockCacheBytes;
    private int maxOpenFiles;
    private int inlineBytes;
    private int chunkBytes;
    private int maxHeaderBytes;
    private long maxBodyBytes;
    private int maxNameBytes;
    private int maxRetainedBytes;
    private int maxValueBytes;
    private long maxTransactionBytes;
    private int maxProducers;
    private long diskReserveBytes;
    private long housekeepingIntervalMillis;
    private int flushCommits;
    private long flushIntervalMillis;
    private boolean skipDamagedMessages;
    private InstantSource clock;
    private int logValueBytes;
    private Optional<IndexType> index;
    private long scrubIntervalMillis;
    private long scrubBytesPerSecond;

    Settings(StoreOptions from) {
      writeBufferBytes = from.writeBufferBytes;
      blockCacheBytes = from.blockCacheBytes;
      maxOpenFiles = from.maxOpenFiles;
      inlineBytes = from.inlineBytes;
      chunkBytes = from.chunkBytes;
      maxHeaderBytes = from.maxHeaderBytes;
      maxBodyBytes = from.maxBodyBytes;
      maxNameBytes = from.maxNameBytes;
      maxRetainedBytes = from.maxRetainedBytes;
      maxValueBytes = from.maxValueBytes;
      maxTransactionBytes = from.maxTransactionBytes;
      maxProducers = from.maxProducers;
      diskReserveBytes = from.diskReserveBytes;
      housekeepingIntervalMillis = from.housekeepingIntervalMillis;
      flushCommits = from.flushCommits;
      flushIntervalMillis = from.flushIntervalMillis;
      skipDamagedMessages = from.skipDamagedMessages;
      clock = from.clock;
      logValueBytes = from.logValueBytes;
      index = from.index;
      scrubIntervalMillis = from.scrubIntervalMillis;
      scrubBytesPerSecond = from.scrubBytesPerSecond;
    }

    StoreOptions toOptions() {
      return new StoreOptions(
          writeBufferBytes,
          blockCacheBytes,
          maxOpenFiles,
          inlineBytes,
          chunkBytes,
          maxHeaderBytes,
          maxBodyBytes,
          maxNameBytes,
          maxRetainedBytes,
          maxValueBytes,
          maxTransactionBytes,
          maxProducers,
          diskReserveBytes,
          housekeepingIntervalMillis,
          flushCommits,
          flushIntervalMillis,
          skipDamagedMessages,
          clock,
          logValueBytes,
          index,
          scrubIntervalMillis,
          scrubBytesPerSecond);
    }
  }
}
