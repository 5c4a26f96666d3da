package io.levee.activemq.scheduler;

import static io.levee.Branches.xid;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULED_CRON;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULED_DELAY;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULED_REPEAT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.BrokerSetups;
import io.levee.Jms;
import io.levee.Stomp;
import io.levee.activemq.AdapterInternals;
import io.levee.activemq.PowerCutCase;
import io.levee.activemq.TransactedClient;
import io.levee.activemq.TransactedClient.Kind;
import io.levee.activemq.XaBrokerCase;
import io.levee.activemq.admin.BranchControl;
import io.levee.activemq.limit.BrokerTransactions;
import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.activemq.schema.JobEntry;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.broker.scheduler.Job;
import org.apache.activemq.broker.scheduler.JobScheduler;
import org.apache.activemq.broker.scheduler.memory.InMemoryJobSchedulerStore;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.util.ByteSequence;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scheduled messages commit and roll back with their transaction. */
@Timeout(120)
final class ScheduledTransactionTest extends PowerCutCase {

  private static final ActiveMQQueue REMINDERS = new ActiveMQQueue("reminders");
  private static final long HOUR = 3_600_000;

  @BeforeEach
  void enableScheduler() {
    broker.setSchedulerSupport(true);
  }

  private void restart() throws Exception {
    stop();
    enableScheduler();
    start();
  }

  private JobScheduler scheduler() throws Exception {
    return broker.getJobSchedulerStore().getJobScheduler("JMS");
  }

  private static void schedule(Session session, long delay, List<String> texts)
      throws JMSException {
    MessageProducer producer = session.createProducer(session.createQueue("reminders"));
    for (String text : texts) {
      Message message = session.createTextMessage(text);
      message.setLongProperty(AMQ_SCHEDULED_DELAY, delay);
      producer.send(message);
    }
    session.createProducer(session.createQueue("reminders")).close(); // a round trip
  }

  private static List<String> texts(int count, int bytes) {
    return IntStream.range(0, count).mapToObj(n -> n + "x".repeat(bytes)).toList();
  }

  /** Receives all jobs that are due by now. Jobs fire in order, so a marker ends them. */
  private List<String> fired() throws Exception {
    List<String> texts = new ArrayList<>();
    inSession(session -> {
      schedule(session, 2, List.of("marker"));
      MessageConsumer consumer = session.createConsumer(REMINDERS);
      while (!texts.remove("marker")) {
        texts.add(consumer.receive(60_000).getBody(String.class));
      }
    });
    return texts;
  }

  @ParameterizedTest
  @EnumSource
  void eachPhaseSyncsOnceAndARollbackLeavesNoJob(Kind kind) throws Exception {
    startOnSimulatedDisk();
    try (TransactedClient client = new TransactedClient(address(), kind)) {
      client.begin();
      schedule(client.session, HOUR, texts(2, 0));
      client.rollback();
      client.begin();
      send(client.session, "receipt");
      schedule(client.session, HOUR, texts(3_000, 1_000));
      assertThat(scheduler().getAllJobs()).isEmpty();
      long before = syncs();

      client.commit();

      assertThat(syncs() - before).isEqualTo(kind == Kind.XA_TWO_PHASE ? 2 : 1);
    }
    assertThat(scheduler().getAllJobs().size()).isEqualTo(3_000);
    assertThat(cutPower()).containsEntry("orders", 1L);
  }

  @Test
  void amqpAndStompTransactionsCommitTheirJobsWithOneSync() throws Exception {
    TransportConnector amqp = broker.addConnector("amqp://127.0.0.1:0?transport.transformer=jms");
    TransportConnector stomp = broker.addConnector("stomp://127.0.0.1:0");
    startOnSimulatedDisk();
    scheduler().stopDispatching();
    String url = "amqp://127.0.0.1:" + amqp.getConnectUri().getPort();
    try (Connection client = new JmsConnectionFactory(url).createConnection()) {
      Session session = client.createSession(Session.SESSION_TRANSACTED);
      schedule(session, 1, List.of("rolled back"));
      session.rollback();
      schedule(session, 1, List.of("amqp 1", "amqp 2"));
      long before = syncs();
      session.commit();
      assertThat(syncs() - before).isOne();
    }
    int port = stomp.getConnectUri().getPort();
    try (Stomp client = new Stomp(port)) {
      long before = syncs();
      for (String end : List.of("ABORT", "COMMIT")) {
        client.begin(end);
        for (int n = 1; n <= 2; n++) {
          Map<String, String> headers = Map.of("persistent", "true", AMQ_SCHEDULED_DELAY, "1");
          client.send("/queue/reminders", end + " " + n, end, new HashMap<>(headers));
        }
        client.sendFrame(end + "\ntransaction:" + end + "\nreceipt:end\n\n\0");
        assertThat(client.receive(60_000).getAction()).isEqualTo("RECEIPT");
      }
      assertThat(syncs() - before).isOne();
    }
    scheduler().startDispatching();
    assertThat(fired()).containsExactly("amqp 1", "amqp 2", "COMMIT 1", "COMMIT 2");
  }

