package io.levee.faults.cluster.xa;

import io.levee.faults.cluster.BrokerCluster;
import io.levee.faults.cluster.CampaignFailure;
import io.levee.faults.xa.Body;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.activemq.ActiveMQConnectionFactory;

/** Fills and empties queues outside XA, while no fault is injected. */
final class Queues implements AutoCloseable {

  private final Connection connection;
  private final Session session;
  private final MessageProducer producer;

  Queues(BrokerCluster cluster) throws JMSException, InterruptedException {
    // The client's duplicate filter would hide a message that is stored twice.
    String url = cluster.awaitActive().url() + "?jms.checkForDuplicates=false";
    connection = new ActiveMQConnectionFactory(url).createConnection();
    connection.start();
    session = connection.createSession(Session.SESSION_TRANSACTED);
    producer = session.createProducer(null);
  }

  void offer(List<Role> roles) throws JMSException {
    for (Role role : roles) {
      for (long order : role.offeredOrders()) {
        BytesMessage message = session.createBytesMessage();
        message.writeLong(order);
        producer.send(session.createQueue(role.orderQueue()), message);
      }
    }
    session.commit();
  }

  /** Consumes all messages of {@code queues}. An end marker shows that there are no more. */
  Map<String, List<Body>> drain(List<String> queues) throws JMSException, IOException {
    for (String queue : queues) {
      producer.send(session.createQueue(queue), session.createTextMessage("end"));
    }
    session.commit();
    Map<String, List<Body>> bodies = new HashMap<>();
    for (String queue : queues) {
      bodies.put(queue, readToMarker(queue));
    }
    session.commit();
    return bodies;
  }

  private List<Body> readToMarker(String queue) throws JMSException, IOException {
    List<Body> bodies = new ArrayList<>();
    try (MessageConsumer consumer = session.createConsumer(session.createQueue(queue))) {
      while (next(consumer, queue) instanceof BytesMessage message) {
        byte[] bytes = new byte[(int) message.getBodyLength()];
        message.readBytes(bytes);
        bodies.add(Body.read(new ByteArrayInputStream(bytes), bytes.length));
      }
    }
    return bodies;
  }

  private static Message next(MessageConsumer consumer, String queue) throws JMSException {
    Message message = consumer.receive(BrokerCluster.TIMEOUT.toMillis());
    if (message == null) {
      throw new CampaignFailure("The end marker of queue " + queue + " was not dispatched");
    }
    return message;
  }

  @Override
  public void close() throws JMSException {
    connection.close();
  }
}
