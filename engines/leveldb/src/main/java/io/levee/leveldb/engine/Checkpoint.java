package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.index.IndexReader;
import io.levee.leveldb.engine.log.LogPosition;
import io.levee.leveldb.engine.log.ValuePointer;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * What the index records about the log: how much of it the index contains, which segments exist,
 * and how much of each is still referenced. It is stored under reserved keys, in the same index
 * batch as the changes that it describes.
 *
 * <pre>
 *   PREFIX, 00               store id u64, segment u64, offset u64, next record u64, segments u32,
 *                            (first key byte u8, live bytes u64)*
 *   PREFIX, 01, segment u64  length u64, live bytes u64
 *   PREFIX, 02, slot u8      batch number u64, in the slot of that number modulo 16
 * </pre>
 *
 * <p>The batch numbers show an index that lost a write but kept a later one. LevelDB does not
 * notice that if the older of two logs is emptied.
 *
 * <p>Used by one thread, except for {@link #loggedBytes}.
 */
final class Checkpoint {

  /** Sorts before a store's keys, so that it does not stretch the key range of every table. */
  static final byte[] PREFIX = {0, 0, 0, 0, 0, 0, 0, 0, 'l', 'e', 'v', 'e', 'e'};

  /** Kind, lengths and checksum of a logged put. */
  private static final int ENTRY_OVERHEAD_BYTES = 8;

  private static final int FIRST_BYTES = 256;
  private static final int BATCH_SLOTS = 16;
  private static final byte[] KEY = Arrays.copyOf(PREFIX, PREFIX.length + 1);

  /** The use of one segment. */
  static final class Usage {
    private long length;
    private long liveBytes;
    private long changedAtNanos;

    long length() {
      return length;
    }

    long liveBytes() {
      return liveBytes;
    }

    long changedAtNanos() {
      return changedAtNanos;
    }
  }

  private final long storeId;
  private final NavigableMap<Long, Usage> segments = new TreeMap<>();
  private final SortedSet<Long> changed = new TreeSet<>();
  private final AtomicLongArray loggedByFirstByte = new AtomicLongArray(FIRST_BYTES);
  private LogPosition position = LogPosition.START;
  private long batches;

  /** The state of an index that contains nothing of the log yet. */
  Checkpoint(long storeId) {
    this.storeId = storeId;
  }

  static boolean isReserved(byte[] key) {
    return key.length >= PREFIX.length
        && key[0] == PREFIX[0]
        && Arrays.equals(key, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
  }

  /** The checkpoint in the index of the store in {@code directory}, if it has one. */
  static Optional<Checkpoint> read(IndexReader index, Path directory) {
    try (IndexReader.Cursor cursor = index.cursor(KeyRange.prefix(PREFIX))) {
      return read(cursor, directory);
    }
  }

  /** The same from a snapshot whose range contains the reserved keys. */
  static Optional<Checkpoint> read(IndexReader.Cursor cursor, Path directory) {
    cursor.seek(KEY);
    if (cursor.key() == null || !isReserved(cursor.key())) {
      return Optional.empty();
    }
    try {
      return Optional.of(decode(cursor));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new EngineException(
          Code.CORRUPT,
          "the index in " + directory + " has a damaged checkpoint or lost a write",
          e);
    }
  }

  private static Checkpoint decode(IndexReader.Cursor cursor) {
    require(Arrays.equals(cursor.key(), KEY), "segments are listed without a checkpoint");
    ByteBuffer in = ByteBuffer.wrap(cursor.value());
    Checkpoint checkpoint = new Checkpoint(in.getLong());
    checkpoint.position = new LogPosition(in.getLong(), in.getLong(), in.getLong());
    int count = in.getInt();
    while (in.hasRemaining()) {
      checkpoint.loggedByFirstByte.set(in.get() & 0xFF, in.getLong());
    }
    for (int i = 0; i < count; i++) {
      cursor.next();
      byte[] key = cursor.key();
      require(key != null && key.length == KEY.length + Long.BYTES, "a segment is not listed");
      ByteBuffer value = ByteBuffer.wrap(cursor.value());
      Usage usage = new Usage();
      usage.length = value.getLong();
      usage.liveBytes = value.getLong();
      checkpoint.segments.put(ByteBuffer.wrap(key).getLong(KEY.length), usage);
    }
    checkpoint.batches = lastBatch(cursor);
    return checkpoint;
  }

  private static long lastBatch(IndexReader.Cursor cursor) {
    LongSummaryStatistics numbers = new LongSummaryStatistics();
    for (cursor.next(); cursor.key() != null && isReserved(cursor.key()); cursor.next()) {
      numbers.accept(ByteBuffer.wrap(cursor.value()).getLong());
    }
    if (numbers.getCount() == 0) {
      return 0;
    }
    long expected = Math.min(numbers.getMax(), BATCH_SLOTS);
    require(
        numbers.getCount() == expected && numbers.getMin() == numbers.getMax() - expected + 1,
        "the batch numbers have a gap");
    return numbers.getMax();
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  /** Moves the checkpoint to {@code next}, past the segments with {@code sealedLengths}. */
  void advance(LogPosition next, SortedMap<Long, Long> sealedLengths) {
    sealedLengths.forEach(this::setLength);
    setLength(next.segment(), next.offset());
    position = next;
  }

  private void setLength(long segment, long length) {
    segments.computeIfAbsent(segment, _ -> new Usage()).length = length;
    changed.add(segment);
  }

  /** Counts a pointer that the index gains. */
  void reference(byte[] key, ValuePointer pointer) {
    count(key, pointer.segment(), entryBytes(key, pointer));
  }

  /** Counts a pointer that the index loses. */
  void release(byte[] key, ValuePointer pointer) {
    count(key, pointer.segment(), -entryBytes(key, pointer));
  }

  static long entryBytes(byte[] key, ValuePointer pointer) {
    return (long) key.length + pointer.length() + ENTRY_OVERHEAD_BYTES;
  }

  private void count(byte[] key, long segment, long bytes) {
    Usage usage = segments.get(segment);
    if (usage == null || usage.liveBytes + bytes < 0) {
      throw new IllegalStateException("the index points to the unknown segment " + segment);
    }
    usage.liveBytes += bytes;
    changed.add(segment);
    loggedByFirstByte.addAndGet(firstByte(key), bytes);
  }

  static int firstByte(byte[] key) {
    return key.length == 0 ? 0 : key[0] & 0xFF;
  }

  /** The live bytes in the log under keys that begin with {@code firstByte}. For any thread. */
  long loggedBytes(int firstByte) {
    return loggedByFirstByte.get(firstByte);
  }

  /** Times are not stored, so an opening counts as the last change of every segment. */
  void markOpened(long nowNanos) {
    segments.values().forEach(usage -> usage.changedAtNanos = nowNanos);
  }

  /** Adds the changes to {@code batch}, and returns the segments that die with it. */
  List<Long> writeTo(Batch batch, long nowNanos) {
    List<Long> dead = new ArrayList<>();
    for (long segment : changed) {
      Usage usage = segments.get(segment);
      usage.changedAtNanos = nowNanos;
      if (usage.liveBytes == 0 && segment < position.segment()) {
        segments.remove(segment);
        dead.add(segment);
        batch.delete(segmentKey(segment));
      } else {
        ByteBuffer value = ByteBuffer.allocate(2 * Long.BYTES);
        batch.put(
            segmentKey(segment), value.putLong(usage.length).putLong(usage.liveBytes).array());
      }
    }
    changed.clear();
    batches++;
    byte[] slot = {2, (byte) (batches % BATCH_SLOTS)};
    batch.put(
        ByteBuffer.allocate(PREFIX.length + slot.length).put(PREFIX).put(slot).array(),
        ByteBuffer.allocate(Long.BYTES).putLong(batches).array());
    ByteBuffer out =
        ByteBuffer.allocate(4 * Long.BYTES + Integer.BYTES + FIRST_BYTES * (1 + Long.BYTES));
    out.putLong(storeId).putLong(position.segment()).putLong(position.offset());
    out.putLong(position.nextRecord()).putInt(segments.size());
    for (int first = 0; first < FIRST_BYTES; first++) {
      if (loggedBytes(first) != 0) {
        out.put((byte) first).putLong(loggedBytes(first));
      }
    }
    batch.put(KEY, out.array(), out.position());
    return dead;
  }

  private static byte[] segmentKey(long segment) {
    return ByteBuffer.allocate(KEY.length + Long.BYTES)
        .put(PREFIX)
        .put((byte) 1)
        .putLong(segment)
        .array();
  }

  long storeId() {
    return storeId;
  }

  /** Whether the index contains exactly the log up to {@code end}, and says so. */
  boolean isAt(LogPosition end) {
    return position.equals(end) && !segments.isEmpty();
  }

  /** The index contains every record before this position, and none after it. */
  LogPosition position() {
    return position;
  }

  /** The segments up to and including that of the position. */
  NavigableMap<Long, Usage> segments() {
    return Collections.unmodifiableNavigableMap(segments);
  }
}
