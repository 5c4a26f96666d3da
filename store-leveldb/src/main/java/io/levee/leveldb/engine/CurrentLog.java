package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.LogRecords.BLOCK_BYTES;
import static io.levee.leveldb.engine.LogRecords.HEADER_BYTES;
import static java.nio.file.StandardOpenOption.READ;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedMap;

/**
 * Knows which of LevelDB's logs has received a write, and where in it the write ends.
 *
 * <p>It costs one look at one file for each write. The length that the log must have is known, for
 * the framing of records is:
 *
 * <pre>
 *   log    = block*            a block is 32 KiB
 *   block  = fragment*, zeros  less than 7 bytes at the end are left unused
 *   fragment = crc u32, length u16, kind u8, payload
 * </pre>
 *
 * <p>LevelDB maps its log ahead of what it writes, and cuts it to its exact length when it begins
 * the next one; but it goes on when that fails. So a log which has no fragment behind the last
 * write did not receive this one, be it too short or zeros there; that shows also in a log which
 * was deleted since.
 *
 * <p>That look is a read of the kind of a fragment. Who asks for the length instead makes Linux
 * (from 6.13) note the exact time of the next change, which dirties the block of the disk that has
 * the attributes of many files; and each force of one of them then writes it as well.
 *
 * <p>Thread-safe; but each write has to be noted before the next begins.
 */
final class CurrentLog implements AutoCloseable {

  private static final int KIND_AT = 6;

  private final Path directory;
  private final ByteBuffer kind = ByteBuffer.allocateDirect(1);
  private SteadyFile file;
  private long endOffset;
  private long number;

  /** Begins with the log of a database that was just opened, which is always a new one. */
  CurrentLog(Path directory) throws IOException {
    this.directory = directory;
    follow();
  }

  /**
   * Takes note of a write of {@code payloadBytes} that LevelDB has answered.
   *
   * @return whether it went to the log that was the current one before
   */
  synchronized boolean wrote(long payloadBytes) throws IOException {
    long end = endOffset(endOffset, payloadBytes);
    if (hasNext()) {
      endOffset = end;
      return true;
    }
    if (!follow() && endOffset > 0) {
      throw new IOException("log " + number + " was cut while it was in use");
    }
    // Nothing in it: a log before it received the write, and a compaction began this one since.
    endOffset = length() == 0 ? 0 : endOffset(0, payloadBytes);
    return false;
  }

  /** The sequence in the first record of the log; 0, which no operation has, when there is none. */
  synchronized long firstSequence() throws IOException {
    ByteBuffer sequence = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    try {
      file.read(sequence, HEADER_BYTES);
      return sequence.getLong(0);
    } catch (NoSuchFileException e) {
      return 0; // deleted, and closed by an interrupt
    }
  }

  /** Goes on with the newest log; whether another was begun, to which nothing is written yet. */
  synchronized boolean follow() throws IOException {
    SortedMap<Long, Path> logs = NumberedFiles.in(directory, NumberedFiles.LOG);
    while (!logs.isEmpty() && logs.lastKey() > number) {
      if (begin(logs.lastKey(), logs.get(logs.lastKey()))) {
        return true;
      }
      logs = NumberedFiles.in(directory, NumberedFiles.LOG);
    }
    return false;
  }

  /** Whether the log is still there; if not, a compaction has begun yet another. */
  private boolean begin(long newest, Path log) throws IOException {
    try {
      SteadyFile opened = new SteadyFile(log, Set.of(READ));
      close();
      file = opened;
      number = newest;
      endOffset = 0;
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Where a record of {@code payloadBytes} ends that is appended at {@code offset}. */
  static long endOffset(long offset, long payloadBytes) {
    long end = offset;
    long left = payloadBytes;
    do {
      long room = BLOCK_BYTES - end % BLOCK_BYTES;
      if (room < HEADER_BYTES) {
        end += room;
        room = BLOCK_BYTES;
      }
      long part = Math.min(left, room - HEADER_BYTES);
      end += HEADER_BYTES + part;
      left -= part;
    } while (left > 0);
    return end;
  }

  /** The number in the name of the log that receives what is written. */
  synchronized long number() {
    return number;
  }

  /** Where its records end. */
  synchronized long endOffset() {
    return endOffset;
  }

  /** Whether a record lies behind the last one. */
  private boolean hasNext() throws IOException {
    long room = BLOCK_BYTES - endOffset % BLOCK_BYTES;
    long begin = endOffset + (room < HEADER_BYTES ? room : 0);
    try {
      file.read(kind.clear(), begin + KIND_AT);
    } catch (NoSuchFileException e) {
      return false; // deleted, and closed by an interrupt
    }
    return !kind.hasRemaining() && kind.get(0) != 0;
  }

  private long length() throws IOException {
    try {
      return file.size();
    } catch (NoSuchFileException e) {
      return 0; // deleted, and closed by an interrupt
    }
  }

  @Override
  public synchronized void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
