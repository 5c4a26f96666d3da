package io.levee.leveldb;

import static io.levee.leveldb.engine.EngineOptions.BLOCK_CACHE_BYTES;
import static io.levee.leveldb.engine.EngineOptions.INDEX;
import static io.levee.leveldb.engine.EngineOptions.LOG_VALUE_BYTES;
import static io.levee.leveldb.engine.EngineOptions.MAX_OPEN_FILES;
import static io.levee.leveldb.engine.EngineOptions.WRITE_BUFFER_BYTES;
import static io.levee.leveldb.engine.ScrubOptions.MAX_BYTES_PER_SECOND;
import static io.levee.leveldb.engine.ScrubOptions.MAX_INTERVAL_MILLIS;
import static io.levee.leveldb.engine.ScrubOptions.MIN_BYTES_PER_SECOND;

import io.levee.engine.Engine;
import io.levee.engine.IndexType;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.archive.write.TimelineKey;
import io.levee.leveldb.commit.CommitSettings;
import io.levee.leveldb.damage.LeftOut;
import io.levee.leveldb.damage.RecordNames;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.OptionValues;
import io.levee.leveldb.engine.OptionValues.Option;
import io.levee.leveldb.engine.ScrubOptions;
import io.levee.leveldb.plan.draft.Limits;
import io.levee.store.Internal;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;

/**
 * The settings of a store. Start from {@link #DEFAULT}. Each {@code with} method returns a copy,
 * and throws {@link IllegalArgumentException} for a value that is out of range. Options can differ
 * each time a store is opened.
 */
public final class StoreOptions {

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long DAY_MILLIS = 86_400_000;

  /** LevelDB lets its first sorted level grow to about this. */
  private static final long FIRST_LEVEL_BYTES = 12 * MIB;

  private static final long MAX_CHUNKS = 4_000_000;

  private static final long CHUNK_KEY_BYTES = 16;

  private static final Option<Integer> INLINE_BYTES = Option.ofInt("inlineBytes", 4 * KIB, 0, MIB);
  private static final Option<Integer> CHUNK_BYTES =
      Option.ofInt("chunkBytes", 256 * KIB, KIB, 16 * MIB);
  private static final Option<Integer> MAX_HEADER_BYTES =
      Option.ofInt("maxHeaderBytes", 4 * MIB, KIB, 64 * MIB);
  private static final Option<Long> MAX_BODY_BYTES =
      Option.ofLong("maxBodyBytes", 2L << 30, KIB, 1L << 40);
  private static final Option<Integer> MAX_NAME_BYTES =
      Option.ofInt("maxNameBytes", KIB, 1, 65_535);
  private static final Option<Integer> MAX_RETAINED_BYTES =
      Option.ofInt("maxRetainedBytes", MIB, KIB, 64 * MIB);
  private static final Option<Integer> MAX_VALUE_BYTES =
      Option.ofInt("maxValueBytes", MIB, KIB, 64 * MIB);
  private static final Option<Long> MAX_TRANSACTION_BYTES =
      Option.ofLong("maxTransactionBytes", 256L * MIB, MIB, 512L * MIB);
  private static final Option<Integer> MAX_PRODUCERS =
      Option.ofInt("maxProducers", 10_000, 1, 10_000_000);
  private static final Option<Long> DISK_RESERVE_BYTES =
      Option.ofLong("diskReserveBytes", 512L * MIB, 0, 1L << 50);
  private static final Option<Long> HOUSEKEEPING_INTERVAL_MILLIS =
      Option.ofLong("housekeepingIntervalMillis", 1_000, 0, DAY_MILLIS);
  private static final Option<Integer> FLUSH_COMMITS =
      Option.ofInt("flushCommits", 0, 0, 1_000_000_000);
  private static final Option<Long> FLUSH_INTERVAL_MILLIS =
      Option.ofLong("flushIntervalMillis", 0, 0, DAY_MILLIS);
  private static final Option<Boolean> SKIP_DAMAGED_MESSAGES =
      Option.of("skipDamagedMessages", false);
  private static final Option<InstantSource> CLOCK = Option.of("clock", InstantSource.system());
  private static final Option<Long> SCRUB_INTERVAL_MILLIS =
      Option.ofLong(
          "scrubIntervalMillis", ScrubOptions.DEFAULT.intervalMillis(), 0, MAX_INTERVAL_MILLIS);
  private static final Option<Long> SCRUB_BYTES_PER_SECOND =
      Option.ofLong(
          "scrubBytesPerSecond",
          ScrubOptions.DEFAULT.bytesPerSecond(),
          MIN_BYTES_PER_SECOND,
          MAX_BYTES_PER_SECOND);
  private static final Option<Optional<ArchiveOptions>> ARCHIVE =
      Option.of("archive", Optional.empty());
  private static final Option<Boolean> ENDS_ARCHIVE = Option.of("endsArchive", false);
  private static final Option<Optional<Boolean>> CREATE_IF_MISSING =
      Option.of("createIfMissing", Optional.empty());

