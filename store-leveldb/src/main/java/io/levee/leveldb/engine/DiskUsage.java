package io.levee.leveldb.engine;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.Ballast;
import io.levee.leveldb.engine.directory.NumberedFiles;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * The bytes that the files of a store take. What is only held ready is left out: the ballast, which
 * is there to be given back, spare segments, the space ahead of the log, and the manifest, which is
 * mapped ahead as well and holds next to nothing beside the tables that it lists. So an empty store
 * takes next to nothing of what a broker is allowed to keep.
 *
 * <p>The directory is listed at most once a second, however often the question is asked. What was
 * written to the log since counts at once: whoever keeps to a limit asks before each message, and
 * much can come in a second. Thread-safe.
 */
final class DiskUsage {

  private static final long KEPT_NANOS = 1_000_000_000;

  /** LevelDB's log has this length from its first write on. */
  private static final long FIRST_MAPPING_BYTES = 64 << 10;

  /** The length of LevelDB's LOG says little: it is emptied behind LevelDB's back. */
  private static final Pattern HELD_READY =
      Pattern.compile(
          String.join(
              "|",
              Pattern.quote(Ballast.FILE),
              NumberedFiles.SPARE.pattern(),
              NumberedFiles.MANIFEST.pattern(),
              "LOG(\\.old.*)?|OPTIONS-.*"));

  /** A repair's lists of losses. No consumer can free them, so they must not block producers. */
  private static final Pattern REPORTS = Pattern.compile("levee\\.lost\\..*");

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
      if (attributes.isRegularFile()) {
        bytes += usedBytes(file.getFileName().toString(), attributes.size());
      }
      return FileVisitResult.CONTINUE;
    }

    private static long usedBytes(String name, long length) {
      if (NumberedFiles.LOG.matcher(name).matches()) {
        return Math.max(0, length - FIRST_MAPPING_BYTES);
      }
      return HELD_READY.matcher(name).matches() || REPORTS.matcher(name).matches() ? 0 : length;
    }

    /** LevelDB deletes files while they are listed. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException e) {
      return FileVisitResult.CONTINUE;
    }
  }
}
