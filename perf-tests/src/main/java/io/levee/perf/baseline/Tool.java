package io.levee.perf.baseline;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** Runs an external program. */
final class Tool {

  private Tool() {}

  /** Returns its output, or throws with that output if it fails. */
  static String run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (InputStream stream = process.getInputStream()) {
      String output = new String(stream.readAllBytes(), StandardCharsets.UTF_8).strip();
      if (process.waitFor() != 0) {
        throw new IOException(command[0] + " failed: " + output);
      }
      return output;
    }
  }
}