  /** The defaults, which suit millions of messages of about 1 KiB and occasional large ones. */
  public static final StoreOptions DEFAULT = new StoreOptions(OptionValues.DEFAULTS);

  private final OptionValues values;

  private StoreOptions(OptionValues values) {
    this.values = values;
    long maxBodyBytes = maxBodyBytes();
    int chunkBytes = chunkBytes();
    if (maxBodyBytes / chunkBytes > MAX_CHUNKS) {
      throw new IllegalArgumentException(
          "maxBodyBytes %d needs more than %d chunks of chunkBytes %d. Raise chunkBytes or lower maxBodyBytes."
              .formatted(maxBodyBytes, MAX_CHUNKS, chunkBytes));
    }
    if (maxBodyBytes / chunkBytes * CHUNK_KEY_BYTES > maxTransactionBytes()) {
      throw new IllegalArgumentException(
          "maxBodyBytes %d needs too many chunks of chunkBytes %d to delete a body within maxTransactionBytes %d. Raise chunkBytes or maxTransactionBytes, or lower maxBodyBytes."
              .formatted(maxBodyBytes, chunkBytes, maxTransactionBytes()));
    }
    if (inlineBytes() > maxBodyBytes) {
      throw new IllegalArgumentException(
          "inlineBytes " + inlineBytes() + " exceeds maxBodyBytes " + maxBodyBytes);
    }
  }

  /**
   * Sets how much commit log is written between two checkpoints. A log segment is half this size,
   * and up to this much is held on the heap. Capped at about a twelfth of a non-zero disk reserve.
   * 64 KiB to 1 GiB; default 32 MiB.
   */
  public StoreOptions withWriteBufferBytes(long bytes) {
    return with(WRITE_BUFFER_BYTES, bytes);
  }

  public long writeBufferBytes() {
    return values.get(WRITE_BUFFER_BYTES);
  }

  /** Sets the size of the index's read cache. 64 KiB to 64 GiB; default 64 MiB. */
  public StoreOptions withBlockCacheBytes(long bytes) {
    return with(BLOCK_CACHE_BYTES, bytes);
  }

  public long blockCacheBytes() {
    return values.get(BLOCK_CACHE_BYTES);
  }

  /** Sets the number of index tables that are open at once. 74 to 50,000; default 200. */
  public StoreOptions withMaxOpenFiles(int files) {
    return with(MAX_OPEN_FILES, files);
  }

  public int maxOpenFiles() {
    return values.get(MAX_OPEN_FILES);
  }

  /**
   * Sets the size from which records stay in the commit log, uncompressed. Smaller ones are copied
   * into the index. At the maximum, all are copied, which compresses them but writes each several
   * times. 1 byte to 1 MiB; default 256.
   */
  public StoreOptions withLogValueBytes(int bytes) {
    return with(LOG_VALUE_BYTES, bytes);
  }

  public int logValueBytes() {
    return values.get(LOG_VALUE_BYTES);
  }

  /** Sets the largest body that is stored with its header. 0 to 1 MiB; default 4 KiB. */
  public StoreOptions withInlineBytes(int bytes) {
    return with(INLINE_BYTES, bytes);
  }

  public int inlineBytes() {
    return values.get(INLINE_BYTES);
  }

  /** Sets the chunk size for larger bodies. 1 KiB to 16 MiB; default 256 KiB. */
  public StoreOptions withChunkBytes(int bytes) {
    return with(CHUNK_BYTES, bytes);
  }

  public int chunkBytes() {
    return values.get(CHUNK_BYTES);
  }

  /** Sets the largest header. 1 KiB to 64 MiB; default 4 MiB. */
  public StoreOptions withMaxHeaderBytes(int bytes) {
    return with(MAX_HEADER_BYTES, bytes);
  }

  public int maxHeaderBytes() {
    return values.get(MAX_HEADER_BYTES);
  }

  /**
   * Sets the largest body: at least {@link #inlineBytes}, and at most 4,000,000 chunks. 1 KiB to 1
   * TiB; default 2 GiB.
   */
  public StoreOptions withMaxBodyBytes(long bytes) {
    return with(MAX_BODY_BYTES, bytes);
  }

  public long maxBodyBytes() {
    return values.get(MAX_BODY_BYTES);
  }

  /** Sets the longest name or collection key, in UTF-8 bytes. 1 to 65,535; default 1,024. */
  public StoreOptions withMaxNameBytes(int bytes) {
    return with(MAX_NAME_BYTES, bytes);
  }

  public int maxNameBytes() {
    return values.get(MAX_NAME_BYTES);
  }

