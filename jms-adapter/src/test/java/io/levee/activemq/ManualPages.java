package io.levee.activemq;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads pages of the manual. Each test JVM has a working directory of its own. */
public final class ManualPages {

  private ManualPages() {}

  public static String read(String name) throws IOException {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(root.resolve("docs"))) {
      root = root.getParent();
    }
    return Files.readString(root.resolve("docs").resolve(name));
  }
}
