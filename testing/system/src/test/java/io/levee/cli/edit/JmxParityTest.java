package io.levee.cli.edit;

import static io.levee.BrokerSetups.policyOf;
import static io.levee.Commands.succeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.activemq.schema.MessageCopies;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After an offline edit, consumers see what they see after the same JMX operation on KahaDB. */
@Tag("slow")
final class JmxParityTest {

  private static final String DLQ = "ActiveMQ.DLQ";
  private static final ActiveMQTopic NEWS = new ActiveMQTopic("news");
  private static final List<String> QUEUES = List.of("orders", "inbox", "fifo", "parked", DLQ);
  private static final long TIMEOUT_MILLIS = 60_000;

  @TempDir private Path directory;

  @Test
  void moveAndRetryMatchJmxOnKahaDb() throws Exception {
    Path reference = directory.resolve("kahadb");
    try (TestBroker broker = start(reference, Store.KAHADB)) {
      fill(broker);
    }
    try (TestBroker broker = start(reference, Store.KAHADB)) {
      queue(broker, DLQ).getActiveMQDestination().setDLQ(true);
      Queue inbox = queue(broker, "inbox");
      var admin = broker.service().getAdminConnectionContext();
      queue(broker, DLQ).retryMessages(admin, Integer.MAX_VALUE);
      inbox.moveMatchingMessagesTo(admin, "route = 'orders'", new ActiveMQQueue("orders"));
      inbox.moveMatchingMessagesTo(admin, "route = 'parked'", new ActiveMQQueue("parked"));
      queue(broker, "orders")
          .moveMatchingMessagesTo(admin, "route = 'fifo'", new ActiveMQQueue("fifo"));
    }
    Path levee = directory.resolve("levee");
    try (TestBroker broker = start(levee, Store.LEVEE)) {
      fill(broker);
    }
    edit("dlq", "retry", levee, "--all");
    edit("move", levee, "inbox", "--to", "orders", "--selector", "route = 'orders'");
    edit("move", levee, "inbox", "--to", "parked", "--selector", "route = 'parked'");
    edit("move", levee, "orders", "--to", "fifo", "--selector", "route = 'fifo'");
    assertThat(Levee.run("check", levee).status()).isEqualTo(Exit.DONE);

    List<String> expected = drain(reference, Store.KAHADB);

    Predicate<String> movedCopy = line -> line.matches("orders: twice .* from queue://inbox, .*");
    List<String> actual = drain(levee, Store.LEVEE);
    assertThat(expected).as("KahaDB merges it with the copy in orders").noneMatch(movedCopy);
    assertThat(actual).filteredOn(movedCopy).hasSize(1);
    // The retry of one subscription names its topic as its origin.
    expected.replaceAll(line -> line.replace("news from queue://" + DLQ, "news from " + NEWS));
    assertThat(actual).filteredOn(movedCopy.negate()).containsExactlyElementsOf(expected);
    assertThat(expected)
        .anyMatch(line -> line.startsWith("orders: poison") && line.contains("from queue://" + DLQ))
        .anyMatch(line -> line.startsWith("topic: bad news"))
        .noneMatch(line -> line.startsWith(DLQ));
  }

  @Test
  void deletedJobsAndMessagesStayDeleted() throws Exception {
    try (TestBroker broker = start(directory, Store.LEVEE, true)) {
      Session session = broker.connect("").createSession();
      for (String name : List.of("keep", "drop")) {
        send(session, "inbox", name, name, 4);
        jakarta.jms.Message job = session.createTextMessage(name);
        job.setStringProperty("route", name);
        job.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 86_400_000);
        session.createProducer(session.createQueue("inbox")).send(job);
      }
    }
    edit("delete", directory, "scheduler://JMS", "--selector", "route = 'drop'");
    edit("delete", directory, "inbox", "--selector", "route = 'drop'");
    Levee.Result unroutable =
        Levee.run("move", directory, "inbox", "--to", "a,b", "--all", "--yes");
    assertThat(unroutable.text()).contains("is not the name of a single destination");
    assertThat(Levee.run("dlq", "retry", directory, "inbox", "--all", "--yes").text())
        .contains("Left 1 message: no original destination");

