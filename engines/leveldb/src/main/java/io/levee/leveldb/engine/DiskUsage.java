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
 * Measures the disk space that a store's files use. Preallocated space is excluded, so that an
 * empty store uses almost none of a broker's store limit: the ballast file, which exists to be
 * released, spare segments, the unwritten end of the log, and the manifest, which is preallocated
 * too and is tiny compared with the tables that it lists.
 *
 * <p>The directory is listed at most once a second. Bytes written to the log since then are added
 * at once, because a caller that enforces a limit checks before each message, and a lot can be
 * written in a second. Thread-safe.
 */
final class DiskUsage {

  private static final long CACHE_NANOS = 1_000_000_000;

  /** LevelDB preallocates this much of its write-ahead log at the first write. */
  private static final long FIRST_MAPPING_BYTES = 64 << 10;

  /**
   * Files that are not counted. They include LevelDB's LOG, whose length is misleading because
   * Levee truncates it while LevelDB has it open.
   */
  private static final Pattern EXCLUDED =
      Pattern.compile(
          String.join(
              "|",
              Pattern.quote(Ballast.FILE),
              NumberedFiles.SPARE.pattern(),
              NumberedFiles.MANIFEST.pattern(),
              "LOG(\\.old.*)?|OPTIONS-.*"));

  /** The loss reports of a repair. No consumer can free them, so they must not block producers. */
  private static final Pattern REPORTS = Pattern.compile("levee\\.lost\\..*");

  private final Path directory;
  private final LongSupplier preallocatedLogBytes;
  private final LongSupplier writtenToLog;
  private final LongSupplier nanoTime;
  private boolean cached;
  private long listedAtNanos;
  private long writtenAtListing;
  private long bytes;

  /**
   * Measures {@code directory}.
   *
   * @param preallocatedLogBytes the bytes of the log that are preallocated and not yet written, or
   *     kept only for an archive, which must not block producers
   * @param writtenToLog a running total of the bytes written to logs; only differences are used
   */
  DiskUsage(
      Path directory,
      LongSupplier preallocatedLogBytes,
      LongSupplier writtenToLog,
      LongSupplier nanoTime) {
    this.directory = directory;
    this.preallocatedLogBytes = preallocatedLogBytes;
    this.writtenToLog = writtenToLog;
    this.nanoTime = nanoTime;
  }

  synchronized long bytes() {
    long now = nanoTime.getAsLong();
    long written = writtenToLog.getAsLong();
    if (!cached || now - listedAtNanos > CACHE_NANOS) {
      bytes = sum();
      cached = true;
      listedAtNanos = now;
      writtenAtListing = written;
    }
    return bytes + written - writtenAtListing;
  }

  /** Discards the cached size. Call after an operation that changes it substantially. */
  synchronized void forget() {
    cached = false;
  }

  private long sum() {
    Sum sum = new Sum();
    try {
      Files.walkFileTree(directory, Set.of(), 1, sum);
      return Math.max(0, sum.bytes - preallocatedLogBytes.getAsLong());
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
      return EXCLUDED.matcher(name).matches() || REPORTS.matcher(name).matches() ? 0 : length;
    }

    /** LevelDB may delete a file while the directory is being listed. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException e) {
      return FileVisitResult.CONTINUE;
    }
  }
}
