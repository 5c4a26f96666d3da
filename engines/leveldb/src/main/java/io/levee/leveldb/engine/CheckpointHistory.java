package io.levee.leveldb.engine;

import io.levee.leveldb.engine.index.IndexEntry;
import io.levee.leveldb.engine.log.LogPosition;
import io.levee.leveldb.engine.log.ValuePointer;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The versions of the {@link Checkpoint} records that remain in a damaged index. Unlike a
 * checkpoint, it is usable when some of them are missing.
 */
public final class CheckpointHistory {

  private static final int KIND = Checkpoint.PREFIX.length;
  private static final int POSITION_BYTES = 4 * Long.BYTES + Integer.BYTES;

  private final NavigableMap<Long, byte[]> positionsBySequence = new TreeMap<>();
  private final Map<Long, IndexEntry> segments = new HashMap<>();

  /** Whether {@code key} belongs to the engine or to replication, and not to the store. */
  public static boolean isReserved(byte[] key) {
    return Checkpoint.isReserved(key) || ReplicaKey.is(key);
  }

  /** What a pointer adds to the live bytes of its segment. */
  public static long liveBytes(byte[] key, ValuePointer pointer) {
    return Checkpoint.entryBytes(key, pointer);
  }

  /** The number of the index write that {@code entry} records; 0 if it is another entry. */
  public static long batchNumber(IndexEntry entry) {
    byte[] key = entry.key();
    byte[] stored = entry.stored();
    boolean isSlot = Checkpoint.isReserved(key) && key.length == KIND + 2 && key[KIND] == 2;
    return isSlot && stored != null && stored.length == Long.BYTES
        ? ByteBuffer.wrap(stored).getLong()
        : 0;
  }

  /** Takes an entry with a reserved key, in any order. */
  public void add(IndexEntry entry) {
    byte[] key = entry.key();
    byte[] stored = entry.stored();
    if (key.length == KIND + 1 && key[KIND] == 0) {
      if (stored != null && stored.length >= POSITION_BYTES) {
        positionsBySequence.put(entry.sequence(), stored);
      }
    } else if (key.length == KIND + 1 + Long.BYTES
        && (stored == null || stored.length == 2 * Long.BYTES)) {
      segments.merge(
          ByteBuffer.wrap(key).getLong(KIND + 1),
          entry,
          (one, other) -> one.sequence() >= other.sequence() ? one : other);
    }
  }

  /** The sequence number of the newest checkpoint, the last of its batch; -1 if there is none. */
  public long newestSequence() {
    return positionsBySequence.isEmpty() ? -1 : positionsBySequence.lastKey();
  }

  /** The store's id, if a checkpoint is left. */
  public OptionalLong storeId() {
    return positionsBySequence.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(newest().getLong());
  }

  /** How much of the log the index contained before it gave out {@code sequence}, at least. */
  public LogPosition positionBefore(long sequence) {
    Map.Entry<Long, byte[]> found = positionsBySequence.lowerEntry(sequence);
    if (found == null) {
      return LogPosition.START;
    }
    return position(found.getValue());
  }

  /** How much of the log the index contained when it wrote {@code sequence}, at most. */
  public Optional<LogPosition> positionAfter(long sequence) {
    // RocksDB's last level and damaged blocks give the number 0 to entries of any age.
    return Optional.ofNullable(sequence == 0 ? null : positionsBySequence.ceilingEntry(sequence))
        .map(found -> position(found.getValue()));
  }

  private static LogPosition position(byte[] checkpoint) {
    ByteBuffer in = ByteBuffer.wrap(checkpoint).position(Long.BYTES);
    return new LogPosition(in.getLong(), in.getLong(), in.getLong());
  }

  /** The segments in the segment table. */
  public Set<Long> listedSegments() {
    return segments.keySet().stream()
        .filter(segment -> segments.get(segment).stored() != null)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Whether the table has as many segments as the newest checkpoint says. */
  public boolean isSegmentTableComplete() {
    return !positionsBySequence.isEmpty()
        && newest().getInt(4 * Long.BYTES) == listedSegments().size();
  }

  /**
   * An obsolete table lists segments that were freed since. Removes the missing segments if exactly
   * they are too many, and returns whether it did.
   */
  public boolean forgetFreedSegments(Set<Long> existing) {
    Set<Long> listed = listedSegments();
    boolean tooMany =
        !positionsBySequence.isEmpty()
            && listed.retainAll(existing)
            && listed.size() == newest().getInt(4 * Long.BYTES);
    return tooMany && segments.keySet().retainAll(listed);
  }

  /** The length of a listed segment. */
  public OptionalLong length(long segment) {
    return field(segment, 0);
  }

  /** The live bytes of a listed segment. */
  public OptionalLong liveBytes(long segment) {
    return field(segment, Long.BYTES);
  }

  private OptionalLong field(long segment, int offset) {
    IndexEntry entry = segments.get(segment);
    return entry == null || entry.stored() == null
        ? OptionalLong.empty()
        : OptionalLong.of(ByteBuffer.wrap(entry.stored()).getLong(offset));
  }

  private ByteBuffer newest() {
    return ByteBuffer.wrap(positionsBySequence.lastEntry().getValue());
  }
}
