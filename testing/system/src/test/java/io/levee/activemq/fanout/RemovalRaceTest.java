package io.levee.activemq.fanout;

import static io.levee.Tasks.inBackground;
import static io.levee.Tasks.task;
import static io.levee.Tasks.until;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.AdapterInternals;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.broker.region.virtual.CompositeTopic;
import org.apache.activemq.broker.region.virtual.MirroredQueue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.store.TopicMessageStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A send that races with the removal of a destination leaves that out, and succeeds. */
final class RemovalRaceTest extends RemovalCase {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyPublisherReachesTheRemainingQueue(boolean recreated) throws Exception {
    virtualTopic.setConcurrentSend(recreated);
    virtualTopic.setTransactedSend(recreated);
    startWithQueues();
    ActiveMQConnection owner = connect();
    int sent = 0;

    for (Publisher publisher : Publisher.values()) {
      sent++;
      at(
          Point.SEND,
          OTHER,
          recreated ? () -> recreate(OTHER) : () -> owner.destroyDestination(OTHER));
      publish(publisher);

      assertThat(stored(HEALTHY)).as("%s", publisher).isEqualTo(sent);
      assertThat(enqueued(HEALTHY)).as("%s", publisher).isEqualTo(sent);
      assertThat(stored(OTHER)).as("%s", publisher).isZero();
    }
    assertNothingIsOpen();
  }

  /** The removal is written first, but is not visible yet when the send reaches its commit. */
  @Test
  void aSendThatMeetsTheRemovalInTheStoreSucceeds() throws Exception {
    startWithQueues();
    MessageStore store = AdapterInternals.handle(adapter).gate().unguarded();
    int sent = 0;

    for (Publisher publisher : Publisher.values()) {
      sent++;
      CompletableFuture<Void> resume = new CompletableFuture<>();
      FutureTask<Void> removal = task(() -> remove(OTHER));
      broker.getDestination(OTHER);
      at(
          Point.SEND,
          VIRTUAL, // the topic's own copy is the last
          () -> {
            stallWriter(store, resume);
            new Thread(removal).start();
            awaitThreadIn("removeAllMessages");
          });
      Future<Void> send = inBackground(() -> publish(publisher));
      try {
        awaitThreadIn("removeAllMessages");
        awaitThreadIn("BrokerTransaction.end");
      } finally {
        resume.complete(null);
      }

      send.get(60, SECONDS);
      removal.get(60, SECONDS);
      assertThat(stored(HEALTHY)).as("%s", publisher).isEqualTo(sent);
      assertThat(stored(OTHER)).as("%s", publisher).isZero();
    }
    assertNothingIsOpen();
  }

  private static void stallWriter(MessageStore store, CompletableFuture<Void> resume) {
    StoreTransaction stalling = store.begin();
    stalling.remember(new MessageIdentity(Bytes.utf8("stall"), System.nanoTime() & Long.MAX_VALUE));
    stalling.beforeVisible(receipt -> resume.join());
    var _ = stalling.commitAsync(CommitDurability.BUFFERED);
    until(() -> resume.getNumberOfDependents() > 0);
  }

  private static void awaitThreadIn(String method) {
    until(() -> waitsIn(method));
  }

  @Test
  void everyKindOfFanOutLeavesOutTheRemovedTarget() throws Exception {
    ActiveMQTopic composite = new ActiveMQTopic("composite");
    CompositeTopic forwarding = new CompositeTopic();
    forwarding.setName(composite.getPhysicalName());
    forwarding.setForwardTo(List.of(OTHER, HEALTHY));
    virtuals.add(forwarding);
    interceptors.add(mirrors());
    virtualTopic.setSelectorAware(true);
    startWithQueues();
    ActiveMQQueue list = new ActiveMQQueue(OTHER.getQueueName() + "," + HEALTHY.getQueueName());
    Session session = session();
    MessageConsumer all =
        session.createConsumer(new ActiveMQQueue("Consumer.*.VirtualTopic.events"));

    for (ActiveMQDestination to : List.of(composite, list, VIRTUAL)) {
      at(Point.SEND, OTHER, () -> recreate(OTHER));
      send(session, to, to.getPhysicalName());

      assertThat(text(all.receive(60_000))).isEqualTo(to.getPhysicalName());
      assertThat(stored(OTHER)).isZero();
    }
    assertThat(enqueued(HEALTHY)).isEqualTo(3);
    assertNothingIsOpen();
  }

  private MirroredQueue mirrors() {
    MirroredQueue mirrors = new MirroredQueue();
    mirrors.setPrefix("Mirror.");
    mirrors.setBrokerService(broker);
    return mirrors;
  }

  /** The queue keeps sending to the topic object that it found first. */
  @Test
  void aRecreatedMirrorStoresMessagesForItsSubscription() throws Exception {
    ActiveMQTopic mirror = new ActiveMQTopic("Mirror.orders");
    interceptors.add(mirrors());
    startWithQueues();
    Session session = session();
    session.createDurableSubscriber(mirror, "audit").close();
    send(session, QUEUE, "removed with the mirror");

    remove(mirror);
    send(session, QUEUE, "without a mirror");
    session.createDurableSubscriber(mirror, "later").close();
    send(session, QUEUE, "mirrored");

    assertThat(stored(QUEUE)).isEqualTo(3);
    TopicMessageStore store = (TopicMessageStore) broker.getDestination(mirror).getMessageStore();
    assertThat(store.getMessageCount("client-0", "later")).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSingleSendSucceedsAndDoesNotReachALaterDestination(boolean concurrentDispatch)
      throws Exception {
    adapter.setConcurrentStoreAndDispatchQueues(concurrentDispatch);
    startWithQueues();
    Session session = session();

    for (String text : List.of("small", "x".repeat(5 << 20))) {
      at(Point.SEND, QUEUE, () -> remove(QUEUE));
      send(session, QUEUE, text);
      at(Point.SEND, QUEUE, () -> recreate(QUEUE));
      send(session, QUEUE, text);
      assertThat(stored(QUEUE)).isZero();

      session.createDurableSubscriber(NEWS, "reader of " + text.length()).close();
      send(session, NEWS, "removed with the topic");
      at(Point.SEND, NEWS, () -> remove(NEWS));
      send(session, NEWS, text);
      assertThat(stored(NEWS)).isZero();
    }
    send(session, QUEUE, "next");
    assertThat(drain()).containsExactly("next");
    assertNothingIsOpen();
  }
}
