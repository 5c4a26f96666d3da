package io.levee.leveldb.engine.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and verifies logged values for one get or scan. When values follow each other in a segment,
 * it reads ahead, so a page of one queue takes a few system calls. When scans keep jumping within a
 * segment, one of them loads it into the page cache.
 *
 * <p>It caches bytes, so it may only read values that were written before it was created.
 */
public final class ValueReader {

  private static final Logger log = LoggerFactory.getLogger(ValueReader.class);

  private static final int MAX_WINDOW_BYTES = 64 << 10;

  /** Copying a larger gap costs more than another system call. */
  private static final int MAX_GAP_BYTES = 4 << 10;

  /** All threads load segments into this, and none reads it. */
  private static final ByteBuffer DISCARDED = ByteBuffer.allocateDirect(128 << 10);

  private final SegmentFiles files;
  private final RecordFormat format;
  private final ScatteredReads scattered;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowSegment;
  private long windowOffset;
  private long previousEnd;
  private boolean loadedSegment;

  ValueReader(SegmentFiles files, RecordFormat format, ScatteredReads scattered) {
    this.scattered = scattered;
    this.files = files;
    this.format = format;
  }

  /**
   * The value of {@code key} at {@code pointer}.
   *
   * @throws DamagedSegmentException if the value is damaged or its segment is missing
   */
  public byte[] read(byte[] key, ValuePointer pointer) throws IOException {
    byte[] value = new byte[pointer.length()];
    int checksum;
    if (value.length >= MAX_WINDOW_BYTES / 4) {
      readFully(pointer, ByteBuffer.wrap(value), pointer.offset());
      ByteBuffer trailer = ByteBuffer.allocate(RecordFormat.CHECKSUM_BYTES);
      readFully(pointer, trailer, pointer.offset() + value.length);
      checksum = trailer.getInt(0);
    } else {
      int index = load(pointer);
      checksum = window.get(index, value).getInt(index + value.length);
    }
    if (checksum
        != format.valueChecksum(pointer.segment(), pointer.offset(), key, ByteBuffer.wrap(value))) {
      throw files.damaged(pointer.segment(), "is damaged at byte " + pointer.offset(), null);
    }
    return value;
  }

  private int load(ValuePointer pointer) throws IOException {
    int needed = pointer.length() + RecordFormat.CHECKSUM_BYTES;
    long offset = pointer.offset();
    boolean ahead = pointer.segment() == windowSegment && offset >= windowOffset;
    if (!ahead || offset + needed > windowOffset + window.limit()) {
      boolean sequential = ahead && offset - previousEnd <= MAX_GAP_BYTES;
      // One segment per scan at most, so that no page waits long.
      if (ahead
          && !sequential
          && !loadedSegment
          && scattered.add(pointer.segment(), System.nanoTime())) {
        loadedSegment = true;
        loadSegment(pointer.segment());
      }
      int wanted = sequential ? Math.min(MAX_WINDOW_BYTES, 4 * window.limit()) : 0;
      if (wanted <= needed || !readAhead(pointer, wanted, needed)) {
        readFully(pointer, resetWindow(needed), offset);
      }
      windowSegment = pointer.segment();
      windowOffset = offset;
    }
    previousEnd = offset + needed;
    return (int) (offset - windowOffset);
  }

  private void loadSegment(long segment) throws IOException {
    try {
      long offset = 0;
      while (files.read(segment, DISCARDED.duplicate(), offset)) {
        offset += DISCARDED.capacity();
      }
    } catch (DamagedSegmentException e) {
      // The exact read of a value reports the damage if it is affected.
      log.debug("Cannot read segment {} ahead", segment, e);
    }
  }

  private boolean readAhead(ValuePointer pointer, int wanted, int needed) throws IOException {
    try {
      files.read(pointer.segment(), resetWindow(wanted), pointer.offset());
    } catch (DamagedSegmentException e) {
      return false; // the bad sector may lie after this value; the exact read reports it if not
    }
    return window.flip().limit() >= needed;
  }

  private ByteBuffer resetWindow(int bytes) {
    windowSegment = 0;
    if (window.capacity() < bytes) {
      window = ByteBuffer.allocate(bytes);
    }
    return window.clear().limit(bytes);
  }

  private void readFully(ValuePointer pointer, ByteBuffer bytes, long offset) throws IOException {
    if (!files.read(pointer.segment(), bytes, offset)) {
      throw files.damaged(
          pointer.segment(), "ends inside the value at byte " + pointer.offset(), null);
    }
  }
}
