package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker on Levee's default settings, with a client over TCP. */
@Tag("smoke")
final class BrokerSmokeTest {

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");

  @TempDir private Path directory;

  @Test
  void onlyUnacknowledgedMessagesSurviveARestart() throws Exception {
    withBroker(session -> {
      MessageProducer producer = session.createProducer(QUEUE);
      for (String text : List.of("first", "second", "third")) {
        producer.send(session.createTextMessage(text));
      }
      expect(session, "first");
    });

    withBroker(session -> expect(session, "second", "third"));
  }

  private static void expect(Session session, String... texts) throws Exception {
    MessageConsumer consumer = session.createConsumer(QUEUE);
    for (String text : texts) {
      Message message = consumer.receive(60_000);
      assertThat(message).as(text).isNotNull();
      assertThat(message.getBody(String.class)).isEqualTo(text);
    }
  }

  private interface Work {
    void on(Session session) throws Exception;
  }

  private void withBroker(Work work) throws Exception {
    BrokerService broker = new BrokerService();
    broker.setUseJmx(false);
    broker.setDataDirectoryFile(directory.toFile());
    broker.setPersistenceAdapter(new LeveePersistenceAdapter());
    TransportConnector connector = broker.addConnector("tcp://127.0.0.1:0");
    broker.start();
    String url = "tcp://127.0.0.1:" + connector.getConnectUri().getPort();
    try (Connection connection = new ActiveMQConnectionFactory(url).createConnection()) {
      connection.start();
      work.on(connection.createSession(Session.AUTO_ACKNOWLEDGE));
    } finally {
      broker.stop();
    }
  }
}