  @Test
  void theDelayCountsFromTheCommit() throws Exception {
    start();
    Session session = connect().createSession(Session.SESSION_TRANSACTED);
    schedule(session, HOUR, List.of("later"));
    assertThat(fired()).isEmpty(); // passes the half second to which the start is rounded
    long beforeCommit = System.currentTimeMillis();

    session.commit();

    assertThat(scheduler().getAllJobs(beforeCommit + HOUR, Long.MAX_VALUE)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPreparedBranchHoldsItsJobsUntilItEnds(boolean restart) throws Exception {
    start();
    try (TransactedClient client = new TransactedClient(address(), Kind.XA_TWO_PHASE)) {
      for (String text : List.of("forced", "committed", "rolled back")) {
        client.begin();
        schedule(client.session, 1, List.of(text));
        client.prepare();
      }
    }
    if (restart) {
      restart();
    }
    assertThat(fired()).isEmpty();

    try (TransactedClient manager = new TransactedClient(address(), Kind.XA_TWO_PHASE)) {
      XAResource resource = ((XASession) manager.session).getXAResource();
      resource.rollback(xid(3));
      resource.commit(xid(2), false);
    }
    assertThat(fired()).containsExactly("committed");
    new BranchControl(broker, AdapterInternals.handle(adapter)).commit(XaBrokerCase.branch(1));
    assertThat(fired()).containsExactly("forced");
  }

  /** A restarted broker counts job ids from 1 again, and a failover client keeps its prefix. */
  @Test
  void aNewJobDoesNotTakeTheIdOfAPreparedOne() throws Exception {
    start();
    MessageId prepared;
    try (TransactedClient client = new TransactedClient(address(), Kind.XA_TWO_PHASE)) {
      MessageProducer producer = client.session.createProducer(REMINDERS);
      Message message = client.session.createMessage();
      message.setLongProperty(AMQ_SCHEDULED_DELAY, HOUR);
      client.begin();
      producer.send(message);
      client.commit();
      MessageId first = new MessageId(scheduler().getAllJobs().get(0).getJobId());
      prepared = new MessageId(first.getProducerId(), first.getProducerSequenceId() + 1);
      client.begin();
      producer.send(message);
      client.prepare();
    }
    restart();

    scheduler().schedule(prepared.toString(), new ByteSequence(new byte[1]), HOUR);
    try (TransactedClient manager = new TransactedClient(address(), Kind.XA_TWO_PHASE)) {
      ((XASession) manager.session).getXAResource().commit(xid(2), false);
    }

    assertThat(scheduler().getAllJobs())
        .map(Job::getJobId)
        .hasSize(3)
        .containsOnlyOnce(prepared.toString());
  }

  @ParameterizedTest
  @EnumSource
  void aJobThatCannotBeStoredRollsItsTransactionBack(Kind kind) throws Exception {
    record Bad(String property, String value, String reason) {}
    startOnSimulatedDisk();
    try (TransactedClient client = new TransactedClient(address(), kind)) {
      for (Bad bad :
          List.of(
              new Bad(AMQ_SCHEDULED_CRON, "daily", "daily"),
              new Bad(AMQ_SCHEDULED_CRON, "1,".repeat(40_000) + "1 * * * *", "limit is 65535"),
              new Bad(AMQ_SCHEDULED_DELAY, "soon", "soon"),
              new Bad(AMQ_SCHEDULED_REPEAT, "1001", "repeat value is too large"))) {
        client.begin();
        send(client.session, "receipt");
        Message message = client.session.createMessage();
        message.setLongProperty(AMQ_SCHEDULED_DELAY, 1);
        // The JMS setter would check the value, unlike an AMQP or STOMP client.
        ((ActiveMQMessage) message).setProperty(bad.property(), bad.value());
        client.session.createProducer(REMINDERS).send(message);
        assertThatThrownBy(client::commit).hasMessageContaining(bad.reason());
      }
      client.begin();
      schedule(client.session, 1, List.of("no room"));
      setDiskFull(true);
      assertThatThrownBy(client::commit).hasMessageContaining("DISK_RESERVE");
      setDiskFull(false);

      client.begin();
      schedule(client.session, 1, List.of("retry"));
      client.commit();
    }
    assertThat(drain()).isEmpty();
    assertThat(fired()).containsExactly("retry");
  }

  @ParameterizedTest
  @EnumSource(names = {"LOCAL", "XA_TWO_PHASE"})
  void jobsBeyondTheBatchLimitCommitInParts(Kind kind) throws Exception {
    adapter.setMaxTransactionSize("8mb");
    start();
    List<String> texts = new ArrayList<>(texts(8, 600_000));
    texts.add(3, "x".repeat(7 << 20));
    try (TransactedClient client = new TransactedClient(address(), kind)) {
      client.begin();
      schedule(client.session, 1, texts);
      send(client.session, "receipt");
      if (kind == Kind.LOCAL) {
        client.commit();
      } else {
        client.prepare();
      }
    }
    if (kind != Kind.LOCAL) {
      restart();
      assertThat(fired()).isEmpty();
      try (TransactedClient manager = new TransactedClient(address(), kind)) {
        ((XASession) manager.session).getXAResource().commit(xid(1), false);
      }
    }
    assertThat(fired().equals(texts)).as("all jobs, in order").isTrue();
    assertThat(drain()).containsExactly("receipt");
    assertThat(AdapterInternals.handle(adapter).call(BranchParts::branches)).isEmpty();
  }

  @Test
  void oneJobAndSendsCommitIfEachFitsTheBatchLimit() throws Exception {
    adapter.setMaxTransactionSize("8mb");
    start();
    Session session = connect().createSession(Session.SESSION_TRANSACTED);
    schedule(session, HOUR, texts(1, 8_000_000));
    send(session, texts(10, 100_000).toArray(String[]::new));
    session.commit();
    assertThat(scheduler().getAllJobs().size()).isOne();
    assertThat(drain().size()).isEqualTo(10);
  }

  /** The broker's memory usage stays at zero meanwhile. */
  @Test
  void transactionsWhoseJobsFillTheHeapCommitInParts() throws Exception {
    try (TestBroker small =
        BrokerSetups.killable(
                directory.resolve("small"),
                "-Xmx128m",
                "-XX:+UseG1GC",
                "-XX:+ExitOnOutOfMemoryError")
            .start()) {
      List<Session> sessions = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        sessions.add(small.connect("").createSession(Session.SESSION_TRANSACTED));
        schedule(sessions.get(i), HOUR, texts(99, 100_000));
        schedule(sessions.get(i), 1, List.of("last"));
      }
      for (Future<Void> commit :
          sessions.stream().map(each -> inBackground(each, Session::commit)).toList()) {
        commit.get();
      }
      MessageConsumer consumer = small.connect("").createSession().createConsumer(REMINDERS);
      assertThat(Jms.receive(consumer, sessions.size())).containsOnly("last");
      small.stop();
      try (MessageStore store =
          LevelDbMessageStore.open(small.directory().resolve("store"), StoreOptions.DEFAULT)) {
        assertThat(store.collections().find(BrokerCollections.PARTS)).isPresent();
        assertThat(store.collections().find(BrokerCollections.jobsOf("JMS")).map(JobEntry::count))
            .hasValue(8 * 99L);
      }
    }
  }

  @Test
  void aJobFiresAlthoughAnEarlierCallbackOfItsCommitFails() throws Exception {
    Synchronization failing =
        new Synchronization() {
          @Override
          public void afterCommit() throws IOException {
            throw new IOException("refused");
          }
        };
    Setups.addPlugin(
        broker,
        new BrokerPluginSupport() {
          @Override
          public void beginTransaction(ConnectionContext context, TransactionId id)
              throws Exception {
            super.beginTransaction(context, id);
            BrokerTransactions.get(this, context, id).addSynchronization(failing);
          }
        });
    start();
    try (TransactedClient client = new TransactedClient(address(), Kind.XA_ONE_PHASE)) {
      client.begin();
      schedule(client.session, 1, List.of("committed"));
      assertThatThrownBy(client::commit).hasMessageContaining("POST COMMIT FAILED");
    }
    // No marker, because its job would make the dispatcher find this one.
    assertThat(Jms.receive(session().createConsumer(REMINDERS), 1)).containsExactly("committed");
  }

  @Test
  void jobsCountAgainstMaxUncommittedCount() throws Exception {
    broker.setMaxUncommittedCount(2);
    start();
    Session session = connect().createSession(Session.SESSION_TRANSACTED);
    schedule(session, HOUR, texts(3, 0));
    assertThatThrownBy(session::commit).isInstanceOf(JMSException.class);
    schedule(session, HOUR, texts(2, 0));
    session.commit();
    assertThat(scheduler().getAllJobs()).hasSize(2);
  }

  @Test
  void anotherJobStoreGetsItsJobsAfterTheCommit() throws Exception {
    broker.setJobSchedulerStore(new InMemoryJobSchedulerStore());
    start();
    Session session = connect().createSession(Session.SESSION_TRANSACTED);
    schedule(session, HOUR, texts(1, 0));
    assertThat(scheduler().getAllJobs()).isEmpty();
    session.commit();
    assertThat(scheduler().getAllJobs()).hasSize(1);
  }
}
