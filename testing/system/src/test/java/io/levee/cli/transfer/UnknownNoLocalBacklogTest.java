package io.levee.cli.transfer;

import static io.levee.Jms.nextMessage;
import static io.levee.cli.transfer.Transfers.fail;
import static io.levee.cli.transfer.Transfers.records;
import static io.levee.cli.transfer.Transfers.succeed;
import static io.levee.cli.transfer.Transfers.write;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The backlog of a subscription that was copied from JDBC without its noLocal flag. */
@Tag("slow")
final class UnknownNoLocalBacklogTest {

  private static final String SUBSCRIPTION =
      "{'type':'subscription','destination':'topic://prices','clientId':'client:1','name':'all'";
  private static final String UNKNOWN = SUBSCRIPTION + ",'noLocalUnknown':true}";
  private static final String MESSAGE = "{'destination':'topic://prices','body':'backlog'}";

  @TempDir Path root;

  private Path copyOf(Path store) {
    Path file = Path.of(store + ".jsonl");
    Path copy = Path.of(store + "-copy");
    succeed("export", store, file);
    succeed("import", file, copy);
    return copy;
  }

  /** Receives without acknowledging. */
  private static void assertBacklog(TransferClient started) throws Exception {
    try (TransferClient broker = started;
        Session session = broker.session()) {
      MessageConsumer consumer =
          session.createDurableSubscriber(new ActiveMQTopic("prices"), "all", null, true);
      assertThat(nextMessage(consumer).getBody(String.class)).isEqualTo("backlog");
    }
  }

  @Test
  void theBacklogSurvivesExportsBeforeAndAfterTheFirstConsumer() throws Exception {
    Path migrated = root.resolve("migrated");
    succeed("import", write(root, UNKNOWN, MESSAGE), migrated);
    assertThat(succeed("export", migrated, "--kahadb", root.resolve("early"), "--trial").err())
        .anyMatch(line -> line.contains("client:1:all") && line.contains("connect that consumer"));

    Path store = copyOf(migrated);
    assertBacklog(TransferClient.onLevee(store));

    assertThat(records(store))
        .anyMatch(line -> line.contains("\"noLocal\":true"))
        .noneMatch(line -> line.contains("noLocalUnknown"));
    assertBacklog(TransferClient.onLevee(copyOf(store)));
    assertThat(succeed("export", store, "--kahadb", root.resolve("kahadb")).err())
        .noneMatch(line -> line.contains("noLocal"));
    assertBacklog(TransferClient.onKahaDb(root.resolve("kahadb")));

    succeed("import", write(root, SUBSCRIPTION + ",'noLocal':true}"), store);
    succeed("import", write(root, UNKNOWN), store);
    assertThat(fail("import", write(root, SUBSCRIPTION + "}"), store)).contains("another noLocal");
    assertThat(records(store)).anyMatch(line -> line.contains("\"noLocal\":true"));
  }
}
