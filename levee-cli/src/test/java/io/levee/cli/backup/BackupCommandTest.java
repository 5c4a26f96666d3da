package io.levee.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.testkit.ForkedJvm;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code levee backup} and {@code levee restore}. */
@Tag("slow")
final class BackupCommandTest {

  private static final Path FIXTURES =
      Path.of("../testing/compatibility/src/test/resources/fixtures");

  @TempDir private Path root;

  private static JsonNode json(Object... args) throws IOException {
    return Levee.run(args).assertDone().json();
  }

  private Path unzip(String fixture) throws IOException {
    Path target = root.resolve("data");
    try (FileSystem zip = FileSystems.newFileSystem(FIXTURES.resolve(fixture + ".zip"));
        Stream<Path> files = Files.walk(zip.getPath("/"))) {
      for (Path file : files.toList()) {
        Files.copy(file, target.resolve(file.toString().substring(1)));
      }
    }
    return target;
  }

  @Test
  void aRunningBrokerIsBackedUpAndRestored() throws IOException {
    Path data = root.resolve("data");
    Path backup = root.resolve("backup");
    try (ForkedJvm broker = Levee.forkBroker(data)) {
      String url = Levee.url(broker);
      Levee.run("send", "--url", url, "--queue", "q", "--count", 200, "--transacted", 50);
      long first = json("backup", data, backup, "--json").get("copiedBytes").asLong();
      Levee.run("send", "--url", url, "--queue", "r", "--count", 5);
      JsonNode second = json("backup", data, backup, "--json");
      Levee.run("send", "--url", url, "--queue", "r", "--count", 1);
      broker.kill();

      assertThat(second.get("bytes").asLong()).isGreaterThan(first);
    }

    Path restored = root.resolve("restored");
    assertThat(Levee.run("restore", backup, restored).out().get(0)).startsWith("Restored ");
    assertThat(restored.resolve("store")).isDirectory();
    assertThat(json("stats", restored, "--json").get("messageCount").asLong()).isEqualTo(205);
    Levee.run("check", restored).assertDone();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "format-1/broker-closed",
        "format-1/library-killed",
        "format-2/broker-killed",
        "format-2/library-closed"
      })
  void storesOfBothFormatsAreBackedUpClosedOrKilled(String fixture) throws IOException {
    Path data = unzip(fixture);
    Path backup = root.resolve("backup");
    Path restored = root.resolve("restored");

    JsonNode written = json("backup", data, backup, "--json");
    json("restore", backup, restored, "--json");

    assertThat(written.get("warnings").toString().contains("restores as format 2"))
        .isEqualTo(fixture.startsWith("format-1"));
    Levee.run("check", restored).assertDone();
    JsonNode again = json("backup", restored, backup, "--json");
    assertThat(again.get("bytes")).isEqualTo(written.get("bytes"));
    assertThat(again.get("copiedBytes").asLong()).isZero();
  }

  @Test
  void eachKindOfFailureHasItsStatusAndOneLine() throws IOException {
    Path data = unzip("format-2/library-closed");
    Path backup = root.resolve("backup");
    assertFails(Exit.USAGE, "Give either", "backup", data);
    assertFails(Exit.USAGE, "Give either", "backup", data, "--verify", backup);
    assertFails(Exit.FAILED, "no Levee store", "backup", root.resolve("none"), backup);
    assertFails(Exit.FAILED, "no Levee backup", "backup", "--verify", data);

    json("backup", data, backup, "--json");
    assertThat(Levee.run("backup", "--verify", backup).text()).contains("complete and intact");
    assertFails(Exit.FAILED, "not empty", "restore", backup, data);

    Files.delete(backup.resolve("backup.manifest"));
    assertFails(Exit.BAD, "incomplete", "backup", "--verify", backup);
    assertFails(Exit.BAD, "incomplete", "restore", backup, root.resolve("restored"));
    assertThat(root.resolve("restored")).doesNotExist();
  }

  @Test
  void aPathThroughAMissingDirectoryMeansWhatItSpells() throws IOException {
    Path data = unzip("format-2/library-closed");
    Files.createSymbolicLink(root.resolve("link"), Files.createDirectories(root.resolve("x/y")));

    json("backup", data, root.resolve("new/./../link/../backup"), "--json");
    json("restore", root.resolve("x/backup"), root.resolve("new/../restored"), "--json");

    Levee.run("check", root.resolve("restored")).assertDone();
    assertThat(root.resolve("new")).doesNotExist();
  }

  private static void assertFails(int status, String words, Object... args) {
    assertThat(Levee.run(args).assertRefused(status, words).out()).isEmpty();
  }
}
