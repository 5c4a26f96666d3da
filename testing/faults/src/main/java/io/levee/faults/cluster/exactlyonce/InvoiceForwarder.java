package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.worker.Messages;
import io.levee.system.ClusterFailure;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.util.ServiceSupport;
import org.slf4j.LoggerFactory;

/**
 * Consumes the invoices and sends each again with a delay, in local transactions. A split
 * transaction therefore loses or doubles an invoice.
 */
final class InvoiceForwarder implements AutoCloseable {

  /** The queue that it sends to. */
  static final String TARGET = "C";

  private static final int CONNECTIONS = 3;
  private static final int MAX_BATCH = 5;
  private static final long RECEIVE_MILLIS = 50;

  private final List<ActiveMQConnection> connections = new ArrayList<>();
  private final AtomicLong forwarded = new AtomicLong();
  private final String url;
  private volatile Exception failure;

  InvoiceForwarder(String url) {
    this.url = url;
  }

  void start(SplittableRandom seeds) throws JMSException {
    for (int i = 0; i < CONNECTIONS; i++) {
      var connection = (ActiveMQConnection) new ActiveMQConnectionFactory(url).createConnection();
      connections.add(connection);
      SplittableRandom random = seeds.split();
      Thread thread = new Thread(() -> run(connection, random), "invoice-forwarder");
      thread.setDaemon(true);
      thread.start();
    }
  }

  boolean isStarted() {
    return !connections.isEmpty();
  }

  /** Returns the number of invoices whose commit was confirmed. */
  long forwarded() {
    return forwarded.get();
  }

  void checkNotFailed() {
    if (failure != null) {
      throw new ClusterFailure("A local transaction with delayed sends failed", failure);
    }
  }

  private void run(ActiveMQConnection connection, SplittableRandom random) {
    try {
      connection.start();
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageConsumer from = session.createConsumer(session.createQueue(Messages.INVOICES));
      MessageProducer to = session.createProducer(session.createQueue(TARGET));
      while (!connection.getTransport().isDisposed()) {
        try {
          forward(session, from, to, random);
        } catch (TransactionRolledBackException e) {
          LoggerFactory.getLogger(getClass()).debug("A failover has interrupted a commit", e);
        }
      }
    } catch (JMSException | RuntimeException e) {
      failure = e;
    }
  }

  private void forward(
      Session session, MessageConsumer from, MessageProducer to, SplittableRandom random)
      throws JMSException {
    int batch = random.nextInt(1, MAX_BATCH + 1);
    int count = 0;
    for (Message invoice;
        count < batch && (invoice = from.receive(RECEIVE_MILLIS)) != null;
        count++) {
      Message copy = session.createMessage();
      copy.setLongProperty(Messages.ORDER, invoice.getLongProperty(Messages.ORDER));
      copy.setStringProperty(Messages.TRANSACTION, invoice.getStringProperty(Messages.TRANSACTION));
      copy.setBooleanProperty(Messages.WAS_EARLY, Messages.isEarly(invoice));
      Messages.delay(copy, random);
      to.send(copy);
    }
    if (count > 0) {
      session.commit();
      forwarded.addAndGet(count);
    }
  }

  /** Stops only the transports, because a regular close waits for a broker. */
  @Override
  public void close() {
    connections.forEach(connection -> ServiceSupport.dispose(connection.getTransport()));
  }
}
