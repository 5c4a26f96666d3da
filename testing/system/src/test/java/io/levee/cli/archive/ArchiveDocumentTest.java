package io.levee.cli.archive;

import static io.levee.Commands.isInstalled;
import static io.levee.cli.archive.Archiving.archivingTo;
import static io.levee.cli.archive.Archiving.awaitArchived;
import static io.levee.cli.archive.Archiving.drain;
import static io.levee.cli.archive.Archiving.drainTexts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.Checkout;
import io.levee.cli.Levee;
import io.levee.system.TestBroker;
import io.levee.testkit.process.Launcher;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of {@code docs/operate/archive.md} in their order, beside a running broker. */
@Tag("slow")
final class ArchiveDocumentTest {

  private static final Path PAGE = Checkout.file("docs/operate/archive.md");

  @TempDir private Path root;

  /** What stands for the page's times, URL and remote. */
  private final Map<String, String> values = new HashMap<>();

  @Test
  void thePageRecoversFromEachAccident() throws Exception {
    String page = Files.readString(PAGE) + Checkout.page("embed/operate.md");
    assertThat(page).contains("name=\"archiveDirectory\" value=\"/mnt/archive\"");
    try (TestBroker broker =
        archivingTo(root.resolve("mnt/archive"), root.resolve("data/levee")).start()) {
      Session session = broker.connect("jms.clientID=app").createSession();
      awaitArchived(broker);
      values.put("tcp://localhost:61616", broker.url());
      values.put("offsite:levee", "mnt/offsite");
      send(session, "eu", "too early");
      now("09:00");
      send(session, "eu", "eu 1");
      send(session, "us", "us 1");
      send(session, "eu", "eu 2");
      now("10:00");
      assertThat(drain(broker, "orders")).hasSize(4);
      send(session, "eu", "purged 1");
      send(session, "us", "purged 2");
      now("12:00");
      now("14:02");
      Destination orders = broker.service().getDestination(new ActiveMQQueue("orders"));
      ((Queue) orders).purge();
      send(session, "eu", "last"); // returns after the purge's asynchronous commits
      now("14:03");
      awaitArchived(broker);

      for (String line :
          Checkout.blocks(page, "sh").stream().flatMap(block -> block.strip().lines()).toList()) {
        run(line.strip());
      }

      assertThat(drainTexts(broker, "orders")).containsExactly("last", "purged 1", "purged 2");
      assertThat(drainTexts(broker, "orders.replay")).containsExactly("eu 1", "eu 2");
      assertThat(drain(broker, "ActiveMQ.DLQ")).isEmpty();
    }
    try (TestBroker elsewhere =
        archivingTo(root.resolve("mnt/offsite"), root.resolve("data/restored")).start()) {
      awaitArchived(elsewhere);
      assertThat(drainTexts(elsewhere, "orders")).containsExactly("last");
    }
    for (String directory : List.of("data/earlier", "data/app")) {
      assertThat(Levee.run("browse", root.resolve(directory), "orders").text())
          .contains("purged 1", "purged 2", "2 messages shown");
    }
  }

  private static void send(Session session, String region, String text) throws JMSException {
    Message message = session.createTextMessage(text);
    message.setStringProperty("region", region);
    session.createProducer(new ActiveMQQueue("orders")).send(message);
  }

  /** Gives the page's time a millisecond that lies between the earlier and the later commits. */
  private void now(String time) {
    long between = System.currentTimeMillis() + 1;
    await().pollInterval(Duration.ofMillis(1)).until(() -> System.currentTimeMillis() > between);
    values.put("2030-01-31T" + time + ":00Z", Instant.ofEpochMilli(between).toString());
  }

  private void run(String line) throws IOException {
    List<String> words =
        Stream.of(line.split(" "))
            .map(word -> values.getOrDefault(word, word.replaceFirst("^/mnt/", "mnt/")))
            .toList();
    String program = words.get(0);
    if (program.equals("levee")) {
      Object[] arguments =
          words.stream()
              .skip(1)
              .map(word -> word.matches("(mnt|data)/.*|.*\\.jsonl") ? root.resolve(word) : word)
              .toArray();
      Levee.Result result = Levee.run(arguments);
      assertThat(result.status()).as("%s: %s", line, result).isZero();
    } else if (isInstalled(program)) {
      Launcher.of("sh", "-c", String.join(" ", words)).directory(root).run();
    } else { // rclone only repeats the copy that rsync has made
      assumeTrue(program.equals("rclone"), program + " is not installed");
    }
  }
}
