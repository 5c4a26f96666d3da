package io.levee.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
@Tag("slow")
@Tag("harnesses")
class LauncherTest {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path directory;

  private static Launcher shell(String script) {
    return Launcher.of("sh", "-c", script);
  }

  @Test
  void appliesWrapperEnvironmentAndErrorLog() throws IOException {
    Launcher launcher =
        shell("echo $A $B; echo problem >&2")
            .wrapper(List.of("env", "A=wrapped"))
            .environment("B", "set")
            .errorsTo(directory.resolve("log"));

    assertThat(launcher.run()).isEqualTo("wrapped set");
    assertThat(launcher.run()).isEqualTo("wrapped set");
    assertThat(Files.readAllLines(directory.resolve("log"))).containsExactly("problem", "problem");
  }

  @Test
  void aFailedCommandThrowsWithItsOutput() {
    assertThatThrownBy(shell("echo problem >&2; exit 2")::run)
        .isInstanceOf(IOException.class)
        .hasMessageEndingWith("failed: problem");
  }

  @Test
  void killKeepsTheUnreadOutput() throws IOException {
    try (ChildProcess child =
        shell("echo confirmed; : > printed; exec cat").directory(directory).start()) {
      await().atMost(LIMIT).until(() -> Files.exists(directory.resolve("printed")));
      child.kill();

      assertThat(child.readLines()).containsExactly("confirmed");
    }
  }

  @Test
  void aTimedReadTellsSilenceFromTheEnd() throws Exception {
    try (ChildProcess child = Launcher.of("cat").start()) {
      assertThatThrownBy(() -> child.readLine(Duration.ofMillis(10)))
          .isInstanceOf(TimeoutException.class);
      child.sendLine("echo");
      child.closeInput();

      assertThat(child.readLine(LIMIT)).isEqualTo("echo");
      assertThat(child.readLine(LIMIT)).isNull();
      assertThat(child.readLine(LIMIT)).isNull();
    }
  }

  @Test
  void closeEndsTheProcessBelowAWrapper() throws Exception {
    ChildProcess child = shell("sleep 600 & echo started; wait").start();
    try (child) {
      assertThat(child.readLine(LIMIT)).isEqualTo("started");
    }

    // A surviving sleep would keep the pipe open.
    assertThat(child.readLine(LIMIT)).isNull();
  }
}
