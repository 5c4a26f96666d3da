package io.levee.leveldb.engine.log;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.directory.PositionalFile;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.log.RecordReader.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Validates and replays the log after a checkpoint, without changing a file.
 *
 * <p>A sealed segment must be intact up to the end that its successor records. The newest one may
 * end in a torn write, but not before a point that is known to have been synced: either {@link
 * LogTail} or a later record says so. Only an end mark shows that no write was lost after that.
 */
public final class LogRecovery {

  /** The end of a log without segments. */
  private static final LogPosition NO_LOG = new LogPosition(0, 0, 1);

  private static final int REWRITE_BYTES = 128 << 10;

  private final Path directory;
  private final Path tailFile;
  private final Optional<LogTail> tail;
  private final SortedMap<Long, Path> segments;
  private final SortedMap<Long, Long> lengths = new TreeMap<>();
  private long storeId;
  private LogPosition end = NO_LOG;
  private long syncedOffset;
  private long replayedBytes;
  private long droppedBytes;
  private long missingRecords;
  private boolean tailIgnored;
  private boolean dropsLaterRecords;

  /** Reads the tail before any segment, so that a former owner cannot move it past them. */
  private LogRecovery(Path directory) throws IOException {
    this.directory = directory;
    this.tailFile = directory.resolve(StoreDirectory.TAIL);
    this.tail = LogTail.decode(readStart(tailFile, LogTail.MARKED_BYTES));
    this.segments = NumberedFiles.in(directory, NumberedFiles.SEGMENT);
  }

  /** Replays the records after {@code checkpoint}. Damage is an {@link EngineException}. */
  public static LogRecovery after(
      Path directory, long storeId, LogPosition checkpoint, OperationVisitor visitor)
      throws IOException {
    LogRecovery recovery = new LogRecovery(directory);
    recovery.replay(storeId, checkpoint, visitor);
    return recovery;
  }

  /** Replays the whole log of a store that has no checkpoint yet. There may be no log. */
  public static LogRecovery fromStart(Path directory, OperationVisitor visitor) throws IOException {
    LogRecovery recovery = new LogRecovery(directory);
    if (recovery.segments.isEmpty() && !Files.exists(recovery.tailFile)) {
      recovery.storeId = ThreadLocalRandom.current().nextLong();
    } else {
      recovery.replay(recovery.header(1).storeId(), LogPosition.START, visitor);
      // The first opening writes the tail after the first segment, and may have been killed.
      // So may the next ones, each of which begins a segment.
      recovery.tailIgnored &= recovery.end.nextRecord() != LogPosition.START.nextRecord();
    }
    return recovery;
  }

  private void replay(long id, LogPosition from, OperationVisitor visitor) throws IOException {
    storeId = id;
    end = from;
    Optional<LogTail> known = tail.filter(found -> found.storeId() == id);
    tailIgnored = known.isEmpty();
    long newest = Math.max(from.segment(), segments.isEmpty() ? 0 : segments.lastKey());
    newest = Math.max(newest, known.map(found -> found.written().segment()).orElse(0L));
    while (end.segment() < newest) {
      replaySealed(visitor);
    }
    replayNewest(known.filter(found -> found.written().segment() == end.segment()), visitor);
    lengths.put(end.segment(), end.offset());
  }

  private void replaySealed(OperationVisitor visitor) throws IOException {
    SegmentHeader next = header(end.segment() + 1);
    if (next.storeId() != storeId) {
      throw corrupt(next.number(), "belongs to another store");
    }
    if (end.offset() < next.previousEnd()) {
      try (PositionalFile file = open(end.segment())) {
        replayRecords(reader(file, Math.min(file.size(), next.previousEnd())), visitor);
      }
    }
    if (end.offset() != next.previousEnd() || end.nextRecord() != next.firstRecord()) {
      throw corrupt(
          end.segment(),
          "is damaged or truncated at byte %d; its records should end at byte %d"
              .formatted(end.offset(), next.previousEnd()));
    }
    lengths.put(end.segment(), end.offset());
    end = new LogPosition(next.number(), SegmentHeader.BYTES, next.firstRecord());
  }

  private void replayNewest(Optional<LogTail> known, OperationVisitor visitor) throws IOException {
    syncedOffset = Math.max(end.offset(), known.map(LogTail::syncedOffset).orElse(0L));
    boolean checkpointed = known.filter(found -> found.written().equals(end)).isPresent();
    if (checkpointed && !segments.containsKey(end.segment())) {
      return; // only its values are lost, which the caller finds in the index's list of segments
    }
    try (PositionalFile file = open(end.segment())) {
      RecordReader records = reader(file, file.size());
      replayRecords(records, visitor);
      requireTornEnd(records);
      if (droppedBytes == 0
          && known.filter(LogTail::endMarked).isPresent()
          && !records.isEndMark(end.offset())) {
        // A record overwrote the end mark and is lost. Any number of later records may be lost too.
        droppedBytes = RecordFormat.END_MARK_BYTES;
        dropsLaterRecords = true;
      }
    }
    if (end.offset() < syncedOffset) {
      throw corrupt(
          end.segment(),
          "is damaged or truncated at byte %d, but was synced up to byte %d"
              .formatted(end.offset(), syncedOffset));
    }
    if (known.isPresent() && known.get().written().offset() > end.offset()) {
      droppedBytes = Math.max(droppedBytes, known.get().written().offset() - end.offset());
      missingRecords = known.get().written().nextRecord() - end.nextRecord();
    }
  }

