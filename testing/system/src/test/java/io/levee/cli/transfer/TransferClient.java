package io.levee.cli.transfer;

import static io.levee.BrokerSetups.leveeIn;
import static io.levee.BrokerSetups.policyOf;
import static io.levee.Jms.nextMessage;
import static io.levee.Jms.receiveMessages;

import io.levee.BrokerSetups;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.TestBroker;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;

/** One client of a broker that it starts, on the source or the result of a transfer. */
final class TransferClient implements AutoCloseable {

  static final String CLIENT = "client:1";
  static final String PRIORITIZED = "urgent";
  static final String LOGGED = "news";

  final BrokerService service = TestBroker.bareService();
  private final TestBroker broker;
  final ActiveMQConnection connection;

  private TransferClient(PersistenceAdapter adapter, Path data, Path scheduler) throws Exception {
    service.setBrokerName("transfer");
    service.setUseShutdownHook(false);
    service.setAdvisorySupport(false);
    service.setSchedulerSupport(true);
    service.setSchedulerDirectoryFile(scheduler.toFile());
    policyOf(service, new ActiveMQQueue(PRIORITIZED), new ActiveMQTopic(PRIORITIZED))
        .setPrioritizedMessages(true);
    if (adapter instanceof LeveePersistenceAdapter) {
      BrokerSetups.logTopic(LOGGED).apply(service);
    }
    broker =
        TestBroker.levee(data.resolveSibling(data.getFileName() + "-broker"))
            .storeIn(data)
            .start(service, adapter);
    connection = (ActiveMQConnection) broker.connect("jms.clientID=" + CLIENT);
  }

  static TransferClient onKahaDb(Path directory) throws Exception {
    return onKahaDb(directory, directory.resolve("scheduler"));
  }

  static TransferClient onKahaDb(Path directory, Path scheduler) throws Exception {
    return new TransferClient(kahaDb(directory), directory, scheduler);
  }

  static TransferClient onLevee(Path directory) throws Exception {
    return new TransferClient(
        levee(directory), directory, directory.resolveSibling("no-scheduler"));
  }

  static TransferClient migrating(Path kahaDb, Path directory) throws Exception {
    LeveePersistenceAdapter adapter = levee(directory);
    adapter.setCopyFrom(kahaDb(kahaDb));
    return new TransferClient(adapter, directory, kahaDb.resolve("scheduler"));
  }

  private static KahaDBPersistenceAdapter kahaDb(Path directory) {
    KahaDBPersistenceAdapter adapter = new KahaDBPersistenceAdapter();
    adapter.setDirectory(directory.toFile());
    adapter.setJournalDiskSyncStrategy("never");
    adapter.setCheckForCorruptJournalFiles(true);
    adapter.setPreallocationScope("none");
    return adapter;
  }

  private static LeveePersistenceAdapter levee(Path directory) {
    LeveePersistenceAdapter adapter = leveeIn(directory);
    adapter.setDiskReserve("0");
    return adapter;
  }

  Session session() throws JMSException {
    return connection.createSession(false, ActiveMQSession.INDIVIDUAL_ACKNOWLEDGE);
  }

  /** Consumes all messages of a queue. */
  List<Message> queue(String name) throws Exception {
    ActiveMQQueue queue = new ActiveMQQueue(name);
    try (Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      long count =
          service.getDestination(queue).getDestinationStatistics().getMessages().getCount();
      return receiveMessages(session.createConsumer(queue), (int) count);
    }
  }

  /** Receives a subscription's backlog. A last message of the lowest priority marks its end. */
  List<Message> subscription(String topic, String name, String selector) throws Exception {
    try (Session session = session()) {
      Message end = session.createMessage();
      end.setStringProperty("end", name);
      end.setIntProperty("n", 0);
      session.createProducer(new ActiveMQTopic(topic)).send(end, DeliveryMode.PERSISTENT, 0, 0);
      MessageConsumer consumer =
          session.createDurableSubscriber(new ActiveMQTopic(topic), name, selector, false);
      List<Message> messages = new ArrayList<>();
      for (Message next = nextMessage(consumer);
          !name.equals(next.getStringProperty("end"));
          next = nextMessage(consumer)) {
        if (!next.propertyExists("end")) {
          messages.add(next);
        }
      }
      return messages;
    }
  }

  @Override
  public void close() {
    broker.close();
  }
}
