package io.levee.leveldb.engine.log;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.PositionalFile;
import io.levee.leveldb.engine.directory.StoreDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The contents of {@code levee.tail}: a lower bound for the end of the log. Without it, a log that
 * lost its last records would look complete.
 *
 * <p>The file is overwritten after every append, but synced only when a segment begins or the store
 * closes. So it is exact after a kill, and may lag within the newest segment after a power cut.
 *
 * @param written the end of the last record
 * @param syncedOffset how far that segment is synced
 * @param endMarked whether an end mark follows that segment's last record. A closed store has none,
 *     and neither has one that an earlier release wrote. Stored as one byte after the checksum.
 */
record LogTail(long storeId, LogPosition written, long syncedOffset, boolean endMarked) {

  private static final int FIELDS = 5;

  static final int BYTES = CheckedLongs.bytes(FIELDS);
  static final int MARKED_BYTES = BYTES + 1;

  /** The first {@link #BYTES} bytes, which change with every append. */
  ByteBuffer encode() {
    return CheckedLongs.encode(
        storeId, written.segment(), written.offset(), written.nextRecord(), syncedOffset);
  }

  /** Empty if the bytes are damaged. */
  static Optional<LogTail> decode(ByteBuffer bytes) {
    boolean endMarked = bytes.remaining() > BYTES && bytes.get(bytes.position() + BYTES) != 0;
    return CheckedLongs.decode(bytes, FIELDS)
        .map(f -> new LogTail(f[0], new LogPosition(f[1], f[2], f[3]), f[4], endMarked));
  }

  /** Durably replaces the file with a new one, which a former owner does not have open. */
  PositionalFile install(Path directory) throws IOException {
    Path unfinished = directory.resolve(StoreDirectory.TAIL + ".new");
    Files.deleteIfExists(unfinished);
    try (PositionalFile file = PositionalFile.open(unfinished, CREATE_NEW, WRITE)) {
      file.write(
          ByteBuffer.allocate(MARKED_BYTES).put(encode()).put((byte) (endMarked ? 1 : 0)).flip(),
          0);
      file.sync();
    }
    Path tail = Files.move(unfinished, directory.resolve(StoreDirectory.TAIL), ATOMIC_MOVE);
    DurableFiles.sync(directory);
    return PositionalFile.open(tail, WRITE);
  }
}
