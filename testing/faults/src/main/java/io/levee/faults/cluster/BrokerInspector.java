package io.levee.faults.cluster;

import io.levee.faults.history.Finding;
import io.levee.system.ClusterFailure;
import io.levee.system.Logins;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;

/**
 * Reads the active broker's queues and prepared branches, while no fault is injected.
 *
 * @param login the URL options from {@link Logins}, or an empty string
 */
public record BrokerInspector(TestCluster brokers, String login) {

  /** The client's duplicate filter and redelivery limit would hide messages. */
  public static final String UNFILTERED =
      "?jms.checkForDuplicates=false&jms.redeliveryPolicy.maximumRedeliveries=-1";

  private static final int MESSAGES_PER_COMMIT = 500;

  public BrokerInspector(TestCluster brokers) {
    this(brokers, "");
  }

  private String url() throws InterruptedException {
    return brokers.awaitActive().url() + UNFILTERED + login;
  }

  /** Asks a broker with {@code Setups.STATISTICS} for the counters of a destination. */
  public static MapMessage statistics(Session session, String name, boolean topic)
      throws JMSException {
    Message request = session.createMessage();
    request.setJMSReplyTo(session.createTemporaryQueue());
    String service = "ActiveMQ.Statistics.Destination." + name;
    try (MessageConsumer replies = session.createConsumer(request.getJMSReplyTo())) {
      session
          .createProducer(topic ? session.createTopic(service) : session.createQueue(service))
          .send(request);
      Message reply = replies.receive(TestCluster.TIMEOUT.toMillis());
      Finding.STALLED.unless(reply != null, "The broker sent no statistics of " + name);
      return (MapMessage) reply;
    }
  }

  /** Returns the branches that are in doubt. ActiveMQ 6.4 hides those of other users. */
  public List<Xid> prepared() throws JMSException, XAException, InterruptedException {
    try (XAConnection connection = new ActiveMQXAConnectionFactory(url()).createXAConnection()) {
      XAResource resource = connection.createXASession().getXAResource();
      return List.of(resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN));
    }
  }

  /** Consumes all messages of {@code queue}. A text message marks the end. */
  public List<Message> drain(String queue) throws JMSException, InterruptedException {
    return drain(queue, 0);
  }

  /**
   * Also consumes the scheduled messages that are due within {@code millis}: they fire in order.
   */
  public List<Message> drain(String queue, long millis) throws JMSException, InterruptedException {
    try (Connection connection = new ActiveMQConnectionFactory(url()).createConnection()) {
      connection.start();
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      Message end = session.createTextMessage("end");
      if (millis > 0) {
        end.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, millis);
      }
      session.createProducer(session.createQueue(queue)).send(end);
      session.commit();
      MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
      List<Message> messages = new ArrayList<>();
      while (true) {
        Message message = consumer.receive(TestCluster.TIMEOUT.toMillis());
        if (message == null) {
          throw new ClusterFailure("The end marker of queue " + queue + " was not dispatched");
        }
        if (message instanceof TextMessage) {
          session.commit();
          return messages;
        }
        messages.add(message);
        if (messages.size() % MESSAGES_PER_COMMIT == 0) {
          session.commit();
        }
      }
    }
  }
}
