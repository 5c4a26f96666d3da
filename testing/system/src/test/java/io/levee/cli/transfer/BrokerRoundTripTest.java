package io.levee.cli.transfer;

import static io.levee.Jms.receiveMessages;
import static io.levee.cli.transfer.Transfers.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.schema.DetachedContent;
import io.levee.cli.Levee.Result;
import io.levee.cli.admin.StorePlace;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.scheduler.Job;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What consumers receive after each transfer is what they receive from the original KahaDB. */
@Tag("slow")
final class BrokerRoundTripTest {

  private static final long SEED = Long.getLong("levee.seed", 28);
  private static final String EVEN = "n % 2 = 0";
  private static final String URGENT = TransferClient.PRIORITIZED;

  @TempDir static Path root;
  private static Path levee;
  private static final Map<String, List<String>> PENDING = new HashMap<>();
  private static Map<String, List<String>> reference;

  @BeforeAll
  static void fillKahaDbAndMigrate() throws Exception {
    Path kahaDb = root.resolve("kahadb");
    levee = root.resolve("levee");
    try (TransferClient broker = TransferClient.onKahaDb(kahaDb)) {
      fill(broker);
    }
    TransferClient.migrating(kahaDb, levee).close();
    try (TransferClient broker = TransferClient.onKahaDb(kahaDb)) {
      reference = contents(broker);
    }
    PENDING.forEach((name, ids) ->
        assertThat(reference.get(name))
            .as("%s, seed %d", name, SEED)
            .map(line -> line.substring(1, line.indexOf(',')))
            .containsExactlyElementsOf(ids));
  }

