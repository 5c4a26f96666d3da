package io.levee.cli.transfer;

import static io.levee.BrokerSetups.leveeIn;
import static io.levee.Jms.delayed;
import static io.levee.Jms.textsOf;
import static io.levee.cli.transfer.Transfers.succeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.Checkout;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.TestBroker;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the two procedures of docs/operate/rollback.md. */
@Tag("slow")
final class RollBackDocumentTest {

  private static final Path PAGE = Checkout.file("docs/operate/rollback.md");
  private static final Path CASES = Checkout.file("docs/operate/migration-cases.md");
  private static final Path TUTORIAL = Checkout.file("docs/operate/start.md");

  @TempDir Path root;

  /** The numbered steps under {@code heading}. */
  private static String steps(String heading) throws IOException {
    Matcher steps =
        Pattern.compile("(?s)## " + heading + "\n.*?\n(1\\. .*?)\n\n[^ \\d]")
            .matcher(Files.readString(PAGE));
    assertThat(steps.find()).isTrue();
    return steps.group(1);
  }

  /** Runs the shell blocks of {@code text}, but does not stop or start a broker. */
  private void run(String text) throws Exception {
    for (String printed : Checkout.blocks(text, "sh")) {
      String block =
          printed
              .replace("bin/activemq stop", "")
              .replaceAll("OLD=(\\S+)\n(bin/levee .*)\"\\$OLD\"", "$2$1")
              .strip();
      if (block.startsWith("bin/levee ")) {
        succeed(
            Stream.of(block.split(" "))
                .skip(1)
                .map(word -> word.startsWith("data/") ? root.resolve(word) : word)
                .toArray());
      } else {
        ExportDocumentTest.shell("set -e\n" + block, root);
      }
    }
  }

  /** The first shell block under {@code heading}. */
  private static String firstBlock(Path page, String heading) throws IOException {
    Matcher block =
        Pattern.compile("(?s)# " + heading + "\n.*?(```sh\n.*?```)")
            .matcher(Files.readString(page));
    assertThat(block.find()).isTrue();
    return block.group(1);
  }

  private Path configured(String steps, String attribute) {
    Matcher value = Pattern.compile(attribute + "=\"\\$\\{activemq.data}/([^\"]+)").matcher(steps);
    assertThat(value.find()).isTrue();
    return root.resolve("data").resolve(value.group(1));
  }

  private static void send(TransferClient broker, String text, long delay) throws Exception {
    try (Session session = broker.session()) {
      session.createProducer(session.createQueue("orders")).send(delayed(session, text, delay));
    }
  }

  private static List<String> orders(TransferClient broker) throws Exception {
    return textsOf(broker.queue("orders"));
  }

  private LeveePersistenceAdapter migration(String source) {
    KahaDBPersistenceAdapter kahaDb = new KahaDBPersistenceAdapter();
    kahaDb.setDirectory(root.resolve("data/" + source).toFile());
    LeveePersistenceAdapter levee = leveeIn(root.resolve("data/levee"));
    levee.setDiskReserve("0");
    levee.setCopyFrom(kahaDb);
    return levee;
  }

  @Test
  void aFailedMigrationIsGivenUpWithEveryMessage() throws Exception {
    String large = "x".repeat(5_000);
    try (TransferClient broker = TransferClient.onKahaDb(root.resolve("data/kahadb"))) {
      send(broker, "small", 0);
      send(broker, large, 0);
    }
    Path conf = Files.createDirectory(root.resolve("conf"));
    Files.writeString(conf.resolve("activemq-before-levee.xml"), "with KahaDB");
    LeveePersistenceAdapter failing = migration("kahadb");
    failing.setMaxMessageSize("4kb");
    assertThatThrownBy(failing::start).hasMessageContaining("MESSAGE_TOO_LARGE");

    run(firstBlock(PAGE, "Go back before the first commit"));

    assertThat(conf.resolve("activemq.xml")).hasContent("with KahaDB");
    try (TransferClient broker = TransferClient.onKahaDb(root.resolve("data/kahadb"))) {
      assertThat(orders(broker)).containsExactly("small", large);
      send(broker, "later", 0);
    }
    assertThat(migrate("kahadb")).containsExactly("later");
  }

