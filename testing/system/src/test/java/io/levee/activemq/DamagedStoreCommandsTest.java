package io.levee.activemq;

import static io.levee.Commands.exitWith;
import static io.levee.Jms.delayed;
import static io.levee.Jms.intsOf;
import static io.levee.Jms.receiveMessages;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.BrokerSetups;
import io.levee.Segments;
import io.levee.cli.Levee;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One damaged message keeps no command from the other messages, and is always named. */
@Tag("slow")
final class DamagedStoreCommandsTest {

  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");
  private static final ActiveMQTopic NEWS = new ActiveMQTopic("news");

  @TempDir private Path root;
  @AutoClose private TestBroker broker;
  private Path file;
  private int bodyChars = 400;
  private long delayMillis;
  private final List<String> ids = new ArrayList<>();

  @BeforeEach
  void prepare() {
    broker = TestBroker.levee(root.resolve("data"));
    file = root.resolve("all.jsonl");
  }

  @Test
  void anExportHasAllOtherMessagesAndRetiresTheStoreOnlyOnRequest() throws Exception {
    broker.start();
    send(ORDERS, 3);
    send(new ActiveMQQueue("other"), 1);
    restartWithDamage(1);

    Path other = root.resolve("other.jsonl");
    expect(0, "export", store(), other, "--destination", "other");
    assertThat(other).content().contains(text(3));
    assertThat(skipAfter("export", store(), file)).contains("1/2 of queue://orders", ids.get(1));
    assertThat(expect(1, "export", store(), file)).contains("Left out", ids.get(1));
    assertThat(file).content().contains(text(0), text(2), text(3));

    broker.stop();
    Path kahaDb = root.resolve("kahadb");
    List<Path> rollback = List.of(kahaDb, store().resolveSibling("rolled-back"));
    assertThat(expect(3, "export", store(), "--kahadb", kahaDb)).contains("--allow-incomplete");
    assertThat(rollback).noneMatch(Files::exists);
    assertThat(expect(1, "export", store(), "--kahadb", kahaDb, "--allow-incomplete"))
        .contains("Left out", ids.get(1));
    assertThat(rollback).allMatch(Files::exists);
  }

  @Test
  void theExportOfATopicKeepsWhatEachSubscriptionWaitsFor() throws Exception {
    broker.start();
    subscriber("all", null).close();
    subscriber("choosy", "number <> 2").close();
    send(NEWS, 4);
    restartWithDamage(1);
    skipAfter("browse", store(), "topic://news");

    Path found = root.resolve("found.jsonl");
    expect(1, "export", store(), found, "--contains", "number 3");
    assertThat(found).content().contains(text(3));
    importExport("of topic://news");
    broker.start();
    assertThat(receive(subscriber("all", null), 3)).containsExactly(0, 2, 3);
    assertThat(receive(subscriber("choosy", "number <> 2"), 2)).containsExactly(0, 3);
  }

  @Test
  void theExportOfALogTopicCanBeImported() throws Exception {
    broker.with(BrokerSetups.logTopic("news")).start();
    send(NEWS, 3);
    restartWithDamage(1);
    skipAfter("export", store(), file);

    importExport("message 2 of log://topic://news");
    assertThat(file).content().contains(text(0), text(2));
  }

  @Test
  void theChannelIsNeitherRetriedByDefaultNorExportedInSilence() throws Exception {
    bodyChars = 300_000;
    broker.start();
    send(ORDERS, 2);
    restartWithDamage(0);
    skipAfter("export", store(), file);

    assertThat(expect(3, "dlq", "retry", store(), "--all", "--online", "--yes"))
        .contains("no queue://ActiveMQ.DLQ");
    assertThat(expect(1, "export", store(), file)).contains("of dlc://damaged", ids.get(0));
    assertThat(file).content().contains(ids.get(1)).doesNotContain("dead-letter");
    broker.stop();
    expect(3, "export", store(), "--kahadb", root.resolve("kahadb"));
    expect(1, "export", store(), "--kahadb", root.resolve("kahadb"), "--trial");

    Segments.overwrite(store(), "Number 0.x", 'n');
    expect(0, "dlq", "retry", store(), "dlc://damaged", "--all", "--yes");
    broker.start();
    assertThat(receive(broker.connect("").createSession().createConsumer(ORDERS), 2))
        .as("what is readable again can return")
        .containsExactlyInAnyOrder(0, 1);
  }

