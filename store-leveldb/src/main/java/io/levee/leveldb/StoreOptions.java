package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.engine.IndexType;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.archive.write.TimelineKey;
import io.levee.leveldb.commit.CommitSettings;
import io.levee.leveldb.damage.RecordNames;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.ScrubOptions;
import io.levee.leveldb.plan.draft.Limits;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The settings of a store. Start from {@link #DEFAULT} and call the {@code with} methods. Options
 * can differ each time a store is opened. A value that is out of range throws {@link
 * IllegalArgumentException}.
 *
 * @param writeBufferBytes how much commit log is written between two checkpoints. A log segment is
 *     half this size, and up to this much is held on the heap. Capped at about a twelfth of a
 *     non-zero disk reserve. 64 KiB to 1 GiB; default 32 MiB
 * @param blockCacheBytes the size of the index's read cache. 64 KiB to 64 GiB; default 64 MiB
 * @param maxOpenFiles the number of index tables that are open at once. 74 to 50,000; default 200
 * @param inlineBytes the largest body that is stored with its header. 0 to 1 MiB; default 4 KiB
 * @param chunkBytes the chunk size for larger bodies. 1 KiB to 16 MiB; default 256 KiB
 * @param maxHeaderBytes the largest header. 1 KiB to 64 MiB; default 4 MiB
 * @param maxBodyBytes the largest body; at least {@code inlineBytes}, and at most 4,000,000 chunks.
 *     1 KiB to 1 TiB; default 2 GiB
 * @param maxNameBytes the longest name or collection key, in UTF-8 bytes. 1 to 65,535; default
 *     1,024
 * @param maxRetainedBytes the largest retained value. 1 KiB to 64 MiB; default 1 MiB
 * @param maxValueBytes the largest collection value or log topic message. 1 KiB to 64 MiB; default
 *     1 MiB
 * @param maxTransactionBytes the largest transaction in memory. 1 MiB to 512 MiB; default 256 MiB
 * @param maxProducers the number of producers whose last sequence is remembered, counted separately
 *     for destinations and log topics. 1 to 10,000,000; default 10,000
 * @param diskReserveBytes the disk space that the store leaves free. A write that takes up space
 *     permanently fails with {@code DISK_RESERVE} if it would leave less, while acknowledging still
 *     works. Below half the reserve, all writes fail with {@code DISK_FULL}. 0 to 1 PiB; default
 *     512 MiB
 * @param housekeepingIntervalMillis how often the store expires messages and reclaims space. With
 *     0, call {@link LevelDbMessageStore#runHousekeeping} yourself. 0 to one day; default 1,000
 * @param flushCommits the store syncs after this many {@code BUFFERED} commits, which makes them
 *     all durable. 0 to 1,000,000,000; the default, 0, turns this off
 * @param flushIntervalMillis the store syncs a {@code BUFFERED} commit after about this time, even
 *     if no other commit follows. 0 to one day; the default, 0, turns this off
 * @param skipDamagedMessages whether browsing logs and skips messages and collection items that
 *     cannot be read. If false, the default, a page that would start with one fails with {@code
 *     CORRUPT}
 * @param clock the time source for due times, expiry, retention and timestamps; default the system
 *     clock. With the system clock, leases are measured by a monotonic clock. Any other clock
 *     measures them too, so that a test can advance it to expire them. The exception is a
 *     consumer's leases under a clock that keeps real time when the store opens: its steps do not
 *     affect them
 * @param logValueBytes records of this size or more stay in the commit log, uncompressed, and
 *     smaller ones are copied into the index. At the maximum, all are copied, which compresses them
 *     but writes each several times. 1 byte to 1 MiB; default 256
 * @param index the index of a new store. If empty, the default, the system property {@code
 *     levee.index} decides, or else RocksDB is preferred on a network mount, macOS and Windows, and
 *     LevelDB elsewhere. If that library does not load, the other one is used. An existing store
 *     keeps its index
 * @param scrubIntervalMillis the time between two passes of the {@link io.levee.store.Scrubber},
 *     which verifies all checksums in the background; 0 for passes on request only. Up to 3,650
 *     days; default 7 days
 * @param scrubBytesPerSecond the scrubber's maximum read rate. 64 KiB to 1 TiB; default 4 MiB
 * @param archive where the store keeps a base backup and every commit, so that {@link StoreArchive}
 *     can restore any moment. If it is empty, the default, a store that has an archive does not
 *     open
 * @param endsArchive whether such a store opens, and stops archiving; see {@link #withoutArchive}
 * @param createIfMissing with false, {@link LevelDbMessageStore#open(Path, StoreOptions)} refuses a
 *     directory without a store, such as a bare mount point, and a node does not found an empty
 *     cluster. If true or empty, the default, they do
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
    long scrubBytesPerSecond,
    Optional<ArchiveOptions> archive,
    boolean endsArchive,
    Optional<Boolean> createIfMissing) {

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  /** LevelDB lets its first sorted level grow to about this. */
  private static final long FIRST_LEVEL_BYTES = 12 * MIB;

  private static final long MAX_CHUNKS = 4_000_000;

  private static final long CHUNK_KEY_BYTES = 16;

  /** The defaults, which suit millions of messages of about 1 KiB and occasional large ones. */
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
          InstantSource.system(),
          EngineOptions.defaults().filedBytes(),
          Optional.empty(),
          ScrubOptions.DEFAULT.intervalMillis(),
          ScrubOptions.DEFAULT.bytesPerSecond(),
          Optional.empty(),
          false,
          Optional.empty());

  public StoreOptions {
    Objects.requireNonNull(clock, "clock");
    Objects.requireNonNull(index, "index");
    Objects.requireNonNull(archive, "archive");
    Objects.requireNonNull(createIfMissing, "createIfMissing");
    if (endsArchive && archive.isPresent()) {
      throw new IllegalArgumentException("endsArchive cannot be set together with an archive");
    }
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
   * Returns the matching engine options, for callers that open the engine themselves. The engine's
   * own minimum of free disk space is a quarter of the reserve: half the level at which the store
   * stops writing.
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
        .withLogRetention(archive.map(kept -> new TimelineKey.Retention(kept.maxBacklogBytes())))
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

  /** Returns a copy with the given {@link #writeBufferBytes}. */
  public StoreOptions withWriteBufferBytes(long writeBufferBytes) {
    return with(changed -> changed.writeBufferBytes = writeBufferBytes);
  }

  /** Returns a copy with the given {@link #blockCacheBytes}. */
  public StoreOptions withBlockCacheBytes(long blockCacheBytes) {
    return with(changed -> changed.blockCacheBytes = blockCacheBytes);
  }

  /** Returns a copy with the given {@link #maxOpenFiles}. */
  public StoreOptions withMaxOpenFiles(int maxOpenFiles) {
    return with(changed -> changed.maxOpenFiles = maxOpenFiles);
  }

  /** Returns a copy with the given {@link #inlineBytes}. */
  public StoreOptions withInlineBytes(int inlineBytes) {
    return with(changed -> changed.inlineBytes = inlineBytes);
  }

  /** Returns a copy with the given {@link #chunkBytes}. */
  public StoreOptions withChunkBytes(int chunkBytes) {
    return with(changed -> changed.chunkBytes = chunkBytes);
  }

  /** Returns a copy with the given {@link #maxHeaderBytes}. */
  public StoreOptions withMaxHeaderBytes(int maxHeaderBytes) {
    return with(changed -> changed.maxHeaderBytes = maxHeaderBytes);
  }

  /** Returns a copy with the given {@link #maxBodyBytes}. */
  public StoreOptions withMaxBodyBytes(long maxBodyBytes) {
    return with(changed -> changed.maxBodyBytes = maxBodyBytes);
  }

  /** Returns a copy with the given {@link #maxNameBytes}. */
  public StoreOptions withMaxNameBytes(int maxNameBytes) {
    return with(changed -> changed.maxNameBytes = maxNameBytes);
  }

  /** Returns a copy with the given {@link #maxRetainedBytes}. */
  public StoreOptions withMaxRetainedBytes(int maxRetainedBytes) {
    return with(changed -> changed.maxRetainedBytes = maxRetainedBytes);
  }

  /** Returns a copy with the given {@link #maxValueBytes}. */
  public StoreOptions withMaxValueBytes(int maxValueBytes) {
    return with(changed -> changed.maxValueBytes = maxValueBytes);
  }

  /** Returns a copy with the given {@link #maxTransactionBytes}. */
  public StoreOptions withMaxTransactionBytes(long maxTransactionBytes) {
    return with(changed -> changed.maxTransactionBytes = maxTransactionBytes);
  }

  /** Returns a copy with the given {@link #maxProducers}. */
  public StoreOptions withMaxProducers(int maxProducers) {
    return with(changed -> changed.maxProducers = maxProducers);
  }

  /** Returns a copy with the given {@link #diskReserveBytes}. */
  public StoreOptions withDiskReserveBytes(long diskReserveBytes) {
    return with(changed -> changed.diskReserveBytes = diskReserveBytes);
  }

  /** Returns a copy with the given {@link #housekeepingIntervalMillis}. */
  public StoreOptions withHousekeepingIntervalMillis(long housekeepingIntervalMillis) {
    return with(changed -> changed.housekeepingIntervalMillis = housekeepingIntervalMillis);
  }

  /** Returns a copy with the given {@link #flushCommits}. */
  public StoreOptions withFlushCommits(int flushCommits) {
    return with(changed -> changed.flushCommits = flushCommits);
  }

  /** Returns a copy with the given {@link #flushIntervalMillis}. */
  public StoreOptions withFlushIntervalMillis(long flushIntervalMillis) {
    return with(changed -> changed.flushIntervalMillis = flushIntervalMillis);
  }

  /** Returns a copy with the given {@link #skipDamagedMessages}. */
  public StoreOptions withSkipDamagedMessages(boolean skipDamagedMessages) {
    return with(changed -> changed.skipDamagedMessages = skipDamagedMessages);
  }

  /** Returns a copy with the given {@link #clock}. */
  public StoreOptions withClock(InstantSource clock) {
    return with(changed -> changed.clock = clock);
  }

  /** Returns a copy with the given {@link #logValueBytes}. */
  public StoreOptions withLogValueBytes(int logValueBytes) {
    return with(changed -> changed.logValueBytes = logValueBytes);
  }

  /** Returns a copy that uses {@code index} as the {@link #index} of a new store. */
  public StoreOptions withIndex(IndexType index) {
    return with(changed -> changed.index = Optional.of(index));
  }

  /** Returns a copy with the given {@link #scrubIntervalMillis}. */
  public StoreOptions withScrubIntervalMillis(long scrubIntervalMillis) {
    return with(changed -> changed.scrubIntervalMillis = scrubIntervalMillis);
  }

  /** Returns a copy with the given {@link #scrubBytesPerSecond}. */
  public StoreOptions withScrubBytesPerSecond(long scrubBytesPerSecond) {
    return with(changed -> changed.scrubBytesPerSecond = scrubBytesPerSecond);
  }

  /**
   * Returns a copy that writes an {@link #archive} with the default options to {@code directory}.
   */
  public StoreOptions withArchive(Path directory) {
    return withArchive(ArchiveOptions.of(directory));
  }

  /** Returns a copy with the given {@link #archive}. */
  public StoreOptions withArchive(ArchiveOptions archive) {
    return with(changed -> {
      changed.archive = Optional.of(archive);
      changed.endsArchive = false;
    });
  }

  /**
   * Returns a copy that switches the {@link #archive} off. One opening with it is enough. The
   * archive's files stay, and a later {@link #withArchive(Path)} continues them after a gap.
   */
  public StoreOptions withoutArchive() {
    return with(changed -> {
      changed.archive = Optional.empty();
      changed.endsArchive = true;
    });
  }

  /** Returns a copy with the given {@link #createIfMissing}. */
  public StoreOptions withCreateIfMissing(boolean createIfMissing) {
    return with(changed -> changed.createIfMissing = Optional.of(createIfMissing));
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
    private Optional<ArchiveOptions> archive;
    private boolean endsArchive;
    private Optional<Boolean> createIfMissing;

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
      archive = from.archive;
      endsArchive = from.endsArchive;
      createIfMissing = from.createIfMissing;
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
          scrubBytesPerSecond,
          archive,
          endsArchive,
          createIfMissing);
    }
  }
}
