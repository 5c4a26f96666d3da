package io.levee.faults.xa;

import io.levee.activemq.LeveePersistenceAdapter;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.RedeliveryPolicy;
import org.apache.activemq.broker.BrokerService;

/** A broker in this process, with its messages in Levee. */
final class BrokerMessages implements Messages {

  private static final String BROKER = "crash";
  private static final long WAIT_MILLIS = 60_000;

  private static final String ADDRESS = "vm://" + BROKER + "?create=false";

  private final BrokerService broker = new BrokerService();
  private final ActiveMQXAConnectionFactory clients = new ActiveMQXAConnectionFactory(ADDRESS);

  BrokerMessages(Path directory) throws Exception {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(directory.resolve("levee").toFile());
    adapter.setDiskReserve("0");
    broker.setBrokerName(BROKER);
    broker.setDataDirectoryFile(directory.resolve("broker").toFile());
    broker.setPersistenceAdapter(adapter);
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
    broker.setAdvisorySupport(false);
    broker.start();
    broker.waitUntilStarted();
    clients.setWatchTopicAdvisories(false);
    clients.getPrefetchPolicy().setAll(1); // so that nobody keeps orders from others
    clients.setRedeliveryPolicy(againAtOnce());
  }

  private static RedeliveryPolicy againAtOnce() {
    RedeliveryPolicy policy = new RedeliveryPolicy();
    policy.setMaximumRedeliveries(RedeliveryPolicy.NO_MAXIMUM_REDELIVERIES);
    policy.setInitialRedeliveryDelay(0);
    policy.setRedeliveryDelay(0);
    return policy;
  }

  @Override
  public void offer(int count) throws JMSException {
    try (Connection connection = new ActiveMQConnectionFactory(ADDRESS).createConnection();
        Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
        MessageProducer producer = session.createProducer(session.createQueue(ORDERS))) {
      for (int number = 1; number <= count; number++) {
        producer.send(message(session, Body.ofOrder(number)));
      }
      session.commit();
    }
  }

  private static BytesMessage message(Session session, Body body) throws JMSException {
    BytesMessage message = session.createBytesMessage();
    message.writeBytes(body.toBytes());
    return message;
  }

  @Override
  public Messages.Desk openDesk() throws JMSException {
    return new Desk(openSession());
  }

  @Override
  public XAResource recoveryResource() throws JMSException {
    return new CalledResource(openSession().getXAResource());
  }

  private XASession openSession() throws JMSException {
    XAConnection connection = clients.createXAConnection();
    connection.start();
    return connection.createXASession();
  }

  @Override
  public void close() throws IOException {
    try {
      broker.stop(); // ends the connections too
    } catch (Exception e) {
      throw new IOException("cannot stop the broker", e);
    }
  }

  private static final class Desk implements Messages.Desk {

    private final XASession session;
    private final XAResource resource;
    private final MessageConsumer orders;
    private final MessageProducer bookings;

    Desk(XASession session) throws JMSException {
      this.session = session;
      resource = new CalledResource(session.getXAResource());
      orders = session.createConsumer(session.createQueue(ORDERS));
      bookings = session.createProducer(session.createQueue(BOOKINGS));
    }

    @Override
    public XAResource resource() {
      return resource;
    }

    @Override
    public OptionalLong takeOrder() throws JMSException {
      BytesMessage order = (BytesMessage) orders.receive(WAIT_MILLIS);
      return order == null ? OptionalLong.empty() : OptionalLong.of(order.readLong());
    }

    @Override
    public void book(Body booking) throws JMSException {
      bookings.send(message(session, booking));
    }

    @Override
    public void rolledBack() {} // the broker delivers it again
  }
}
