package io.levee.activemq.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.StartedAdapter;
import io.levee.activemq.TopicLogPlugin;
import io.levee.activemq.TopicLogPolicy;
import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.StoreRepair;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyText;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Item;
import io.levee.store.Message;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import io.levee.store.RepairReport.Entry;
import io.levee.store.topic.TopicMessage;
import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker's store that has lost its names is repaired, and the broker finds everything again. */
final class JmsNameResolverTest {

  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");
  private static final ActiveMQTopic NEWS = new ActiveMQTopic("news");
  private static final ActiveMQTopic QUIET = new ActiveMQTopic("quiet");
  private static final ActiveMQTopic LOGGED = new ActiveMQTopic("logged");

  @TempDir private Path temp;

  private interface Client {
    void run(Session session, BrokerService broker) throws Exception;
  }

  private void withBroker(String directory, String clientId, Client client) throws Exception {
    BrokerService broker = new BrokerService();
    broker.setUseJmx(false);
    broker.setSchedulerSupport(true);
    broker.setDataDirectoryFile(temp.toFile());
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(temp.resolve(directory).toFile());
    broker.setPersistenceAdapter(adapter);
    TopicLogPolicy policy = new TopicLogPolicy();
    policy.setTopic(LOGGED.getPhysicalName());
    TopicLogPlugin plugin = new TopicLogPlugin();
    plugin.setPolicies(List.of(policy));
    broker.setPlugins(new BrokerPlugin[] {plugin});
    var connector = broker.addConnector("tcp://127.0.0.1:0");
    broker.start();
    String address = "tcp://127.0.0.1:" + connector.getConnectUri().getPort();
    try (Connection connection = new ActiveMQConnectionFactory(address).createConnection()) {
      connection.setClientID(clientId);
      connection.start();
      client.run(connection.createSession(false, Session.AUTO_ACKNOWLEDGE), broker);
    } finally {
      broker.stop();
    }
  }

