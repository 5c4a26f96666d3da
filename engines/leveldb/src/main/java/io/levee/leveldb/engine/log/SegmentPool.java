package io.levee.leveldb.engine.log;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Creates and frees segment files. A few freed files are kept as spares and overwritten, because a
 * sync inside allocated blocks needs no metadata update. For the same reason a segment that was
 * sealed early keeps the rest of its file until {@link #releaseUnused}. Thread-safe.
 *
 * <p>Only files that this opening created are reused. A paused former owner may still write to any
 * other.
 */
public final class SegmentPool {

  private static final int MAX_SPARES = 4;

  private record SealedFile(long recordBytes, long fileBytes) {
    long unusedBytes() {
      return fileBytes - recordBytes;
    }
  }

  private final Path directory;
  private final Map<Long, SealedFile> reusable = new ConcurrentHashMap<>();
  private final Deque<Path> spares = new ConcurrentLinkedDeque<>();
  private final AtomicLong spareNumbers = new AtomicLong();

  /** Deletes the spares of earlier openings. */
  SegmentPool(Path directory) throws IOException {
    this.directory = directory;
    for (Path spare : NumberedFiles.in(directory, NumberedFiles.SPARE).values()) {
      Files.delete(spare);
    }
  }

  /** Durably creates a segment. It gets its name last, so every segment has a valid header. */
  PositionalFile create(SegmentHeader header) throws IOException {
    Path spare = spares.poll();
    Path unfinished = spare != null ? spare : newSparePath();
    PositionalFile file = PositionalFile.open(unfinished, CREATE, WRITE);
    try {
      ByteBuffer start = ByteBuffer.allocate(SegmentHeader.BYTES + RecordFormat.END_MARK_BYTES);
      new RecordFormat(header.storeId())
          .putEndMark(
              start.put(header.encode()),
              new LogPosition(header.number(), SegmentHeader.BYTES, header.firstRecord()));
      file.write(start.flip(), 0);
      file.sync();
      Files.move(unfinished, SegmentFiles.path(directory, header.number()), ATOMIC_MOVE);
      DurableFiles.sync(directory);
      return file;
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** Notes a sealed segment whose records end at {@code recordBytes}. */
  void allowReuse(long segment, long recordBytes, long fileBytes) {
    reusable.put(segment, new SealedFile(recordBytes, fileBytes));
  }

  /** Removes a segment that neither the index nor a reader needs. */
  public synchronized void free(long segment) throws IOException {
    Path file = SegmentFiles.path(directory, segment);
    if (reusable.remove(segment) != null && spares.size() < MAX_SPARES && Files.exists(file)) {
      spares.add(Files.move(file, newSparePath(), ATOMIC_MOVE));
    } else {
      Files.deleteIfExists(file);
    }
  }

  /** The size of a sealed segment's file, without what {@link #unusedBytes} counts. */
  public long usedBytes(long segment) {
    SealedFile sealed = reusable.get(segment);
    return sealed != null
        ? sealed.recordBytes()
        : SegmentFiles.path(directory, segment).toFile().length();
  }

  /** The bytes of sealed segments' files after their last records. */
  long unusedBytes() {
    return reusable.values().stream().mapToLong(SealedFile::unusedBytes).sum();
  }

  /** Whether {@link #releaseUnused} would give any space back. */
  public boolean holdsUnused() {
    return !spares.isEmpty() || unusedBytes() > 0;
  }

  /**
   * Deletes all but {@code keptSpares} spares, and truncates sealed segments after their records.
   */
  public synchronized void releaseUnused(int keptSpares) throws IOException {
    while (spares.size() > keptSpares) {
      Path spare = spares.poll(); // the writer may have taken it
      if (spare != null) {
        Files.deleteIfExists(spare);
      }
    }
    for (Map.Entry<Long, SealedFile> sealed : reusable.entrySet()) {
      if (sealed.getValue().unusedBytes() > 0) {
        long recordBytes = sealed.getValue().recordBytes();
        truncate(SegmentFiles.path(directory, sealed.getKey()), recordBytes);
        sealed.setValue(new SealedFile(recordBytes, recordBytes));
      }
    }
  }

  /** Skips a missing file, because reading the segment reports that as damage. */
  private static void truncate(Path segment, long bytes) throws IOException {
    if (Files.exists(segment)) {
      try (PositionalFile file = PositionalFile.open(segment, WRITE)) {
        file.truncate(bytes);
      }
    }
  }

  private Path newSparePath() {
    return directory.resolve(NumberedFiles.spareName(spareNumbers.incrementAndGet()));
  }
}
