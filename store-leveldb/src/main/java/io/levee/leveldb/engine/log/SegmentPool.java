package io.levee.leveldb.engine.log;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Creates and frees segment files. A few freed files are kept as spares and overwritten, because a
 * sync inside allocated blocks needs no metadata update. Thread-safe.
 *
 * <p>Only files that this opening created are reused. A paused former owner may still write to any
 * other.
 */
public final class SegmentPool {

  private static final int MAX_SPARES = 4;

  private final Path directory;
  private final Set<Long> reusable = ConcurrentHashMap.newKeySet();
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
      file.write(header.encode(), 0);
      file.sync();
      Files.move(unfinished, SegmentFiles.path(directory, header.number()), ATOMIC_MOVE);
      DurableFiles.force(directory);
      return file;
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  void allowReuse(long segment) {
    reusable.add(segment);
  }

  /** Removes a segment that neither the index nor a reader needs. */
  public void free(long segment) throws IOException {
    Path file = SegmentFiles.path(directory, segment);
    if (reusable.remove(segment) && spares.size() < MAX_SPARES && Files.exists(file)) {
      spares.add(Files.move(file, newSparePath(), ATOMIC_MOVE));
    } else {
      Files.deleteIfExists(file);
    }
  }

  /** Whether any freed file is waiting to be reused. */
  public boolean hasSpares() {
    return !spares.isEmpty();
  }

  /** Gives the space of all spares back. */
  public void deleteSpares() throws IOException {
    for (Path spare = spares.poll(); spare != null; spare = spares.poll()) {
      Files.deleteIfExists(spare);
    }
  }

  private Path newSparePath() {
    return directory.resolve(NumberedFiles.spareName(spareNumbers.incrementAndGet()));
  }
}
