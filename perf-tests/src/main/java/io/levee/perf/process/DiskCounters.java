package io.levee.perf.process;

import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Linux's counters of the whole disk that holds a directory. They include all processes. */
public final class DiskCounters {

  // Fields of a disk's stat file, from 0 (Linux, Documentation/block/stat).
  private static final int WRITTEN_SECTORS = 6;
  private static final int FLUSHES = 15;
  private static final int SECTOR_BYTES = 512;

  private DiskCounters() {}

  /** The cache flushes, with which each fsync ends; negative if this system has no count. */
  public static long flushes(Path directory) throws IOException {
    return field(directory, FLUSHES);
  }

  /**
   * Syncs the file system, and returns the bytes written; negative if this system has no count. A
   * process's own count is of no use for small synced writes: it rises by a whole folio, up to
   * megabytes, for each of them.
   */
  public static long writtenBytesAfterSync(Path directory) throws IOException {
    Launcher.of("sync", "-f", directory.toString()).run();
    return field(directory, WRITTEN_SECTORS) * SECTOR_BYTES;
  }

  private static long field(Path directory, int index) throws IOException {
    Path parent = existing(directory.toAbsolutePath());
    if (!parent.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return -1;
    }
    long device = ((Number) Files.getAttribute(parent, "unix:dev")).longValue();
    Path disk = Path.of("/sys/dev/block", major(device) + ":" + minor(device));
    if (!Files.exists(disk)) {
      return -1;
    }
    disk = disk.toRealPath();
    Path statistics =
        (Files.exists(disk.resolve("partition")) ? disk.getParent() : disk).resolve("stat");
    String[] counts = Files.readString(statistics).trim().split(" +", -1);
    return counts.length > index ? Long.parseLong(counts[index]) : -1;
  }

  private static Path existing(Path directory) {
    return Files.exists(directory) ? directory : existing(directory.getParent());
  }

  private static long major(long device) {
    return (device >> 8) & 0xfff;
  }

  private static long minor(long device) {
    return (device & 0xff) | ((device >> 12) & 0xfff00);
  }
}
