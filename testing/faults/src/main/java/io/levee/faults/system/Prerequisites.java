package io.levee.faults.system;

import io.levee.testkit.process.Platform;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/** Checks what a campaign needs from the machine. */
public final class Prerequisites {

  private Prerequisites() {}

  /** Throws unless the user is root and all {@code programs} are installed. */
  public static void requireRoot(String... programs) throws IOException {
    if (!Platform.isRoot()) {
      throw new IOException("this campaign needs root");
    }
    for (String program : programs) {
      if (find(program).isEmpty()) {
        throw new IOException(program + " is not installed");
      }
    }
  }

  /** Looks for a program on the PATH. */
  public static Optional<Path> find(String program) {
    return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .map(directory -> Path.of(directory, program))
        .filter(Files::isExecutable)
        .findFirst();
  }
}
