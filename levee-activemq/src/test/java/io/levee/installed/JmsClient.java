package io.levee.installed;

import static java.util.stream.Collectors.joining;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.net.URI;
import java.util.List;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/** JMS over OpenWire or AMQP: each send and each receipt is a transaction. */
final class JmsClient implements Client {

  private final Connection connection;
  private final Session session;
  private final Queue queue;
  private MessageProducer producer;
  private MessageConsumer consumer;

  private JmsClient(ConnectionFactory connections, String queue) throws JMSException {
    connection = connections.createConnection();
    connection.start();
    session = connection.createSession(true, Session.SESSION_TRANSACTED);
    this.queue = session.createQueue(queue);
  }

  static JmsClient overOpenWire(URI broker) throws JMSException {
    URI plain = URI.create("tcp://" + broker.getAuthority());
    return new JmsClient(new ActiveMQConnectionFactory(plain), "over openwire");
  }

  static JmsClient overFailover(List<Integer> ports) throws JMSException {
    String brokers = ports.stream().map(port -> "tcp://127.0.0.1:" + port).collect(joining(","));
    String url = "failover:(" + brokers + ")?maxReconnectDelay=200&timeout=120000";
    return new JmsClient(new ActiveMQConnectionFactory(url), "over failover");
  }

  static JmsClient overAmqp(URI broker) throws JMSException {
    String url = "amqp://" + broker.getAuthority() + "?jms.connectTimeout=60000";
    return new JmsClient(new JmsConnectionFactory(url), "over.amqp");
  }

  @Override
  public void send(String text) throws JMSException {
    if (producer == null) {
      producer = session.createProducer(queue);
    }
    producer.send(session.createTextMessage(text));
    session.commit();
  }

  @Override
  public String take() throws JMSException {
    if (consumer == null) {
      consumer = session.createConsumer(queue);
    }
    TextMessage message = (TextMessage) consumer.receive(PATIENCE_MILLIS);
    if (message == null) {
      return null;
    }
    session.commit();
    return message.getText();
  }

  @Override
  public void close() throws JMSException {
    connection.close();
  }
}
