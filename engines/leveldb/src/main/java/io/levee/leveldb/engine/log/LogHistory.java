package io.levee.leveldb.engine.log;

import static java.nio.file.StandardOpenOption.READ;

import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The commit log of a running engine, for an archive. An engine offers this service if it retains
 * its log. Reading takes no lock of the engine and pins no file.
 *
 * @param directory the store's, as users know it
 * @param files the directory of the segments
 * @param end gives the end of the last record, which may be unconfirmed
 * @param retainedBytes gives the size of the segments that are kept only for the archive
 * @param newestDropped gives the newest segment that was freed although it might have been needed
 */
public record LogHistory(
    Path directory,
    Path files,
    long storeId,
    Supplier<LogPosition> end,
    LongSupplier retainedBytes,
    LongSupplier newestDropped) {

  /** The position of a segment's first record, or empty if the segment has been freed. */
  public Optional<LogPosition> startOf(long segment) throws IOException {
    return header(segment)
        .map(header -> new LogPosition(segment, SegmentHeader.BYTES, header.firstRecord()));
  }

  /** Reads from {@code from} to where the log ends now. */
  public LogFollower follow(LogPosition from) {
    return new LogFollower(this, from, end.get());
  }

  Optional<SegmentHeader> header(long segment) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
    try (PositionalFile file = PositionalFile.open(path(segment), READ)) {
      read(file, segment, bytes, 0);
    } catch (NoSuchFileException freed) {
      return Optional.empty();
    }
    return Optional.of(
        SegmentHeader.decode(bytes.flip())
            .filter(header -> header.storeId() == storeId && header.number() == segment)
            .orElseThrow(() -> damaged(segment, "has a damaged header", null)));
  }

  boolean read(PositionalFile file, long segment, ByteBuffer bytes, long offset)
      throws IOException {
    try {
      return file.read(bytes, offset);
    } catch (IOException e) {
      throw damaged(segment, "cannot be read at byte " + offset + " (" + e + ")", e);
    }
  }

  Path path(long segment) {
    return SegmentFiles.path(files, segment);
  }

  /** A freed segment may have been reused or truncated, which only looks like damage. */
  IOException damaged(long segment, String what, Throwable cause) {
    return path(segment).toFile().exists()
        ? new DamagedSegmentException(SegmentFiles.path(directory, segment) + " " + what, cause)
        : freed(segment);
  }

  IOException freed(long segment) {
    return new FreedSegmentException(SegmentFiles.path(directory, segment) + " has been freed");
  }

  /** A segment was freed before or while it was read. */
  public static final class FreedSegmentException extends IOException {
    private static final long serialVersionUID = 1L;

    private FreedSegmentException(String message) {
      super(message);
    }
  }
}