  @Test
  void aDamagedJobIsNamedAndLeftOut() throws Exception {
    delayMillis = 3_600_000;
    broker.with(Setups.SCHEDULER).start();
    send(ORDERS, 3);
    restartWithDamage(1);

    assertThat(
            List.of(
                expect(1, "browse", store(), "orders", "--delayed"),
                expect(1, "browse", store(), "scheduler://JMS"),
                expect(1, "purge", store(), "orders", "--delayed", "--online", "--dry-run")))
        .allSatisfy(output -> assertThat(output).contains("2 messages", "because it is damaged"));
    assertThat(expect(1, "export", store(), file, "--destination", "orders"))
        .contains("Left out", "scheduler.JMS");
    assertThat(file).content().contains(text(0), text(2));
  }

  @Test
  void aRepairNamesASkippedMessageAfterItsProducersOthersAreGone() throws Exception {
    broker.start();
    send(ORDERS, 2);
    restartWithDamage(0);
    skipAfter("move", store(), "orders", "--all", "--to", "parked", "--online", "--yes");
    expect(0, "delete", store(), "orders", "--selector", "number = 1", "--online", "--yes");
    broker.stop();

    Levee.run("repair", store(), "--to", root.resolve("repaired"));

    try (Stream<Path> files = Files.walk(root)) {
      assertThat(
              files.filter(each -> each.toString().endsWith("lost.jsonl")).findAny().orElseThrow())
          .content()
          .contains(ids.get(0));
    }
  }

  private static String expect(int status, Object... command) {
    return exitWith(status, command).toString();
  }

  /** Runs what the failing {@code command} advises. */
  private static String skipAfter(Object... command) {
    Levee.Result failed = exitWith(3, command);
    String advice = failed.err().get(failed.err().size() - 1);
    assertThat(advice).contains("run: levee skip");
    return expect(0, (Object[]) advice.replaceFirst(".*run: levee ", "").split(" ", -1));
  }

  /** Replaces the broker by a stopped one that has the running store's export. */
  private void importExport(String lacking) {
    assertThat(expect(1, "export", store(), file)).contains("Left out", lacking);
    broker.close();
    broker = TestBroker.levee(root.resolve("copy"));
    expect(0, "import", file, broker.directory(), "--create");
  }

  private MessageConsumer subscriber(String name, String selector) throws JMSException {
    Connection connection = broker.connect("jms.clientID=" + name);
    return connection.createSession().createDurableSubscriber(NEWS, name, selector, false);
  }

  private static List<Integer> receive(MessageConsumer consumer, int count) throws JMSException {
    return intsOf("number", receiveMessages(consumer, count));
  }

  private String text(int number) {
    return "number " + number + "." + "x".repeat(bodyChars);
  }

  private void send(ActiveMQDestination target, int count) throws JMSException {
    Session session = broker.connect("").createSession();
    var producer = session.createProducer(target);
    for (int i = 0; i < count; i++) {
      Message message = delayed(session, text(ids.size()), delayMillis);
      message.setIntProperty("number", ids.size());
      producer.send(message);
      ids.add(message.getJMSMessageID());
    }
  }

  private Path store() {
    return broker.directory().resolve("store");
  }

  private void restartWithDamage(int number) throws Exception {
    broker.stop();
    Segments.overwrite(store(), "number " + number + ".x", 'N');
    broker.start();
  }
}
