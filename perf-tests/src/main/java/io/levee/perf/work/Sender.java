package io.levee.perf.work;

import io.levee.perf.peer.Payload;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.List;
import org.apache.activemq.ScheduledMessage;

/**
 * A producer of persistent messages that sends to some destinations in turn. In a transacted
 * session each operation is a transaction of {@code together} messages. Used by one thread.
 */
final class Sender implements Clients.Client {

  private final Session session;
  private final MessageProducer producer;
  private final List<? extends Destination> destinations;
  private final Payload payload;
  private final int together;
  private long sequence;
  private long expiresAtMillis;
  private long delayMillis;
  private boolean stamps;
  private long due;

  Sender(Session session, List<? extends Destination> destinations, Payload payload, int together)
      throws JMSException {
    this.session = session;
    this.producer = session.createProducer(null);
    this.destinations = destinations;
    this.payload = payload;
    this.together = Math.max(1, together);
  }

  /** Sets the expiration time of later messages; 0 for never. */
  void expireAt(long millis) {
    expiresAtMillis = millis;
  }

  /** Has ActiveMQ's scheduler hold each later message; 0 for no delay. */
  void delayBy(long millis) {
    delayMillis = millis;
  }

  /** Prepares later messages for {@link DeliveryTimes}. */
  void stampMessages() {
    stamps = true;
  }

  @Override
  public int work(long due) throws JMSException {
    this.due = due;
    return work();
  }

  /** Returns once the messages are stored. */
  @Override
  public int work() throws JMSException {
    send();
    if (session.getTransacted()) {
      session.commit();
    }
    return together;
  }

  /** Sends the messages of one transaction, which the caller commits. */
  void send() throws JMSException {
    for (int number = 0; number < together; number++) {
      Destination next = destinations.get((int) (++sequence % destinations.size()));
      producer.send(
          next, message(), DeliveryMode.PERSISTENT, Message.DEFAULT_PRIORITY, millisToLive());
    }
  }

  private Message message() throws JMSException {
    BytesMessage message = session.createBytesMessage();
    message.writeBytes(payload.body(sequence));
    if (delayMillis > 0) {
      message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, delayMillis);
    }
    if (stamps) {
      DeliveryTimes.stamp(message, due);
    }
    return message;
  }

  private long millisToLive() {
    return expiresAtMillis == 0 ? 0 : Math.max(1, expiresAtMillis - System.currentTimeMillis());
  }
}
