package io.levee.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Runs system commands. */
public final class Commands {

  private Commands() {}

  /** Runs a command to its end, and throws with its output if it fails. */
  public static void run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(String.join(" ", command) + " failed: " + output.strip());
    }
  }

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

  /** Returns whether {@code program} is on the path. */
  public static boolean exists(String program) {
    return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }
}
