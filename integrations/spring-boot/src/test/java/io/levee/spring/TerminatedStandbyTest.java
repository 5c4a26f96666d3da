package io.levee.spring;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;

@Timeout(180)
@Tag("slow")
final class TerminatedStandbyTest {

  static final class Standby {
    private Standby() {}

    public static void main(String[] args) {
      SpringApplication.run(LeveeAutoConfiguration.class, args);
    }
  }

  @TempDir Path directory;

  @Test
  void sigtermEndsTheWaitForTheLock() throws Exception {
    Path log = directory.resolve("output.txt");
    try (FileChannel file = FileChannel.open(directory.resolve("lock"), CREATE, WRITE);
        FileLock lock = file.lock()) {
      Process standby =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:+UseSerialGC",
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  Standby.class.getName(),
                  "--levee.directory=" + directory)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try {
        while (!Files.readString(log).contains("is locked by another server")) {
          assertThat(standby.waitFor(50, TimeUnit.MILLISECONDS))
              .as(Files.readString(log))
              .isFalse();
        }
        standby.destroy();

        assertThat(standby.waitFor(60, TimeUnit.SECONDS)).as("exited after SIGTERM").isTrue();
        assertThat(lock.isValid()).isTrue();
        assertThat(log).content().contains("aborted due to shutdown");
        assertThat(directory.resolve("store")).doesNotExist();
      } finally {
        standby.destroyForcibly().waitFor();
      }
    }
  }
}
