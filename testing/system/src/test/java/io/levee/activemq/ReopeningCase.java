package io.levee.activemq;

import static io.levee.Branches.inBranch;
import static io.levee.Branches.xid;
import static io.levee.BrokerSetups.policyOf;
import static io.levee.Jms.receive;
import static io.levee.activemq.FailoverCase.DEAD_LETTERS;
import static io.levee.activemq.FailoverCase.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.Jms;
import io.levee.activemq.access.StoreGate;
import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.EngineException;
import io.levee.engine.ForwardingEngine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.region.policy.VMPendingQueueMessageStoragePolicy;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.util.DefaultIOExceptionHandler;
import org.junit.jupiter.api.BeforeEach;

/** A broker with {@code stopStartConnectors} on a disk that a test can fail, and its clients. */
abstract class ReopeningCase extends FaultCase {

  static final ActiveMQQueue RESULTS = new ActiveMQQueue("results");
  static final ActiveMQQueue IN_MEMORY = new ActiveMQQueue("in.memory");

  volatile Durability failing;
  private volatile boolean writesFirst;
  volatile Path survivingFiles;
  MessageConsumer subscriber;

  private final class FailingDisk extends ForwardingEngine {
    FailingDisk() {
      super(LevelDbEngine.open(store(), EngineOptions.defaults()).engine());
    }

    @Override
    public void write(Batch batch, Durability durability) {
      boolean fails = durability == failing;
      if (!fails || writesFirst) {
        super.write(batch, durability);
      }
      if (fails) {
        throw new EngineException(EngineException.Code.FAILED, "Input/output error");
      }
    }

    @Override
    public void close() {
      super.close();
      try {
        if (survivingFiles != null) {
          Files.move(store(), directory.resolve("page-cache"));
          Files.move(survivingFiles, store());
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @BeforeEach
  final void startOnAFailingDisk() throws Exception {
    DefaultIOExceptionHandler handler = new DefaultIOExceptionHandler();
    handler.setStopStartConnectors(true);
    handler.setResumeCheckSleepPeriod(200);
    broker.setIoExceptionHandler(handler);
    broker.setSchedulerSupport(true);
    policyOf(broker, IN_MEMORY).setPendingQueuePolicy(new VMPendingQueueMessageStoragePolicy());
    policyOf(broker, RESULTS).setMaxProducersToAudit(10);
    start();
    StoreGate gate = AdapterInternals.handle(adapter).gate();
    gate.run(MessageStore::close);
    StoreOptions options =
        StoreOptions.DEFAULT.withDiskReserveBytes(0).withHousekeepingIntervalMillis(0);
    gate.resume(() -> LevelDbMessageStore.open(new FailingDisk(), options));
    subscriber = session(Session.AUTO_ACKNOWLEDGE).createDurableSubscriber(TOPIC, "results");
    send("first");
    inSession(session -> sendResult(session, "earlier"));
  }

  /** Simulates a remount that loses unsynced writes. */
  final void loseLaterWrites() throws IOException {
    survivingFiles = directory.resolve("on-disk");
    AdapterInternals.handle(adapter)
        .gate()
        .run(store -> ((LevelDbMessageStore) store).checkpointTo(survivingFiles));
  }

  final void failUnnoticed() throws Exception {
    failNextSync(false);
    MessageStore store = AdapterInternals.handle(adapter).gate().unguarded();
    assertThatThrownBy(() -> store.collections().declare("fails"))
        .isInstanceOf(StoreException.class);
  }

  final void failNextSync(boolean written) throws Exception {
    for (Connection connection : connections) {
      FailoverCase.roundTrip(connection);
    }
    adapter.checkpoint(false); // so that no earlier commit has a sync to come
    writesFirst = written;
    failing = Durability.SYNC;
  }

  final void awaitReopened() {
    await().until(() -> log.has("Successfully restarted transports"));
  }

  final void assertProcessedOnceAndWorkResumes() throws Exception {
    awaitReopened();
    send("second");
    processAndCommit();
    assertThat(drain(broker, RESULTS)).containsExactly("earlier", "first", "second");
    assertThat(drain(broker, IN_MEMORY)).containsExactly("earlier", "first", "second");
    assertThat(receive(subscriber, 3)).containsExactly("earlier", "first", "second");
    for (ActiveMQQueue queue : List.of(QUEUE, RESULTS, IN_MEMORY)) {
      assertThat(broker.getDestination(queue).getDestinationStatistics().getMessages().getCount())
          .isZero();
    }
    disconnect();
    stop();
    start();
    for (ActiveMQQueue queue : List.of(QUEUE, RESULTS, IN_MEMORY, DEAD_LETTERS)) {
      assertThat(drain(broker, queue)).isEmpty();
    }
  }

  final XAResource processInABranch() throws Exception {
    XASession session =
        ((XAConnection) connect(new ActiveMQXAConnectionFactory())).createXASession();
    XAResource resource = session.getXAResource();
    inBranch(resource, xid(1), () -> process(session));
    return resource;
  }

  final void processAndCommit() throws JMSException {
    try (Session session = session(Session.SESSION_TRANSACTED)) {
      process(session);
      session.commit();
    }
  }

  static void process(Session session) throws JMSException {
    try (MessageConsumer consumer = session.createConsumer(QUEUE)) {
      sendResult(session, receive(consumer, 1).get(0));
    }
  }

  static void sendResult(Session session, String text) throws JMSException {
    Jms.send(session, RESULTS, text);
    Jms.send(session, IN_MEMORY, text);
    Jms.send(session, TOPIC, text);
  }

  final Session session(int mode) throws JMSException {
    return connect(new ActiveMQConnectionFactory()).createSession(mode);
  }

  final Connection connect(ActiveMQConnectionFactory factory) throws JMSException {
    return connect(factory, false); // the check would hide the broker's duplicates
  }

  final Connection connect(ActiveMQConnectionFactory factory, boolean checkForDuplicates)
      throws JMSException {
    factory.setBrokerURL("failover:(" + address() + ")?maxReconnectDelay=200");
    factory.setClientID("client-" + connections.size());
    factory.setCheckForDuplicates(checkForDuplicates);
    return open(factory);
  }
}
