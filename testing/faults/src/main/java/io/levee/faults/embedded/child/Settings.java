package io.levee.faults.embedded.child;

import io.levee.engine.IndexType;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.archive.ArchiveOptions;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;

/** The front end, the store's options and the workload's mix, in a form for a child JVM. */
public record Settings(Map<Setting, Long> values) {

  /** A key that is not set is 0. A flag is 0 or 1. */
  public enum Setting {
    BROKER,
    ROCKSDB,
    /** A broker runs on KahaDB, as a control. */
    KAHADB,
    /** A broker has a log topic, and a read includes it and the durable subscriptions. */
    TOPICS,
    /** A broker has a {@link DeliveryTripwire}. */
    TRIPWIRE,
    WRITE_BUFFER_BYTES,
    INLINE_BYTES,
    CHUNK_BYTES,
    LOG_VALUE_BYTES,
    RESERVE_BYTES,
    /** A broker's is fixed at one second. */
    HOUSEKEEPING_MILLIS,
    SKIP_DAMAGED,
    /** An embedded store waits for a locked directory, as a broker always does. */
    STANDBY,
    /** The child uses only the API of the last build that wrote format 1. */
    FORMAT_1,
    /** The embedded store's messages have an identity. A broker's always do. */
    IDENTITIES,
    WRITERS,
    /** Only the embedded store has buffered commits. */
    BUFFERED_PERCENT,
    XA_PERCENT,
    DELAYED_PERCENT,
    /** Fixes the queues, the sizes and the transactions. */
    SEED,
    ARCHIVE_RETENTION_MILLIS,
    ARCHIVE_BYTES,
    ARCHIVE_BACKLOG_BYTES,
    /** How many commits wake the archive's thread. 0 leaves that to its timer. */
    ARCHIVE_WAKE_COMMITS
  }

  /** With this value size, no value stays in the commit log. */
  public static final int NO_LOGGED_VALUES = 1 << 20;

  private static final int KIB = 1 << 10;

  /** Draws a LevelDB store with four writers. Small buffers let it age within a megabyte or two. */
  public static Settings random(SplittableRandom random, boolean broker) {
    return new Settings(Map.of())
        .with(Setting.BROKER, broker)
        .with(Setting.WRITE_BUFFER_BYTES, oneOf(random, 64, 64, 64, 128, 128, 256) * KIB)
        .with(Setting.INLINE_BYTES, oneOf(random, 0, 1, 4, 4, 4, 64) * KIB)
        .with(Setting.CHUNK_BYTES, oneOf(random, 4, 16, 256, 256) * KIB)
        .with(
            Setting.LOG_VALUE_BYTES,
            oneOf(random, 1, 64, 256, 256, 256, 256, 256, KIB, NO_LOGGED_VALUES))
        .with(Setting.HOUSEKEEPING_MILLIS, broker ? 1_000 : oneOf(random, 20, 40))
        .with(Setting.IDENTITIES, random.nextBoolean())
        .with(Setting.WRITERS, 4)
        .with(Setting.BUFFERED_PERCENT, broker ? 0 : 40)
        .with(Setting.XA_PERCENT, oneOf(random, 5, 15, 40))
        .with(Setting.DELAYED_PERCENT, oneOf(random, 2, 5, 15))
        .with(Setting.SEED, random.nextLong());
  }

  private static long oneOf(SplittableRandom random, int... values) {
    return values[random.nextInt(values.length)];
  }

  /** Reverses {@link #toString}. */
  static Settings parse(String text) {
    Map<Setting, Long> values = new EnumMap<>(Setting.class);
    for (String field : text.split(",", -1)) {
      String[] parts = field.split("=", 2);
      values.put(Setting.valueOf(parts[0]), Long.parseLong(parts[1]));
    }
    return new Settings(values);
  }

  public Settings with(Setting key, long value) {
    Map<Setting, Long> changed = new EnumMap<>(Setting.class);
    changed.putAll(values);
    changed.put(key, value);
    return new Settings(changed);
  }

  public Settings with(Setting key, boolean flag) {
    return with(key, flag ? 1 : 0);
  }

  /** Returns the same store below a broker. */
  public Settings onBroker() {
    return with(Setting.BROKER, true)
        .with(Setting.HOUSEKEEPING_MILLIS, 1_000)
        .with(Setting.BUFFERED_PERCENT, 0);
  }

  /** Only KahaDB's queues can be read, so it gets no branches and no delayed messages. */
  public Settings onKahaDb() {
    return with(Setting.KAHADB, true).with(Setting.XA_PERCENT, 0).with(Setting.DELAYED_PERCENT, 0);
  }

  public long get(Setting key) {
    return values.getOrDefault(key, 0L);
  }

  public int number(Setting key) {
    return Math.toIntExact(get(key));
  }

  public boolean is(Setting flag) {
    return get(flag) != 0;
  }

  /** Returns the store's own directory within the one that the front end is given. */
  public Path store(Path home) {
    return is(Setting.BROKER) ? home.resolve("store") : home;
  }

  /** Returns the options of a tool, which needs no reserve and skips nothing. */
  StoreOptions options() {
    StoreOptions options =
        StoreOptions.DEFAULT
            .withWriteBufferBytes(number(Setting.WRITE_BUFFER_BYTES))
            .withInlineBytes(number(Setting.INLINE_BYTES))
            .withChunkBytes(number(Setting.CHUNK_BYTES))
            .withDiskReserveBytes(0)
            .withHousekeepingIntervalMillis(get(Setting.HOUSEKEEPING_MILLIS));
    return is(Setting.FORMAT_1)
        ? options
        : options
            .withIndex(IndexType.parse(index()))
            .withLogValueBytes(number(Setting.LOG_VALUE_BYTES));
  }

  public String index() {
    return is(Setting.ROCKSDB) ? "rocksdb" : "leveldb";
  }

  /** Returns the options of an archive in {@code directory}. */
  public ArchiveOptions archive(Path directory) {
    ArchiveOptions usual = ArchiveOptions.of(directory);
    return new ArchiveOptions(
        directory,
        values.getOrDefault(Setting.ARCHIVE_RETENTION_MILLIS, usual.retentionMillis()),
        values.getOrDefault(Setting.ARCHIVE_BYTES, usual.maxBytes()),
        values.getOrDefault(Setting.ARCHIVE_BACKLOG_BYTES, usual.maxBacklogBytes()));
  }

  @Override
  public String toString() {
    return values.toString().replaceAll("[{} ]", "");
  }
}
