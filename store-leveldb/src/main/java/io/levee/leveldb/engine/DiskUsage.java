package io.levee.leveldb.engine;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The bytes that the files of a store take. What is only held ready is left out: the ballast, which
 * is there to be given back, the space ahead of the log, and the manifest, which is mapped ahead as
 * well and holds next to nothing beside the tables that it lists. So an empty store takes next to
 * nothing of what a broker is allowed to keep. LevelDB's logs are left out too: they repeat the
 * mirrors, and a new message must not count twice against the broker's limit.
 *
 * <p>The directory is listed at most once a second, however often the question is asked. What was
 * written to the log since counts at once: whoever keeps to a limit asks before each message, and
 * much can come in a second. Thread-safe.
 */
final class DiskUsage {

  private static final long KEPT_NANOS = 1_000_000_000;

  private final Path directory;
  private final LongSupplier aheadOfLog;
  private final LongSupplier writtenToLog;
  private final LongSupplier nanoTime;
  private boolean known;
  private long knownAtNanos;
  private long knownAtWritten;
  private long bytes;

  /**
   * The use of {@code directory}.
   *
   * @param aheadOfLog how much of the log is not written yet
   * @param writtenToLog how much was written to logs, counted from anywhere
   */
  DiskUsage(
      Path directory, LongSupplier aheadOfLog, LongSupplier writtenToLog, LongSupplier nanoTime) {
    this.directory = directory;
    this.aheadOfLog = aheadOfLog;
    this.writtenToLog = writtenToLog;
    this.nanoTime = nanoTime;
  }

  synchronized long bytes() {
    long now = nanoTime.getAsLong();
    long written = writtenToLog.getAsLong();
    if (!known || now - knownAtNanos > KEPT_NANOS) {
      bytes = sum();
      known = true;
      knownAtNanos = now;
      knownAtWritten = written;
    }
    return bytes + written - knownAtWritten;
  }

  /** Makes the next question look again, after something that changes much. */
  synchronized void forget() {
    known = false;
  }

  private long sum() {
    Sum sum = new Sum();
    try {
      Files.walkFileTree(directory, Set.of(), 1, sum);
      return Math.max(0, sum.bytes - aheadOfLog.getAsLong());
    } catch (IOException e) {
      throw new EngineException(
          Code.DIRECTORY, "the size of " + directory + " is unknown: " + e, e);
    }
  }

  private static final class Sum extends SimpleFileVisitor<Path> {
    private long bytes;

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      bytes += attributes.isRegularFile() && !isHeldReady(file) ? attributes.size() : 0;
      return FileVisitResult.CONTINUE;
    }

    private static boolean isHeldReady(Path file) {
      return file.endsWith(Ballast.FILE)
          || NumberedFiles.LOG.matcher(file.getFileName().toString()).matches()
          || InfoLog.isOne(file)
          || NumberedFiles.MANIFEST.matcher(file.getFileName().toString()).matches();
    }

    /** LevelDB deletes files while they are listed. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException e) {
      return FileVisitResult.CONTINUE;
    }
  }
}