  private static void fill(Session session, BrokerService broker) throws Exception {
    session.createDurableSubscriber(NEWS, "audit").close();
    session.createDurableSubscriber(QUIET, "idle").close();
    for (var destination : List.of(ORDERS, NEWS, LOGGED)) {
      session.createProducer(destination).send(session.createTextMessage("to " + destination));
    }
    TextMessage later = session.createTextMessage("later");
    later.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 3_600_000);
    session.createProducer(ORDERS).send(later);
  }

  /** Overwrites the records that hold names, and that of the first subscription. */
  private void destroyNames() {
    Path store = temp.resolve("damaged/store");
    try (Engine engine = LevelDbEngine.openExisting(store, EngineOptions.defaults()).engine()) {
      Batch batch = new Batch();
      for (KeyFamily family :
          List.of(KeyFamily.DESTINATION, KeyFamily.TOPIC, KeyFamily.COLLECTION)) {
        engine.scan(
            Keys.family(family),
            (key, value) -> {
              batch.delete(key);
              return true;
            });
      }
      engine.scan(
          Keys.family(KeyFamily.SUBSCRIPTION),
          (key, value) -> {
            batch.put(key, new byte[value.length]);
            return false;
          });
      engine.write(batch, Durability.SYNC);
    }
  }

  private RepairReport repairInto(String directory) {
    return StoreRepair.repair(
        temp.resolve("damaged/store"),
        temp.resolve(directory),
        StoreOptions.DEFAULT,
        new JmsNameResolver(),
        ProgressListener.NONE);
  }

  private static String receive(MessageConsumer consumer) throws Exception {
    return ((TextMessage) consumer.receive(60_000)).getText();
  }

  @Test
  @Tag("slow")
  void theBrokerServesARepairedStoreUnderTheOldNames() throws Exception {
    withBroker("damaged", "app", JmsNameResolverTest::fill);
    destroyNames();

    RepairReport report = repairInto("repaired/store");

    assertThat(report.entries())
        .extracting(Entry::name, Entry::saved)
        .contains(
            tuple("queue://orders", 1L),
            tuple("topic://news", 1L),
            tuple("topic://quiet", 0L),
            tuple("topic://logged", 1L),
            tuple("activemq.scheduler.JMS", 3L));
    withBroker(
        "repaired",
        "levee",
        (session, broker) -> {
          assertThat(receive(session.createConsumer(ORDERS))).isEqualTo("to queue://orders");
          assertThat(receive(session.createDurableSubscriber(NEWS, "lost+found-1")))
              .isEqualTo("to topic://news");
          assertThat(broker.getJobSchedulerStore().getJobScheduler("JMS").getAllJobs()).hasSize(1);
        });
  }

  @Test
  @Tag("slow")
  void checkAndRepairGiveTheIdsThatTheSenderSaw() throws Exception {
    List<String> ids = new ArrayList<>();
    withBroker(
        "damaged",
        "app",
        (session, broker) -> {
          var producer = session.createProducer(ORDERS);
          for (String text : List.of("kept", "small", "large".repeat(100_000), "later")) {
            TextMessage message = session.createTextMessage(text);
            if (text.equals("later")) {
              message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 3_600_000);
            }
            producer.send(message);
            ids.add(message.getJMSMessageID());
          }
        });
    Path store = temp.resolve("damaged/store");
    List<String> faults;
    try (Engine engine = LevelDbEngine.openExisting(store, EngineOptions.defaults()).engine()) {
      Batch batch = new Batch();
      engine.scan(
          KeyRange.closedOpen(Keys.entriesFence(), new byte[] {0x51}),
          (key, value) -> {
            if (KeyText.key(key).matches("ENTRY .*/2|CHUNK .*\\.1|ITEM \\d+/44.*")) {
              batch.put(key, new byte[value.length]);
            }
            return true;
          });
      engine.write(batch, Durability.SYNC);
      faults = StoreCheck.faults(engine);
    }

    RepairReport report = repairInto("repaired");

    assertThat(String.join("\n", faults))
        .contains(
            "message 1/2 of queue://orders (id " + ids.get(1) + ")",
            "message 1/3 of queue://orders (id " + ids.get(2) + ")")
        .containsPattern("item \\d{13}/\\d+ of collection activemq.scheduler.JMS does not");
    // A job's id looks like the id of another message of its producer, so it is not given.
    assertThat(report.firstLost())
        .extracting(loss -> loss.messageId().orElse(""))
        .containsExactly("", ids.get(1), ids.get(2));
    assertThat(report.firstLost().get(0).position().orElseThrow()).matches("\\d{13}/\\d+");
  }

  @Test
  void aHeaderThatIsStoredInTheBodyIsRead() throws Exception {
    var message = StartedAdapter.message(ORDERS, 1);
    Message stored =
        JmsMessages.withHeaderInBody(
            message.getMessageId(), new JmsMessages(null).toStored(message, 0));

    assertThat(
            new JmsNameResolver()
                .destinationOf(stored.header(), ((Message.Inline) stored.body()).bytes()))
        .map(NameResolver.Declaration::destination)
        .contains(Destination.queue("orders"));
  }

  @Test
  void otherApplicationsDataIsNotRecognized() {
    NameResolver names = new JmsNameResolver();
    for (Bytes data :
        List.of(Bytes.EMPTY, Bytes.utf8("a header"), Bytes.fromHex("010c04ffffffff1c00"))) {
      assertThat(names.destinationOf(data, data)).isEmpty();
      assertThat(names.topicOf(new NameResolver.Subscriber(data, data))).isEmpty();
      assertThat(names.logTopicOf(TopicMessage.of(data).withHeader("jms", data))).isEmpty();
      assertThat(names.collectionOf(List.of(new Item(Bytes.utf8("Dog"), data)))).isEmpty();
    }
  }

  @Test
  void migrationIsRecognizedWithItsOtherNotes() {
    List<Item> notes =
        List.of(
            new Item(MigrationNotes.FOUND, MigrationNotes.SOMETHING),
            new Item(MigrationNotes.READ, Bytes.utf8(".")),
            new Item(MigrationNotes.RETIRED, Bytes.utf8("1f")),
            new Item(MigrationNotes.STATE, Bytes.utf8("1f")));

    assertThat(new JmsNameResolver().collectionOf(notes)).contains(BrokerCollections.MIGRATION);
  }
}
