package io.levee.activemq.fanout;

import static io.levee.activemq.PowerCutCase.until;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.levee.activemq.AdapterInternals;
import io.levee.activemq.TransactedClient;
import io.levee.activemq.TransactedClient.Kind;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.virtual.CompositeTopic;
import org.apache.activemq.broker.region.virtual.MirroredQueue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.RemoveInfo;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.usage.Usage;
import org.apache.activemq.util.SubscriptionKey;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that races with the removal of its destination is left out, and the rest succeeds. */
@Timeout(120)
final class RemovalRaceTest extends FanOutCase {

  private static final ActiveMQTopic NEWS = new ActiveMQTopic("news");

  /** The places at which the broker has found a destination and is about to use it. */
  private enum Point {
    SEND,
    FULL,
    UNSUBSCRIBE,
    DISPOSE
  }

  private record Hook(Point point, ActiveMQDestination name, Action action) {}

  private final AtomicReference<Hook> hook = new AtomicReference<>();

  private void reach(Point point, ActiveMQDestination name) throws Exception {
    Hook set = hook.get();
    if (set != null
        && set.point() == point
        && set.name().equals(name)
        && hook.compareAndSet(set, null)) {
      set.action().run();
    }
  }

  private final class Hooked extends DestinationFilter {
    Hooked(Destination next) {
      super(next);
    }

    @Override
    public void send(ProducerBrokerExchange producer, org.apache.activemq.command.Message message)
        throws Exception {
      reach(Point.SEND, getActiveMQDestination());
      super.send(producer, message);
    }

    @Override
    public void deleteSubscription(ConnectionContext context, SubscriptionKey key)
        throws Exception {
      reach(Point.UNSUBSCRIBE, getActiveMQDestination());
      super.deleteSubscription(context, key);
    }

    @Override
    public void dispose(ConnectionContext context) throws IOException {
      try {
        reach(Point.DISPOSE, getActiveMQDestination());
      } catch (Exception e) {
        throw new IOException(e);
      }
      super.dispose(context);
    }
  }

  @BeforeEach
  void installHooks() {
    interceptors.add(
        new DestinationInterceptor() {
          @Override
          public Destination intercept(Destination destination) {
            return new Hooked(destination);
          }

          @Override
          public void remove(Destination destination) {}

          @Override
          public void create(Broker root, ConnectionContext context, ActiveMQDestination name) {}
        });
  }

  private void at(Point point, ActiveMQDestination name, Action action) throws Exception {
    broker.getDestination(name);
    assertThat(hook.getAndSet(new Hook(point, name, action))).as("the previous hook ran").isNull();
  }

  /** As JMX removes it: with a timeout, and so in spite of consumers. */
  private void remove(ActiveMQDestination name) throws Exception {
    broker.getBroker().removeDestination(broker.getAdminConnectionContext(), name, 1_000);
  }

  private void recreate(ActiveMQDestination name) throws Exception {
    remove(name);
    broker.getDestination(name);
  }

  private void assertNothingIsOpen() throws Exception {
    assertThat(hook).hasValue(null);
    assertThat(AdapterInternals.handle(adapter).transactions().toString())
        .isEqualTo("open transactions: [], prepared branches: []");
  }

