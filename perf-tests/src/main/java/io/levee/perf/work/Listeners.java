package io.levee.perf.work;

import io.levee.perf.peer.Payload;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.transport.DefaultTransportListener;

/** Connections to one URL, each with a listener on a queue of its own. Counts their disconnects. */
public final class Listeners implements AutoCloseable {

  private static final int BACKLOG = 20;

  private final String url;
  private final List<ActiveMQConnection> connections = new ArrayList<>();
  private final AtomicInteger disconnects = new AtomicInteger();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final AtomicInteger handled = new AtomicInteger();

  /** Opens no connection yet. */
  public Listeners(String url) {
    this.url = url;
  }

  /**
   * Adds a listener that takes {@code millis} for each message, or stays idle with 0. It replaces
   * each message, so it always has some prefetched.
   */
  public void add(long millis) throws JMSException {
    Session session = connect().createSession(Session.AUTO_ACKNOWLEDGE);
    Queue queue = session.createQueue("orders." + UUID.randomUUID());
    Sender sender = new Sender(session, List.of(queue), new Payload(100), 1);
    for (int sent = 0; millis > 0 && sent < BACKLOG; sent++) {
      sender.work();
    }
    session.createConsumer(queue).setMessageListener(message -> handle(sender, millis));
  }

  private void handle(Sender sender, long millis) {
    try {
      if (!closing.await(millis, TimeUnit.MILLISECONDS)) {
        handled.addAndGet(sender.work());
      }
    } catch (JMSException | InterruptedException e) {
      throw new IllegalStateException("Cannot replace a message", e);
    }
  }

  private ActiveMQConnection connect() throws JMSException {
    ActiveMQConnection connection =
        (ActiveMQConnection) new ActiveMQConnectionFactory(url).createConnection();
    connections.add(connection);
    connection.addTransportListener(
        new DefaultTransportListener() {
          @Override
          public void transportInterupted() {
            disconnects.incrementAndGet();
          }

          @Override
          public void onException(IOException error) {
            disconnects.incrementAndGet();
          }
        });
    connection.start();
    return connection;
  }

  /** Returns how often a connection has failed or reconnected. */
  public int disconnects() {
    return disconnects.get();
  }

  /** Returns the number of messages that the listeners have processed. */
  public int handled() {
    return handled.get();
  }

  @Override
  public void close() {
    closing.countDown();
    for (ActiveMQConnection connection : connections) {
      try {
        if (!connection.isTransportFailed()) {
          connection.close();
        }
      } catch (JMSException e) {
        throw new IllegalStateException("Cannot close a connection to " + url, e);
      }
    }
  }
}
