package io.levee;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ScheduledMessage;

/** The steps of a JMS client. A receive fails the test if no message arrives within a minute. */
public final class Jms {

  private static final long TIMEOUT_MILLIS = 60_000;

  private Jms() {}

  public static Connection started(String url) throws JMSException {
    return started(new ActiveMQConnectionFactory(url).createConnection());
  }

  public static Connection startedAs(String clientId, String url) throws JMSException {
    Connection connection = new ActiveMQConnectionFactory(url).createConnection();
    connection.setClientID(clientId);
    return started(connection);
  }

  public static <C extends Connection> C started(C connection) throws JMSException {
    connection.start();
    return connection;
  }

  /** Sends the texts through one producer, and closes it. */
  public static void send(Session session, Destination to, String... texts) throws JMSException {
    try (MessageProducer producer = session.createProducer(to)) {
      for (String text : texts) {
        producer.send(session.createTextMessage(text));
      }
    }
  }

  /** Returns a message that the scheduler holds back, or a plain one for a delay of 0. */
  public static TextMessage delayed(Session session, String text, long millis) throws JMSException {
    TextMessage message = session.createTextMessage(text);
    if (millis > 0) {
      message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, millis);
    }
    return message;
  }

  public static Message nextMessage(MessageConsumer consumer) throws JMSException {
    return receiveMessages(consumer, 1).getFirst();
  }

  public static String nextText(MessageConsumer consumer) throws JMSException {
    return ((TextMessage) nextMessage(consumer)).getText();
  }

  /** Returns the texts of the next {@code count} messages. */
  public static List<String> receive(MessageConsumer consumer, int count) throws JMSException {
    return textsOf(receiveMessages(consumer, count));
  }

  public static List<Message> receiveMessages(MessageConsumer consumer, int count)
      throws JMSException {
    List<Message> messages = new ArrayList<>();
    while (messages.size() < count) {
      Message message = consumer.receive(TIMEOUT_MILLIS);
      assertThat(message).as("message %d of %d", messages.size() + 1, count).isNotNull();
      messages.add(message);
    }
    return messages;
  }

  public static List<String> textsOf(List<? extends Message> messages) throws JMSException {
    List<String> texts = new ArrayList<>();
    for (Message message : messages) {
      texts.add(((TextMessage) message).getText());
    }
    return texts;
  }

  /** Returns each message's value of an int property. */
  public static List<Integer> intsOf(String property, List<Message> messages) throws JMSException {
    List<Integer> values = new ArrayList<>();
    for (Message message : messages) {
      values.add(message.getIntProperty(property));
    }
    return values;
  }
}
