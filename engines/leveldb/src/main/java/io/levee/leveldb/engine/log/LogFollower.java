package io.levee.leveldb.engine.log;

import static java.nio.file.StandardOpenOption.READ;

import io.levee.engine.Batch;
import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/**
 * Reads the records of a {@link LogHistory} in order, one operation at a time. A call throws {@link
 * DamagedSegmentException} or {@link LogHistory.FreedSegmentException} if a record is lost. What
 * was read counts only once {@link #close} has returned, because a freed file is overwritten.
 */
public final class LogFollower implements AutoCloseable {

  private final LogHistory log;
  private final LogPosition end;
  private LogPosition position;
  private PositionalFile file; // null between segments
  private RecordReader records;
  private long segmentEnd;

  LogFollower(LogHistory log, LogPosition from, LogPosition end) {
    this.log = log;
    this.position = from;
    this.end = end;
  }

  /** The start of the current record. */
  public LogPosition position() {
    return position;
  }

  /** Whether there is a current record. The other calls require one. */
  public boolean hasRecord() throws IOException {
    while (position.nextRecord() < end.nextRecord()) {
      if (file == null) {
        openSegment();
      }
      if (position.offset() < segmentEnd) {
        return true;
      }
      close();
      position =
          new LogPosition(position.segment() + 1, SegmentHeader.BYTES, position.nextRecord());
    }
    return false;
  }

  /** Only the next segment knows where this one ends: a former owner may have written beyond. */
  private void openSegment() throws IOException {
    long segment = position.segment();
    segmentEnd =
        segment == end.segment()
            ? end.offset()
            : log.header(segment + 1).orElseThrow(() -> log.freed(segment + 1)).previousEnd();
    try {
      PositionalFile opened = PositionalFile.open(log.path(segment), READ);
      file = opened;
      records =
          new RecordReader(
              log.storeId(),
              segment,
              (bytes, offset) -> log.read(opened, segment, bytes, offset),
              segmentEnd);
    } catch (NoSuchFileException e) {
      throw log.freed(segment);
    }
  }

  /** The unverified value of the record's first operation, if that puts {@code key}. */
  public Optional<byte[]> leadingValue(byte[] key) throws IOException {
    return records.leadingValue(header(), key);
  }

  /** Verifies the record, reports its operations and moves on. */
  public void read(Batch.Visitor visitor) throws IOException {
    if (!records.visitWithValues(header(), visitor)) {
      throw damaged();
    }
    skip();
  }

  /** Moves on to the next record. */
  public void skip() throws IOException {
    position = new LogPosition(position.segment(), header().end(), position.nextRecord() + 1);
  }

  private RecordReader.Header header() throws IOException {
    return records
        .header(position.offset())
        .filter(header -> header.number() == position.nextRecord() && header.end() <= segmentEnd)
        .orElseThrow(this::damaged);
  }

  private IOException damaged() {
    return log.damaged(position.segment(), "is damaged at byte " + position.offset(), null);
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      PositionalFile open = file;
      file = null;
      open.close();
      if (!log.path(position.segment()).toFile().exists()) {
        throw log.freed(position.segment());
      }
    }
  }
}
