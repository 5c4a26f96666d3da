package io.levee.installed;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Programs that check the deployment files, and that a developer's machine may lack. */
final class DeployTools {

  private DeployTools() {}

  /** Skips the test without {@code program}. */
  static void assumeInstalled(String program) {
    boolean installed =
        Arrays.stream(System.getenv("PATH").split(":", -1))
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    assumeTrue(installed, program + " is not installed");
  }
}
