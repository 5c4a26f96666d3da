package io.levee.activemq.limit;

import static io.levee.Jms.nextMessage;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.TestBroker;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Dead space does not keep a broker at its {@code storeUsage} limit, however small that is. */
@Timeout(120)
@Tag("slow")
final class StoreUsagePressureTest {

  private static final Queue FIRST = new ActiveMQQueue("first");
  private static final Queue SECOND = new ActiveMQQueue("second");
  private static final int MESSAGES = 100;
  private static final int BODY_BYTES = 3_000;

  private final SplittableRandom random = new SplittableRandom(45);
  private final BrokerService broker = TestBroker.bareService();
  private final LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();

  @TempDir private Path directory;
  private Connection connection;
  private Session session;
  private MessageProducer producer;

  @BeforeEach
  void fillToTheLimit() throws Exception {
    broker.setAdvisorySupport(false);
    TestBroker server =
        TestBroker.levee(directory)
            .with(starting -> starting.getSystemUsage().setSendFailIfNoSpace(true))
            .start(broker, adapter);
    connection = new ActiveMQConnectionFactory(server.url()).createConnection();
    connection.start();
    session = connection.createSession(false, Session.CLIENT_ACKNOWLEDGE);
    producer = session.createProducer(null);
    for (int i = 0; i < MESSAGES; i++) {
      send(FIRST);
      send(FIRST);
      send(SECOND);
    }
    broker.getSystemUsage().getStoreUsage().setLimit(2L * MESSAGES * BODY_BYTES);
    assertThatThrownBy(() -> send(FIRST)).isInstanceOf(ResourceAllocationException.class);
  }

  @AfterEach
  void stop() throws Exception {
    connection.close();
    broker.stop();
  }

  @Test
  void drainingOneOfTwoQueuesMakesRoomAndThenDrainingTheOtherDoes() throws Exception {
    drain(FIRST, 2 * MESSAGES);
    awaitAcceptedSend();

    broker.getSystemUsage().getStoreUsage().setLimit(MESSAGES * BODY_BYTES / 2);
    assertThatThrownBy(() -> send(FIRST)).isInstanceOf(ResourceAllocationException.class);
    drain(SECOND, MESSAGES);
    awaitAcceptedSend();
  }

  private void awaitAcceptedSend() {
    await().ignoreException(ResourceAllocationException.class).untilAsserted(() -> send(FIRST));
  }

  private void send(Queue queue) throws JMSException {
    byte[] body = new byte[BODY_BYTES];
    random.nextBytes(body);
    BytesMessage message = session.createBytesMessage();
    message.writeBytes(body);
    producer.send(queue, message);
  }

  private void drain(Queue queue, int messages) throws JMSException {
    try (MessageConsumer consumer = session.createConsumer(queue)) {
      for (int i = 0; i < messages; i++) {
        Message message = nextMessage(consumer);
        message.acknowledge();
      }
    }
  }
}
