package io.levee.faults.clients.stack;

import io.levee.faults.clients.container.ConnectionPool;
import io.levee.faults.clients.container.Container;
import io.levee.faults.clients.container.MessageDrivenBean;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Payload;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ManagedConnection;
import jakarta.transaction.TransactionManager;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ra.ActiveMQActivationSpec;
import org.apache.activemq.ra.ActiveMQManagedConnection;
import org.apache.activemq.ra.ActiveMQManagedConnectionFactory;
import org.apache.activemq.ra.ActiveMQResourceAdapter;

/**
 * ActiveMQ's resource adapter. A result is sent on a pooled outbound connection, which joins the
 * branch of the order. The same connections also send outside transactions.
 */
final class ResourceAdapterClient implements Client {

  private final Application application;
  private final TransactionManager manager;
  private final ActiveMQResourceAdapter adapter = new ActiveMQResourceAdapter();
  private final ConnectionPool pool;
  private final ConnectionFactory outbound;
  private final Pollers pollers;

  private ResourceAdapterClient(
      Application application, BrokerUrls brokers, TransactionManager manager)
      throws ResourceException {
    this.application = application;
    this.manager = manager;
    adapter.setServerUrl(brokers.openWire());
    adapter.start(new Container(manager));
    pool = new ConnectionPool(manager, ResourceAdapterClient::canSend);
    pollers = new Pollers(application);
    ActiveMQManagedConnectionFactory factory = new ActiveMQManagedConnectionFactory();
    factory.setResourceAdapter(adapter);
    outbound = (ConnectionFactory) factory.createConnectionFactory(pool);
  }

  /** After a failed branch, the adapter itself can refuse plain sends until the next branch. */
  private static boolean canSend(ManagedConnection connection) {
    return !((ActiveMQManagedConnection) connection).getTransactionContext().isRollbackOnly();
  }

  /** Its connection stays open until the process ends. */
  static XAResource recoveryResource(BrokerUrls brokers) throws JMSException {
    return new ActiveMQXAConnectionFactory(brokers.openWire())
        .createXAConnection()
        .createXASession()
        .getXAResource();
  }

  /** Consumes with a message-driven bean. */
  static Client inbound(Application application, BrokerUrls brokers, TransactionManager manager)
      throws ResourceException {
    ResourceAdapterClient client = new ResourceAdapterClient(application, brokers, manager);
    Lane lane = application.lane();
    ActiveMQActivationSpec activation = new ActiveMQActivationSpec();
    activation.setResourceAdapter(client.adapter);
    activation.setDestinationType("jakarta.jms.Queue");
    activation.setDestination(lane.orders().name());
    activation.setMaxSessions(Integer.toString(lane.stack().sessions()));
    MessageListener bean =
        order -> application.handleInXa(JmsMessages.text(order), manager, client::sendOnce);
    client.adapter.endpointActivation(
        new MessageDrivenBean(lane.toString(), manager, bean, application::failed), activation);
    return client;
  }

  /** Receives on outbound connections, and sends its orders and notices in XA transactions. */
  static Client outbound(Application application, BrokerUrls brokers, TransactionManager manager)
      throws ResourceException {
    ResourceAdapterClient client = new ResourceAdapterClient(application, brokers, manager);
    for (int i = 0; i < application.lane().stack().sessions(); i++) {
      client.pollers.start(() -> Jta.transact(manager, client::receiveOnce));
    }
    return client;
  }

  private void receiveOnce() throws JMSException {
    try (Connection connection = outbound.createConnection()) {
      connection.start();
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      Destination orders = JmsMessages.destination(session, application.lane().orders());
      Message order = session.createConsumer(orders).receive(Pollers.RECEIVE_MILLIS);
      if (order != null) {
        application.handleInXa(JmsMessages.text(order), manager, result -> send(session, result));
      }
    }
  }

  @Override
  public void send(Payload payload) throws Exception {
    if (payload.isBooked()) {
      Jta.transact(
          manager,
          () -> {
            sendOnce(payload);
            application.book(payload, manager.getTransaction());
          });
    } else {
      sendOnce(payload);
    }
  }

  private void sendOnce(Payload payload) throws JMSException {
    try (Connection connection = outbound.createConnection()) {
      send(connection.createSession(false, Session.AUTO_ACKNOWLEDGE), payload);
    }
  }

  private static void send(Session session, Payload payload) throws JMSException {
    session
        .createProducer(JmsMessages.destination(session, payload.address()))
        .send(session.createTextMessage(payload.toString()));
  }

  @Override
  public void close() throws ResourceException, InterruptedException {
    pollers.stop();
    adapter.stop();
    pool.close();
  }
}
