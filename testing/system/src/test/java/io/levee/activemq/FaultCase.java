package io.levee.activemq;

import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.levee.Jms;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.util.DefaultIOExceptionHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** A broker on a store that something is wrong with, and what its log says of it. */
@Tag("slow")
@SuppressWarnings("this-escape") // the factories use no state of a subclass
public abstract class FaultCase {

  public static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");

  /** Work on a session. */
  public interface Work {
    void on(Session session) throws Exception;
  }

  public final List<Connection> connections = new CopyOnWriteArrayList<>();

  @TempDir public Path directory;
  private TestBroker server;
  public final Logged log = Logged.fromNowOn();
  public LeveePersistenceAdapter adapter = newAdapter();
  public BrokerService broker = newBroker("fault");

  @BeforeEach
  final void createServer() {
    server = TestBroker.levee(directory.resolve("data")).storeIn(directory.resolve("levee"));
  }

  LeveePersistenceAdapter newAdapter() {
    LeveePersistenceAdapter fresh = new LeveePersistenceAdapter();
    fresh.setDiskReserve("0");
    return fresh;
  }

  public BrokerService newBroker(String name) {
    BrokerService fresh = TestBroker.bareService();
    fresh.setBrokerName(name);
    fresh.setIoExceptionHandler(
        new DefaultIOExceptionHandler()); // it stops one broker, and no more
    return fresh;
  }

  /** The directory of the adapter. */
  public final Path adapterDirectory() {
    return server.directory();
  }

  public final void moveTo(Path other) {
    server.storeIn(other);
  }

  public final Path store() {
    return adapterDirectory().resolve("store");
  }

  public final void start() throws Exception {
    server.start(broker, adapter);
    assertThat(broker.waitUntilStarted()).isTrue();
  }

  /** Stops the broker and makes the next, with an adapter to be set up. */
  public final void stop() throws Exception {
    broker.stop();
    broker.waitUntilStopped();
    adapter = newAdapter();
    broker = newBroker("fault");
  }

  /** Why the broker does not start. */
  public final Throwable refusal() throws Exception {
    Throwable refusal = catchThrowable(this::start);
    assertThat(refusal).as("the broker started").isNotNull();
    assertThat(log.has("Failed to start Apache ActiveMQ")).isTrue();
    stop();
    return refusal;
  }

  @AfterEach
  final void stopAtTheEnd() throws Exception {
    try {
      disconnect();
    } finally {
      broker.stop();
    }
  }

  /** The same after a restart of the connectors. */
  public final String address() {
    return server.url();
  }

  /** Returns a started connection without advisories, which {@link #disconnect} closes. */
  public final ActiveMQConnection connect() throws JMSException {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(address());
    factory.setClientID("client-" + connections.size());
    return open(factory);
  }

  /** The same with a factory of the test's. */
  public final ActiveMQConnection open(ActiveMQConnectionFactory factory) throws JMSException {
    factory.setWatchTopicAdvisories(false);
    ActiveMQConnection connection = (ActiveMQConnection) factory.createConnection();
    connections.add(connection);
    return started(connection);
  }

  public final Session session() throws JMSException {
    return connect().createSession(Session.AUTO_ACKNOWLEDGE);
  }

  public final void disconnect() throws JMSException {
    for (Connection connection : connections) {
      connection.close();
    }
    connections.clear();
  }

  public final void inSession(Work work) throws Exception {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(address());
    factory.setWatchTopicAdvisories(false);
    try (Connection connection = started(factory.createConnection())) {
      work.on(connection.createSession(false, Session.AUTO_ACKNOWLEDGE));
    }
  }

  public static void send(Session session, String... texts) throws JMSException {
    Jms.send(session, QUEUE, texts);
  }

  public final void send(String... texts) throws Exception {
    inSession(session -> send(session, texts));
  }

  /** Returns the number of messages in the destination's store. */
  public final int stored(ActiveMQDestination name) throws Exception {
    return broker.getDestination(name).getMessageStore().getMessageCount();
  }

  public final long enqueued(ActiveMQDestination name) throws Exception {
    return broker.getDestination(name).getDestinationStatistics().getEnqueues().getCount();
  }

  /** Leaves a stopped broker whose queue holds the message "stored". */
  public final void storeAMessage() throws Exception {
    start();
    send("stored");
    stop();
  }

  public final List<String> drain() throws Exception {
    return drain(broker, QUEUE);
  }

  /** Consumes a queue of the broker that listens on {@link #address}. */
  public final List<String> drain(BrokerService running, ActiveMQQueue queue) throws Exception {
    List<String> texts = new ArrayList<>();
    inSession(session -> texts.addAll(QueueDrain.texts(running, session, queue)));
    return texts;
  }
}
