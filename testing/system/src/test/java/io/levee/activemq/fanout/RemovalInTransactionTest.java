package io.levee.activemq.fanout;

import static io.levee.Branches.xid;
import static io.levee.Tasks.task;
import static io.levee.Tasks.until;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.Logged;
import io.levee.activemq.TransactedClient;
import io.levee.activemq.TransactedClient.Kind;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.RemoveInfo;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.apache.activemq.store.TopicMessageStore;
import org.junit.jupiter.api.Test;

/** Transactions that are open or prepared while something that they use is removed. */
final class RemovalInTransactionTest extends RemovalCase {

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
    FutureTask<Void> removal = task(() -> remove(OTHER));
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
  void theInactivitySweepKeepsAQueueWithAnUncommittedSend() throws Exception {
    PolicyEntry collected = policy(new ActiveMQQueue(">"));
    collected.setGcInactiveDestinations(true);
    collected.setInactiveTimeoutBeforeGC(1);
    broker.setSchedulePeriodForDestinationPurge(20);
    Logged log = Logged.fromNowOn();
    startWithQueues();
    TransactedClient client = begin(Kind.LOCAL);
    try (MessageProducer active = client.session.createProducer(QUEUE)) {
      active.send(client.session.createTextMessage("kept"));
      client.session.createProducer(QUEUE).close(); // a round trip
    }

    String kept = ".* INFO .*" + QUEUE + " is kept, .*";
    until(() -> log.lines().stream().filter(line -> line.matches(kept)).count() >= 3);
    client.commit();

    assertThat(drain()).containsExactly("kept");
    until(() -> !broker.getRegionBroker().getDestinationMap().containsKey(QUEUE));
  }

  /** JMX removes a queue with the broker's shared context, which the sweep has changed. */
  @Test
  void anOperatorRemovesAFullQueueAfterAnInactivitySweep() throws Exception {
    PolicyEntry collected = policy(new ActiveMQQueue(">"));
    collected.setGcInactiveDestinations(true);
    collected.setInactiveTimeoutBeforeGC(1);
    broker.setSchedulePeriodForDestinationPurge(20);
    startWithQueues();
    send(session(), QUEUE, "unwanted");
    until(() -> !broker.getRegionBroker().getDestinationMap().containsKey(OTHER));

    broker.removeDestination(QUEUE);

    assertThat(broker.getRegionBroker().getDestinationMap()).doesNotContainKey(QUEUE);
  }

  /** The send has found its branch, and reaches the store after the rollback. */
  @Test
  void aSendThatAnotherConnectionsRollbackOvertakesLeavesNothingBehind() throws Exception {
    startWithQueues();
    TransactedClient client = begin(Kind.XA_TWO_PHASE);
    at(
        Point.SEND,
        QUEUE,
        () -> broker.getBroker().rollbackTransaction(broker.getAdminConnectionContext(), xid(1)));

    client.send(QUEUE, 1, 10, 0);

    assertNothingIsOpen();
    send(session(), QUEUE, "next");
    assertThat(drain()).containsExactly("next");
  }
}
