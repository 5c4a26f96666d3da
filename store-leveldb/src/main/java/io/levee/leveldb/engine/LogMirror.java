package io.levee.leveldb.engine;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What stands in for one of LevelDB's logs, {@code 000012.mirror} for {@code 000012.log}: a log of
 * the same format that leads to the same keys and values. It is what is forced to the disk.
 *
 * <p>LevelDB writes its log through a memory map. To force that takes the pages away from every
 * processor and costs a fault for each that is written again; a file that is written with ordinary
 * calls costs neither.
 *
 * <p>A record that is forced into space which the file system has yet to allocate makes it write
 * its own journal as well, each time. So the space behind a small write is filled with zeros and
 * forced, a piece at a time; until that is used up, a force writes the record alone. Zeros are what
 * LevelDB expects at the end of a log.
 */
final class LogMirror implements AutoCloseable {

  private static final int PIECE_BYTES = 256 << 10;

  /** A piece that fewer writes than this use up costs more than it spares. */
  private static final int WRITES_THAT_PAY = 4;

  /**
   * Zeros are written a page at a time. Linux may keep what one call wrote as one unit, which it
   * then writes whole at every force: 1 MiB for a record of 2,000 bytes, seen with 6.18 on ext4.
   */
  private static final int PAGE_BYTES = 4 << 10;

  private final Path path;
  private final SteadyFile mirror;
  private final LogWriter records;
  private final ByteBuffer zeros = ByteBuffer.allocate(PAGE_BYTES);
  private long writtenTo;
  private long forcedTo;
  private long filledTo;

  private LogMirror(Path path, SteadyFile mirror) {
    this.path = path;
    this.mirror = mirror;
    this.records = new LogWriter(mirror::write);
  }

  /** Begins an empty mirror of {@code log}. */
  static LogMirror begin(Path log) throws IOException {
    Path file = pathOf(log);
    Files.deleteIfExists(file);
    return new LogMirror(file, new SteadyFile(file, Set.of(CREATE, WRITE)));
  }

  /** The file of the mirror that belongs to {@code log}. */
  static Path pathOf(Path log) {
    return log.resolveSibling(log.getFileName().toString().replace(".log", ".mirror"));
  }

  /** The log that belongs to the mirror {@code file}. */
  static Path logOf(Path file) {
    return file.resolveSibling(file.getFileName().toString().replace(".mirror", ".log"));
  }

  /** The file of this mirror. */
  Path path() {
    return path;
  }

  /** When this returns, {@code record} survives the death of the process. */
  void append(LogWriter.Payload record) throws IOException {
    records.append(record);
    writtenTo = records.endOffset();
  }

  /** Where its records end. */
  long endOffset() {
    return writtenTo;
  }

  /** What was appended survives a power cut when this returns; the file's name may not. */
  void force() throws IOException {
    long written = writtenTo - forcedTo;
    if (written > 0) {
      mirror.force();
      forcedTo = writtenTo;
      if (writtenTo >= filledTo && written <= PIECE_BYTES / WRITES_THAT_PAY) {
        fill();
      }
    }
  }

  /** Up to where it is forced, when more was appended. */
  OptionalLong forcedWhileMoreWaits() {
    return forcedTo < writtenTo ? OptionalLong.of(forcedTo) : OptionalLong.empty();
  }

  /** Where that fails, on a full disk, the mirror does without. */
  private void fill() throws IOException {
    try {
      for (long at = writtenTo; at < writtenTo + PIECE_BYTES; ) {
        long pageEnd = at - at % PAGE_BYTES + PAGE_BYTES;
        zeros.clear().limit((int) (Math.min(writtenTo + PIECE_BYTES, pageEnd) - at));
        mirror.write(zeros, at);
        at += zeros.limit();
      }
    } catch (IOException e) {
      filledTo = Long.MAX_VALUE;
      return;
    }
    filledTo = writtenTo + PIECE_BYTES;
    mirror.force();
  }

  /** The bytes of the file that hold no record yet. */
  long aheadBytes() {
    return filledTo == Long.MAX_VALUE ? 0 : Math.max(0, filledTo - writtenTo);
  }

  @Override
  public void close() throws IOException {
    mirror.close();
  }
}
