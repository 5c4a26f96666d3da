package io.levee.perf.work;

import io.levee.perf.peer.Payload;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.transport.DefaultTransportListener;

/** Producers and consumers of one queue in another process, each with its own connection. */
public final class RemoteLoad implements AutoCloseable {

  /**
   * The clients.
   *
   * @param consumers with 0, the messages stay in the queue
   * @param transactionSize messages per transaction; 0 for none
   */
  public record Shape(
      String queue, int producers, int consumers, int transactionSize, int bodyBytes) {}

  private final ActiveMQConnectionFactory factory;
  private final Shape shape;
  private final List<Connection> connections = new ArrayList<>();
  private final List<Sender> producers = new ArrayList<>();
  private final LongAdder received = new LongAdder();
  private final LongAdder disconnects = new LongAdder();
  private long sent;

  /** Connects to the broker at {@code url} at the first {@link #run}. */
  public RemoteLoad(String url, Shape shape) {
    this.factory = new ActiveMQConnectionFactory(url);
    this.shape = shape;
    factory.setWatchTopicAdvisories(false);
    factory.setTransportListener(
        new DefaultTransportListener() {
          @Override
          public void transportInterupted() {
            disconnects.increment();
          }
        });
  }

  /** Returns how often a {@code failover:} client has lost its connection. */
  public long disconnects() {
    return disconnects.sum();
  }

  /** Sends for {@code seconds}, and then waits until the consumers have received everything. */
  public Done run(double seconds) throws Exception {
    return run(Plan.seconds(seconds));
  }

  /** The same at a fixed number of sends or transactions per second. */
  public Done runAtRate(double seconds, double perSecond) throws Exception {
    return run(Plan.seconds(seconds).atRate(perSecond));
  }

  /** The same, but ends early after {@code messages}. */
  public Done runUpTo(double seconds, long messages) throws Exception {
    return run(Plan.seconds(seconds).atMost(messages));
  }

  private Done run(Plan plan) throws Exception {
    if (connections.isEmpty()) {
      connect();
    }
    long begin = System.nanoTime();
    Done done = Clients.run(producers, plan, shape.bodyBytes());
    sent += done.operations();
    if (shape.consumers() > 0) {
      Receiver.await(received, sent);
    }
    return done.lasting((System.nanoTime() - begin) / 1e9);
  }

  private void connect() throws JMSException {
    for (int number = 0; number < shape.consumers(); number++) {
      Session session = session();
      new Receiver(
          session,
          List.of(session.createQueue(shape.queue())),
          received,
          shape.transactionSize(),
          0);
    }
    Payload payload = new Payload(shape.bodyBytes());
    for (int number = 0; number < shape.producers(); number++) {
      Session session = session();
      producers.add(
          new Sender(
              session,
              List.of(session.createQueue(shape.queue())),
              payload,
              shape.transactionSize()));
    }
  }

  private Session session() throws JMSException {
    Connection connection = factory.createConnection();
    connections.add(connection);
    connection.start();
    return connection.createSession(
        shape.transactionSize() > 0 ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
  }

  @Override
  public void close() throws JMSException {
    for (Connection connection : connections) {
      connection.close();
    }
  }
}