  /** Sets the largest retained value. 1 KiB to 64 MiB; default 1 MiB. */
  public StoreOptions withMaxRetainedBytes(int bytes) {
    return with(MAX_RETAINED_BYTES, bytes);
  }

  public int maxRetainedBytes() {
    return values.get(MAX_RETAINED_BYTES);
  }

  /** Sets the largest collection value or log topic message. 1 KiB to 64 MiB; default 1 MiB. */
  public StoreOptions withMaxValueBytes(int bytes) {
    return with(MAX_VALUE_BYTES, bytes);
  }

  public int maxValueBytes() {
    return values.get(MAX_VALUE_BYTES);
  }

  /** Sets the largest transaction in memory. 1 MiB to 512 MiB; default 256 MiB. */
  public StoreOptions withMaxTransactionBytes(long bytes) {
    return with(MAX_TRANSACTION_BYTES, bytes);
  }

  public long maxTransactionBytes() {
    return values.get(MAX_TRANSACTION_BYTES);
  }

  /**
   * Sets the number of producers whose last sequence is remembered, counted separately for
   * destinations and log topics. 1 to 10,000,000; default 10,000.
   */
  public StoreOptions withMaxProducers(int producers) {
    return with(MAX_PRODUCERS, producers);
  }

  public int maxProducers() {
    return values.get(MAX_PRODUCERS);
  }

  /**
   * Sets the disk space that the store leaves free. A write that takes up space permanently fails
   * with {@code DISK_RESERVE} if it would leave less, while acknowledging still works. Below half
   * the reserve, all writes fail with {@code DISK_FULL}. 0 to 1 PiB; default 512 MiB.
   */
  public StoreOptions withDiskReserveBytes(long bytes) {
    return with(DISK_RESERVE_BYTES, bytes);
  }

  public long diskReserveBytes() {
    return values.get(DISK_RESERVE_BYTES);
  }

  /**
   * Sets how often the store expires messages and reclaims space. With 0, call {@link
   * LevelDbMessageStore#runHousekeeping} yourself. 0 to one day; default 1,000.
   */
  public StoreOptions withHousekeepingIntervalMillis(long millis) {
    return with(HOUSEKEEPING_INTERVAL_MILLIS, millis);
  }

  public long housekeepingIntervalMillis() {
    return values.get(HOUSEKEEPING_INTERVAL_MILLIS);
  }

  /**
   * Makes the store sync after this many {@code BUFFERED} commits, which makes them all durable. 0
   * to 1,000,000,000; the default, 0, turns this off.
   */
  public StoreOptions withFlushCommits(int commits) {
    return with(FLUSH_COMMITS, commits);
  }

  public int flushCommits() {
    return values.get(FLUSH_COMMITS);
  }

  /**
   * Makes the store sync a {@code BUFFERED} commit after about this time, even if no other commit
   * follows. 0 to one day; the default, 0, turns this off.
   */
  public StoreOptions withFlushIntervalMillis(long millis) {
    return with(FLUSH_INTERVAL_MILLIS, millis);
  }

  public long flushIntervalMillis() {
    return values.get(FLUSH_INTERVAL_MILLIS);
  }

  /**
   * Sets whether browsing logs and skips messages and collection items that cannot be read. If
   * false, the default, a page that would start with one fails with {@code CORRUPT}.
   */
  public StoreOptions withSkipDamagedMessages(boolean skip) {
    return with(SKIP_DAMAGED_MESSAGES, skip);
  }

  public boolean skipDamagedMessages() {
    return values.get(SKIP_DAMAGED_MESSAGES);
  }

  /**
   * Sets the time source for due times, expiry, retention and timestamps; default the system clock.
   * With the system clock, leases are measured by a monotonic clock. Any other clock measures them
   * too, so that a test can advance it to expire them. The exception is a consumer's leases under a
   * clock that keeps real time when the store opens: its steps do not affect them.
   */
  public StoreOptions withClock(InstantSource clock) {
    return with(CLOCK, clock);
  }

  public InstantSource clock() {
    return values.get(CLOCK);
  }

  /**
   * Sets the time between two passes of the {@link io.levee.store.Scrubber}, which verifies all
   * checksums in the background; 0 for passes on request only. Up to 3,650 days; default 7 days.
   */
  public StoreOptions withScrubIntervalMillis(long millis) {
    return with(SCRUB_INTERVAL_MILLIS, millis);
  }

  public long scrubIntervalMillis() {
    return values.get(SCRUB_INTERVAL_MILLIS);
  }

  /** Sets the scrubber's maximum read rate. 64 KiB to 1 TiB; default 4 MiB. */
  public StoreOptions withScrubBytesPerSecond(long bytes) {
    return with(SCRUB_BYTES_PER_SECOND, bytes);
  }

