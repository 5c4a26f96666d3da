package io.levee.faults.system;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Checks what a campaign needs from the machine. */
public final class Prerequisites {

  private Prerequisites() {}

  /** Throws unless the user is root and all {@code programs} are installed. */
  public static void requireRoot(String... programs) throws IOException {
    if (!System.getProperty("user.name").equals("root")) {
      throw new IOException("this campaign needs root");
    }
    for (String program : programs) {
      if (!exists(program)) {
        throw new IOException(program + " is not installed");
      }
    }
  }

  private static boolean exists(String program) {
    return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }
}
