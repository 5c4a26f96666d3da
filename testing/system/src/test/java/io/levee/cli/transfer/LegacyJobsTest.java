package io.levee.cli.transfer;

import static io.levee.Jms.nextMessage;
import static io.levee.cli.transfer.Transfers.records;
import static io.levee.cli.transfer.Transfers.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.BrokerSetups;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scheduled jobs of a broker whose {@code storeOpenWireVersion} is 6. */
@Tag("slow")
final class LegacyJobsTest {

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("reminders");

  @TempDir private static Path root;
  private static Path store;

  @BeforeAll
  static void scheduleARepeatingJob() throws Exception {
    store = root.resolve("levee");
    try (TestBroker broker = start(store, Store.LEVEE)) {
      Session session = broker.connect("").createSession();
      TextMessage message = session.createTextMessage("renew");
      message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_PERIOD, 500);
      message.setIntProperty(ScheduledMessage.AMQ_SCHEDULED_REPEAT, 1_000);
      session.createProducer(QUEUE).send(message);
    }
  }

  private static TestBroker start(Path directory, Store kind) throws Exception {
    return BrokerSetups.forCommands(kind, directory)
        .with(service -> {
          service.setStoreOpenWireVersion(6);
          service.setDataDirectoryFile(root.resolve("broker-data").toFile());
          service.setSchedulerSupport(true);
          if (service.getPersistenceAdapter() instanceof KahaDBPersistenceAdapter kahaDb) {
            kahaDb.setPreallocationScope("none");
          }
          service.setSchedulerDirectoryFile(directory.resolve("scheduler").toFile());
        })
        .start();
  }

  private static void assertFires(Path directory, Store kind) throws Exception {
    try (TestBroker broker = start(directory, kind)) {
      ((Queue) broker.service().getDestination(QUEUE)).purge();
      Session session = broker.connect("").createSession();
      TextMessage fired = (TextMessage) nextMessage(session.createConsumer(QUEUE));
      assertThat(fired.getText()).isEqualTo("renew");
    }
  }

  @Test
  void theExportDecodesTheJobAndSelectsItByDestination() throws Exception {
    assertThat(records(store, "--destination", "reminders"))
        .filteredOn(line -> line.contains("\"type\":\"job\""))
        .singleElement()
        .asString()
        .contains("\"body\":\"renew\"", "\"openWireVersion\":9");
  }

  @Test
  void anImportedJobFires() throws Exception {
    Path file = Files.createTempFile(root, "all", ".jsonl");
    succeed("export", store, file);
    succeed("import", file, root.resolve("imported"));

    assertFires(root.resolve("imported"), Store.LEVEE);
  }

  @Test
  void aJobInAnExportedKahaDbFires() throws Exception {
    succeed("export", store, "--kahadb", root.resolve("kahadb"));

    assertFires(root.resolve("kahadb"), Store.KAHADB);
  }
}
