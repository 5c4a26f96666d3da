package io.levee;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.Levee;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs commands, and fails the test if one exits with another status than expected. */
public final class Commands {

  private Commands() {}

  /** Runs {@code levee} in this JVM. */
  public static Levee.Result exitWith(int status, Object... args) {
    Levee.Result result = Levee.run(args);
    assertThat(result.status()).as("%s: %s", List.of(args), result).isEqualTo(status);
    return result;
  }

  public static Levee.Result succeed(Object... args) {
    return exitWith(0, args);
  }

  /** Returns whether {@code program} is on the path. */
  public static boolean isInstalled(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }
}
