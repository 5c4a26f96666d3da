package io.levee.activemq;

import static io.levee.activemq.FailoverCase.DEAD_LETTERS;
import static io.levee.activemq.FailoverCase.TOPIC;
import static io.levee.activemq.FailoverCase.receive;
import static io.levee.activemq.XaBrokerCase.codeOf;
import static io.levee.activemq.XaBrokerCase.xid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.access.StoreGate;
import io.levee.activemq.reflect.CursorMembers;
import io.levee.activemq.reflect.PrivateMembers;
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
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.broker.region.policy.VMPendingQueueMessageStoragePolicy;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.util.DefaultIOExceptionHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * With {@code stopStartConnectors}, the broker's queues and branches outlive a failed store. The
 * failed commit is either not written, or written but not confirmed, as when its fsync fails.
 */
final class ReopenedStoreTest extends FaultCase {

  private static final ActiveMQQueue RESULTS = new ActiveMQQueue("results");
  private static final ActiveMQQueue IN_MEMORY = new ActiveMQQueue("in.memory");

  private final List<Connection> connections = new ArrayList<>();
  private volatile Durability failing;
  private volatile boolean writesFirst;
  private volatile Path survivingFiles;
  private MessageConsumer subscriber;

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
  void startOnAFailingDisk() throws Exception {
    DefaultIOExceptionHandler handler = new DefaultIOExceptionHandler();
    handler.setStopStartConnectors(true);
    handler.setResumeCheckSleepPeriod(200);
    broker.setIoExceptionHandler(handler);
    broker.setSchedulerSupport(true);
    PolicyEntry vmCursor = new PolicyEntry();
    vmCursor.setPendingQueuePolicy(new VMPendingQueueMessageStoragePolicy());
    broker.setDestinationPolicy(new PolicyMap());
    broker.getDestinationPolicy().put(IN_MEMORY, vmCursor);
    PolicyEntry smallAudit = new PolicyEntry();
    smallAudit.setMaxProducersToAudit(10);
    broker.getDestinationPolicy().put(RESULTS, smallAudit);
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

  @AfterEach
  void disconnect() throws JMSException {
    for (Connection connection : connections) {
      connection.close();
    }
    connections.clear();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aResentMessageIsDeliveredOnce(boolean written, boolean toTopic) throws Exception {
    assertThat(drain()).containsExactly("first");
    Session session = session(Session.AUTO_ACKNOWLEDGE);
    FailoverCase.send(session, IN_MEMORY, "first");
    FailoverCase.send(session, toTopic ? RESULTS : TOPIC, "first");
    failNextSync(written);

    FailoverCase.send(session, toTopic ? TOPIC : RESULTS, "first");

    assertProcessedOnceAndWorkResumes();
    assertThat(log.has("Input/output error. Close the store and reopen it.")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLocalTransactionTakesEffectWholeOrNotAtAll(boolean written) throws Exception {
    Session session = session(Session.SESSION_TRANSACTED);
    process(session);
    failNextSync(written);

    assertThatThrownBy(session::commit).isInstanceOf(JMSException.class);

    awaitReopened();
    session.close();
    if (!written) {
      processAndCommit();
    }
    assertProcessedOnceAndWorkResumes();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplayedPrepareIsConfirmedOnlyIfTheStoreHasIt(boolean written) throws Exception {
    XAResource resource = processInABranch();
    failNextSync(written);

    if (written) {
      assertThat(resource.prepare(xid(1))).isEqualTo(XAResource.XA_OK);
      resource.commit(xid(1), false);
    } else {
      assertThat(codeOf(() -> resource.prepare(xid(1)))).isEqualTo(XAException.XA_RBOTHER);
      FailoverCase.reconnect(connections.get(1)); // replays the refused branch once more
      processAndCommit();
    }

    assertThat(resource.recover(XAResource.TMSTARTRSCAN)).isEmpty();
    assertProcessedOnceAndWorkResumes();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplayedCommitCompletesItsBranch(boolean written) throws Exception {
    XAResource resource = processInABranch();
    resource.prepare(xid(1));
    failNextSync(written);

    resource.commit(xid(1), false);

    assertThat(resource.recover(XAResource.TMSTARTRSCAN)).isEmpty();
    assertProcessedOnceAndWorkResumes();
  }

  /** The cursor's audit cannot filter a second read of the messages of so many producers. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pagedInMessagesAreNotTakenForDuplicates(boolean transacted) throws Exception {
    List<String> sent = new ArrayList<>(List.of("earlier"));
    Session plain = session(Session.AUTO_ACKNOWLEDGE);
    MessageConsumer prefetching = plain.createConsumer(RESULTS);
    while (sent.size() < 100) {
      sent.add("message " + sent.size());
      FailoverCase.send(plain, RESULTS, sent.get(sent.size() - 1));
    }
    FailoverCase.awaitPrefetched(prefetching, 100);
    Session session = transacted ? session(Session.SESSION_TRANSACTED) : plain;
    failNextSync(true);

    FailoverCase.send(session, RESULTS, "last");
    if (transacted) {
      assertThatThrownBy(session::commit).isInstanceOf(JMSException.class);
    }
    sent.add("last");

    awaitReopened();
    FailoverCase.awaitPrefetched(prefetching, 101);
    assertThat(broker.getDestination(RESULTS).getMessageStore().getMessageCount()).isEqualTo(101);
    assertThat(receive(prefetching, 101)).isEqualTo(sent);
    assertThat(drain(broker, DEAD_LETTERS)).isEmpty();
  }

  @Test
  void aLaterRebaseDoesNotRewindTheCursor() throws Exception {
    Session session = session(Session.AUTO_ACKNOWLEDGE);
    failNextSync(true);
    for (int i = 1; i < 100; i++) {
      FailoverCase.send(session, RESULTS, "message " + i);
    }
    MessageConsumer prefetching = session.createConsumer(RESULTS);
    FailoverCase.awaitPrefetched(prefetching, 100);

    broker.getDestination(RESULTS).clearPendingMessages(1); // as a recovered branch does
    FailoverCase.send(session, RESULTS, "last");

    FailoverCase.awaitPrefetched(prefetching, 101);
    assertThat(broker.getDestination(RESULTS).getMessageStore().getMessageCount()).isEqualTo(101);
    assertThat(drain(broker, DEAD_LETTERS)).isEmpty();
  }

  @Test
  void aLaterSendDoesNotOvertakeForASubscriberThatHadCaughtUp() throws Exception {
    receive(subscriber, 1);
    disconnect();
    Session session = session(Session.AUTO_ACKNOWLEDGE);
    failNextSync(true);

    FailoverCase.send(session, TOPIC, "first");
    FailoverCase.send(session, TOPIC, "second");

    awaitReopened();
    assertThat(receive(session.createDurableSubscriber(TOPIC, "results"), 2))
        .containsExactly("first", "second");
  }

  @Test
  void aClientThatReconnectsToTheFailedStoreIsNotLockedOut() throws Exception {
    failUnnoticed();

    FailoverCase.cut(connections.get(0));

    awaitReopened();
    processAndCommit();
    assertProcessedOnceAndWorkResumes();
  }

  @Test
  void aFailedAcknowledgementIsNotReportedAgainstTheReopenedStore() throws Exception {
    Session session = session(Session.AUTO_ACKNOWLEDGE);
    MessageConsumer consumer = session.createConsumer(QUEUE);
    FailoverCase.awaitPrefetched(consumer, 1);
    failing = Durability.BUFFERED;
    receive(consumer, 1);
    await().until(() -> log.has("The store has stopped"));
    FailoverCase.send(session, RESULTS, "notices the failure");
    awaitReopened();
    Logged afterwards = Logged.fromNowOn();

    send("second");
    assertThat(receive(consumer, 1)).containsExactly("second");
    FailoverCase.roundTrip(connections.get(1));

    assertThat(afterwards.has("Initiating stop/restart of transports")).isFalse();
    assertThat(drain(broker, DEAD_LETTERS)).isEmpty();
  }

  @Test
  void aTransactedSubscriberResumesAfterItsAcknowledgementFailed() throws Exception {
    disconnect();
    Session session = session(Session.SESSION_TRANSACTED);
    subscriber = session.createDurableSubscriber(TOPIC, "results");
    receive(subscriber, 1);
    failUnnoticed();

    assertThatThrownBy(session::commit).isInstanceOf(JMSException.class);

    awaitReopened();
    inSession(plain -> sendResult(plain, "first"));
    inSession(plain -> sendResult(plain, "second"));
    for (String text : List.of("earlier", "first", "second")) {
      assertThat(receive(subscriber, 1)).containsExactly(text);
      session.commit();
    }
    assertThat(drain(broker, DEAD_LETTERS)).isEmpty();
  }

  @Test
  void aScheduledSendDoesNotBlameAFullDiskAndItsRetryArrives() throws Exception {
    Session session = session(Session.SESSION_TRANSACTED);
    MessageProducer producer = session.createProducer(QUEUE);
    TextMessage message = session.createTextMessage("scheduled");
    message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 1);
    failUnnoticed();

    producer.send(message);
    awaitReopened();
    session.rollback();
    producer.send(message);
    session.commit();

    assertThat(log.has("DISK_RESERVE")).isFalse();
    assertThat(receive(session.createConsumer(QUEUE), 2)).containsExactly("first", "scheduled");
    assertThat(drain(broker, DEAD_LETTERS)).isEmpty();
  }

  /** The queue drops what it has taken from its cursor if the next read throws. */
  @Test
  void aPageThatMeetsTheFailureKeepsItsEarlierMessages() throws Exception {
    Queue queue = (Queue) broker.getDestination(QUEUE);
    CursorMembers.disableCache(
        (AbstractStoreCursor) PrivateMembers.persistent(queue.getMessages()));
    send("second");
    failUnnoticed();

    queue.browse(); // as the expiry scan does

    awaitReopened();
    MessageConsumer consumer = session(Session.AUTO_ACKNOWLEDGE).createConsumer(QUEUE);
    send("third");
    assertThat(receive(consumer, 2)).containsExactly("first", "second");
    assertThat(receive(consumer, 1)).containsExactly("third");
    assertThat(drain(broker, DEAD_LETTERS)).isEmpty();
  }

  /** The queue still has the lost message, whose position the store gives to the next one. */
  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void aLostSendDoesNotTakeAConfirmedOneWithIt(int offlineEdits) throws Exception {
    Session session = session(Session.AUTO_ACKNOWLEDGE);
    MessageConsumer prefetching = session.createConsumer(QUEUE);
    loseLaterWrites();
    try (MessageStore store =
        LevelDbMessageStore.open(survivingFiles, StoreOptions.DEFAULT.withDiskReserveBytes(0))) {
      for (int i = 0; i < offlineEdits; i++) {
        store.collections().declare("edit-" + i);
      }
    }
    ((ActiveMQConnection) connections.get(1)).setUseAsyncSend(true);
    send(session, "unsynced");
    FailoverCase.awaitPrefetched(prefetching, 2);
    prefetching.close();

    sendAcrossTheFailure(QUEUE, "second");

    processAndCommit();
    processAndCommit();
    disconnect();
    stop();
    start();
    assertThat(drain()).isEmpty();
    assertThat(drain(broker, RESULTS)).containsExactly("earlier", "first", "second");
    assertThat(drain(broker, DEAD_LETTERS)).isEmpty();
  }

  @Test
  void aQueueWhoseDeclarationWasLostWorksAgain() throws Exception {
    ActiveMQQueue fresh = new ActiveMQQueue("fresh");
    loseLaterWrites();
    MessageConsumer consumer = session(Session.AUTO_ACKNOWLEDGE).createConsumer(fresh);

    sendAcrossTheFailure(fresh, "confirmed");

    assertThat(receive(consumer, 1)).containsExactly("confirmed");
    assertThat(drain()).containsExactly("first");
    assertThat(drain(broker, DEAD_LETTERS)).isEmpty();
    assertThat(log.has("lacks commits that the broker has seen")).isTrue();
  }

  /** Simulates a remount that loses unsynced writes. */
  private void loseLaterWrites() throws IOException {
    survivingFiles = directory.resolve("on-disk");
    AdapterInternals.handle(adapter)
        .gate()
        .run(store -> ((LevelDbMessageStore) store).checkpointTo(survivingFiles));
  }

  /** Restarts the broker if it asks for that, as {@code bin/activemq} does. */
  private void sendAcrossTheFailure(ActiveMQQueue queue, String text) throws Exception {
    Session session = session(Session.AUTO_ACKNOWLEDGE);
    failing = Durability.SYNC;
    FutureTask<Void> send =
        new FutureTask<>(
            () -> {
              FailoverCase.send(session, queue, text);
              return null;
            });
    new Thread(send).start();
    await().until(() -> send.isDone() || broker.isStopped());
    if (broker.isRestartRequested()) {
      stop();
      start();
    }
    send.get(1, TimeUnit.MINUTES);
  }

  private void failUnnoticed() throws Exception {
    failNextSync(false);
    MessageStore store = AdapterInternals.handle(adapter).gate().unguarded();
    assertThatThrownBy(() -> store.collections().declare("fails"))
        .isInstanceOf(StoreException.class);
  }

  private void failNextSync(boolean written) throws Exception {
    for (Connection connection : connections) {
      FailoverCase.roundTrip(connection);
    }
    adapter.checkpoint(false); // so that no earlier commit has a sync to come
    writesFirst = written;
    failing = Durability.SYNC;
  }

  private void awaitReopened() {
    await().until(() -> log.has("Successfully restarted transports"));
  }

  private void assertProcessedOnceAndWorkResumes() throws Exception {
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

  private XAResource processInABranch() throws Exception {
    XASession session =
        ((XAConnection) connect(new ActiveMQXAConnectionFactory())).createXASession();
    XAResource resource = session.getXAResource();
    resource.start(xid(1), XAResource.TMNOFLAGS);
    process(session);
    resource.end(xid(1), XAResource.TMSUCCESS);
    return resource;
  }

  private void processAndCommit() throws JMSException {
    try (Session session = session(Session.SESSION_TRANSACTED)) {
      process(session);
      session.commit();
    }
  }

  private static void process(Session session) throws JMSException {
    try (MessageConsumer consumer = session.createConsumer(QUEUE)) {
      sendResult(session, receive(consumer, 1).get(0));
    }
  }

  private static void sendResult(Session session, String text) throws JMSException {
    FailoverCase.send(session, RESULTS, text);
    FailoverCase.send(session, IN_MEMORY, text);
    FailoverCase.send(session, TOPIC, text);
  }

  private Session session(int mode) throws JMSException {
    return connect(new ActiveMQConnectionFactory()).createSession(mode);
  }

  private Connection connect(ActiveMQConnectionFactory factory) throws JMSException {
    factory.setBrokerURL("failover:(" + address() + ")?maxReconnectDelay=200");
    factory.setClientID("client-" + connections.size());
    factory.setWatchTopicAdvisories(false);
    factory.setCheckForDuplicates(false); // or the client would hide the broker's duplicates
    Connection connection = factory.createConnection();
    connections.add(connection);
    connection.start();
    return connection;
  }
}
