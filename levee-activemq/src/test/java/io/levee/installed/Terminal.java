package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** An operator's shell in {@code directory}, with {@code $LEVEE} naming the launcher. */
record Terminal(Path directory, Path launcher) {

  record Result(int status, String out, String err) {}

  /** Runs a line of POSIX shell, with no Java settings of the user who runs the tests. */
  Result run(String line) throws IOException, InterruptedException {
    Path out = Files.createTempFile(directory, "out", "");
    Path err = Files.createTempFile(directory, "err", "");
    ProcessBuilder shell =
        new ProcessBuilder("/bin/sh", "-c", "levee() { \"$LEVEE\" \"$@\"; }; " + line)
            .directory(directory.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    shell.environment().keySet().retainAll(Set.of("PATH"));
    shell.environment().put("HOME", directory.toString());
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    shell.environment().put("LEVEE", launcher.toString());
    shell.environment().put("LEVEE_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    Process process = shell.start();
    try {
      process.getOutputStream().close();
      assertThat(process.waitFor(3, TimeUnit.MINUTES)).as("%s ends", line).isTrue();
      return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  /** Runs a line that must succeed without a JVM or logging warning, and returns its output. */
  String output(String line) throws IOException, InterruptedException {
    Result result = run(line);
    assertThat(result.status()).as("%s: %s", line, result).isZero();
    assertThat(result.err()).doesNotContain("WARNING", "SLF4J");
    return result.out();
  }

  /** Skips the test without {@code program}, which a developer's machine may lack. */
  static void assumeInstalled(String program) {
    boolean installed =
        Arrays.stream(System.getenv("PATH").split(":", -1))
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    assumeTrue(installed, program + " is not installed");
  }
}
