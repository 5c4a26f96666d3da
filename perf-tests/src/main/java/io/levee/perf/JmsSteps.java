package io.levee.perf;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

/** Sends and receives a given number of persistent messages. */
final class JmsSteps {

  /** Changes a message, or its producer, before the send. */
  interface Shape {
    void apply(MessageProducer producer, Message message, int index) throws JMSException;
  }

  static final Shape PLAIN = (_, _, _) -> {};

  private JmsSteps() {}

  /** Sends in batches. */
  static void fill(Connection jms, Destination to, int n, Shape shape) throws JMSException {
    send(jms, to, n, Feature.BODY_BYTES, Feature.BATCH, shape);
  }

  /** Waits for the confirmation of each message. */
  static void send(Connection jms, Destination to, int n, int bytes) throws JMSException {
    send(jms, to, n, bytes, 0, PLAIN);
  }

  /** With a {@code batch} of 0, it uses no transactions. */
  static void send(Connection jms, Destination to, int n, int bytes, int batch, Shape shape)
      throws JMSException {
    try (Session session = session(jms, batch)) {
      MessageProducer producer = session.createProducer(to);
      for (int i = 1; i <= n; i++) {
        Message message = message(session, bytes);
        shape.apply(producer, message, i);
        producer.send(message);
        if (batch > 0 && (i % batch == 0 || i == n)) {
          session.commit();
        }
      }
    }
  }

  static Message message(Session session, int bytes) throws JMSException {
    BytesMessage message = session.createBytesMessage();
    message.writeBytes(ByteCosts.random(bytes));
    return message;
  }

  /** With a {@code batch} of 0, it uses no transactions. Returns {@code n}. */
  static int receive(Connection jms, Destination from, int n, int batch) throws JMSException {
    try (Session session = session(jms, batch)) {
      MessageConsumer consumer = session.createConsumer(from);
      for (int i = 1; i <= n; i++) {
        receive(consumer, 1);
        if (batch > 0 && (i % batch == 0 || i == n)) {
          session.commit();
        }
      }
    }
    return n;
  }

  /** Returns {@code n}, or fails if fewer messages arrive. */
  static int receive(MessageConsumer consumer, int n) throws JMSException {
    for (int i = 0; i < n; i++) {
      if (consumer.receive(ManagedBroker.PATIENCE.toMillis()) == null) {
        throw new JMSException("a message did not arrive within " + ManagedBroker.PATIENCE);
      }
    }
    return n;
  }

  private static Session session(Connection jms, int batch) throws JMSException {
    return jms.createSession(batch > 0 ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
  }
}
