package io.levee.activemq.destination;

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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Consumers are so fast that most messages are never stored, and the broker is killed again and
 * again. Its producers send again what it did not answer; of that the next broker must know what
 * was consumed.
 */
@Tag("slow")
@Tag("series")
final class EarlyAdditionKillTest {

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");
  private static final int KILLS = 2;

  @TempDir private Path directory;
  private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
  private final Set<String> received = ConcurrentHashMap.newKeySet();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<String> cameAgain = ConcurrentHashMap.newKeySet();
  private final List<Thread> clients = new ArrayList<>();
  private volatile boolean sending = true;
  private volatile boolean receiving = true;
  @AutoClose private TestBroker broker;

  @BeforeEach
  void startBroker() throws Exception {
    broker = BrokerSetups.killable(directory).start();
  }

  private void start(Runnable client) {
    Thread thread = new Thread(client);
    clients.add(thread);
    thread.start();
  }

  private void send(String prefix) {
    ActiveMQConnectionFactory factory =
        new ActiveMQConnectionFactory("failover:(" + broker.url() + ")?maxReconnectDelay=100");
    factory.setWatchTopicAdvisories(false);
    try (Connection connection = started(factory.createConnection())) {
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      MessageProducer producer = session.createProducer(QUEUE);
      for (int number = 0; sending; number++) {
        producer.send(session.createTextMessage(prefix + number));
        confirmed.add(prefix + number);
      }
    } catch (JMSException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Connects again by itself, so that it knows which of its acknowledgements were answered. */
  private void receive() {
    while (receiving) {
      try (Connection connection = started(BrokerSetups.syncClients(broker).createConnection())) {
        Session session = connection.createSession(false, Session.CLIENT_ACKNOWLEDGE);
        receive(session.createConsumer(QUEUE));
      } catch (JMSException expected) {
        LockSupport.parkNanos(20_000_000); // the next broker is on its way
      }
    }
  }

  private void receive(MessageConsumer consumer) throws JMSException {
    while (receiving) {
      TextMessage message = (TextMessage) consumer.receive(100);
      if (message != null) {
        if (acknowledged.contains(message.getText())) {
          cameAgain.add(message.getText());
        }
        received.add(message.getText());
        message.acknowledge(); // when this fails, nobody knows whether it has happened
        acknowledged.add(message.getText());
      }
    }
  }

  @Test
  void whatWasConsumedDoesNotComeAgainAndNothingIsLost() throws Exception {
    for (String prefix : List.of("a", "b", "c", "d")) {
      start(() -> send(prefix));
    }
    start(this::receive);
    start(this::receive);
    for (int kill = 0; kill < KILLS; kill++) {
      awaitMore(300);
      broker.kill();
      broker.start();
    }
    awaitMore(300);
    sending = false;
    for (Thread producer : clients.subList(0, 4)) {
      producer.join();
    }
    await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> assertThat(missing()).isEmpty());
    receiving = false;
    for (Thread client : clients) {
      client.join();
    }
    assertThat(cameAgain).isEmpty();
  }

  private Set<String> missing() {
    Set<String> missing = new HashSet<>(confirmed);
    missing.removeAll(received);
    return missing;
  }

  private void awaitMore(int messages) {
    int before = acknowledged.size();
    await().atMost(Duration.ofSeconds(60)).until(() -> acknowledged.size() > before + messages);
  }
}