  private void replayRecords(RecordReader records, OperationVisitor visitor) throws IOException {
    for (Optional<Header> header = records.header(end.offset());
        header.isPresent()
            && header.get().number() == end.nextRecord()
            && records.visit(header.get(), visitor);
        header = records.header(end.offset())) {
      replayedBytes += header.get().end() - end.offset();
      end = new LogPosition(end.segment(), header.get().end(), end.nextRecord() + 1);
    }
  }

  /**
   * Throws unless the invalid bytes are a torn write. Later unsynced records may survive a power
   * cut, but a record that was written after these bytes were synced proves damage.
   */
  private void requireTornEnd(RecordReader records) throws IOException {
    for (Optional<Header> later = records.findHeader(end.offset(), end.nextRecord());
        later.isPresent();
        later = records.findHeader(later.get().end(), end.nextRecord())) {
      if (later.get().syncedOffset() > end.offset()) {
        throw corrupt(
            end.segment(),
            "is damaged at byte %d, before a later commit at byte %d"
                .formatted(end.offset(), later.get().offset()));
      }
      droppedBytes = later.get().end() - end.offset();
      dropsLaterRecords |= later.get().offset() > end.offset();
    }
  }

  private SegmentHeader header(long segment) throws IOException {
    Optional<SegmentHeader> header =
        SegmentHeader.decode(readStart(existing(segment), SegmentHeader.BYTES));
    return header
        .filter(found -> found.number() == segment)
        .orElseThrow(() -> corrupt(segment, "has a damaged or missing header"));
  }

  private static ByteBuffer readStart(Path path, int bytes) throws IOException {
    ByteBuffer start = ByteBuffer.allocate(bytes);
    if (Files.exists(path)) {
      try (PositionalFile file = PositionalFile.open(path, READ)) {
        file.read(start, 0);
      }
    }
    return start.flip();
  }

  private RecordReader reader(PositionalFile file, long limit) {
    return new RecordReader(storeId, end.segment(), file::read, limit);
  }

  private PositionalFile open(long segment) throws IOException {
    return PositionalFile.open(existing(segment), READ);
  }

  private Path existing(long segment) {
    Path path = segments.get(segment);
    if (path == null) {
      throw corrupt(segment, "belongs to the store and is missing; put it back if you can");
    }
    return path;
  }

  private EngineException corrupt(long segment, String what) {
    return new EngineException(Code.CORRUPT, SegmentFiles.path(directory, segment) + " " + what);
  }

  /**
   * Writes the unsynced records again and syncs them. After a failed fsync the kernel keeps their
   * pages in its cache as clean, so a sync alone would not bring them to disk.
   */
  void syncReplayed(Path fencedPath) throws IOException {
    if (syncedOffset >= end.offset()) {
      return;
    }
    Path path = SegmentFiles.path(fencedPath, end.segment());
    try (PositionalFile file = PositionalFile.open(path, READ, WRITE)) {
      ByteBuffer piece = ByteBuffer.allocate(REWRITE_BYTES);
      for (long at = syncedOffset; at < end.offset(); at += REWRITE_BYTES) {
        file.read(piece.clear().limit((int) Math.min(REWRITE_BYTES, end.offset() - at)), at);
        file.write(piece.flip(), at);
      }
      file.sync();
    }
  }

  LogPosition end() {
    return end;
  }

  /** The lengths of the segments from the checkpoint's on. */
  SortedMap<Long, Long> lengths() {
    return lengths;
  }

  /** The store's id; a new one if there was no log. */
  public long storeId() {
    return storeId;
  }

  /** All segment files that were found, by number. */
  public SortedMap<Long, Path> segments() {
    return segments;
  }

  /** The bytes of the records that were replayed. */
  public long replayedBytes() {
    return replayedBytes;
  }

  /** The bytes at the end that were incomplete and are left out. */
  public long droppedBytes() {
    return droppedBytes;
  }

  /**
   * Returns the newest segment if recovery may have dropped more from it than one unfinished write.
   */
  public OptionalLong segmentWithDroppedCommits() {
    return dropsLaterRecords || (droppedBytes > 0 && (missingRecords > 0 || tailIgnored))
        ? OptionalLong.of(end.segment())
        : OptionalLong.empty();
  }

  /** How many unsynced records are known to be lost. */
  public long missingRecords() {
    return missingRecords;
  }

  /** Why the end of the log could not be checked; empty if it was. */
  public Optional<String> uncheckedEnd() {
    return tailIgnored
        ? Optional.of(tailFile + (Files.exists(tailFile) ? " is damaged" : " is missing"))
        : Optional.empty();
  }
}
