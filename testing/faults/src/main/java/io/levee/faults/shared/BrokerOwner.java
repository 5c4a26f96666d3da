package io.levee.faults.shared;

import io.levee.activemq.LeveePersistenceAdapter;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.util.IntrospectionSupport;

/** A broker with its store's default locker, and a JMS client in the same process. */
final class BrokerOwner implements Owner {

  private static final long RECEIVE_MILLIS = 120_000;

  private final BrokerService broker = new BrokerService();
  private final Sender sender;
  private final Session consuming;
  private MessageConsumer consumer;

  /** Sends persistent messages synchronously, on its own connection. */
  static final class Sender {
    private final Session session;
    private final MessageProducer producer;

    private Sender(Connection connection) throws JMSException {
      session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      producer = session.createProducer(null);
    }

    void send(String queue, byte[] body) throws JMSException {
      BytesMessage message = session.createBytesMessage();
      message.writeBytes(body);
      producer.send(new ActiveMQQueue(queue), message);
    }
  }

  /** Waits as a standby until the broker has the lock. */
  BrokerOwner(String name, Path directory, PersistenceAdapter adapter) throws Exception {
    // The expiry task would page messages in, and browse would then move its cursor back.
    PolicyEntry policy = new PolicyEntry();
    policy.setExpireMessagesPeriod(0);
    PolicyMap policies = new PolicyMap();
    policies.setDefaultEntry(policy);

    adapter.setDirectory(directory.toFile());
    broker.setBrokerName(name);
    broker.setDataDirectoryFile(Path.of(System.getProperty("java.io.tmpdir"), name).toFile());
    broker.setPersistenceAdapter(adapter);
    broker.setDestinationPolicy(policies);
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
    broker.start();
    sender = newSender();
    consuming = connect().createSession(Session.SESSION_TRANSACTED);
  }

  /** Returns an adapter with default settings. KahaDB comes from the checkout's jars. */
  static PersistenceAdapter adapter(String store, String index)
      throws ReflectiveOperationException {
    if (store.equals("kahadb")) {
      return Class.forName("org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter")
          .asSubclass(PersistenceAdapter.class)
          .getConstructor()
          .newInstance();
    }
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setIndex(index);
    return adapter;
  }

  /** Makes {@code adapter} create and delete files within a few seconds of load. */
  static PersistenceAdapter withSmallFiles(PersistenceAdapter adapter) {
    String bytes = String.valueOf(WRITE_BUFFER_BYTES);
    Map<String, String> properties =
        adapter instanceof LeveePersistenceAdapter
            ? Map.of("writeBufferSize", bytes)
            : Map.of("journalMaxFileLength", bytes, "cleanupInterval", "5000");
    properties.forEach(
        (name, value) -> {
          if (!IntrospectionSupport.setProperty(adapter, name, value)) {
            throw new IllegalArgumentException(adapter + " refuses " + name + "=" + value);
          }
        });
    return adapter;
  }

  Sender newSender() throws JMSException {
    return new Sender(connect());
  }

  private Connection connect() throws JMSException {
    ActiveMQConnectionFactory factory =
        new ActiveMQConnectionFactory("vm://" + broker.getBrokerName() + "?create=false");
    factory.setWatchTopicAdvisories(false);
    factory.setCheckForDuplicates(false); // the oracle must see them
    factory.getPrefetchPolicy().setQueuePrefetch(10);
    Connection connection = factory.createConnection();
    connection.start();
    return connection;
  }

  /** Reads the store, because a JMS browser cannot tell a slow broker from the queue's end. */
  @Override
  public List<byte[]> browse(String queue) throws Exception {
    List<byte[]> bodies = new ArrayList<>();
    MessageStore store = broker.getDestination(new ActiveMQQueue(queue)).getMessageStore();
    store.recover(
        new MessageRecoveryListener() {
          @Override
          public boolean recoverMessage(Message message) {
            var content = message.getContent();
            int start = content.getOffset();
            return bodies.add(
                Arrays.copyOfRange(content.getData(), start, start + content.getLength()));
          }

          @Override
          public boolean recoverMessageReference(MessageId id) {
            throw new IllegalStateException("The store returned only a reference to " + id);
          }

          @Override
          public boolean hasSpace() {
            return true;
          }

          @Override
          public boolean isDuplicate(MessageId id) {
            return false;
          }
        });
    store.resetBatching();
    return bodies;
  }

  @Override
  public List<byte[]> deadLetters() throws Exception {
    return browse("ActiveMQ.DLQ");
  }

  @Override
  public void send(String queue, byte[] body) throws JMSException {
    sender.send(queue, body);
  }

  @Override
  public void consume(Consumer<byte[]> receiver) throws JMSException {
    if (consumer == null) {
      consumer = consuming.createConsumer(new ActiveMQQueue(WORK));
    }
    jakarta.jms.Message message = consumer.receive(RECEIVE_MILLIS);
    if (message == null) {
      throw new JMSException("The broker dispatched nothing from its backlog");
    }
    receiver.accept(message.getBody(byte[].class));
    consuming.commit();
  }

  @Override
  public boolean hasStopped() {
    return broker.isStopped();
  }

  @Override
  public void close() throws Exception {
    broker.stop();
    broker.waitUntilStopped();
  }
}
