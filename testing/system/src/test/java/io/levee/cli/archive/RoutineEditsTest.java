package io.levee.cli.archive;

import static io.levee.Commands.exitWith;
import static io.levee.Commands.succeed;
import static io.levee.cli.archive.Archiving.awaitArchived;
import static io.levee.cli.archive.Archiving.drainTexts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.Jms;
import io.levee.Stomp;
import io.levee.activemq.destination.DestinationStore;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.system.TestBroker;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.transport.stomp.StompFrame;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wildcards, removals and corrections on a broker's store, running and stopped, and their undo. */
@Tag("slow")
final class RoutineEditsTest {

  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");
  private static final ActiveMQTopic EVENTS = new ActiveMQTopic("events");

  @TempDir private Path root;
  private TestBroker broker;
  private Session session;
  private Path data;

  @BeforeEach
  void start() throws Exception {
    data = root.resolve("data/levee");
    broker =
        Archiving.archivingTo(root.resolve("archive"), data)
            .with(it -> it.setSchedulerSupport(true))
            .with(it -> it.addConnector("stomp://127.0.0.1:0").setName("stomp"))
            .start();
    awaitArchived(broker);
    session = connect();
  }

  private Session connect() throws JMSException {
    return broker.connect("jms.clientID=app&jms.alwaysSyncSend=true").createSession();
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private Object[] words(String line) {
    return Levee.words(line + " --online", data);
  }

  /** Runs the edits one after the other, with the broker running or stopped. */
  private List<Levee.Result> edit(boolean stopped, String... lines) throws Exception {
    if (stopped) {
      stop();
    }
    List<Levee.Result> results = Stream.of(lines).map(it -> succeed(words(it + " --yes"))).toList();
    if (stopped) {
      start();
    }
    awaitArchived(broker);
    return results;
  }

  private void undo(Levee.Result edit) {
    for (Object[] command : Archiving.undoCommands(edit, root)) {
      Arrays.setAll(
          command, i -> command[i] instanceof String word ? word.replace("'", "") : command[i]);
      boolean needsUrl = command[0].equals("resend") && !List.of(command).contains("--url");
      succeed(
          needsUrl ? ArchivedStoreCase.line(Stream.of(command), "--url", broker.url()) : command);
    }
  }

  private void deadLetter(String queue, ActiveMQDestination origin, String text)
      throws JMSException {
    Message letter = session.createTextMessage(text);
    letter.setIntProperty("amount", -1);
    letter.setStringProperty("stale", "yes");
    ((ActiveMQMessage) letter).setOriginalDestination(origin);
    session.createProducer(new ActiveMQQueue(queue)).send(letter);
  }

  /** A round trip, because a consumer closes without one. */
  private void close(MessageConsumer consumer) throws JMSException {
    consumer.close();
    session.createProducer(null).close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCorrectionReachesConsumersAndItsUndoGivesTheOriginal(boolean stopped) throws Exception {
    deadLetter("DLQ.a", ORDERS, "old a");
    deadLetter("DLQ.b", ORDERS, "old b");
    deadLetter("DLQ.c", EVENTS, "old c");
    close(session.createDurableSubscriber(EVENTS, "positive", "amount > 0", false));
    close(session.createDurableSubscriber(EVENTS, "negative", "amount < 0", false));
    Path body = Files.writeString(root.resolve("body"), "\uFEFFné\r\n");
    assertThat(
            exitWith(Exit.BAD, words("dlq retry DIR DLQ.a --all --set-property amount=x --yes"))
                .text())
        .contains("'x' is not of the type int");
    exitWith(Exit.FAILED, words("dlq retry DIR DLQ.> --all --body same --yes"));
    exitWith(Exit.USAGE, words("dlq retry DIR DLQ.a --all --set-property JMSMessageID=1 --yes"));

    List<Levee.Result> edits =
        edit(
            stopped,
            "dlq retry DIR DLQ.a --all --set-property amount=12 --set-property ok:boolean=true"
                + " --remove-property stale --body-file "
                + body,
            "dlq retry DIR DLQ.b --all --body new-b --set-property JMSCorrelationID=c7",
            "move DIR DLQ.c --to topic://events --all --set-property amount=5");

    assertThat(edits.getFirst().out())
        .contains(
            "Corrected and retried 1 message from queue://DLQ.a.",
            "    - property amount: -1 (int)",
            "    + property amount: 12 (int)",
            "    + property stale: (none)",
            "    - body: old a");
    assertThat(ArchivedStoreCase.browse(data, "orders")).containsExactly("né\r\n", "new-b");
    TextMessage first = (TextMessage) Jms.nextMessage(session.createConsumer(ORDERS, "ok = TRUE"));
    assertThat(first.getText()).isEqualTo("né\r\n");
    assertThat(first.getObjectProperty("amount")).isEqualTo(12);
    assertThat(first.propertyExists("stale")).isFalse();
    try (Stomp stomp = new Stomp(broker.port("stomp"))) {
      stomp.subscribe("/queue/orders");
      StompFrame second = stomp.receive(60_000);
      assertThat(second.getBody()).isEqualTo("new-b");
      assertThat(second.getHeaders()).containsEntry("correlation-id", "c7");
    }
    assertThat(ArchivedStoreCase.browse(data, "events", "--subscription", "app:negative"))
        .isEmpty();
    assertThat(
            Jms.nextText(session.createDurableSubscriber(EVENTS, "positive", "amount > 0", false)))
        .isEqualTo("old c");

    edits.forEach(this::undo);
    assertThat(
            ArchivedStoreCase.browse(data, "DLQ.>", "--selector", "amount = -1 AND stale = 'yes'"))
        .containsExactly("old a", "old b", "old c");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void removedQueuesAndSubscriptionsAreGoneAndTheirMessagesComeBack(boolean stopped)
      throws Exception {
    Topic all = new ActiveMQTopic("news.>");
    close(session.createDurableSubscriber(all, "audit"));
    for (String name : List.of("a", "b")) {
      Jms.send(session, new ActiveMQQueue("old." + name), name + 1, name + 2);
      Jms.send(session, new ActiveMQTopic("news." + name), "news " + name);
    }
    session.createProducer(new ActiveMQQueue("old.a")).send(Jms.delayed(session, "job", 3_600_000));

    List<Levee.Result> edits =
        edit(stopped, "remove DIR old.>", "remove DIR news.a --subscription app:audit");

    assertThat(edits.getFirst().text())
        .contains("Removed queue://old.b.", "Kept 1 delayed message");
    // After an interruption, the same command must still find the subscription.
    assertThat(edits.getLast().out().stream().filter(line -> line.startsWith("Removed")).toList())
        .last()
        .asString()
        .contains("topic://news.a");
    assertThat(broker.service().getBroker().getDestinations())
        .noneMatch(it -> it.getPhysicalName().startsWith("old."));
    assertThatThrownBy(() -> session.unsubscribe("audit")).hasMessageContaining("No durable");
    assertThat(ArchivedStoreCase.browse(root.resolve("archive"), "old.*", "--removed"))
        .containsExactly("a1", "a2", "b1", "b2");
    undo(edits.getFirst());
    assertThat(drainTexts(broker, "old.a")).containsExactly("a1", "a2");
    assertThat(drainTexts(broker, "old.b")).containsExactly("b1", "b2");

    close(session.createDurableSubscriber(all, "audit"));
    stop();
    undo(edits.getLast());
    assertThat(ArchivedStoreCase.browse(data, "news.>", "--subscription", "app:audit"))
        .containsExactly("news a", "news b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWildcardFindsTheJobsOfEachMatch(boolean stopped) throws Exception {
    List<String> queues = List.of("later.b", "later.a", "other", "later.b", "later.a");
    for (int i = 0; i < queues.size(); i++) {
      session
          .createProducer(new ActiveMQQueue(queues.get(i)))
          .send(Jms.delayed(session, "job " + i, 3_600_000L * (i + 1)));
    }
    assertThat(ArchivedStoreCase.browse(data, "later.*", "--delayed"))
        .containsExactly("job 1", "job 4", "job 0", "job 3");

    edit(stopped, "purge DIR later.* --delayed");

    assertThat(ArchivedStoreCase.browse(data, "scheduler://JMS")).containsExactly("job 2");
  }

  @Test
  void aWildcardReadsOnlyItsMatchesFromAnArchive() throws Exception {
    Jms.send(session, new ActiveMQQueue("old.a"), "wanted");
    Jms.send(session, ORDERS, "other");
    awaitArchived(broker);
    Path archive = root.resolve("archive");
    Path file = root.resolve("old.jsonl");

    succeed("export", archive, file, "--destination", "old.>");

    assertThat(file).content().contains("wanted").doesNotContain("other");
    // Only the archive's reader says this, when it has taken no destination.
    Levee.run("browse", archive, "new.>")
        .assertRefused(Exit.FAILED, "The archive has no destination or log topic new.>");
  }

  @Test
  void aQueueWithAWildcardsNameIsRemovedAlone() throws Exception {
    Jms.send(session, new ActiveMQQueue("old.a"), "kept");
    Jms.send(session, new ActiveMQQueue("old.>"), "literal");

    Levee.Result removal = edit(false, "remove DIR old.>").getFirst();

    assertThat(removal.text()).contains("Deleted 1 message", "Removed queue://old.>.");
    assertThat(drainTexts(broker, "old.a")).containsExactly("kept");
    undo(removal);
    assertThat(ArchivedStoreCase.browse(data, "exact:old.>")).containsExactly("literal");
  }

  @Test
  void whatIsInUseOrHasNewMessagesIsNotRemoved() throws Exception {
    Jms.send(session, ORDERS, "planned");
    MessageConsumer consumer = session.createConsumer(ORDERS, "never = 1");
    MessageConsumer subscriber = session.createDurableSubscriber(EVENTS, "audit");
    Levee.run(words("remove DIR orders --yes")).assertRefused(Exit.FAILED, "of client app");
    Levee.run(words("remove DIR events --subscription app:audit --yes"))
        .assertRefused(Exit.FAILED, "stop that client");
    assertThat(broker.size(ORDERS)).isOne();
    close(consumer);
    close(subscriber);

    for (ActiveMQDestination busy : List.of(ORDERS, EVENTS)) {
      String line =
          busy.isQueue() ? "remove DIR orders" : "remove DIR events --subscription app:audit";
      Callable<String> sending =
          () -> {
            Jms.send(session, busy, "late");
            return "yes";
          };
      assertThat(Levee.answering(sending, words(line)).status()).isEqualTo(Exit.BAD);
      assertThat(ArchivedStoreCase.browse(data, busy.getPhysicalName())).containsExactly("late");
      Levee.answering(sending, words(line + " --discard-new")).assertDone();
      Levee.run(words(line + " --yes")).assertRefused(Exit.FAILED, "has no");
    }

    Session open =
        broker.connect("jms.alwaysSyncSend=true").createSession(Session.SESSION_TRANSACTED);
    Jms.send(open, ORDERS, "uncommitted");
    exitWith(Exit.BAD, words("remove DIR orders --yes"));
    open.commit();
    assertThat(drainTexts(broker, "orders")).containsExactly("uncommitted");
  }

  @Test
  void aSendThatMeetsTheRemovalFailsAndCanBeRepeated() throws Exception {
    Jms.send(session, ORDERS);
    DestinationStore store =
        (DestinationStore) broker.service().getDestination(ORDERS).getMessageStore();
    // The first half of a removal: the broker still has the queue.
    assertThat(store.removeWith(open -> open.remove(store.storeDestination()))).isTrue();

    assertThatThrownBy(() -> Jms.send(session, ORDERS, "x"))
        .hasMessageContaining("Send the message again");
    broker.service().removeDestination(ORDERS);
    Jms.send(session, ORDERS, "x");

    assertThat(drainTexts(broker, "orders")).containsExactly("x");
  }
}
