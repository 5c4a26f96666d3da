package io.levee.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.console.Exit;
import io.levee.testkit.process.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever is wrong is told in one line, with a status that a script can tell from success. */
final class WrongInputTest {

  @TempDir private Path directory;

  @ParameterizedTest
  @MethodSource
  void aWrongCommandLineIsRefusedWithAHint(String line, String said) {
    Levee.Result result = Levee.run((Object[]) line.split(" "));
    result.assertRefused(Exit.USAGE, said, "--help' for usage.");
  }

  static Stream<Object[]> aWrongCommandLineIsRefusedWithAHint() {
    return Stream.of(
        new Object[] {"send --queue q --cuont 3", "Unknown option"},
        new Object[] {"send", "--queue"},
        new Object[] {"send --queue q --topic t", "mutually exclusive"},
        new Object[] {"send --queue q --count 0", "'0' is not an integer between 1 and"},
        new Object[] {"send --queue q --size big", "'big' is not a size"},
        new Object[] {"send --queue q --size 3gb", "'3gb' exceeds the maximum body size"},
        new Object[] {"broker --port 70000", "--port must be between 0 and 65535"},
        new Object[] {"broker --node-id a", "needs both --node-id and --peers"},
        new Object[] {"broker --node-id b --peers a=localhost:1", "'b' is not in the peer list"},
        new Object[] {"broker --node-id a --peers a=localhost:1 --no-wait", "Omit --no-wait"},
        new Object[] {"broker --key-store node.p12", "needs both --node-id and --peers"},
        new Object[] {"broker --disk-reserve much", "'much' is not a size"},
        new Object[] {"broker --memory-limit 0", "'--memory-limit'"},
        new Object[] {"broker --store-limit 0kb", "'0kb' is too small"},
        new Object[] {"send --queue=", "'--queue'"},
        new Object[] {"stats --a\u001b[2J\nb", "--a\\u001b[2J\\u000ab"},
        new Object[] {"receive --topic t --subscription s", "--yes"},
        new Object[] {"receive --topic=", "'--topic'"},
        new Object[] {"receive --topic t --subscription=", "'--subscription'"},
        new Object[] {"receive --queue q --ack never", "never"},
        new Object[] {"receive --queue q --subscription s", "--subscription requires --topic"},
        new Object[] {"receive --topic t --subscription s --consumers 2", "one consumer"},
        new Object[] {"demo --kills -1", "'-1' is not an integer between 0 and"},
        new Object[] {"xa list --jsn", "Unknown option"},
        new Object[] {"xa lst", "Unmatched argument"},
        new Object[] {"xa show d", "'ID'"},
        new Object[] {"xa forget", "'DIR'"},
        new Object[] {"xa commit d --al --yes", "Invalid XA branch id --al"},
        new Object[] {"cluster status --peers mq1:61700", "Write id=host:port"},
        new Object[] {"cluster status --peers a=localhost:1,a=localhost:2", "Duplicate node id"},
        new Object[] {"cluster status --peers a=\u001b[2J:1", "Invalid host '\\u001b[2J'"},
        new Object[] {"cluster status --peers a=localhost:1 --key-store k", "both --key-store and"},
        new Object[] {
          "cluster transfer a --peers a=localhost:1 --timeout 0", "'0' is not an integer"
        },
        new Object[] {"cluster add d --peers a=localhost:1", "Write id=host:port"},
        new Object[] {"cluster remove --peers a=localhost:1", "'ID'"},
        new Object[] {"stast", "Unmatched argument"});
  }

  @Test
  void withoutASubcommandThereIsHelp() {
    Levee.Result result = Levee.run();
    assertThat(String.join("\n", result.err())).contains("demo", "broker", "stats", "check");
    assertThat(result.status()).isEqualTo(Exit.USAGE);
  }

  @Test
  void aDirectoryThatHasADefaultIsOptional() {
    for (String command : List.of("stats", "check")) {
      assertThat(Levee.run(command, "--help").text()).contains(" [DIR]");
    }
  }

  @Test
  void aBrokerThatIsNotThereIsNamed() {
    String url = "tcp://127.0.0.1:" + Ports.free();
    Levee.run("send", "--url", url, "--queue", "q").assertRefused(Exit.FAILED, url, "refused");
    Levee.run("receive", "--yes", "--url", url, "--queue", "q")
        .assertRefused(Exit.FAILED, url, "refused");
  }

  @Test
  void anAddressThatIsNoneIsNamed() {
    Levee.run("send", "--url", "nowhere", "--queue", "q")
        .assertRefused(Exit.FAILED, "nowhere", "scheme");
  }

  @Test
  @Tag("slow")
  void aPortThatIsTakenIsNamed() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = String.valueOf(taken.getLocalPort());
      Levee.Result result = Levee.run("broker", "--directory", directory, "--port", port);
      result.assertRefused(Exit.FAILED, port, "Address already in use");
    }
  }

  @Test
  void aFileIsNoDirectory() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    Levee.run("broker", "--directory", file, "--port", 0)
        .assertRefused(Exit.FAILED, file + " is not a directory");
    Levee.run("demo", "--directory", file).assertRefused(Exit.FAILED, file + " is not a directory");
    Levee.run("stats", file).assertRefused(Exit.FAILED, file + " is not a directory");
    Levee.run("check", file).assertRefused(Exit.FAILED, file + " is not a directory");
  }

  @Test
  void whereNoStoreIsNoneIsMade() {
    Path missing = directory.resolve("missing");
    Levee.run("stats", missing).assertRefused(Exit.FAILED, "no Levee store in " + missing);
    Levee.run("check", missing).assertRefused(Exit.FAILED, "no Levee store in " + missing);
    assertThat(missing).doesNotExist();
    Levee.run("stats", directory).assertRefused(Exit.FAILED, "no Levee store in " + directory);
    Levee.run("check", directory).assertRefused(Exit.FAILED, "no Levee store in " + directory);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aDemonstrationNeedsADirectoryOfItsOwn() throws IOException {
    Files.createFile(directory.resolve("file"));
    Levee.run("demo", "--directory", directory)
        .assertRefused(Exit.FAILED, directory + " is not empty");
  }

  @Test
  void tooLittleMemoryIsNotTakenForDamage() {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    IntSupplier command =
        () -> {
          throw new OutOfMemoryError("Java heap space");
        };

    int status = Main.statusOf(command, new PrintStream(err, true, UTF_8));

    assertThat(status).isEqualTo(Exit.FAILED);
    assertThat(err.toString(UTF_8)).contains("LEVEE_JAVA_OPTS=-Xmx");
  }

  /** The JVM passes undecodable bytes as U+FFFD. The zip's tests cover real locales. */
  @ParameterizedTest
  @MethodSource("io.levee.cli.CommandHelpTest#commands")
  void everyCommandRefusesAnUndecodableArgumentFirst(String command) {
    String line = command.substring("levee ".length()) + " gr\ufffd\ufffdn --no-such-option";
    Levee.Result result = Levee.run((Object[]) line.split(" ", -1));

    result.assertRefused(Exit.USAGE, "Cannot decode the argument 'gr??n'", "LC_ALL");
  }
}
