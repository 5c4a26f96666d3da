package io.levee.faults.system;

import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Makes the syncs of a child's commit log slow enough to overlap, and can fail one as Linux does.
 * See {@code slow-disk.c}.
 */
public final class SlowDisk {

  public static final int NO_FAILURE = 0;

  private static final String SOURCE = "slow-disk.c";

  private final Path library;
  private final Path report;

  /** Compiles the library into {@code directory}. */
  public SlowDisk(Path directory) throws IOException {
    this.library = directory.resolve("slow-disk.so");
    this.report = directory.resolve("slow-disk.txt");
    Path source = directory.resolve(SOURCE);
    try (InputStream in = SlowDisk.class.getResourceAsStream(SOURCE)) {
      Files.copy(Objects.requireNonNull(in, SOURCE + " is not on the class path"), source);
    }
    Launcher.of("cc", "-shared", "-fPIC", "-pthread", "-o", library.toString())
        .arguments("-DSEGMENT_FAULTS", source.toString(), "-ldl")
        .run();
  }

  /** Starts a new report, and returns the words for {@link Launcher#wrapper}. */
  public List<String> wrapper(int failingSync) throws IOException {
    Files.writeString(report, "");
    return List.of(
        "env",
        "LD_PRELOAD=" + library,
        "SLOW_DISK_REPORT=" + report,
        "SLOW_DISK_FAILING_SYNC=" + failingSync);
  }

  /** Names what the last process did, for the campaign's counts. */
  public String label() throws IOException {
    return Files.readAllLines(report).contains("overlap") ? "overlapping" : "slow";
  }

  /** Returns whether the last process has reached the failing sync. */
  public boolean hasLostWrites() throws IOException {
    return Files.readString(report).contains("lost ");
  }

  /**
   * Zeroes what the failed sync did not write, as if the kernel had evicted those pages.
   *
   * @return false if the last process never reached the failing sync
   */
  public boolean dropLostWrites() throws IOException {
    for (String line : Files.readAllLines(report)) {
      String[] words = line.split(" ", 4);
      if (words[0].equals("lost")) {
        long from = Long.parseLong(words[1]);
        try (RandomAccessFile segment = new RandomAccessFile(words[3], "rw")) {
          long to = Math.min(Long.parseLong(words[2]), segment.length());
          segment.seek(from);
          segment.write(new byte[Math.toIntExact(Math.max(0, to - from))]);
        }
        return true;
      }
    }
    return false;
  }
}
