package io.levee.activemq.scheduler;

import static io.levee.Jms.delayed;
import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scheduled messages come once, though the broker is killed while it sends them. */
@Tag("slow")
final class ScheduledKillTest {

  private static final int COUNT = 400;
  private static final String MARKER = "end";
  private static final List<String> TEXTS =
      IntStream.range(0, COUNT).mapToObj(i -> "m" + i).toList();
  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("reminders");

  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();

  @TempDir private Path directory;

  private static void schedule(TestBroker broker, List<String> texts) throws JMSException {
    try (Connection connection = BrokerSetups.syncClients(broker).createConnection()) {
      Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
      MessageProducer producer = session.createProducer(QUEUE);
      for (String text : texts) {
        producer.send(delayed(session, text, 1_000));
      }
      session.commit();
    }
  }

  /** Receives up to the marker, or until the broker is gone. */
  private void receive(TestBroker broker) {
    try (Connection connection = started(BrokerSetups.syncClients(broker).createConnection())) {
      Session session = connection.createSession(false, Session.CLIENT_ACKNOWLEDGE);
      MessageConsumer consumer = session.createConsumer(QUEUE);
      for (TextMessage next; (next = (TextMessage) consumer.receive(60_000)) != null; ) {
        if (next.getText().equals(MARKER)) {
          return;
        }
        next.acknowledge();
        acknowledged.add(next.getText());
      }
    } catch (JMSException expected) {
      // The broker was killed.
    }
  }

  @Test
  void eachScheduledMessageComesOnceThoughTheBrokerIsKilledTwiceWhileItSendsThem()
      throws Exception {
    try (TestBroker broker = BrokerSetups.killable(directory).start()) {
      schedule(broker, TEXTS);
      killAfter(broker, COUNT / 4);
    }
    try (TestBroker broker = BrokerSetups.killable(directory).start()) {
      killAfter(broker, COUNT / 2);
    }
    try (TestBroker broker = BrokerSetups.killable(directory).start()) {
      schedule(broker, List.of(MARKER)); // jobs fire in order
      receive(broker);
    }
    List<String> received = new ArrayList<>(acknowledged);
    Set<String> missing = new HashSet<>(TEXTS);
    received.forEach(missing::remove);
    assertThat(received).doesNotHaveDuplicates();
    assertThat(missing).as("acknowledged when the broker was killed").hasSizeLessThanOrEqualTo(2);
  }

  private void killAfter(TestBroker broker, int count) throws InterruptedException {
    Thread receiver = new Thread(() -> receive(broker));
    receiver.start();
    await().atMost(Duration.ofSeconds(60)).until(() -> acknowledged.size() >= count);
    broker.kill();
    receiver.join();
  }
}
