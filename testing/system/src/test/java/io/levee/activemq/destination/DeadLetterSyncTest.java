package io.levee.activemq.destination;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Pages;
import io.levee.activemq.PowerCutCase;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.Map;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.policy.SharedDeadLetterStrategy;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.MessageAck;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A dead letter needs no sync of its own while its original is in the same log. */
final class DeadLetterSyncTest extends PowerCutCase {

  private static final String DLQ = "ActiveMQ.DLQ";
  private static final int MESSAGES = 100;

  @BeforeEach
  void startBroker() throws Exception {
    SharedDeadLetterStrategy strategy = new SharedDeadLetterStrategy();
    strategy.setProcessNonPersistent(true);
    policy(QUEUE).setDeadLetterStrategy(strategy);
    startOnSimulatedDisk();
  }

  @Test
  void expiryNeedsNoSyncAndAPowerCutKeepsTheOriginals() throws Exception {
    sendAndLetExpire(session(), DeliveryMode.PERSISTENT, MESSAGES);
    long before = syncs();

    expire(MESSAGES);

    assertThat(syncs()).isEqualTo(before);
    assertThat(cutPower()).isEqualTo(Map.of("orders", (long) MESSAGES));
  }

  @Test
  void aConfirmedPoisonAcknowledgementCoversItsDeadLetter() throws Exception {
    send("poison");
    ActiveMQConnection connection = connect();
    ActiveMQMessageConsumer consumer =
        (ActiveMQMessageConsumer)
            connection.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE);
    MessageAck ack =
        new MessageAck((ActiveMQMessage) consumer.receive(60_000), MessageAck.POISON_ACK_TYPE, 1);
    ack.setConsumerId(consumer.getConsumerId());
    long before = syncs();

    connection.syncSendPacket(ack);

    assertThat(syncs()).isEqualTo(before + 1);
    assertThat(cutPower()).isEqualTo(Map.of(DLQ, 1L));
  }

  @Test
  void theDeadLetterOfANonPersistentMessageIsSynced() throws Exception {
    ActiveMQConnection connection = connect();
    connection.setAlwaysSyncSend(true);
    sendAndLetExpire(
        connection.createSession(Session.AUTO_ACKNOWLEDGE), DeliveryMode.NON_PERSISTENT, 1);

    expire(1);

    assertThat(cutPower()).isEqualTo(Map.of(DLQ, 1L));
  }

  @Test
  void aMessageThatArrivesExpiredIsSyncedBeforeTheReply() throws Exception {
    Session session = session();
    MessageProducer producer = session.createProducer(QUEUE);
    producer.setDisableMessageTimestamp(true);
    ActiveMQMessage message = (ActiveMQMessage) session.createTextMessage("late");
    producer.send(message);
    message.getMessageId().setProducerSequenceId(2);
    message.setMessageId(message.getMessageId().copy());
    message.setProducerId(message.getMessageId().getProducerId());
    message.setExpiration(1);

    message.getConnection().syncSendPacket(message);

    assertThat(cutPower()).isEqualTo(Map.of("orders", 1L, DLQ, 1L));
  }

  /** Expires the messages in the broker's cache, so that no clock decides what is stored first. */
  private void sendAndLetExpire(Session session, int mode, int count) throws Exception {
    MessageProducer producer = session.createProducer(QUEUE);
    for (int i = 0; i < count; i++) {
      producer.send(session.createTextMessage("m" + i), mode, Message.DEFAULT_PRIORITY, 0);
    }
    for (org.apache.activemq.command.Message cached : Pages.own(broker.getDestination(QUEUE))) {
      cached.setExpiration(1);
    }
  }

  private void expire(int count) throws Exception {
    Destination queue = broker.getDestination(QUEUE);
    assertThat(queue.browse()).isEmpty();
    assertThat(queue.getMessageStore().getMessageCount()).isZero();
    assertThat(broker.getDestination(new ActiveMQQueue(DLQ)).getMessageStore().getMessageCount())
        .isEqualTo(count);
  }
}