  @Test
  void givingUpASecondMigrationReturnsToTheSecondStore() throws Exception {
    Path conf = Files.createDirectory(root.resolve("conf")).resolve("activemq.xml");
    for (String store : List.of("kahadb", "kahadb-new")) {
      Path kahaDb = root.resolve("data/" + store);
      try (TransferClient broker = TransferClient.onKahaDb(kahaDb)) {
        send(broker, store, 0);
      }
      Files.writeString(conf, "with " + store);
      run(firstBlock(TUTORIAL, "Migrate from KahaDB"));
      Files.writeString(conf, LeveePersistenceAdapter.class.getName());
      run(firstBlock(TUTORIAL, "Migrate from KahaDB")); // a second attempt
      LeveePersistenceAdapter migration = migration(store);
      migration.setRetireCopyFrom(true);
      migration.start();
      migration.stop();
      if (store.equals("kahadb")) {
        Files.move(root.resolve("data/levee"), root.resolve("data/levee-rolled-back"));
      }
    }

    run(
        (firstBlock(PAGE, "Go back before the first commit")
                + firstBlock(PAGE, "Undo the retirement")
                + firstBlock(CASES, "Correct a migration"))
            .replace("OLD=data/kahadb", "OLD=data/kahadb-new"));

    assertThat(conf).hasContent("with kahadb-new");
    assertThat(root.resolve("data/kahadb/db-2147483647.log")).isSymbolicLink();
    assertThat(root.resolve("data/kahadb/copied-to-levee")).exists();
    assertThat(root.resolve("data/kahadb-new/copied-to-levee")).doesNotExist();
    try (TransferClient broker = TransferClient.onKahaDb(root.resolve("data/kahadb-new"))) {
      assertThat(orders(broker)).containsExactly("kahadb-new");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRollBackServesTheCurrentMessagesAndCanMigrateAgain(boolean storeMovedAway)
      throws Exception {
    try (TransferClient broker = TransferClient.onKahaDb(root.resolve("data/kahadb"))) {
      send(broker, "old", 0);
    }
    assertThat(migrate("kahadb")).containsExactly("old");
    try (TransferClient broker = TransferClient.onLevee(root.resolve("data/levee"))) {
      assertThat(orders(broker)).containsExactly("old");
      send(broker, "current", 0);
      send(broker, "later", 3_600_000);
    }

    String steps = steps("Roll back to KahaDB");
    run(steps);

    assertThatThrownBy(() -> migrate("kahadb")).hasMessageContaining("was rolled back");
    try (TransferClient broker =
        TransferClient.onKahaDb(
            configured(steps, "kahaDB directory"), configured(steps, "schedulerDirectory"))) {
      assertThat(orders(broker)).containsExactly("current");
      assertThat(broker.service.getJobSchedulerStore().getJobScheduler("JMS").getAllJobs())
          .hasSize(1);
      send(broker, "on KahaDB", 0);
    }

    if (storeMovedAway) {
      Files.move(root.resolve("data/levee"), root.resolve("data/levee-rolled-back"));
    }
    assertThat(migrate("kahadb-new")).containsExactly("on KahaDB");
    assertThat(migrate("kahadb-new")).containsExactly("on KahaDB");
  }

  /** Returns the orders that a broker with default settings has after its start. */
  private List<String> migrate(String source) throws Exception {
    BrokerService broker = TestBroker.bareService();
    broker.setDataDirectoryFile(root.resolve("data").toFile());
    broker.setSchedulerDirectoryFile(root.resolve("data/" + source + "/scheduler").toFile());
    broker.setPersistenceAdapter(migration(source));
    try {
      broker.start();
      List<String> texts = new ArrayList<>();
      for (Object message : broker.getDestination(new ActiveMQQueue("orders")).browse()) {
        texts.add(((Message) message).getBody(String.class));
      }
      return texts;
    } finally {
      broker.stop();
    }
  }
}
