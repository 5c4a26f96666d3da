package io.levee.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The demonstration as a whole: real processes, real connections, real kills. */
final class DemoTest {

  @TempDir private Path directory;

  @Test
  void nothingIsLostOrDuplicatedWhenTheBrokerIsKilledTwice() {
    Levee.Result result =
        Levee.run("demo", "--messages", 3000, "--producers", 8, "--consumers", 2, "--kills", 2);
    assertThat(result.lastLine()).isEqualTo("sent=3000 received=3000 lost=0 duplicated=0");
    assertThat(result.out()).filteredOn(line -> line.startsWith("broker killed")).hasSize(2);
    assertThat(result.err()).isEmpty();
    assertThat(result.status()).isEqualTo(Exit.DONE);
  }

  @Test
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
    JsonNode report = new ObjectMapper().readTree(result.text());
    assertThat(List.of("sent", "received", "lost", "duplicated"))
        .map(field -> report.get(field).asInt())
        .containsExactly(200, 200, 0, 0);
    assertThat(Files.exists(given.resolve("store").resolve("CURRENT"))).isTrue();
    assertThat(Levee.run("check", given).status()).isEqualTo(Exit.DONE);
  }
}