    try (TestBroker broker = start(directory, Store.LEVEE, true)) {
      assertThat(broker.service().getJobSchedulerStore().getJobScheduler("JMS").getAllJobs())
          .hasSize(1);
      assertThat(queue(broker, "inbox").browse())
          .singleElement()
          .satisfies(message -> assertThat(message.getProperty("route")).isEqualTo("keep"));
    }
  }

  private static void edit(Object... arguments) {
    succeed(Stream.concat(Stream.of(arguments), Stream.of("--yes")).toArray());
  }

  private static TestBroker start(Path directory, Store store) throws Exception {
    return start(directory, store, false);
  }

  private static TestBroker start(Path directory, Store store, boolean scheduler) throws Exception {

    return BrokerSetups.forCommands(store, directory)
        .with(broker -> {
          policyOf(broker, new ActiveMQQueue("orders")).setPrioritizedMessages(true);
          broker.setSchedulerSupport(scheduler);
          if (broker.getPersistenceAdapter() instanceof KahaDBPersistenceAdapter kahaDb) {
            kahaDb.setJournalMaxFileLength(4 << 20);
          }
        })
        .start();
  }

  private static Queue queue(TestBroker broker, String name) throws Exception {
    return (Queue) broker.service().getDestination(new ActiveMQQueue(name));
  }

  private static void fill(TestBroker broker) throws Exception {
    Session session =
        broker
            .connect("jms.clientID=app&jms.redeliveryPolicy.maximumRedeliveries=0")
            .createSession(Session.SESSION_TRANSACTED);
    session.createDurableSubscriber(NEWS, "other", "route = 'other'", false).close();
    MessageConsumer subscriber = session.createDurableSubscriber(NEWS, "all");
    session.createProducer(NEWS).send(session.createTextMessage("bad news"));
    send(session, "orders", "poison", "", 9);
    session.commit();
    reject(session, subscriber);
    reject(session, session.createConsumer(session.createQueue("orders")));
    await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> broker.size(new ActiveMQQueue(DLQ)) == 2);

    send(session, "orders", "waiting", "", 4);
    send(session, "fifo", "first", "", 4);
    send(session, "orders", "urgent", "fifo", 8);
    send(session, "inbox", "low", "orders", 1);
    send(session, "inbox", "high", "orders", 7);
    send(session, "inbox,orders", "twice", "orders", 4);
    send(session, "inbox", "stays", "", 4);
    send(session, "inbox", "large " + "x".repeat(1_200_000), "parked", 4);
    session.commit();
    // A large transaction stores its headers with the bodies.
    for (int number = 0; number < 150; number++) {
      send(session, "inbox", number + " " + "x".repeat(15_000), "parked", 4);
    }
    session.commit();
    send(broker.connect("jms.useCompression=true").createSession(), "inbox", "zip", "parked", 9);
  }

  private static void reject(Session session, MessageConsumer consumer) throws JMSException {
    assertThat(consumer.receive(TIMEOUT_MILLIS)).isNotNull();
    session.rollback();
    consumer.close();
  }

  private static void send(Session session, String queue, String text, String route, int priority)
      throws JMSException {
    jakarta.jms.Message message = session.createTextMessage(text);
    message.setStringProperty("route", route);
    try (MessageProducer producer = session.createProducer(session.createQueue(queue))) {
      producer.send(message, DeliveryMode.PERSISTENT, priority, Duration.ofDays(1).toMillis());
    }
  }

  private static List<String> drain(Path directory, Store store) throws Exception {
    List<String> lines = new ArrayList<>();
    try (TestBroker broker = start(directory, store)) {
      Session session = broker.connect("jms.clientID=app").createSession();
      for (String name : QUEUES) {
        long depth = broker.size(new ActiveMQQueue(name));
        receive(name, depth, session.createConsumer(session.createQueue(name)), lines);
      }
      TopicMessageStore topic =
          (TopicMessageStore) broker.service().getDestination(NEWS).getMessageStore();
      lines.add("pending for other: " + topic.getMessageCount("app", "other"));
      long pending = topic.getMessageCount("app", "all");
      receive("topic", pending, session.createDurableSubscriber(NEWS, "all"), lines);
    }
    return lines;
  }

  private static void receive(String name, long count, MessageConsumer consumer, List<String> lines)
      throws Exception {
    for (long i = 0; i < count; i++) {
      ActiveMQTextMessage message = (ActiveMQTextMessage) consumer.receive(TIMEOUT_MILLIS);
      String text = message.getText();
      Set<String> properties = new TreeSet<>(message.getProperties().keySet());
      properties.removeAll(
          Set.of(MessageCopies.COPY_OF, MessageCopies.SUBSCRIPTION, MessageCopies.TRANSFER));
      lines.add(
          "%s: %.8s (%d) to %s from %s, priority %d, redelivered %d, expires %b, tx %b/%b, %s"
              .formatted(
                  name,
                  text,
                  text.hashCode(),
                  message.getDestination(),
                  message.getOriginalDestination(),
                  message.getPriority(),
                  message.getRedeliveryCounter(),
                  message.getExpiration() != 0,
                  message.getTransactionId() != null,
                  message.getOriginalTransactionId() != null,
                  properties));
    }
    consumer.close();
  }
}