  private static String text(Message message) throws Exception {
    return ((TextMessage) message).getText();
  }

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
    CompletableFuture<?> unused = stalling.commitAsync(CommitDurability.BUFFERED);
    until(() -> resume.getNumberOfDependents() > 0);
  }

  private static void awaitThreadIn(String method) {
    until(() -> waitsIn(method));
  }

  private static boolean waitsIn(String method) {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> thread.getKey().getState() == Thread.State.WAITING)
        .flatMap(thread -> Arrays.stream(thread.getValue()))
        .anyMatch(frame -> (frame.getClassName() + "." + frame.getMethodName()).endsWith(method));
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

  @Test
  void aCommitLeavesOutItsWorkOnRemovedDestinations() throws Exception {
    startWithQueues();
    Session session = session();
    int sent = 0;

    for (Kind kind : Kind.values()) {
      sent++;
      try (TransactedClient client = begin(kind)) {
        client.connection.setTransactedIndividualAck(true); // or it waits for the commit
        MessageConsumer subscriber = client.session.createDurableSubscriber(NEWS, kind.name());
        send(session, NEWS, "old");
        send(session, QUEUE, "old");
        assertThat(text(subscriber.receive(60_000))).isEqualTo("old");
        assertThat(text(client.session.createConsumer(QUEUE).receive(60_000))).isEqualTo("old");
        send(client.session, VIRTUAL, "copy");
        client.session.createProducer(HEALTHY).close(); // a round trip

        for (ActiveMQDestination each : List.of(NEWS, QUEUE, OTHER)) {
          recreate(each);
        }
        client.commit();

        assertThat(stored(HEALTHY)).as("%s", kind).isEqualTo(sent);
        assertThat(stored(OTHER)).as("%s", kind).isZero();
      }
    }
    assertNothingIsOpen();
  }

  @Test
  void aCommitStoresNothingForASubscriptionThatIsGone() throws Exception {
    startWithQueues();
    Session session = session();
    int sent = 0;

    for (Kind kind : EnumSet.complementOf(EnumSet.of(Kind.XA_TWO_PHASE))) {
      sent++;
      session.createDurableSubscriber(NEWS, "reader").close();
      try (TransactedClient client = begin(kind)) {
        client.send(NEWS, 1, 10, 0);
        client.send(QUEUE, 1, 10, 0);
        session.unsubscribe("reader");
        client.commit();
      }

      assertThat(stored(QUEUE)).isEqualTo(sent);
      assertThat(stored(NEWS)).as("%s", kind).isZero();
    }
  }

  @Test
  void aPreparedSendReachesASubscriptionThatIsCreatedAgainBeforeTheCommit() throws Exception {
    startWithQueues();
    Session session = session();
    session.createDurableSubscriber(NEWS, "reader").close();
    try (TransactedClient client = begin(Kind.XA_TWO_PHASE)) {
      client.send(NEWS, 1, 10, 0);
      session.unsubscribe("reader");
      client.prepare();
      session.createDurableSubscriber(NEWS, "reader").close();
      client.commitPrepared();
    }

    TransactedClient.expect(session.createDurableSubscriber(NEWS, "reader"), 1, 10, 0);
  }

  @Test
  void aRemovalWaitsForAPreparedBranchThatCommitsMeanwhile() throws Exception {
    startWithQueues();
    TransactedClient client = begin(Kind.XA_TWO_PHASE);
    client.send(VIRTUAL, 1, 10, 0);
    client.prepare();
    FutureTask<Void> removal =
        new FutureTask<>(
            () -> {
              remove(OTHER);
              return null;
            });
    Thread remover = new Thread(removal);
    remover.start();
    while (!removal.isDone()
        && Arrays.stream(remover.getStackTrace())
            .noneMatch(frame -> frame.getMethodName().equals("awaitCompletion"))) {
      Thread.onSpinWait();
    }

    client.commitPrepared();

    removal.get();
    assertThat(List.of(stored(HEALTHY), stored(OTHER))).containsExactly(1, 0);
  }

  @Test
  void aPrepareWaitsForARemovalThatHasBegun() throws Exception {
    startWithQueues();
    TransactedClient client = begin(Kind.XA_TWO_PHASE);
    client.send(VIRTUAL, 1, 10, 0);
    Future<?> prepare = prepareAt(Point.DISPOSE, OTHER, client);

    remove(OTHER);

    prepare.get(60, SECONDS);
    client.commitPrepared();
    assertThat(List.of(stored(HEALTHY), stored(OTHER))).containsExactly(1, 0);
    send(session(), OTHER, "usable");
    assertThat(drain(broker, OTHER)).containsExactly("usable");
    assertNothingIsOpen();
  }

  @Test
  void aPrepareWaitsForAnUnsubscribeThatHasBegun() throws Exception {
    startWithQueues();
    TransactedClient client = begin(Kind.XA_TWO_PHASE);
    client.connection.setTransactedIndividualAck(true);
    MessageConsumer subscriber = client.session.createDurableSubscriber(NEWS, "reader");
    send(session(), NEWS, "m");
    assertThat(text(subscriber.receive(60_000))).isEqualTo("m");
    client.send(QUEUE, 1, 10, 0);
    // The client would delay its own close until the transaction ends.
    client.connection.syncSendPacket(
        new RemoveInfo(((ActiveMQMessageConsumer) subscriber).getConsumerId()));
    RemoveSubscriptionInfo unsubscribe = new RemoveSubscriptionInfo();
    unsubscribe.setClientId(client.connection.getClientID());
    unsubscribe.setSubscriptionName("reader");
    ConnectionContext operator = broker.getAdminConnectionContext().copy();
    operator.setClientId(unsubscribe.getClientId());
    Future<?> prepare = prepareAt(Point.UNSUBSCRIBE, NEWS, client);

    broker.getBroker().removeSubscription(operator, unsubscribe);

    prepare.get(60, SECONDS);
    client.commitPrepared();
    assertThat(stored(QUEUE)).isOne();
    assertThat(
            ((TopicMessageStore) broker.getDestination(NEWS).getMessageStore())
                .getAllSubscriptions())
        .isEmpty();
    assertNothingIsOpen();
  }

  private Future<?> prepareAt(Point point, ActiveMQDestination name, TransactedClient client)
      throws Exception {
    FutureTask<Void> prepare = task(client::prepare);
    at(
        point,
        name,
        () -> {
          new Thread(prepare).start();
          until(() -> prepare.isDone() || waitsIn("RemovalLocks.using"));
        });
    return prepare;
  }

  @Test
  void removingAFullQueueReleasesItsProducers() throws Exception {
    startWithQueues();
    fill(QUEUE); // no send waits for this one
    int sent = 0;

    for (Publisher publisher : Publisher.values()) {
      sent++;
      Destination full = fill(OTHER);
      Future<Void> send = inBackground(() -> publish(publisher));
      until(() -> blockedSends(full) == 1);

      remove(OTHER);

      send.get(60, SECONDS);
      assertThat(stored(HEALTHY)).as("%s", publisher).isEqualTo(sent);
    }
    Destination full = fill(OTHER);
    Future<Void> single = inBackground(() -> inSession(session -> send(session, OTHER, "m")));
    until(() -> blockedSends(full) == 1);
    connect().destroyDestination(OTHER);
    single.get(60, SECONDS);
    assertThat(stored(OTHER)).isZero();
    assertNothingIsOpen();
  }

  /** The queue has found itself full, and is removed before it postpones its copy. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aQueueThatIsRemovedWhileItAppliesFlowControlIsLeftOut(boolean timeoutThreadHasRun)
      throws Exception {
    policy(OTHER).setAdvisoryWhenFull(true);
    virtualTopic.setDropOnResourceLimit(true);
    broker.setPlugins(
        new BrokerPlugin[] {
          new BrokerPluginSupport() {
            @Override
            public void isFull(ConnectionContext context, Destination full, Usage<?> usage) {
              assertThatCode(() -> reach(Point.FULL, OTHER)).doesNotThrowAnyException();
            }
          }
        });
    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(timeoutThreadHasRun ? 10 : 0);
    startWithQueues();
    fill(QUEUE); // no send waits for this one
    Set<Thread> earlier = Thread.getAllStackTraces().keySet();

    for (Publisher publisher : List.of(Publisher.OPENWIRE, Publisher.LOCAL)) {
      fill(OTHER);
      if (timeoutThreadHasRun) {
        publish(publisher);
      }
      int before = stored(HEALTHY);
      at(
          Point.FULL,
          OTHER,
          () -> {
            remove(OTHER);
            until(() -> timeoutThreadsExcept(earlier).isEmpty());
          });

      inBackground(() -> publish(publisher)).get(60, SECONDS);

      assertThat(stored(HEALTHY)).as("%s", publisher).isEqualTo(before + 1);
      timeoutThreadsExcept(earlier).forEach(Thread::interrupt); // a stopped queue leaks it
    }
    assertNothingIsOpen();
  }

  private static List<Thread> timeoutThreadsExcept(Set<Thread> earlier) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith(OTHER.getPhysicalName() + " Producer Flow"))
        .filter(thread -> !earlier.contains(thread))
        .toList();
  }

  @Test
  void theInactivitySweepKeepsAQueueWithAnUncommittedSend() throws Exception {
    PolicyEntry collected = policy(new ActiveMQQueue(">"));
    collected.setGcInactiveDestinations(true);
    collected.setInactiveTimeoutBeforeGC(1);
    broker.setSchedulePeriodForDestinationPurge(20);
    startWithQueues();
    TransactedClient client = begin(Kind.LOCAL);
    try (MessageProducer active = client.session.createProducer(QUEUE)) {
      active.send(client.session.createTextMessage("kept"));
      client.session.createProducer(QUEUE).close(); // a round trip
    }

    for (int sweep = 0; sweep < 3; sweep++) {
      broker.getDestination(OTHER);
      until(() -> !broker.getRegionBroker().getDestinationMap().containsKey(OTHER));
    }
    client.commit();

    assertThat(drain()).containsExactly("kept");
    until(() -> !broker.getRegionBroker().getDestinationMap().containsKey(QUEUE));
  }
}
