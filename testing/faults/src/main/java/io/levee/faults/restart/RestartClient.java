package io.levee.faults.restart;

import io.levee.faults.cluster.load.Deliveries;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQTextMessage;

/** A client that sends or receives, and goes on while its broker is stopped and started. */
final class RestartClient {

  static final String QUEUE = "orders";

  private static final int IN_COMMIT = 10;
  private static final long WAIT_MILLIS = 100;

  /** One step of what it does until it is told to finish. */
  private interface Step {
    void run() throws JMSException;
  }

  private final Connection connection;
  private final FutureTask<Void> task;
  private volatile boolean finishing;

  private RestartClient(Connection connection, Step step) {
    this.connection = connection;
    this.task = new FutureTask<>(() -> repeat(step), null);
    new Thread(task, "restart-client").start();
  }

  private void repeat(Step step) {
    try {
      while (!finishing) {
        step.run();
      }
    } catch (JMSException e) {
      throw new IllegalStateException("a client failed", e);
    }
  }

  private static Connection connect(String url) throws JMSException {
    ActiveMQConnectionFactory clients = new ActiveMQConnectionFactory(url);
    clients.setWatchTopicAdvisories(false);
    Connection connection = clients.createConnection();
    connection.start();
    return connection;
  }

  /** Sends one message after the other, each when the one before was confirmed. */
  static RestartClient sender(String url, int number, Deliveries ledger) throws JMSException {
    Connection connection = connect(url);
    Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
    MessageProducer producer = session.createProducer(session.createQueue(QUEUE));
    return new RestartClient(
        connection,
        new Step() {
          private long sequence;

          @Override
          public void run() throws JMSException {
            String text = number + "-" + ++sequence;
            producer.send(session.createTextMessage(text));
            ledger.confirmed(text);
          }
        });
  }

  /** Receives some messages in each transaction. */
  static RestartClient receiver(String url, Deliveries ledger) throws JMSException {
    Connection connection = connect(url);
    Session session = connection.createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE));
    return new RestartClient(connection, () -> receive(session, consumer, ledger));
  }

  private static void receive(Session session, MessageConsumer consumer, Deliveries ledger)
      throws JMSException {
    List<ActiveMQTextMessage> received = new ArrayList<>();
    Message next = consumer.receive(WAIT_MILLIS);
    while (next != null && received.size() < IN_COMMIT) {
      received.add((ActiveMQTextMessage) next);
      next = received.size() < IN_COMMIT ? consumer.receive(WAIT_MILLIS) : null;
    }
    boolean confirmed = true;
    try {
      session.commit();
    } catch (JMSException e) { // the reply was lost, or the broker forgot the transaction
      confirmed = false;
    }
    for (ActiveMQTextMessage message : received) {
      if (confirmed) {
        ledger.received(message.getText(), message.getBrokerInTime());
      } else {
        ledger.receivedInDoubt(message.getText());
      }
    }
  }

  /** Lets it end what it is at, and closes its connection. */
  void finish() throws Exception {
    finishing = true;
    task.get();
    connection.close();
  }
}
