package io.levee.cli.archive;

import static io.levee.Commands.succeed;
import static io.levee.Jms.intsOf;
import static io.levee.cli.archive.Archiving.archivingTo;
import static io.levee.cli.archive.Archiving.awaitArchived;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.Commands;
import io.levee.Jms;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Undoes a broker's edits with their printed commands. {@code -Dlevee.undo.rounds=30} runs more.
 */
@Tag("slow")
final class UndoBrokerEditTest {

  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");
  private static final ActiveMQTopic EVENTS = new ActiveMQTopic("events");
  private static final int MESSAGES = 2_500;

  @TempDir private Path root;

  private final Queue<Integer> processed = new ConcurrentLinkedQueue<>();
  private final Queue<JMSException> failures = new ConcurrentLinkedQueue<>();

  /** Slows the consumers down, so that the edit finds a backlog. */
  private volatile boolean editing;

  private TestBroker broker() {
    return archivingTo(root.resolve("archive"), root.resolve("data/levee"));
  }

  private Levee.Result edit(String verb, Object... options) {
    return Levee.run(
        ArchivedStoreCase.line(
            Stream.of(verb, root.resolve("data"), "--online", "--yes"), options));
  }

  private static void send(Session session, int count, int mode) throws JMSException {
    try (MessageProducer producer = session.createProducer(ORDERS)) {
      for (int number = 0; number < count; number++) {
        Message message = session.createMessage();
        message.setIntProperty("n", number);
        producer.send(message, mode, 4, 0);
      }
    }
    session.commit();
  }

  private void consume(TestBroker broker, int mode, int prefetch) throws JMSException {
    Session session = broker.connect("jms.prefetchPolicy.all=" + prefetch).createSession(mode);
    session
        .createConsumer(ORDERS)
        .setMessageListener(message -> {
          try {
            if (editing) {
              LockSupport.parkNanos(processed.size() < 500 ? 5_000_000 : 500_000_000);
            }
            processed.add(message.getIntProperty("n"));
            if (session.getTransacted()) {
              session.commit();
            } else {
              message.acknowledge();
            }
          } catch (JMSException e) {
            failures.add(e);
          }
        });
  }

