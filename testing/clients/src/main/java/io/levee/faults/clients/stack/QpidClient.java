package io.levee.faults.clients.stack;

import io.levee.faults.clients.model.Item;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import org.apache.qpid.jms.JmsConnectionFactory;

/** A plain program on Qpid JMS, with its {@code failover:} URL and local transactions. */
final class QpidClient implements Client {

  private final Application application;
  private final Connection connection;
  private final Sender plain;

  QpidClient(Application application, Brokers brokers) throws JMSException {
    this.application = application;

    connection = new JmsConnectionFactory(brokers.amqp()).createConnection();
    connection.start();
    plain = sender(connection.createSession(Session.AUTO_ACKNOWLEDGE));
    for (int i = 0; i < application.lane().stack().sessions(); i++) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageConsumer orders =
          session.createConsumer(JmsMessages.destination(session, application.lane().orders()));
      Sender results = sender(session);
      orders.setMessageListener(order -> process(order, session, results));
    }
  }

  private void process(Message order, Session session, Sender results) {
    try {
      try {
        application.handle(JmsMessages.text(order), results);
      } catch (RuntimeException e) {
        application.failed(e);
        session.rollback();
        return;
      }
      session.commit();
    } catch (JMSException e) {
      application.failed(e);
    }
  }

  private static Sender sender(Session session) throws JMSException {
    MessageProducer producer = session.createProducer(null);
    return item ->
        producer.send(
            JmsMessages.destination(session, item.address()),
            session.createTextMessage(item.toString()));
  }

  @Override
  public void send(Item item) throws Exception {
    plain.send(item);
  }

  @Override
  public void close() throws JMSException {
    connection.close();
  }
}
