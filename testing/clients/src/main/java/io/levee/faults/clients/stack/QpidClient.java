package io.levee.faults.clients.stack;

import io.levee.faults.clients.model.Payload;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageListener;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.JmsConnectionListener;

/** A plain program on Qpid JMS, with its {@code failover:} URL and local transactions. */
final class QpidClient implements Client {

  private final Application application;
  private final Connection connection;
  private final Sender plain;
  private final AtomicInteger interruptions = new AtomicInteger();

  QpidClient(Application application, BrokerUrls brokers) throws JMSException {
    this.application = application;

    connection = new JmsConnectionFactory(brokers.amqp()).createConnection();
    ((JmsConnection) connection).addConnectionListener(countingFailovers());
    connection.start();
    plain = sender(connection.createSession(Session.AUTO_ACKNOWLEDGE));
    for (int i = 0; i < application.lane().stack().sessions(); i++) {
      new Listener(connection.createSession(Session.SESSION_TRANSACTED)).subscribe();
    }
  }

  /** The interface has seven more methods, and no defaults. */
  private JmsConnectionListener countingFailovers() {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            method.getName().equals("onConnectionInterrupted")
                ? (Object) interruptions.incrementAndGet()
                : method.getDeclaringClass() == Object.class
                    ? method.invoke(this, arguments)
                    : null;
    Class<?>[] types = {JmsConnectionListener.class};
    return (JmsConnectionListener)
        Proxy.newProxyInstance(getClass().getClassLoader(), types, handler);
  }

  private final class Listener implements MessageListener {
    private final Session session;
    private final Sender results;
    private volatile MessageConsumer orders;

    Listener(Session session) throws JMSException {
      this.session = session;
      results = sender(session);
    }

    void subscribe() throws JMSException {
      orders =
          session.createConsumer(JmsMessages.destination(session, application.lane().orders()));
      orders.setMessageListener(this);
    }

    @Override
    public void onMessage(Message order) {
      int interruptionsBefore = interruptions.get();
      try {
        try {
          application.handle(JmsMessages.text(order), results);
        } catch (RuntimeException e) {
          application.failed(e);
          rollBack(interruptionsBefore);
          return;
        }
        session.commit();
      } catch (JMSException e) {
        application.failed(e);
      }
    }

    /**
     * If the transaction has failed over, Qpid's rollback drops the messages that it has prefetched
     * since, without releasing them. The manual therefore tells users to replace the consumer.
     */
    private void rollBack(int interruptionsBefore) throws JMSException {
      try {
        session.rollback();
      } finally {
        if (interruptions.get() != interruptionsBefore) {
          orders.close();
          subscribe();
        }
      }
    }
  }

  private static Sender sender(Session session) throws JMSException {
    MessageProducer producer = session.createProducer(null);
    return payload ->
        producer.send(
            JmsMessages.destination(session, payload.address()),
            session.createTextMessage(payload.toString()));
  }

  @Override
  public void send(Payload payload) throws Exception {
    plain.send(payload);
  }

  @Override
  public void close() throws JMSException {
    connection.close();
  }
}
