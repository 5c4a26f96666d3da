package io.levee.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.cli.Levee;
import io.levee.cli.Main;
import io.levee.cli.console.Exit;
import io.levee.testkit.ForkedJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The demonstration as a whole: real processes, real connections, real kills. */
final class DemoTest {

  @TempDir private Path directory;

  @Test
  @Tag("slow")
  void nothingIsLostOrDuplicatedWhenTheBrokerIsKilledTwice() {
    Levee.Result result =
        Levee.run("demo", "--messages", 3000, "--producers", 8, "--consumers", 2, "--kills", 2)
            .assertDone();
    assertThat(result.lastLine()).isEqualTo("sent=3000 received=3000 lost=0 duplicated=0");
    assertThat(result.out()).filteredOn(line -> line.startsWith("broker killed")).hasSize(2);
    assertThat(result.err()).isEmpty();
  }

  @Test
  @Tag("slow") // four broker processes
  void anotherReplicaTakesOverWhenTheLeaderIsKilled() {
    Levee.Result result =
        Levee.run("demo", "--replicas", 3, "--messages", 600, "--producers", 8, "--consumers", 2)
            .assertDone();

    assertThat(result.err()).isEmpty();
    assertThat(result.text())
        .containsPattern("(?s)leader (\\w) killed .*\nleader (?!\\1)\\w ready")
        .contains("3 replicas equal", "3 stores checked: 0 faults, 0 messages left");
    assertThat(result.lastLine()).isEqualTo("sent=600 received=600 lost=0 duplicated=0");
    assertThat(Path.of(result.text().replaceFirst("(?s).*stores in ([^\n]+).*", "$1")))
        .doesNotExist();
  }

  /** The signal reaches only the demo, not its children as from a terminal. */
  @Test
  @Tag("slow")
  void aSignalLeavesNoProcessAndNoFile() throws IOException {
    try (ForkedJvm demo = ForkedJvm.start(Main.class, "demo", "--replicas", "3")) {
      Path stores = Path.of(demo.awaitLine("started 3 nodes, stores in "));
      ProcessHandle process = ProcessHandle.of(demo.pid()).orElseThrow();
      List<ProcessHandle> brokers = process.children().toList();
      assertThat(stores).isNotEmptyDirectory();

      process.destroy();

      assertThat(demo.exitCode()).isEqualTo(143);
      assertThat(brokers).hasSize(3).noneMatch(ProcessHandle::isAlive);
      assertThat(stores).doesNotExist();
    }
  }

  @ParameterizedTest
  @CsvSource({"0, is not an integer", "three, is not an integer", "2, no majority", "8, 3 and 7"})
  void aBadNumberOfReplicasIsRefused(String replicas, String reason) {
    Path unused = directory.resolve("unused");
    Levee.Result result = Levee.run("demo", "--replicas", replicas, "--directory", unused);

    result.assertRefused(Exit.USAGE, "--replicas", reason);
    assertThat(unused).doesNotExist();
  }

  @Test
  @Tag("slow")
  void aDirectoryThatWasGivenIsKeptAndTheResultCanBeJson() throws IOException {
    Path given = directory.resolve("given");
    Levee.Result result =
        Levee.run(
            "demo",
            "--messages",
            200,
            "--kills",
            0,
            "--directory",
            given,
            "--size",
            "5kb",
            "--json");
    JsonNode report = result.json();
    assertThat(List.of("sent", "received", "lost", "duplicated", "replicas"))
        .map(field -> report.get(field).asInt())
        .containsExactly(200, 200, 0, 0, 1);
    assertThat(Files.exists(given.resolve("store").resolve("CURRENT"))).isTrue();
    Levee.run("check", given).assertDone();
  }
}
