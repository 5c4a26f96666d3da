package io.levee.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;

/**
 * What this machine supports, for tests that cannot run everywhere. It never asks the product, so
 * that a broken product fails a test instead of skipping it.
 */
public final class Platform {

  /** The reason for a skip if {@link #hasLevelDb} is false. */
  public static final String NEEDS_LEVELDB = "needs a platform that LevelDB is built for";

  /** The reason for a skip if {@link #canOverlapSyncs} is false. */
  public static final String NEEDS_OVERLAPPING_SYNCS = "needs Linux 4.17 or later";

  private Platform() {}

  /**
   * Returns whether leveldbjni has a native library for this machine; see
   * docs/operate/platforms.md.
   */
  public static boolean hasLevelDb() {
    if (!Set.of("amd64", "x86_64").contains(System.getProperty("os.arch"))) {
      return false;
    }
    String system = System.getProperty("os.name");
    return isLinux() ? !usesMusl() : system.startsWith("Mac") || system.startsWith("Windows");
  }

  /** Returns whether the kernel reports a failed sync to every open file. */
  public static boolean canOverlapSyncs() {
    if (!isLinux()) {
      return false;
    }
    int[] version =
        Arrays.stream(System.getProperty("os.version").split("\\D+"))
            .limit(2)
            .mapToInt(Integer::parseInt)
            .toArray();
    return Arrays.compare(version, new int[] {4, 17}) >= 0;
  }

  /** Returns whether the tests run as root. */
  public static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  /** Returns whether the operating system is Linux. */
  public static boolean isLinux() {
    return System.getProperty("os.name").equals("Linux");
  }

  private static boolean usesMusl() {
    try {
      return Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)
          .contains("/ld-musl-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
