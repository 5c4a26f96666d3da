package io.levee.faults.embedded.child;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.TopicLogPlugin;
import io.levee.activemq.TopicLogPolicy;
import io.levee.faults.check.Prefix;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.system.PrivateFields;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.BrokerStoppedException;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.util.IntrospectionSupport;

/** An ActiveMQ broker on Levee, and JMS clients that reach it over loopback TCP. */
final class BrokerFrontEnd implements FrontEnd {

  static final int TIMEOUT_MILLIS = 60_000;

  final DeliveryTripwire tripwire = new DeliveryTripwire();
  private final BrokerService broker = new BrokerService();
  private final PersistenceAdapter adapter;
  private final String url;

  BrokerFrontEnd(Path home, Settings settings, Optional<Path> archive) throws Exception {
    adapter = settings.is(Setting.KAHADB) ? kahaDb(home, settings) : levee(home, settings, archive);
    broker.setPersistenceAdapter(adapter);
    // A broker that has had a store refuses to create another, so each store has its own broker.
    broker.setDataDirectoryFile(home.resolveSibling(home.getFileName() + "-broker").toFile());
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
    broker.setAdvisorySupport(false);
    broker.setRestartAllowed(false);
    broker.setSchedulerSupport(!settings.is(Setting.KAHADB));
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    broker.getSystemUsage().getMemoryUsage().setLimit(64 << 20);
    if (settings.is(Setting.TOPICS)) {
      TopicLogPolicy policy = new TopicLogPolicy();
      policy.setTopic(IdleClient.LOG_TOPIC);
      TopicLogPlugin logs = new TopicLogPlugin();
      logs.setPolicies(List.of(policy));
      broker.setPlugins(new BrokerPlugin[] {logs});
    }
    if (settings.is(Setting.TRIPWIRE)) {
      broker.setDestinationInterceptors(new DestinationInterceptor[] {tripwire});
    }
    broker.addConnector("tcp://127.0.0.1:0");
    try {
      broker.start();
      url = "tcp://127.0.0.1:" + broker.getTransportConnectors().get(0).getConnectUri().getPort();
    } catch (Exception e) {
      broker.stop();
      throw e;
    }
  }

  private static PersistenceAdapter levee(Path home, Settings settings, Optional<Path> archive) {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(home.toFile());
    adapter.setIndex(settings.index());
    adapter.setWriteBufferSize(Long.toString(settings.get(Setting.WRITE_BUFFER_BYTES)));
    adapter.setInlineLimit(Long.toString(settings.get(Setting.INLINE_BYTES)));
    adapter.setLogValueSize(Long.toString(settings.get(Setting.LOG_VALUE_BYTES)));
    adapter.setDiskReserve(Long.toString(settings.get(Setting.RESERVE_BYTES)));
    adapter.setSkipDamagedMessages(settings.is(Setting.SKIP_DAMAGED));
    if (archive.isPresent()) {
      ArchiveOptions options = settings.archive(archive.get());
      adapter.setArchiveDirectory(options.directory().toString());
      adapter.setArchiveRetentionMillis(options.retentionMillis());
      adapter.setArchiveLimit(Long.toString(options.maxBytes()));
      adapter.setArchiveBacklog(Long.toString(options.maxBacklogBytes()));
    }
    return adapter;
  }

  /** It creates and deletes files within a few seconds of load. */
  private PersistenceAdapter kahaDb(Path home, Settings settings) throws Exception {
    // The expiry task would page messages in, and a read would then move its cursor.
    Setups.defaultPolicy(broker).setExpireMessagesPeriod(0);
    PersistenceAdapter kahaDb =
        new TestBroker(TestBroker.Store.KAHADB, home).storeIn(home).newAdapter();
    if (!IntrospectionSupport.setProperty(
            kahaDb, "journalMaxFileLength", settings.number(Setting.WRITE_BUFFER_BYTES))
        || !IntrospectionSupport.setProperty(kahaDb, "cleanupInterval", 5_000L)) {
      throw new IllegalStateException(kahaDb + " refuses small files");
    }
    return kahaDb;
  }

  String url() {
    return url;
  }

  BrokerService service() {
    return broker;
  }

  /** A connection with one session. */
  private final class Link {

    final Connection connection;
    final Session session;
    final MessageProducer producer;
    final Map<String, MessageConsumer> consumers = new HashMap<>();

    Link(boolean xa) throws JMSException {
      ActiveMQConnectionFactory factory =
          xa ? new ActiveMQXAConnectionFactory(url) : new ActiveMQConnectionFactory(url);
      factory.setWatchTopicAdvisories(false);
      factory.setCheckForDuplicates(false); // the check must see them
      // A transaction would otherwise commit without a send that the broker has refused.
      factory.setAlwaysSyncSend(true);
      factory.setSendTimeout(TIMEOUT_MILLIS);
      factory.getPrefetchPolicy().setQueuePrefetch(10);
      factory.getRedeliveryPolicy().setMaximumRedeliveries(-1);
      factory.getRedeliveryPolicy().setInitialRedeliveryDelay(0);
      factory.getRedeliveryPolicy().setRedeliveryDelay(0);
      connection = factory.createConnection();
      connection.start();
      session =
          xa
              ? ((XAConnection) connection).createXASession()
              : connection.createSession(true, Session.SESSION_TRANSACTED);
      producer = session.createProducer(null);
    }