  public long scrubBytesPerSecond() {
    return values.get(SCRUB_BYTES_PER_SECOND);
  }

  /**
   * Sets the index of a new store. By default the system property {@code levee.index} decides, or
   * else RocksDB is preferred on a network mount, macOS and Windows, and LevelDB elsewhere. If that
   * library does not load, the other one is used. An existing store keeps its index.
   */
  public StoreOptions withIndex(IndexType index) {
    return with(INDEX, Optional.of(index));
  }

  public Optional<IndexType> index() {
    return values.get(INDEX);
  }

  /** Like {@link #withArchive(ArchiveOptions)}, with the default options. */
  public StoreOptions withArchive(Path directory) {
    return withArchive(ArchiveOptions.of(directory));
  }

  /**
   * Sets where the store keeps a base backup and every commit, so that {@link StoreArchive} can
   * restore any moment. By default there is none, and a store that has an archive does not open.
   * Nor does a store that was restored from one, or from the backup of such a store.
   *
   * <p>Another directory than the last is refused, unless the archive was moved there, or the
   * directory has the empty file {@code start-afresh}.
   */
  public StoreOptions withArchive(ArchiveOptions archive) {
    return with(ARCHIVE, Optional.of(archive)).with(ENDS_ARCHIVE, false);
  }

  public Optional<ArchiveOptions> archive() {
    return values.get(ARCHIVE);
  }

  /**
   * Switches the archive off. One opening with it is enough. The archive's files stay, and a later
   * {@link #withArchive(Path)} continues them after a gap.
   */
  public StoreOptions withoutArchive() {
    return with(ARCHIVE, Optional.empty()).with(ENDS_ARCHIVE, true);
  }

  /** Returns whether {@link #withoutArchive} is in effect. */
  public boolean endsArchive() {
    return values.get(ENDS_ARCHIVE);
  }

  /**
   * With false, {@link LevelDbMessageStore#open(Path, StoreOptions)} refuses a directory without a
   * store, such as a bare mount point, and a node does not found an empty cluster. With true, it
   * creates a store even if the directory's disk is known to be unmounted.
   */
  public StoreOptions withCreateIfMissing(boolean create) {
    return with(CREATE_IF_MISSING, Optional.of(create));
  }

  public Optional<Boolean> createIfMissing() {
    return values.get(CREATE_IF_MISSING);
  }

  private <T> StoreOptions with(Option<T> option, T value) {
    return new StoreOptions(values.with(option, value));
  }

  /**
   * Free disk below which nothing at all is written, not even an acknowledgement: half the reserve
   * is left for those.
   */
  private long diskFloorBytes() {
    return diskReserveBytes() / 2;
  }

  /**
   * Returns the matching engine options, for callers that open the engine themselves. The engine's
   * own minimum of free disk space is a quarter of the reserve: half the level at which the store
   * stops writing.
   */
  @Internal
  public EngineOptions engineOptions() {
    long engineFloorBytes = diskFloorBytes() / 2;
    // LevelDB compacts a dozen fresh tables and the level below them without asking for room, and
    // draining needs a few segments before it frees any. The reserve must hold both.
    long bufferInReserve =
        diskReserveBytes() == 0
            ? writeBufferBytes()
            : (diskReserveBytes() - FIRST_LEVEL_BYTES) / 12;
    long engineBufferBytes = Math.max(64 * KIB, Math.min(writeBufferBytes(), bufferInReserve));
    return new EngineOptions(values)
        .withWriteBufferBytes(engineBufferBytes)
        .withDiskReserve(engineFloorBytes, Math.min(16L * MIB, engineFloorBytes / 2))
        .withScrub(
            new ScrubOptions(
                scrubIntervalMillis(), scrubBytesPerSecond(), clock(), StoreOptions::keyDescriber))
        .withLogRetention(archive().map(kept -> new TimelineKey.Retention(kept.maxBacklogBytes())))
        .withBackupFilter(LeftOut::new)
        .withToleratesDamage(skipDamagedMessages());
  }

  private static Function<byte[], String> keyDescriber(Engine engine) {
    return RecordNames.online(engine)::describe;
  }

  CommitSettings commitSettings() {
    return new CommitSettings(
        limits(),
        diskReserveBytes(),
        diskFloorBytes(),
        flushCommits(),
        flushIntervalMillis(),
        clock());
  }

  private Limits limits() {
    return new Limits(
        inlineBytes(),
        chunkBytes(),
        maxHeaderBytes(),
        maxBodyBytes(),
        maxNameBytes(),
        maxRetainedBytes(),
        maxValueBytes(),
        2 * maxTransactionBytes()); // keys and seals beside what was asked for
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StoreOptions options && values.equals(options.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  /** Returns the options that differ from the defaults. */
  @Override
  public String toString() {
    return "StoreOptions" + values.changed();
  }
}
