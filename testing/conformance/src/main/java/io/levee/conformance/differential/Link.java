package io.levee.conformance.differential;

import io.levee.conformance.differential.Scenario.AckMode;
import io.levee.conformance.differential.Scenario.ClientSpec;
import io.levee.testkit.process.Relay;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.Method;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.TransactionContext;
import org.apache.activemq.command.ConnectionError;
import org.apache.activemq.command.FlushCommand;
import org.apache.activemq.command.Response;
import org.apache.activemq.thread.Scheduler;
import org.apache.activemq.transport.DefaultTransportListener;
import org.apache.activemq.transport.MutexTransport;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFilter;
import org.apache.activemq.transport.TransportListener;
import org.apache.activemq.transport.failover.FailoverTransport;
import org.apache.activemq.util.JMSExceptionSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client's JMS connection, with the means to break it and to wait until it is idle. */
final class Link {

  private static final Logger LOG = LoggerFactory.getLogger(Link.class);

  private final String clientId;
  private final ScenarioBroker broker;

  /**
   * Keeps its port while the broker restarts, and admits the client only on request, so that
   * clients reconnect in a defined order.
   */
  private final Relay relay = new Relay();

  private final ActiveMQConnection connection;
  private final UnnumberedFlush failoverFlush; // null over tcp:
  private volatile boolean interrupted;
  private volatile boolean used;
  private boolean closed;

  Link(String clientId, ClientSpec spec, ScenarioBroker broker, Trace trace) throws Exception {
    this.clientId = clientId;
    this.broker = broker;
    connection = (ActiveMQConnection) factory(spec, uri(relay.port())).createConnection();
    failoverFlush = spec.failover() ? UnnumberedFlush.install(connection) : null;
    connection.addTransportListener(
        new DefaultTransportListener() {
          @Override
          public void onCommand(Object command) {
            if (command instanceof ConnectionError error) {
              trace.notified(clientId + " is notified of", error.getException());
            }
          }

          @Override
          public void onException(IOException error) {
            interrupted = true;
          }

          @Override
          public void transportInterupted() {
            // Otherwise a race decides whether consumers are restored with a prefetch of 0.
            connection
                .getTransport()
                .narrow(FailoverTransport.class)
                .connectionInterruptProcessingComplete(
                    connection.getConnectionInfo().getConnectionId());
            interrupted = true;
          }
        });
    activate();
    relay.forwardTo(broker.port());
    connection.setClientID(clientId);
    connection.start();
  }

  static String uri(int port) {
    return "tcp://127.0.0.1:"
        + port
        + "?wireFormat.maxInactivityDuration=0&wireFormat.cacheEnabled=false";
  }

  private static ActiveMQConnectionFactory factory(ClientSpec spec, String uri) {
    ActiveMQConnectionFactory factory =
        spec.mode() == AckMode.XA
            ? new ActiveMQXAConnectionFactory()
            : new ActiveMQConnectionFactory();
    factory.setBrokerURL(
        spec.failover()
            ? "failover:(" + uri + ")?initialReconnectDelay=1&updateURIsSupported=false"
            : uri);
    factory.setWatchTopicAdvisories(false);
    factory.setUseAsyncSend(spec.asyncSend());
    factory.setUseCompression(spec.compress());
    // A message reaches its consumer before any later reply on the connection is read.
    factory.setAlwaysSessionAsync(false);
    factory.setDispatchAsync(false);
    factory.getRedeliveryPolicy().setInitialRedeliveryDelay(0);
    factory.getRedeliveryPolicy().setRedeliveryDelay(0);
    factory.getRedeliveryPolicy().setMaximumRedeliveries(1);
    return factory;
  }

  ActiveMQConnection connection() {
    return connection;
  }

  Relay relay() {
    return relay;
  }

  /** Must precede every use of the connection. */
  void activate() throws JMSException {
    broker.network().activate(this);
    used = true;
  }

  /** Makes round trips until nothing is in transit, and returns whether any was needed. */
  boolean flush() throws JMSException {
    String id = connection.getConnectionInfo().getConnectionId().getValue();
    boolean any = false;
    while (!closed && !interrupted) {
      boolean dispatched = broker.probe().pollDispatched(id);
      if (!used && !dispatched) {
        break;
      }
      broker.network().activate(this);
      used = dispatched; // the client may answer a dispatch, which takes another round trip
      roundTrip();
      any = true;
    }
    return any;
  }

  void resolve(Xid branch, boolean commit) throws JMSException, XAException {
    activate();
    XAResource resource = new TransactionContext(connection);
    if (commit) {
      resource.commit(branch, false);
    } else {
      resource.rollback(branch);
    }
  }

  void roundTrip() throws JMSException {
    if (failoverFlush == null) {
      connection.syncSendPacket(new FlushCommand());
    } else {
      failoverFlush.roundTrip();
    }
  }

  /** Breaks the connection and waits until both ends have noticed. */
  void cut() throws Exception {
    cutOff();
    Await.until(() -> interrupted && !broker.probe().isConnected(clientId));
  }

  private void cutOff() throws IOException {
    relay.suspend();
    relay.recover();
  }

  /** Lets the failover transport reconnect and restore its state. */
  void resume() throws Exception {
    activate();
    interrupted = false;
    relay.forwardTo(broker.port());
    awaitPrefetchDiscarded();
    roundTrip();
  }

  /** After an interruption, the client discards prefetched messages on its timer thread. */
  private void awaitPrefetchDiscarded() throws Exception {
    Method timer = ActiveMQConnection.class.getDeclaredMethod("getScheduler");
    timer.setAccessible(true);
    CountDownLatch done = new CountDownLatch(1);
    ((Scheduler) timer.invoke(connection)).executeAfterDelay(done::countDown, 1);
    done.await();
  }

  void close() throws IOException {
    closed = true;
    try (relay) {
      connection.close();
    } catch (JMSException e) {
      LOG.debug("The connection had already failed", e);
    }
  }

  /** Closes without talking to the broker, which may be gone. */
  void abandon() throws Exception {
    cutOff();
    connection.getTransport().stop();
    close();
  }

  /**
   * A round trip of a failover client that uses no command number. After a restart, Levee would
   * take the numbers of the test's own round trips for lost acknowledgements.
   */
  private static final class UnnumberedFlush extends TransportFilter {

    private final Semaphore replies = new Semaphore(0);

    private UnnumberedFlush(Transport belowNumbering) {
      super(belowNumbering);
    }

    static UnnumberedFlush install(ActiveMQConnection connection) {
      Transport belowNumbering = connection.getTransport().narrow(MutexTransport.class);
      TransportListener numbering = belowNumbering.getTransportListener();
      UnnumberedFlush flush = new UnnumberedFlush(belowNumbering);
      flush.setTransportListener(numbering);
      return flush;
    }

    @Override
    public void onCommand(Object command) {
      if (command instanceof Response response && response.getCorrelationId() == 0) {
        replies.release();
      } else {
        super.onCommand(command);
      }
    }

    void roundTrip() throws JMSException {
      FlushCommand flush = new FlushCommand();
      flush.setResponseRequired(true);
      try {
        oneway(flush);
        if (!replies.tryAcquire(2, TimeUnit.MINUTES)) {
          throw new InterruptedIOException("The broker did not answer a flush");
        }
      } catch (IOException e) {
        throw JMSExceptionSupport.create(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw JMSExceptionSupport.create(e);
      }
    }
  }
}
