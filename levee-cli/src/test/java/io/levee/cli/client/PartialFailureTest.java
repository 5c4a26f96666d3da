package io.levee.cli.client;

import static io.levee.cli.Levee.forkBroker;
import static io.levee.cli.Levee.url;
import static org.assertj.core.api.Assertions.assertThat;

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

/** Brokers that die or refuse in the middle: how far the work got is told, in one line. */
@Tag("slow")
final class PartialFailureTest {

  @TempDir private Path directory;

  /** The other lines show the progress. */
  private static void assertLastLine(ForkedJvm command, String pattern) throws IOException {
    List<String> lines = command.readAll();
    assertThat(lines.getLast()).matches(pattern);
    assertThat(lines).filteredOn(line -> !line.matches("\\[.*|[\\d,]+ received")).hasSize(1);
    assertThat(command.exitCode()).isEqualTo(Exit.BAD);
  }

  @Test
  void aSenderTellsHowMuchWasConfirmedBeforeItsBrokerDied() throws IOException {
    try (ForkedJvm broker = forkBroker(directory)) {
      String url = url(broker);
      String[] send = {"send", "--url", url, "--queue", "q", "--count", "9000000", "--producers=2"};
      try (ForkedJvm sender = ForkedJvm.start(Main.class, send)) {
        // On a busy machine, the first progress line comes before the connection.
        String progress;
        do {
          progress = sender.awaitLine("[");
        } while (progress.contains("] 0 of "));
        broker.kill();
        assertLastLine(
            sender,
            "levee send: Lost the connection to " + url + " after [\\d,]+ confirmed sends: .*");
      }
    }
  }

  @Test
  void aReceiverTellsHowMuchWasConfirmedBeforeItsBrokerDied() throws IOException {
    try (ForkedJvm broker = forkBroker(directory)) {
      String url = url(broker);
      Levee.run("send", "--url", url, "--queue", "q", "--count", 5);
      String[] receive = {
        "receive", "--yes", "--url", url, "--queue=q", "--ack=individual", "--idle=60"
      };
      try (ForkedJvm receiver = ForkedJvm.start(Main.class, receive)) {
        receiver.awaitLine("5 received");
        broker.kill();
        assertLastLine(
            receiver,
            "levee receive: Lost the connection to "
                + url
                + " after 5 confirmed acknowledgements: .*");
      }
    }
  }

  @Test
  void aSenderTellsThatItsBrokerRefusesAndWhy() throws IOException {
    try (ForkedJvm broker = forkBroker(directory)) {
      Levee.run("send", "--url", url(broker), "--queue", "q", "--count", 5);
    }
    long usable = Files.getFileStore(directory).getUsableSpace();
    try (ForkedJvm broker =
        forkBroker(directory, "--disk-reserve", String.valueOf(usable + usable / 2))) {
      Levee.Result refused = Levee.run("send", "--url", url(broker), "--queue", "q");
      assertThat(refused.err())
          .singleElement()
          .asString()
          .startsWith("levee send: The broker rejected a request after 0 confirmed sends: ")
          .contains("Persistent store is Full");
      assertThat(refused.status()).isEqualTo(Exit.BAD);
    }
  }
}
