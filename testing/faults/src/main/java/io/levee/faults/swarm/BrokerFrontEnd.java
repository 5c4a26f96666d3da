package io.levee.faults.swarm;

import io.levee.activemq.LeveePersistenceAdapter;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.MessageRecoveryListener;

/** An ActiveMQ broker on Levee, and a transacted JMS client that reaches it over loopback TCP. */
final class BrokerFrontEnd implements FrontEnd {

  private static final int TIMEOUT_MILLIS = 60_000;

  private final BrokerService broker = new BrokerService();
  private final LeveePersistenceAdapter adapter;
  private final Map<String, MessageConsumer> consumers = new HashMap<>();
  private Connection connection;
  private Session session;
  private MessageProducer producer;

  BrokerFrontEnd(Path directory, Settings settings, boolean skipDamaged) throws Exception {
    this(new LeveePersistenceAdapter(), directory, settings, skipDamaged);
  }

  BrokerFrontEnd(
      LeveePersistenceAdapter adapter, Path directory, Settings settings, boolean skipDamaged)
      throws Exception {
    this.adapter = adapter;
    adapter.setDirectory(directory.toFile());
    adapter.setIndex(settings.index());
    adapter.setWriteBufferSize(Integer.toString(settings.writeBufferBytes()));
    adapter.setInlineLimit(Integer.toString(settings.inlineBytes()));
    adapter.setLogValueSize(Integer.toString(settings.logValueBytes()));
    adapter.setDiskReserve(Long.toString(settings.reserveBytes()));
    adapter.setSkipDamagedMessages(skipDamaged);
    broker.setPersistenceAdapter(adapter);
    broker.setDataDirectoryFile(directory.resolveSibling("broker-data").toFile());
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
    broker.setAdvisorySupport(false);
    broker.setRestartAllowed(false);
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    broker.getSystemUsage().getMemoryUsage().setLimit(64 << 20);
    broker.addConnector("tcp://127.0.0.1:0");
    try {
      broker.start();
    } catch (Exception e) {
      broker.stop();
      throw e;
    }
  }

  private void connect() throws Exception {
    int port = broker.getTransportConnectors().get(0).getConnectUri().getPort();
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port);
    factory.setWatchTopicAdvisories(false);
    // A transaction would otherwise commit without a send that the broker has refused.
    factory.setAlwaysSyncSend(true);
    factory.setSendTimeout(TIMEOUT_MILLIS);
    factory.getPrefetchPolicy().setQueuePrefetch(10);
    factory.getRedeliveryPolicy().setMaximumRedeliveries(-1);
    factory.getRedeliveryPolicy().setInitialRedeliveryDelay(0);
    factory.getRedeliveryPolicy().setRedeliveryDelay(0);
    connection = factory.createConnection();
    connection.start();
    session = connection.createSession(true, Session.SESSION_TRANSACTED);
    producer = session.createProducer(null);
  }

  @Override
  public List<String> commit(Transaction work, Consumer<Seen> received) throws Exception {
    try {
      if (connection == null) {
        connect();
      }
      List<String> ids = new ArrayList<>();
      for (Transaction.Send send : work.sends()) {
        BytesMessage message = session.createBytesMessage();
        message.setJMSCorrelationID(Bodies.marker(send.id()));
        message.writeBytes(Bodies.body(send.id(), send.size()));
        producer.send(new ActiveMQQueue(send.queue()), message);
        ids.add(message.getJMSMessageID());
      }
      for (Transaction.Receive receive : work.receives()) {
        for (int i = 0; i < receive.count(); i++) {
          received.accept(seen(receive.queue(), receive(receive.queue())));
        }
      }
      session.commit();
      return ids;
    } catch (JMSException e) {
      try {
        disconnect(); // rolls back
      } catch (JMSException closing) {
        e.addSuppressed(closing);
      }
      throw e;
    }
  }

  private BytesMessage receive(String queue) throws JMSException {
    if (!consumers.containsKey(queue)) {
      consumers.put(queue, session.createConsumer(new ActiveMQQueue(queue)));
    }
    BytesMessage message = (BytesMessage) consumers.get(queue).receive(TIMEOUT_MILLIS);
    if (message == null) {
      throw new JMSException("The broker dispatches no message from " + queue);
    }
    return message;
  }

  /** Reads below the broker's cursors, because a JMS browser ends silently at an error. */
  @Override
  public void read(Consumer<Seen> reader) throws Exception {
    for (ActiveMQDestination queue : adapter.getDestinations()) {
      broker.getDestination(queue).getMessageStore().recover(new Reader(queue, reader));
    }
  }

  private record Reader(ActiveMQDestination queue, Consumer<Seen> reader)
      implements MessageRecoveryListener {
    @Override
    public boolean recoverMessage(Message message) throws JMSException {
      reader.accept(seenInStore(queue.getPhysicalName(), message));
      return true;
    }

    @Override
    public boolean recoverMessageReference(MessageId id) {
      throw new IllegalStateException("The store has only a reference to " + id);
    }

    @Override
    public boolean hasSpace() {
      return true;
    }

    @Override
    public boolean isDuplicate(MessageId id) {
      return false;
    }
  }

  static Seen seenInStore(String queue, Message message) throws JMSException {
    ActiveMQBytesMessage copy = (ActiveMQBytesMessage) message.copy();
    copy.reset();
    return seen(queue, copy);
  }

  private static Seen seen(String queue, BytesMessage message) throws JMSException {
    byte[] body = new byte[Math.toIntExact(message.getBodyLength())];
    message.readBytes(body);
    return new Seen(queue, Bodies.id(message.getJMSCorrelationID()), Bodies.digest(body));
  }

  @Override
  public void limitStoreUsage(long bytes) {
    broker.getSystemUsage().getStoreUsage().setLimit(bytes);
  }

  private void disconnect() throws JMSException {
    Connection old = connection;
    connection = null;
    consumers.clear();
    if (old != null) {
      old.close();
    }
  }

  @Override
  public void close() throws Exception {
    try {
      disconnect();
    } finally {
      broker.stop();
      broker.waitUntilStopped();
    }
  }
}
