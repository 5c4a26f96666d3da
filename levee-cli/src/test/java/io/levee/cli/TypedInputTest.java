package io.levee.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.cli.console.Exit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command takes what people type. */
final class TypedInputTest {
  @TempDir private Path root;

  private static String succeed(Object... args) {
    return Levee.run(args).assertDone().text();
  }

  private static String refuse(Object... args) {
    Levee.Result result = Levee.run(args);
    assertThat(result.status()).as("%s", result).isEqualTo(Exit.USAGE);
    return String.join("\n", result.err());
  }

  @ParameterizedTest
  @CsvSource({
    "send --queue, queue, topic",
    "receive --topic, topic, queue",
    "resend f --queue, queue, log",
    "export d --prioritized-topic, topic, queue"
  })
  void aPrefixIsNoPartOfTheName(String line, String right, String wrong) {
    String[] good = (line + " " + right + "://a.b").split(" ");
    assertThat(
            Main.commandLineFor(good)
                .parseArgs(good)
                .subcommand()
                .matchedOptions()
                .get(0)
                .typedValues())
        .singleElement()
        .isIn("a.b", List.of("a.b"));
    String[] bad = (line + " " + wrong + "://a.b").split(" ");
    assertThatThrownBy(() -> Main.commandLineFor(bad).parseArgs(bad))
        .hasMessageContaining("is not a " + right);
  }

  @Test
  void aDataDirectoryLeadsToItsOnlyStoreAndNullIsAbsent() throws IOException {
    Path data = root.resolve("data");
    Path file =
        Files.writeString(
            root.resolve("in.jsonl"),
            "{\"destination\":\"queue://orders\",\"body\":\"hello\",\"priority\":null}\n");
    succeed("import", file, data.resolve("localhost/levee"), "--create");
    Files.writeString(data.resolve("activemq.log"), "");

    assertThat(succeed("export", data, root.resolve("out"))).contains("1 message");
    assertThat(root.resolve("out")).content().contains("\"priority\":4");
    succeed("backup", data, root.resolve("backup"));
    succeed("restore", root.resolve("backup"), data.resolve("second"));
    assertThat(refuse("purge", data, "orders", "--yes"))
        .contains("several stores", "localhost", "second");

    Files.move(data.resolve("localhost/levee/store"), root.resolve("unmounted"));
    assertThat(refuse("purge", data, "orders", "--yes")).contains("holds no store", "second");
    Files.move(data.resolve("localhost"), root.resolve("away"));
    Files.createSymbolicLink(data.resolve("levee"), root.resolve("mount/levee"));
    assertThat(refuse("purge", data, "orders", "--yes")).contains("holds no store", "second");
  }

  @Test
  void helpAndSuggestions() {
    assertThat(succeed("help")).isEqualTo(succeed("--help"));
    assertThat(succeed("help", "purge")).isEqualTo(succeed("purge", "--help"));
    assertThat(succeed("help", "xa", "list")).isEqualTo(succeed("xa", "list", "--help"));
    assertThat(refuse("brwose")).contains("Did you mean browse");
    assertThat(refuse("xa", "rolback")).contains("Did you mean rollback");
    assertThat(refuse("stats", root, "--jsn")).contains("Did you mean --json?");
  }
}
