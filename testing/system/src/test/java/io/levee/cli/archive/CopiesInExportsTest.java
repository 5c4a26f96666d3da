package io.levee.cli.archive;

import static io.levee.Commands.succeed;
import static io.levee.cli.archive.Archiving.archivingTo;
import static io.levee.cli.archive.Archiving.awaitArchived;
import static io.levee.cli.archive.Archiving.drainTexts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.Commands;
import io.levee.cli.Levee;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The copies of one message keep their own fate through an export, an import and an undo. */
@Tag("slow")
final class CopiesInExportsTest {

  private static final String DLQ = "ActiveMQ.DLQ";
  private static final ActiveMQTopic ORDERS = new ActiveMQTopic("VirtualTopic.orders");
  private static final String BILLING = "Consumer.billing.VirtualTopic.orders";
  private static final String SHIPPING = "Consumer.shipping.VirtualTopic.orders";
  private static final String NO_RETRIES = "jms.redeliveryPolicy.maximumRedeliveries=0";

  @TempDir private Path root;

  private Path data() {
    return root.resolve("data");
  }

  private TestBroker start() throws Exception {
    TestBroker broker = archivingTo(root.resolve("archive"), data().resolve("levee")).start();
    awaitArchived(broker);
    return broker;
  }

  @ParameterizedTest
  @ValueSource(strings = {"resend", "import"})
  void deadLettersThatComeBackAreRetriedWhereTheyFailed(String way) throws Exception {
    Path file = root.resolve("letters.jsonl");
    try (TestBroker broker = start()) {
      publish(broker);
      reject(broker, "", session -> session.createConsumer(new ActiveMQQueue(BILLING)));
      reject(broker, "", session -> session.createConsumer(new ActiveMQQueue(SHIPPING)));
      reject(broker, "audit", session -> session.createDurableSubscriber(ORDERS, "all"));
      await().until(() -> ArchivedStoreCase.browse(data(), DLQ).size() == 3);
      succeed("export", data(), file, "--destination", DLQ);

      Levee.Result purge = succeed("purge", data(), DLQ, "--online", "--yes");
      if (way.equals("resend")) {
        Archiving.undoCommands(purge, root).forEach(Commands::succeed);
      }
    }
    if (way.equals("import")) {
      succeed("import", file, data());
    }

    assertThat(succeed("dlq", "retry", data(), "--all", "--yes").text()).contains("3 messages");

    try (TestBroker broker = start()) {
      assertThat(drainTexts(broker, BILLING)).containsExactly("order");
      assertThat(drainTexts(broker, SHIPPING)).containsExactly("order");
      assertThat(drainTexts(broker, DLQ)).isEmpty();
    }
    assertThat(pending("audit")).isEqualTo(1);
    assertThat(pending("stock")).as("it has not failed, and still has the original").isEqualTo(1);
  }

  @Test
  void twoConsumerQueuesThatAFilterMergesKeepBothCopies() throws Exception {
    try (TestBroker broker = start()) {
      publish(broker);
    }
    List<Path> files = new ArrayList<>();
    for (String queue : List.of(BILLING, SHIPPING)) {
      Path file = root.resolve(queue);
      succeed("export", data(), file, "--destination", queue);
      files.add(Files.writeString(file, Files.readString(file).replace(queue, "replay")));
    }

    succeed("import", files.get(0), data());
    succeed("import", files.get(1), data());
    for (Path file : files) {
      assertThat(succeed("import", file, data(), "--again").err())
          .contains("Skipped 1 record that the store already had.")
          .noneMatch(line -> line.contains("with a new id"));
    }

    try (TestBroker broker = start()) {
      assertThat(drainTexts(broker, "replay")).containsExactly("order", "order");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"resend", "import"})
  void deadLettersWithOneIdDifferByTheirOrigin(String way) throws Exception {
    Path file = letters(BILLING, SHIPPING, BILLING, SHIPPING);
    if (way.equals("import")) {
      succeed("import", file, data().resolve("levee"), "--create");
    }

    try (TestBroker broker = start()) {
      if (way.equals("resend")) {
        succeed("resend", file, "--queue", DLQ, "--url", broker.url());
      }
      succeed("dlq", "retry", data(), "--all", "--online", "--yes");

      assertThat(drainTexts(broker, BILLING)).containsExactly("order");
      assertThat(drainTexts(broker, SHIPPING)).containsExactly("order");
    }
  }

  /** As KahaDB stores them. A repeated origin is the same copy after another failure. */
  private Path letters(String... origins) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String origin : origins) {
      lines.add(
          """
          {"destination": "%s", "id": "ID:h-1:1:1:1:1", "originalDestination": "queue://%s", \
          "brokerSequence": %d, "properties": {"dlqDeliveryFailureCause": "no"}, "body": "order"}\
          """
              .formatted(DLQ, origin, lines.size() + 1));
    }
    return Files.write(root.resolve("letters.jsonl"), lines);
  }

  private int pending(String client) throws IOException {
    return ArchivedStoreCase.browse(
            data(), ORDERS.getQualifiedName(), "--subscription", client + ":all")
        .size();
  }

  private static void publish(TestBroker broker) throws Exception {
    for (String client : List.of("audit", "stock")) {
      try (Connection connection = broker.connect("jms.clientID=" + client)) {
        connection.createSession().createDurableSubscriber(ORDERS, "all");
      }
    }
    try (Connection connection = broker.connect("")) {
      Session session = connection.createSession();
      session.createConsumer(new ActiveMQQueue(BILLING)).close();
      session.createConsumer(new ActiveMQQueue(SHIPPING)).close();
      session.createProducer(ORDERS).send(session.createTextMessage("order"));
    }
  }

  private interface Source {
    MessageConsumer open(Session session) throws JMSException;
  }

  private static void reject(TestBroker broker, String client, Source source) throws JMSException {
    String options = NO_RETRIES + (client.isEmpty() ? "" : "&jms.clientID=" + client);
    try (Connection connection = broker.connect(options)) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      assertThat(source.open(session).receive(60_000)).isNotNull();
      session.rollback();
    }
  }
}
