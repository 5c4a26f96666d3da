package io.levee.activemq.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.file.Path;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.Service;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stopping broker fails to create a queue, and only logs that a job's message was not sent. */
@Tag("slow")
final class ScheduledStopTest {

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("not.yet.created");
  private static final long DELAY_MILLIS = 700;

  @TempDir private Path directory;

  @Test
  void aJobThatFallsDueWhileTheBrokerStopsIsDeliveredAfterTheRestart() throws Exception {
    BrokerService broker = start();
    broker.addService(
        new Service() {
          @Override
          public void start() {}

          @Override
          public void stop() throws InterruptedException {
            Thread.sleep(2 * DELAY_MILLIS);
          }
        });
    try (Connection connection = connect(broker)) {
      Session session = connection.createSession();
      Message message = session.createTextMessage("later");
      message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, DELAY_MILLIS);
      session.createProducer(null).send(QUEUE, message);
    } finally {
      broker.stop();
    }

    BrokerService restarted = start();
    try (Connection connection = connect(restarted)) {
      Message received = connection.createSession().createConsumer(QUEUE).receive(60_000);
      assertThat(received).isNotNull();
      assertThat(received.getBody(String.class)).isEqualTo("later");
    } finally {
      restarted.stop();
    }
  }

  private BrokerService start() throws Exception {
    return TestBroker.levee(directory)
        .with(broker -> broker.setSchedulerSupport(true))
        .with(broker -> broker.setUseShutdownHook(false))
        .start()
        .service();
  }

  private static Connection connect(BrokerService broker) throws Exception {
    int port = broker.getTransportConnectors().get(0).getServer().getSocketAddress().getPort();
    Connection connection =
        new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port).createConnection();
    connection.start();
    return connection;
  }
}
