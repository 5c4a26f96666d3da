package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.journal.JournalReader;
import io.levee.faults.cluster.exactlyonce.worker.Messages;
import io.levee.system.ClusterFailure;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.util.ServiceSupport;

/** Sends orders 1, 2, 3 and so on over one {@code failover:} connection, each until confirmed. */
final class OrderProducer implements AutoCloseable {

  /** Keeps every session busy. Beyond it orders only trickle, which still reaches every session. */
  private static final int BACKLOG = 100;

  private static final long TRICKLE_MILLIS = 40;

  private final Connection connection;
  private final JournalReader journal;
  private final Thread thread = new Thread(this::run, "order-producer");
  private final AtomicLong confirmed = new AtomicLong();

  private volatile boolean fullLoad;
  private volatile boolean stopping;
  private volatile Exception failure;

  OrderProducer(String url, JournalReader journal) throws JMSException {
    this.journal = journal;
    connection = new ActiveMQConnectionFactory(url).createConnection();
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  /** Between the faults the load is low, which leaves the CPUs to the processes that restart. */
  void setFullLoad(boolean on) {
    fullLoad = on;
  }

  /** Returns the highest order whose send was confirmed. All lower ones were confirmed too. */
  long confirmed() {
    return confirmed.get();
  }

  void checkNotFailed() {
    if (failure != null) {
      throw new ClusterFailure("The send of order " + (confirmed() + 1) + " failed", failure);
    }
  }

  private void run() {
    try {
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      MessageProducer producer = session.createProducer(session.createQueue(Messages.ORDERS));
      while (!stopping) {
        Message order = session.createMessage();
        order.setLongProperty(Messages.ORDER, confirmed() + 1);
        producer.send(order);
        if (confirmed.incrementAndGet() - journal.commits() >= BACKLOG || !fullLoad) {
          Thread.sleep(TRICKLE_MILLIS);
        }
      }
    } catch (JMSException | InterruptedException | RuntimeException e) {
      failure = e;
    }
  }

  /** Sends no further order. */
  void requestStop() {
    stopping = true;
  }

  boolean hasStopped() {
    return !thread.isAlive();
  }

  /** Stops only the transport, because a regular close waits for a broker. */
  @Override
  public void close() {
    stopping = true;
    ServiceSupport.dispose(((ActiveMQConnection) connection).getTransport());
  }
}
