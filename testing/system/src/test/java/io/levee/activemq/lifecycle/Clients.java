package io.levee.activemq.lifecycle;

import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Jms;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;

/** Stock JMS clients. Their duplicate check is off, so that it hides nothing. */
final class Clients {

  private static final String END = "end";

  private Clients() {}

  static Connection connect(String url) throws JMSException {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(url);
    factory.setCheckForDuplicates(false);
    factory.setWatchTopicAdvisories(false);
    factory.setSendAcksAsync(false);
    return started(factory.createConnection());
  }

  static void send(String url, String queue, String... texts) throws JMSException {
    try (Connection connection = connect(url)) {
      Jms.send(connection.createSession(), new ActiveMQQueue(queue), texts);
    }
  }

  static String receive(MessageConsumer consumer) throws JMSException {
    Message message = consumer.receive(TestBroker.LIMIT.toMillis());
    assertThat(message).as("the next message").isNotNull();
    return ((TextMessage) message).getText();
  }

  /** Consumes all that is in the queue, up to a marker, so that it need not wait for silence. */
  static List<String> drain(String url, String queue) throws JMSException {
    send(url, queue, END);
    try (Connection connection = connect(url)) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageConsumer consumer = session.createConsumer(new ActiveMQQueue(queue));
      List<String> texts = new ArrayList<>();
      for (String text = receive(consumer); !text.equals(END); text = receive(consumer)) {
        texts.add(text);
      }
      session.commit();
      return texts;
    }
  }
}
