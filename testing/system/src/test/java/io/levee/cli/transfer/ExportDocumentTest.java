package io.levee.cli.transfer;

import static io.levee.Commands.isInstalled;
import static io.levee.cli.transfer.Transfers.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Checkout;
import io.levee.testkit.process.Launcher;
import jakarta.jms.MapMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of docs/operate/export.md. */
@Tag("slow")
final class ExportDocumentTest {

  private static final Path PAGE = Checkout.file("docs/operate/export.md");
  private static final Path FORMAT = Checkout.file("levee-cli/export-format.md");

  @TempDir Path root;

  static boolean hasJq() {
    return isInstalled("jq");
  }

  static void shell(String command, Path directory) throws Exception {
    Launcher.of("sh", "-c", command).directory(directory).run();
  }

  private static List<String> blocks(Path page, String language) throws IOException {
    return Checkout.blocks(Files.readString(page), language);
  }

  /** Imports the page's records, then runs its blocks of commands that {@code chosen} accepts. */
  private void run(Predicate<String> chosen) throws Exception {
    succeed(
        "import",
        Files.writeString(root.resolve("hand.jsonl"), blocks(FORMAT, "json").get(0)),
        Files.createDirectory(root.resolve("data")).resolve("levee"));
    for (String line :
        blocks(PAGE, "sh").stream()
            .filter(chosen)
            .flatMap(block -> block.strip().lines())
            .map(String::strip)
            .toList()) {
      if (line.startsWith("levee ")) {
        succeed(
            Stream.of(line.split(" "))
                .skip(1)
                .map(word ->
                    word.startsWith("data/") || word.endsWith(".jsonl") ? root.resolve(word) : word)
                .toArray());
      } else {
        shell(line, root);
      }
    }
  }

  @Test
  void aBrokerServesTheHandWrittenRecords() throws Exception {
    run(block -> !block.contains("jq "));
    succeed("export", root.resolve("data/levee"), "--kahadb", root.resolve("kahadb"));

    try (TransferClient broker = TransferClient.onKahaDb(root.resolve("kahadb"))) {
      List<jakarta.jms.Message> orders = broker.queue("orders");
      assertThat(orders).hasSize(2);
      assertThat(orders.get(0).getBody(String.class)).isEqualTo("first order");
      assertThat(orders.get(0).getObjectProperty("total")).isEqualTo(1200L);
      assertThat(orders.get(0).getJMSPriority()).isEqualTo(4);
      assertThat(((MapMessage) orders.get(1)).getObject("count")).isEqualTo(3);
      assertThat(
              broker
                  .service
                  .getPersistenceAdapter()
                  .createTopicMessageStore(new ActiveMQTopic("events"))
                  .getMessageCount("billing", "all"))
          .isEqualTo(1);
      assertThat(broker.service.getJobSchedulerStore().getJobScheduler("JMS").getNextScheduleTime())
          .isEqualTo(Instant.parse("2040-01-31T12:00:00Z").toEpochMilli());
    }
  }

  @Test
  void theFiltersSelectWhatTheySay() throws Exception {
    org.junit.jupiter.api.Assumptions.assumeTrue(hasJq(), "jq is not installed");
    run(block -> true);

    assertThat(Transfers.records(root.resolve("data/eu")))
        .filteredOn(line -> line.contains("\"message\""))
        .singleElement()
        .asString()
        .contains("first order");
    assertThat(Transfers.records(root.resolve("data/copy"), "--destination", "replay")).hasSize(3);
  }
}