  private static void fill(TransferClient broker) throws Exception {
    RandomMessages random = new RandomMessages(SEED);
    Session session = broker.session();
    ActiveMQTopic events = new ActiveMQTopic("events");
    broker.service.getDestination(new ActiveMQQueue("empty"));
    for (String name : List.of("all", "half", "gaps", "done")) {
      session.createDurableSubscriber(events, name).close();
    }
    session.createDurableSubscriber(events, "even", EVEN, false).close();
    session.createDurableSubscriber(new ActiveMQTopic(URGENT), "ranked").close();

    List<String> orders = new ArrayList<>(random.send(session, new ActiveMQQueue("orders"), 150));
    try (Session transacted = broker.connection.createSession(true, Session.SESSION_TRANSACTED)) {
      orders.addAll(random.send(transacted, new ActiveMQQueue("orders"), 20));
      transacted.commit();
    }
    PENDING.put("orders", orders);
    random.send(session, new ActiveMQQueue(URGENT), 60);
    random.send(session, new ActiveMQTopic(URGENT), 30);
    List<String> published = random.send(session, events, 40);
    PENDING.put("all", published);
    PENDING.put("half", acknowledge(broker, "half", published, i -> i < 20));
    PENDING.put("gaps", acknowledge(broker, "gaps", published, i -> i < 3 || i % 3 == 1));
    PENDING.put("done", acknowledge(broker, "done", published, i -> true));

    MessageProducer producer = session.createProducer(new ActiveMQQueue("later"));
    TextMessage repeating = session.createTextMessage("repeating");
    repeating.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 86_400_000);
    repeating.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_PERIOD, 60_000);
    repeating.setIntProperty(ScheduledMessage.AMQ_SCHEDULED_REPEAT, 7);
    producer.send(repeating);
    TextMessage cron = session.createTextMessage("cron");
    cron.setStringProperty(ScheduledMessage.AMQ_SCHEDULED_CRON, "0 3 * * *");
    cron.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 172_800_000);
    producer.send(cron);
  }

  /** Acknowledges the chosen messages for a subscription, and returns the ids of the others. */
  private static List<String> acknowledge(
      TransferClient broker, String name, List<String> ids, Predicate<Integer> chosen)
      throws Exception {
    List<String> pending = new ArrayList<>();
    try (Session session = broker.session()) {
      List<Message> messages =
          receiveMessages(
              session.createDurableSubscriber(new ActiveMQTopic("events"), name), ids.size());
      for (int i = 0; i < ids.size(); i++) {
        if (chosen.test(i)) {
          messages.get(i).acknowledge();
        } else {
          pending.add(ids.get(i));
        }
      }
    }
    return pending;
  }

  private static Map<String, List<String>> contents(TransferClient broker) throws Exception {
    Map<String, List<Message>> received = new TreeMap<>();
    assertThat(broker.service.getPersistenceAdapter().getDestinations())
        .contains(new ActiveMQQueue("empty"));
    received.put("orders", broker.queue("orders"));
    received.put(URGENT, broker.queue(URGENT));
    received.put("ranked", broker.subscription(URGENT, "ranked", null));
    received.put("even", broker.subscription("events", "even", EVEN));
    for (String name : List.of("gaps", "all", "half", "done")) {
      received.put(name, broker.subscription("events", name, null));
    }
    Map<String, List<String>> contents = new TreeMap<>();
    received.forEach((name, messages) ->
        contents.put(name, messages.stream().map(RandomMessages::describe).toList()));
    List<String> jobs = new ArrayList<>();
    for (Job job : broker.service.getJobSchedulerStore().getJobScheduler("JMS").getAllJobs()) {
      Message message =
          (Message) new OpenWireFormat().unmarshal(new ByteSequence(job.getPayload()));
      jobs.add(
          List.of(
                  job.getJobId(),
                  job.getNextExecutionTime(),
                  job.getStart(),
                  job.getDelay(),
                  job.getPeriod(),
                  job.getRepeat(),
                  job.getCronEntry(),
                  RandomMessages.describe(message))
              .toString());
    }
    contents.put("jobs", jobs);
    return contents;
  }

  private static void assertSameAsReference(TransferClient started) throws Exception {
    try (started) {
      Map<String, List<String>> contents = contents(started);
      reference.forEach((name, expected) ->
          assertThat(contents.get(name))
              .as("%s, seed %d", name, SEED)
              .containsExactlyElementsOf(expected));
    }
    assertThat(reference.get("jobs")).hasSize(2);
    assertThat(reference.get("even")).hasSize(20);
    assertThat(reference.get(URGENT)).hasSize(60);
  }

  @Test
  void kahaDbToLeveeToKahaDbAndToLeveeAgain() throws Exception {
    Path back = root.resolve("back");
    List<String> before = Transfers.files(levee.resolve("store"));
    // The subscription "gaps" has acknowledged out of order.
    Result result =
        succeed(
            "export", levee, "--kahadb", back, "--allow-incomplete", "--prioritized-topic", URGENT);

    assertThat(Transfers.files(levee.resolve("store"))).isEqualTo(before);
    Files.delete(levee.resolve(BrokerLayout.ROLLED_BACK_FILE)); // other tests share the store
    assertThat(result.text())
        .contains(
            "Exported 300 messages",
            "6 subscriptions and 2 scheduled jobs",
            "<kahaDB directory=\"" + back + "\"/>",
            "schedulerDirectory=\"" + back.resolve("scheduler") + "\"");
    assertSameAsReference(TransferClient.onKahaDb(back));

    // A migration refuses a source that has other stores beside it.
    Path second = Files.createDirectory(root.resolve("apart")).resolve("second");
    succeed("export", levee, "--kahadb", second, "--trial", "--prioritized-topic", URGENT);
    assertSameAsReference(TransferClient.migrating(second, root.resolve("levee-again")));
    assertThat(Transfers.fail("export", levee, "--kahadb", second))
        .contains("from before the migration");
  }

  @Test
  void exportAndImport() throws Exception {
    Path file = root.resolve("all.jsonl");
    Path copy = root.resolve("copy");
    succeed("export", levee, file);
    succeed("import", file, copy);

    assertThat(Transfers.renumbered(Transfers.records(copy)))
        .isEqualTo(Transfers.renumbered(Transfers.records(levee)));
    assertThat(Files.readString(file).replace("\n", "")).doesNotContainPattern("[\\p{Cc}\\p{Zl}]");
    assertSameAsReference(TransferClient.onLevee(copy));
  }

  @Test
  void jqChangesNoValue() throws Exception {
    org.junit.jupiter.api.Assumptions.assumeTrue(ExportDocumentTest.hasJq(), "jq is not installed");
    succeed("export", levee, root.resolve("before-jq.jsonl"));
    ExportDocumentTest.shell("jq -c . before-jq.jsonl > after-jq.jsonl", root);
    succeed("import", root.resolve("after-jq.jsonl"), root.resolve("through-jq"));

    assertThat(Transfers.renumbered(Transfers.records(root.resolve("through-jq"))))
        .isEqualTo(Transfers.renumbered(Transfers.records(levee)));
  }

  @Test
  void aLogTopicAndALargeTransactionSurviveAnImportAndAJobKeepsRepeating() throws Exception {
    Path source = root.resolve("logged");
    List<String> bulk;
    try (TransferClient broker = TransferClient.onLevee(source)) {
      new RandomMessages(SEED).send(broker.session(), new ActiveMQTopic(TransferClient.LOGGED), 20);
      try (Session session = broker.connection.createSession(true, Session.SESSION_TRANSACTED)) {
        MessageProducer producer = session.createProducer(new ActiveMQQueue("bulk"));
        for (int i = 0; i < 1_500; i++) { // enough for the adapter to move headers into the bodies
          producer.send(session.createTextMessage(String.valueOf(i).repeat(2_000)));
        }
        session.commit();
      }
    }
    Path copy = root.resolve("logged-copy");
    succeed("export", source, root.resolve("logged.jsonl"));
    succeed("import", root.resolve("logged.jsonl"), copy);
    try (MessageStore store = StorePlace.in(source, warning -> {}).openReadOnly()) {
      assertThat(
              store
                  .browse(Destination.queue("bulk"), PageRequest.after(1_200, 10).inLane(1))
                  .items())
          .anyMatch(stored ->
              DetachedContent.layout(stored.header(), stored.bodySize())
                  == DetachedContent.Layout.ALL_IN_BODY);
    }
    try (TransferClient broker = TransferClient.onLevee(source)) {
      bulk = broker.queue("bulk").stream().map(RandomMessages::describe).toList();
    }
    assertThat(Transfers.records(copy, "--destination", TransferClient.LOGGED))
        .isEqualTo(Transfers.records(source, "--destination", TransferClient.LOGGED))
        .filteredOn(line -> line.contains("\"log-message\"") && line.contains("\"bodyType\""))
        .hasSize(20);
    succeed(
        "import",
        Transfers.write(
            root, "{'type':'job','destination':'tick','body':'t','period':1,'repeat':2}"),
        copy);

    Path back = root.resolve("logged-back");
    assertThat(succeed("export", copy, "--kahadb", back, "--trial", "--allow-incomplete").err())
        .contains(
            "KahaDB cannot hold log topic topic://news: left out 20 messages. An export to a file includes it.");
    for (Callable<TransferClient> start :
        List.<Callable<TransferClient>>of(
            () -> TransferClient.onLevee(copy), () -> TransferClient.onKahaDb(back))) {
      try (TransferClient broker = start.call()) {
        assertThat(broker.queue("bulk")).map(RandomMessages::describe).isEqualTo(bulk);
        assertThat(receiveMessages(broker.session().createConsumer(new ActiveMQQueue("tick")), 3))
            .map(Message::getJMSMessageID)
            .doesNotHaveDuplicates();
      }
    }
  }
}
