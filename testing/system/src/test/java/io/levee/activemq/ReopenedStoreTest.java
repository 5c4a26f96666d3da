package io.levee.activemq;

import static io.levee.Branches.xid;
import static io.levee.Jms.receive;
import static io.levee.Tasks.inBackground;
import static io.levee.activemq.FailoverCase.DEAD_LETTERS;
import static io.levee.activemq.FailoverCase.TOPIC;
import static io.levee.activemq.XaBrokerCase.codeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.Jms;
import io.levee.Pages;
import io.levee.engine.Durability;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * With {@code stopStartConnectors}, the broker's queues and branches outlive a failed store. The
 * failed commit is either not written, or written but not confirmed, as when its fsync fails.
 */
final class ReopenedStoreTest extends ReopeningCase {

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aResentMessageIsDeliveredOnce(boolean written, boolean toTopic) throws Exception {
    assertThat(drain()).containsExactly("first");
    Session session = session(Session.AUTO_ACKNOWLEDGE);
    Jms.send(session, IN_MEMORY, "first");
    Jms.send(session, toTopic ? RESULTS : TOPIC, "first");
    failNextSync(written);

    Jms.send(session, toTopic ? TOPIC : RESULTS, "first");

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

  @Test
  void aBranchThatWasOpenDuringTheFailureReleasesItsMessage() throws Exception {
    XAResource resource = processInABranch();
    failUnnoticed();

    FailoverCase.cut(connections.get(0));

    awaitReopened();
    assertThat(codeOf(() -> resource.prepare(xid(1)))).isEqualTo(XAException.XA_RBCOMMFAIL);
    processAndCommit();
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
      Jms.send(plain, RESULTS, sent.getLast());
    }
    FailoverCase.awaitPrefetched(prefetching, 100);
    Session session = transacted ? session(Session.SESSION_TRANSACTED) : plain;
    failNextSync(true);

    Jms.send(session, RESULTS, "last");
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
      Jms.send(session, RESULTS, "message " + i);
    }
    MessageConsumer prefetching = session.createConsumer(RESULTS);
    FailoverCase.awaitPrefetched(prefetching, 100);

    broker.getDestination(RESULTS).clearPendingMessages(1); // as a recovered branch does
    Jms.send(session, RESULTS, "last");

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

    Jms.send(session, TOPIC, "first");
    Jms.send(session, TOPIC, "second");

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
    Jms.send(session, RESULTS, "notices the failure");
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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobFiresOnlyIfItsFailedCommitWasWritten(boolean written) throws Exception {
    Session session = session(Session.SESSION_TRANSACTED);
    FailoverCase.schedule(session, QUEUE, "scheduled");
    FailoverCase.roundTrip(connections.getLast());
    failNextSync(written);

    assertThatThrownBy(session::commit).isInstanceOf(JMSException.class);

    awaitReopened();
    FailoverCase.schedule(session, QUEUE, "next");
    session.commit();
    List<String> expected =
        written ? List.of("first", "scheduled", "next") : List.of("first", "next");
    assertThat(receive(session.createConsumer(QUEUE), expected.size())).isEqualTo(expected);
  }

  /** The queue drops what it has taken from its cursor if the next read throws. */
  @Test
  void aPageThatMeetsTheFailureKeepsItsEarlierMessages() throws Exception {
    Queue queue = (Queue) broker.getDestination(QUEUE);
    queue.getMessages().setUseCache(false);
    send("second");
    failUnnoticed();

    Pages.pageIn(queue, 400);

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

  /** Restarts the broker if it asks for that, as {@code bin/activemq} does. */
  private void sendAcrossTheFailure(ActiveMQQueue queue, String text) throws Exception {
    Session session = session(Session.AUTO_ACKNOWLEDGE);
    failing = Durability.SYNC;
    Future<Void> send = inBackground(() -> Jms.send(session, queue, text));
    await().until(() -> send.isDone() || broker.isStopped());
    if (broker.isRestartRequested()) {
      stop();
      start();
    }
    send.get(1, TimeUnit.MINUTES);
  }
}
