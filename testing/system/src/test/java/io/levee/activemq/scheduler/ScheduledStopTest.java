package io.levee.activemq.scheduler;

import static io.levee.Jms.delayed;
import static io.levee.Jms.nextMessage;
import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.file.Path;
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
      session.createProducer(null).send(QUEUE, delayed(session, "later", DELAY_MILLIS));
    } finally {
      broker.stop();
    }

    BrokerService restarted = start();
    try (Connection connection = connect(restarted)) {
      Message received = nextMessage(connection.createSession().createConsumer(QUEUE));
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
    return started("tcp://127.0.0.1:" + port);
  }
}
