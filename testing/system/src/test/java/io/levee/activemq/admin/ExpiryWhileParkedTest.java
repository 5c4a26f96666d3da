package io.levee.activemq.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.Pages;
import io.levee.system.TestBroker;
import jakarta.jms.Session;
import java.nio.file.Path;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A message expires in a queue without consumers, and its dead letter is retried. */
@Tag("slow")
final class ExpiryWhileParkedTest {

  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");
  private static final ActiveMQQueue PARKED = new ActiveMQQueue("parked");
  private static final ActiveMQQueue DLQ = new ActiveMQQueue("ActiveMQ.DLQ");

  @TempDir private Path directory;
  @AutoClose private TestBroker broker;
  private Session session;

  @BeforeEach
  void parkAndExpire() throws Exception {
    broker = TestBroker.levee(directory).start();
    session = broker.connect("").createSession();
    session.createProducer(ORDERS).send(session.createTextMessage("order"));
    assertThat(queue(ORDERS).moveMatchingMessagesTo(admin(), "", PARKED)).isOne();
    Pages.own(queue(PARKED)).getFirst().setExpiration(1); // so that no clock is involved
    queue(PARKED).browse();
    await().until(() -> queue(DLQ).getDestinationStatistics().getMessages().getCount() == 1);
    assertThat(retry(DLQ)).isOne();
  }

  @Test
  void theRetryIsDispatchedAlsoIfItIsPagedInBeforeAConsumerComes() throws Exception {
    assertThat(Pages.own(queue(PARKED))).hasSize(1);

    assertThat(session.createConsumer(PARKED).receive(60_000)).isNotNull();
  }

  @Test
  void aSecondRetryReturnsItToTheQueueThatItWasTakenFrom() throws Exception {
    assertThat(retry(PARKED)).isOne();

    assertThat(session.createConsumer(ORDERS).receive(60_000)).isNotNull();
  }

  private int retry(ActiveMQQueue from) throws Exception {
    queue(from).getActiveMQDestination().setDLQ(true);
    return queue(from).retryMessages(admin(), Integer.MAX_VALUE);
  }

  private Queue queue(ActiveMQQueue name) throws Exception {
    return (Queue) broker.service().getDestination(name);
  }

  private ConnectionContext admin() throws Exception {
    return broker.service().getAdminConnectionContext();
  }
}
