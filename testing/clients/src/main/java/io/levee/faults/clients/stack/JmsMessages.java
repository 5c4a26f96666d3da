package io.levee.faults.clients.stack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.faults.clients.model.Address;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;

/** Converts between the matrix's messages and those of Jakarta Messaging. */
public final class JmsMessages {

  private JmsMessages() {}

  /** Returns the body. A message from STOMP or MQTT arrives as bytes. */
  public static String text(Message message) {
    try {
      return message instanceof TextMessage text
          ? text.getText()
          : new String(message.getBody(byte[].class), UTF_8);
    } catch (JMSException e) {
      throw new IllegalStateException("Cannot read " + message, e);
    }
  }

  /** Returns the queue or topic of {@code address}. */
  public static Destination destination(Session session, Address address) throws JMSException {
    return address.topic()
        ? session.createTopic(address.name())
        : session.createQueue(address.name());
  }
}