  @Test
  void workingConsumersProcessEveryMessageOnce() throws Exception {
    try (TestBroker broker = broker().start()) {
      awaitArchived(broker);
      Session session = broker.connect("").createSession(Session.SESSION_TRANSACTED);
      consume(broker, Session.AUTO_ACKNOWLEDGE, 300);
      consume(broker, Session.CLIENT_ACKNOWLEDGE, 10);
      consume(broker, Session.SESSION_TRANSACTED, 1);
      for (int round = 0; round < Integer.getInteger("levee.undo.rounds", 2); round++) {
        processed.clear();
        editing = true;
        send(session, MESSAGES, DeliveryMode.PERSISTENT);
        Levee.Result result =
            round % 2 == 0
                ? edit("purge", "orders")
                : edit("delete", "orders", "--selector", "n % 4 > 0");
        editing = false;
        List<Object[]> undo = Archiving.undoCommands(result, root);
        assertThat(undo).as("%s", result).hasSize(2);
        assertThat(undo.get(1)).contains("--url");
        undo.forEach(Commands::succeed);

        await().until(() -> broker.size(ORDERS) == 0 && processed.size() >= MESSAGES);
        assertThat(processed.stream().sorted().toList())
            .as("%s", result)
            .isEqualTo(IntStream.range(0, MESSAGES).boxed().toList());
        assertThat(failures).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPurgeEmptiesTheQueueOfAStuckConsumer(boolean archived) throws Exception {
    PolicyEntry spilling = new PolicyEntry();
    spilling.setMemoryLimit(200_000);
    spilling.setProducerFlowControl(false);
    PolicyMap policies = new PolicyMap();
    policies.setDefaultEntry(spilling);
    TestBroker setup =
        archived
            ? broker()
            : BrokerSetups.forCommands(TestBroker.Store.LEVEE, root.resolve("data/levee"));
    try (TestBroker broker =
        setup
            .with(service -> {
              service.setDestinationPolicy(policies);
              service.setTmpDataDirectory(root.resolve("tmp").toFile());
            })
            .start()) {
      if (archived) {
        awaitArchived(broker);
      }
      Session session = broker.connect("").createSession(Session.SESSION_TRANSACTED);
      send(session, 5, DeliveryMode.PERSISTENT);
      Session working =
          broker.connect("jms.prefetchPolicy.all=0").createSession(Session.SESSION_TRANSACTED);
      var consumer = working.createConsumer(ORDERS);
      assertThat(consumer.receive(60_000)).isNotNull();
      assertThat(consumer.receive(60_000)).isNotNull();
      send(session, 1_000, DeliveryMode.NON_PERSISTENT);

      Levee.Result result = edit("purge", "orders");

      assertThat(result.text()).contains("Deleted 1,005 ").doesNotContain("Left");
      assertThat(result.status()).isZero();
      assertThat(broker.size(ORDERS)).isZero();
      working.close();
      assertThat(ArchivedStoreCase.browse(root.resolve("data"), "orders")).isEmpty();
      await().until(() -> broker.service().getDestination(ORDERS).getMemoryUsage().getUsage() == 0);
      send(session, 1, DeliveryMode.PERSISTENT);
      assertThat(drain(broker)).containsExactly(0);
      if (archived) {
        assertThat(result.text()).contains("1,000 non-persistent", " && levee resend");
        List<Object[]> undo = Archiving.undoCommands(result, root);
        Levee.Result byRange =
            succeed(
                "export",
                root.resolve("archive"),
                root.resolve("range"),
                "--removed",
                "--until",
                undo.get(0)[undo.get(0).length - 1]);
        assertThat(byRange.text()).contains("3 messages");
        assertThat(byRange.err()).anyMatch(line -> line.contains("--edit d"));
        undo.forEach(Commands::succeed);
        assertThat(Levee.run(undo.get(0)).status()).as("a second run").isEqualTo(Exit.FAILED);
        assertThat(ArchivedStoreCase.fail(Exit.FAILED, undo.get(1))).contains("was already sent");
        assertThat(drain(broker)).containsExactly(2, 3, 4);

        Object[] held = Archiving.command(result.out().get(3), root);
        succeed(held);
        succeed("resend", held[2], "--queue", "orders", "--url", broker.url());
        assertThat(drain(broker)).containsExactly(0, 1);
      }
    }
  }

  private static List<Integer> drain(TestBroker broker) throws Exception {
    return intsOf("n", Archiving.drain(broker, "orders"));
  }

  @Test
  void aClustersPurgeIsUndone() throws Exception {
    String archive = root.resolve("archive").toString();
    try (TestCluster cluster =
        new TestCluster(root, "a", "b", "c")
            .each(node ->
                node.with(service -> service.setSchedulerSupport(true))
                    .withLevee(adapter -> adapter.setArchiveDirectory(archive)))
            .start()) {
      TestBroker leader = cluster.awaitLeader();
      awaitArchived(leader);
      Session session = leader.connect("").createSession(Session.SESSION_TRANSACTED);
      Message later = session.createMessage();
      later.setLongProperty("AMQ_SCHEDULED_DELAY", 3_600_000L);
      session.createProducer(ORDERS).send(later);
      send(session, 3, DeliveryMode.PERSISTENT);

      Levee.Result purge = succeed("purge", leader.directory(), "orders", "--online", "--yes");
      assertThat(leader.size(ORDERS)).isZero();
      assertThat(purge.text()).contains("--url tcp://");
      Archiving.undoCommands(purge, root).forEach(Commands::succeed);
      assertThat(drain(leader)).containsExactly(0, 1, 2);
      assertThat(
              succeed("purge", leader.directory(), "scheduler://JMS", "--online", "--yes").text())
          .contains("levee export", "A cluster accepts no import")
          .doesNotContain("levee import");
    }
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void durableSubscribersGetBackOnlyWhatTheyLost(boolean running, boolean whole) throws Exception {
    Object[] source =
        whole ? new Object[] {"events"} : new Object[] {"events", "--subscription", "ahead:all"};
    List<Object[]> undo = List.of();
    try (TestBroker broker = broker().start()) {
      awaitArchived(broker);
      receive(broker, "ahead", 0);
      receive(broker, "behind", 0);
      Session session = broker.connect("").createSession();
      for (int number = 0; number < 4; number++) {
        session.createProducer(EVENTS).send(session.createTextMessage("event " + number));
      }
      assertThat(receive(broker, "ahead", 2)).containsExactly("event 0", "event 1");
      if (running) {
        undo = Archiving.undoCommands(edit("purge", source), root);
      }
    }
    if (!running) {
      undo = Archiving.undoCommands(edit("purge", source), root);
    }
    try (TestBroker broker = broker().start()) {
      receive(broker, "later", 0);
      awaitArchived(broker);
    }

    undo.forEach(Commands::succeed);

    try (TestBroker broker = broker().start()) {
      Session session = broker.connect("").createSession();
      session.createProducer(EVENTS).send(session.createTextMessage("last"));
      assertThat(receive(broker, "ahead", 3)).containsExactly("event 2", "event 3", "last");
      assertThat(receive(broker, "behind", 5))
          .containsExactly("event 0", "event 1", "event 2", "event 3", "last");
      assertThat(receive(broker, "later", 1)).containsExactly("last");
    }
    assertThat(ArchivedStoreCase.browse(root.resolve("data"), "events")).isEmpty();
  }

  @Test
  void anOfflineSubscriberGetsBackWhatAnActiveOneKept() throws Exception {
    Levee.Result purge;
    try (TestBroker broker = broker().start()) {
      awaitArchived(broker);
      receive(broker, "offline", 0);
      Session session =
          broker.connect("jms.clientID=active").createSession(Session.CLIENT_ACKNOWLEDGE);
      MessageConsumer active = session.createDurableSubscriber(EVENTS, "all");
      session.createProducer(EVENTS).send(session.createTextMessage("event"));
      assertThat(active.receive(60_000)).isNotNull();

      purge = edit("purge", "events");
      awaitArchived(broker);
    }
    assertThat(purge.status()).isEqualTo(Exit.BAD);
    assertThat(purge.text()).contains("only the other subscriptions lost it");

    Archiving.undoCommands(purge, root).forEach(Commands::succeed);

    try (TestBroker broker = broker().start()) {
      assertThat(receive(broker, "offline", 1)).containsExactly("event");
      assertThat(receive(broker, "active", 1)).containsExactly("event");
    }
    assertThat(ArchivedStoreCase.browse(root.resolve("data"), "events")).isEmpty();
  }

  private static List<String> receive(TestBroker broker, String client, int count)
      throws JMSException {
    try (Connection connection = broker.connect("jms.clientID=" + client)) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      List<String> texts = Jms.receive(session.createDurableSubscriber(EVENTS, "all"), count);
      session.commit();
      return texts;
    }
  }

  @Test
  void scheduledJobsComeBack() throws Exception {
    List<Object[]> undo;
    try (TestBroker broker = broker().with(service -> service.setSchedulerSupport(true)).start()) {
      awaitArchived(broker);
      Session session = broker.connect("").createSession();
      for (int number = 0; number < 3; number++) {
        Message later = session.createTextMessage("job " + number);
        later.setIntProperty("n", number);
        later.setLongProperty("AMQ_SCHEDULED_DELAY", 3_600_000L * (number + 1));
        session.createProducer(ORDERS).send(later);
      }
      undo = Archiving.undoCommands(edit("delete", "scheduler://JMS", "--selector", "n > 0"), root);
    }
    assertThat(succeed(undo.get(0)).text()).contains("2 scheduled jobs");
    succeed(undo.get(1));
    assertThat(ArchivedStoreCase.browse(root.resolve("data"), "scheduler://JMS"))
        .containsExactly("job 0", "job 1", "job 2");
  }
}