    XAResource resource() {
      return ((XASession) session).getXAResource();
    }
  }

  @Override
  public Client newClient(String writer, String producer) {
    return new Transactions();
  }

  /** Each branch has a connection of its own, so that its consumers end with it. */
  private final class Transactions implements Client {

    // Each is null until it is needed.
    private Link local;
    private Link xa;
    private Link active;

    @Override
    public void begin(Optional<String> branch) throws Exception {
      if (branch.isPresent()) {
        active = xa = new Link(true);
        xa.resource().start(xid(branch.get()), XAResource.TMNOFLAGS);
      } else {
        active = local = local == null ? new Link(false) : local;
      }
    }

    @Override
    public Optional<String> send(String queue, String name, byte[] body, long delayMillis)
        throws JMSException {
      BytesMessage message = message(active.session, name, body, delayMillis);
      active.producer.send(new ActiveMQQueue(queue), message);
      return Optional.of(message.getJMSMessageID());
    }

    @Override
    public List<Prefix.Cell> receive(String queue, int count, int skip, boolean present)
        throws JMSException {
      if (!active.consumers.containsKey(queue)) {
        active.consumers.put(queue, active.session.createConsumer(new ActiveMQQueue(queue)));
      }
      List<Prefix.Cell> received = new ArrayList<>();
      while (received.size() < count) {
        var message =
            (ActiveMQBytesMessage)
                active.consumers.get(queue).receive(present ? TIMEOUT_MILLIS : 5);
        if (message == null && present) {
          throw new JMSException("The broker dispatches no message from " + queue);
        } else if (message == null) {
          break;
        }
        received.add(cell(queue, message));
        Contents.requireDue(received.getLast(), System.currentTimeMillis());
      }
      return received;
    }

    @Override
    public long end(Prefix.Mode mode, String branch) throws Exception {
      if (mode == Prefix.Mode.SYNC) {
        local.session.commit();
      } else if (mode == Prefix.Mode.PREPARE) {
        xa.resource().end(xid(branch), XAResource.TMSUCCESS);
        xa.resource().prepare(xid(branch));
      } else {
        xa = xa == null ? new Link(true) : xa;
        if (mode == Prefix.Mode.COMMIT) {
          xa.resource().commit(xid(branch), false);
        } else {
          xa.resource().rollback(xid(branch));
        }
        Link used = xa;
        xa = null;
        used.connection.close();
      }
      return 0;
    }

    @Override
    public boolean isRejection(Exception failure, boolean ending) {
      return !ending && !broker.isStopping();
    }

    @Override
    public void disconnect() throws JMSException {
      Connection first = local == null ? null : local.connection;
      Connection second = xa == null ? null : xa.connection;
      try (first;
          second) {
        local = null;
        xa = null;
      }
    }
  }

  static BytesMessage message(Session session, String name, byte[] body, long delayMillis)
      throws JMSException {
    BytesMessage message = session.createBytesMessage();
    message.setJMSCorrelationID(Names.marker(name));
    message.writeBytes(body);
    if (delayMillis > 0) {
      message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, delayMillis);
    }
    return message;
  }

  static XATransactionId xid(String branch) {
    XATransactionId xid = new XATransactionId();
    xid.setFormatId(1);
    xid.setGlobalTransactionId(Names.marker(branch).getBytes(StandardCharsets.UTF_8));
    xid.setBranchQualifier(new byte[] {'1'});
    return xid;
  }

  @Override
  public LevelDbMessageStore store() throws ReflectiveOperationException {
    return (LevelDbMessageStore)
        PrivateFields.read(adapter, "handle", "stores", "session", "gate", "store");
  }

  /** Reads below the broker's cursors, because a JMS browser ends silently at an error. */
  @Override
  public void readQueues(Contents contents) throws Exception {
    for (ActiveMQDestination queue : adapter.getDestinations()) {
      Reader reader = new Reader(queue.getPhysicalName(), contents);
      contents.attempt(() -> {
        try {
          broker.getDestination(queue).getMessageStore().recover(reader);
        } catch (Exception e) {
          // An earlier refusal stops the broker under this read.
          if (!contents.wasRefused() || !isStop(e)) {
            throw e;
          }
        }
      });
      if (!(adapter instanceof LeveePersistenceAdapter)) {
        broker
            .getDestination(queue)
            .getMessageStore()
            .resetBatching(); // KahaDB's read moves its cursor
      }
    }
  }

  private static boolean isStop(Exception failure) {
    return failure instanceof BrokerStoppedException || Output.code(failure).equals("STORE_CLOSED");
  }

  private record Reader(String queue, Contents contents) implements MessageRecoveryListener {

    @Override
    public boolean recoverMessage(Message message) throws IOException {
      contents.add(cell(queue, (ActiveMQBytesMessage) message), System.currentTimeMillis());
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

  static Prefix.Cell cell(String queue, ActiveMQBytesMessage message) {
    var content = message.getContent();
    byte[] body =
        content == null
            ? new byte[0]
            : Arrays.copyOfRange(content.data, content.offset, content.offset + content.length);
    return Names.cell(queue, Names.find(message.getCorrelationId()).orElse("unmarked"), body);
  }

  @Override
  public void limitStoreUsage(long bytes) {
    broker.getSystemUsage().getStoreUsage().setLimit(bytes);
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
