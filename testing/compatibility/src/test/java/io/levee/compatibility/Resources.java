package io.levee.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Locates the recorded files. The working directory must be this module's. */
public final class Resources {
  /** The commit of the release whose programs must keep working, and whose brokers upgrade. */
  public static final String BASELINE = "4e255ec";

  private Resources() {}

  public static Path path(String name) {
    return Path.of("src/test/resources").resolve(name);
  }

  /** The recordings in a folder, in the order of their names. */
  public static List<Path> list(String folder) throws IOException {
    try (Stream<Path> recordings = Files.list(path(folder))) {
      return recordings.sorted().toList();
    }
  }

  public static String sha256(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("Every JDK has SHA-256", e);
    }
  }
}
