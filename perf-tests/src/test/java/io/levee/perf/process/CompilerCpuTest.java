package io.levee.perf.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("harnesses")
final class CompilerCpuTest {

  @TempDir private Path tasks;

  @Test
  void countsOnlyCompilerThreadsAndIgnoresThoseThatEnded() throws IOException {
    thread(1, "C2 CompilerThre", 100, 10);
    thread(2, "C2 CompilerThre", 900, 0);
    thread(3, "Worker (1) x", 5, 5);
    CompilerCpu before = CompilerCpu.read(tasks);

    thread(1, "C2 CompilerThre", 130, 15);
    Files.delete(tasks.resolve("2/stat"));
    Files.delete(tasks.resolve("2"));
    thread(3, "Worker (1) x", 500, 500);
    thread(4, "C1 CompilerThre", 15, 0);

    assertThat(CompilerCpu.read(tasks).secondsSince(before)).isEqualTo(0.5);
  }

  @Test
  void findsTheCompilerOfThisJvm() throws IOException {
    assumeTrue(Platform.isLinux(), "needs Linux");

    assertThat(CompilerCpu.of(ProcessHandle.current()).secondsSince(CompilerCpu.read(tasks)))
        .isPositive();
  }

  private void thread(int id, String name, int user, int system) throws IOException {
    Files.writeString(
        Files.createDirectories(tasks.resolve(Integer.toString(id))).resolve("stat"),
        "%d (%s) S 1 2 3 0 -1 64 7 0 8 0 %d %d 9 9 20 0\n".formatted(id, name, user, system));
  }
}
