package io.levee.activemq.queue;

import static io.levee.Branches.prepareBranch;
import static io.levee.Branches.xid;
import static io.levee.Jms.started;
import static io.levee.Tasks.until;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.system.TestBroker;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.MutableBrokerFilter;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.filter.FunctionCallExpression;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.apache.activemq.filter.function.FilterFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers whose messages come after a backlog that they cannot take. */
@Tag("slow")
final class LookaheadTest extends LookaheadCase {

  /** The backlog is in the cache, in the store, in a full cache, or in a page that fills memory. */
  @ParameterizedTest
  @CsvSource({
    "100, 10, true, 10",
    "100, 10, false, 10",
    "30000, 10, true, 75",
    "30000, 200, false, 95"
  })
  void aSelectorGetsItsMessagesAndTheBacklogKeepsItsOrder(
      int bytes, int page, boolean cache, int percent) throws Exception {
    bodyBytes = bytes;
    start(policy -> {
      policy.setMaxPageSize(page);
      policy.setUseCache(cache);
    });
    send("other", 0, BACKLOG);
    send("wanted", 1000, 1020);

    Session session = session(1000, Session.SESSION_TRANSACTED);
    MessageConsumer consumer = session.createConsumer(QUEUE, WANTED);
    expect(consumer, 1000, 1020);
    assertThat(queue().getMemoryUsage().getPercentUsage()).isLessThan(percent);
    session.commit();
    send("wanted", 1020, 1021);
    expect(consumer, 1020, 1021);
    session.commit();

    assertOnlyLeft(0, BACKLOG);
  }

  @Test
  void aMatchThatIsLargerThanThePageIsDeliveredByAFullBroker() throws Exception {
    start(policy -> policy.setUseCache(false));
    send("other", 0, BACKLOG);
    bodyBytes = 30_000;
    send("wanted", 1000, 1002);
    queue().getMemoryUsage().getParent().increaseUsage(2 << 20);

    expect(consumer(1000, WANTED), 1000, 1002);
  }

  /** Its client acknowledges nothing before it has half of its prefetch. */
  @Test
  void aBatchConsumerGetsMoreThanOnePage() throws Exception {
    start();
    send("other", 0, BACKLOG);
    Session session = session(1000, Session.SESSION_TRANSACTED);

    expect(session.createConsumer(QUEUE), 0, BACKLOG);
  }

  @Test
  void aStalledConsumerThatFillsTheQueuesMemoryStopsNoOther() throws Exception {
    bodyBytes = 30_000;
    start(policy -> policy.setUseCache(false));
    send("other", 0, BACKLOG);
    send("wanted", 1000, 1020);
    session(1000, Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE, "JMSType = 'other'");
    until(() -> queue().getMemoryUsage().getPercentUsage() >= 70);

    expect(consumer(1000, WANTED), 1000, 1020);

    until(() -> queue().getMemoryUsage().getPercentUsage() < 80);
  }

  /** The stalled client either stops reading its socket, or only acknowledges nothing. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBatchConsumerGetsItsBatchesBesideAStalledOneThatFillsTheMemory(boolean reads)
      throws Exception {
    bodyBytes = 30_000;
    start(policy -> policy.setUseCache(false));
    send("other", 0, BACKLOG);
    send("wanted", 1000, 1030);
    CompletableFuture<Void> socket = reads ? completedFuture(null) : new CompletableFuture<>();
    holdDispatchOf("other", socket);
    session(1000, Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE, "JMSType = 'other'");
    until(() -> queue().getConsumers().getFirst().getDispatchedCounter() >= (reads ? BACKLOG : 1));
    Session session = session(1000, Session.SESSION_TRANSACTED);
    MessageConsumer consumer = session.createConsumer(QUEUE, WANTED);

    for (int first = 1000; first < 1030; first += 10) {
      expect(consumer, first, first + 10);
      assertThat(queue().getMemoryUsage().getPercentUsage()).isLessThan(93);
      session.commit();
    }
    socket.complete(null);
  }

  /** The page has the message while it is still acknowledged, and does not change afterwards. */
  @Test
  void aRollbackAfterItsConsumerHasGoneReachesTheNextConsumer() throws Exception {
    start();
    send("other", 0, BACKLOG);
    send("wanted", 1000, 1001);
    Xid xid = xid(1);
    try (XAConnection connection = connectXa()) {
      XASession session = connection.createXASession();
      prepareBranch(
          session.getXAResource(),
          xid,
          () -> expect(session.createConsumer(QUEUE, WANTED), 1000, 1001));
    }
    MessageConsumer next = consumer(10, WANTED);
    queue().iterate();
    queue().iterate();

    try (XAConnection connection = connectXa()) {
      connection.createXASession().getXAResource().rollback(xid);
    }

    expect(next, 1000, 1001);
    assertOnlyLeft(0, BACKLOG);
  }

  @Test
  void aRejectedPageIsNotOfferedAgainAfterEachSend() throws Exception {
    Map<Object, Integer> examined = new ConcurrentHashMap<>();
    FunctionCallExpression.registerFunction("IN_PAGE", new Counter(examined));
    try {
      start();
      send("other", 0, BACKLOG);
      MessageConsumer consumer = consumer(100, "IN_PAGE(number) AND " + WANTED);
      send("wanted", 1000, 1001);
      expect(consumer, 1000, 1001);
      queue().iterate();
      int offers = examined.get(0);

      for (int number = 1001; number < 1010; number++) {
        send("wanted", number, number + 1);
        expect(consumer, number, number + 1);
      }

      assertThat(examined).containsEntry(0, offers);
      assertOnlyLeft(0, BACKLOG);
    } finally {
      FunctionCallExpression.deregisterFunction("IN_PAGE");
    }
  }

  /** A synchronous send outside a transaction reaches the cache before the store. */
  @Test
  void aMessageThatIsNotStoredYetIsFound() throws Exception {
    start();
    send("other", 0, BACKLOG);
    MessageConsumer consumer = consumer(1000, WANTED);
    Session session = session(1, Session.AUTO_ACKNOWLEDGE);
    MessageProducer producer = session.createProducer(QUEUE);

    for (int number = 1000; number < 1020; number++) {
      producer.send(message(session, "wanted", number));
      expect(consumer, number, number + 1);
    }

    assertOnlyLeft(0, BACKLOG);
  }

  @Test
  void anXpathSelectorSeesALargeBody() throws Exception {
    start(policy -> policy.setUseCache(false));
    send("other", 0, BACKLOG);
    Session session = session(1, Session.AUTO_ACKNOWLEDGE);
    Message message = session.createTextMessage("<order>" + "x".repeat(30_000) + "</order>");
    message.setIntProperty("number", 1000);
    session.createProducer(QUEUE).send(message);

    expect(consumer(1, "JMSType IS NULL AND XPATH '/order'"), 1000, 1001);

    assertOnlyLeft(0, BACKLOG);
  }

  @Test
  void aConsumerWithoutPrefetchPullsItsMessages() throws Exception {
    start();
    send("other", 0, BACKLOG);
    send("wanted", 1000, 1020);

    expect(consumer(0, WANTED), 1000, 1020);

    assertOnlyLeft(0, BACKLOG);
  }

  @Test
  void aStalledGroupStopsNoOtherAndKeepsItsOrderWithTheNextOwner() throws Exception {
    start();
    MessageConsumer stalled = consumer(2, null);
    send("any", 0, BACKLOG, (_, message, _) -> message.setStringProperty("JMSXGroupID", "big"));
    until(() -> ((ActiveMQMessageConsumer) stalled).getMessageSize() == 2);
    MessageConsumer idle = consumer(2, null);
    send(
        "any",
        1000,
        1030,
        (number, message, _) -> message.setStringProperty("JMSXGroupID", "small" + number % 3));

    expect(idle, 1000, 1030);
    stalled.close();
    expect(idle, 0, BACKLOG);

    assertOnlyLeft(0, 0);
  }

  /** The group is passed while its first owner is full, and none of it is in the page. */
  @Test
  void aPassedGroupContinuesWhereItsOwnerStopped() throws Exception {
    start();
    send("other", 0, BACKLOG);
    send("wanted", 1000, 1020, (_, message, _) -> message.setStringProperty("JMSXGroupID", "g"));
    MessageConsumer first = consumer(2, WANTED);
    until(() -> ((ActiveMQMessageConsumer) first).getMessageSize() == 2);
    MessageConsumer second = consumer(2, WANTED);
    send("wanted", 2000, 2001);
    expect(second, 2000, 2001);

    first.close();

    expect(second, 1000, 1020);
    assertOnlyLeft(0, BACKLOG);
  }

  @Test
  void aConsumerThatClosesWithSomeOfTheRedeliveriesKeepsTheirOrder() throws Exception {
    start();
    send("other", 0, BACKLOG);
    send("wanted", 1000, 1020);
    for (int prefetch : new int[] {10, 3}) {
      try (MessageConsumer consumer = consumer(prefetch, WANTED)) {
        until(() -> ((ActiveMQMessageConsumer) consumer).getMessageSize() == prefetch);
      }
      awaitClose();
    }

    expect(consumer(5, WANTED), 1000, 1020);

    assertOnlyLeft(0, BACKLOG);
  }

  @ParameterizedTest
  @ValueSource(ints = {DeliveryMode.PERSISTENT, DeliveryMode.NON_PERSISTENT})
  void aGroupKeepsItsOrderAcrossClosedConsumersWithoutABacklog(int mode) throws Exception {
    start();
    send(
        "any",
        0,
        8,
        (number, message, producer) -> {
          message.setStringProperty("JMSXGroupID", "account");
          producer.setDeliveryMode(mode);
        });
    for (int prefetch : new int[] {8, 3, 1}) {
      try (MessageConsumer consumer = consumer(prefetch, null)) {
        until(() -> ((ActiveMQMessageConsumer) consumer).getMessageSize() == prefetch);
      }
      awaitClose();
    }

    assertOnlyLeft(0, 8);
  }

  /** Each caller's selector records the order in which it meets the messages. */
  @Test
  void aNewSelectorWaitsForTheRunningReadInsteadOfRestartingIt() throws Exception {
    int stale = 4_000;
    Map<Object, Integer> first = new ConcurrentHashMap<>();
    Map<Object, Integer> later = new ConcurrentHashMap<>();
    Semaphore mayPassTheMiddle = new Semaphore(0);
    AtomicBoolean overtaken = new AtomicBoolean();
    FunctionCallExpression.registerFunction(
        "FIRST",
        new Counter(
            first,
            number -> {
              if (number.equals(stale / 2)) {
                mayPassTheMiddle.acquireUninterruptibly();
                LockSupport.parkNanos(20_000_000); // which ends this pass
              }
            }));
    FunctionCallExpression.registerFunction(
        "LATER",
        new Counter(later, _ -> overtaken.compareAndSet(false, !first.containsKey(stale - 1_000))));
    try {
      start(policy -> policy.setUseCache(false));
      send("other", 0, stale + 3);
      MessageConsumer waiting = consumer(1, "FIRST(number) AND number = " + stale);
      until(() -> first.containsKey(stale / 2));
      MessageConsumer second = consumer(1, "LATER(number) AND number = " + (stale + 1));
      MessageConsumer third = consumer(1, "LATER(number) AND number = " + (stale + 2));

      mayPassTheMiddle.release();

      expect(waiting, stale, stale + 1);
      expect(second, stale + 1, stale + 2);
      expect(third, stale + 2, stale + 3);
      assertThat(overtaken).isFalse();
      assertThat(later).containsEntry(stale / 2, 2);
    } finally {
      mayPassTheMiddle.release();
      FunctionCallExpression.deregisterFunction("FIRST");
      FunctionCallExpression.deregisterFunction("LATER");
    }
  }

  @Test
  void aRejectedMessageIsNotExaminedAgainAfterSendsAndReconnects() throws Exception {
    Map<Object, Integer> examined = new ConcurrentHashMap<>();
    FunctionCallExpression.registerFunction("EXAMINE", new Counter(examined));
    try {
      start();
      send("other", 0, BACKLOG);
      for (int number = 1000; number < 1005; number++) {
        send("wanted", number, number + 1);
        expectAndClose(consumer(10, "EXAMINE(number) AND " + WANTED), number, number + 1);
      }

      for (int number = 2 * PAGE; number < BACKLOG; number++) {
        assertThat(examined).containsEntry(number, 1);
      }
    } finally {
      FunctionCallExpression.deregisterFunction("EXAMINE");
    }
  }

  /** A selector function that counts its calls for each argument. */
  private record Counter(Map<Object, Integer> calls, Consumer<Object> after)
      implements FilterFunction {

    Counter(Map<Object, Integer> calls) {
      this(calls, _ -> {});
    }

    @Override
    public boolean isValid(FunctionCallExpression call) {
      return true;
    }

    @Override
    public boolean returnsBoolean(FunctionCallExpression call) {
      return true;
    }

    @Override
    public Object evaluate(FunctionCallExpression call, MessageEvaluationContext message)
        throws JMSException {
      Object argument = call.getArgument(0).evaluate(message);
      calls.merge(argument, 1, Integer::sum);
      after.accept(argument);
      return true;
    }
  }

  @Test
  void higherPrioritiesComeFirst() throws Exception {
    start(policy -> {
      policy.setPrioritizedMessages(true);
      policy.setUseCache(false);
    });
    send("other", 0, BACKLOG, (_, _, producer) -> producer.setPriority(9));
    for (int priority = 0; priority < 10; priority++) {
      int same = priority;
      int first = 1027 - 3 * priority;
      send("wanted", first, first + 3, (_, _, producer) -> producer.setPriority(same));
    }

    expect(consumer(2, WANTED), 1000, 1030);

    assertOnlyLeft(0, BACKLOG);
  }

  @Test
  void anExpiredMatchBecomesADeadLetter() throws Exception {
    start();
    send("other", 0, BACKLOG);
    send("wanted", 1000, 1005, (_, _, producer) -> producer.setTimeToLive(500));
    long expiry = System.currentTimeMillis() + 500;
    send("wanted", 1005, 1010);
    until(() -> System.currentTimeMillis() > expiry);

    expect(consumer(2, WANTED), 1005, 1010);

    Session session = session(10, Session.AUTO_ACKNOWLEDGE);
    MessageConsumer letters = session.createConsumer(new ActiveMQQueue("ActiveMQ.DLQ"));
    for (int count = 0; count < 5; count++) {
      assertThat(receive(letters)).isBetween(1000, 1004);
    }
    assertOnlyLeft(0, BACKLOG);
  }

  @Test
  void onlyTheExclusiveConsumerGetsMessages() throws Exception {
    start();
    Session session = session(2, Session.AUTO_ACKNOWLEDGE);
    MessageConsumer exclusive =
        session.createConsumer(new ActiveMQQueue("work?consumer.exclusive=true"), WANTED);
    MessageConsumer other = consumer(100, WANTED);
    send("other", 0, BACKLOG);
    send("wanted", 1000, 1020);

    expect(exclusive, 1000, 1010);
    assertThat(other.receiveNoWait()).isNull();
    exclusive.close();

    expect(other, 1010, 1020);
    assertOnlyLeft(0, BACKLOG);
  }

  @ParameterizedTest
  @ValueSource(strings = {"paused", "off"})
  void nothingIsDispatchedWhilePausedOrOff(String why) throws Exception {
    start();
    broker.stop();
    broker.withLevee(adapter -> adapter.setQueueLookahead(!why.equals("off"))).start();
    send("other", 0, BACKLOG);
    send("wanted", 1000, 1001);
    if (why.equals("paused")) {
      queue().pauseDispatch();
    }
    MessageConsumer consumer = consumer(10, WANTED);

    for (int count = 0; count < 5; count++) {
      queue().iterate();
    }

    assertThat(queue().getConsumers().getFirst().getEnqueueCounter()).isZero();
    queue().resumeDispatch();
    expect(consumer(10, "JMSType = 'other'"), 0, BACKLOG);
    expect(consumer, 1000, 1001);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 30_000})
  void aPurgeAndABrowserSeeEachMessageOnce(int bytes) throws Exception {
    bodyBytes = bytes;
    start();
    send("other", 0, BACKLOG);
    send("wanted", 1000, 1020);
    expectAndClose(consumer(5, WANTED), 1000, 1010);

    Session session = session(1000, Session.AUTO_ACKNOWLEDGE);
    Enumeration<?> browsed = session.createBrowser(QUEUE).getEnumeration();
    assertThat(Collections.list(browsed)).isNotEmpty().doesNotHaveDuplicates();
    session.close();
    assertThat(queue().getPendingMessageCount()).isEqualTo(BACKLOG + 10);
    queue().purge();

    send("other", 0, 3);
    assertOnlyLeft(0, 3);
  }

  @Test
  void aMessageIsEitherMovedOrConsumed() throws Exception {
    start(policy -> policy.setUseCache(false));
    send("other", 0, BACKLOG);
    send("wanted", 1000, 2500);
    ActiveMQQueue target = new ActiveMQQueue("target");
    MessageConsumer consumer = consumer(10, WANTED);
    expect(consumer, 1000, 1300);
    Queue queue = queue();
    FutureTask<Integer> move =
        new FutureTask<>(() ->
            queue.moveMatchingMessagesTo(
                broker.service().getAdminConnectionContext(),
                "number % 2 = 1 AND number BETWEEN 1000 AND 2498",
                target));
    new Thread(move).start();

    int consumed = 300;
    for (int last = 1299; last < 2499; consumed++) {
      int number = receive(consumer);
      assertThat(number).isIn(last + 1, last % 2 == 0 ? last + 2 : -1);
      last = number;
    }

    assertThat(move.get() + consumed).isEqualTo(1500);
    consumer.close();
    broker.service().removeDestination(target);
    assertOnlyLeft(0, BACKLOG);
  }

  @Test
  void theRollbackOfARecoveredBranchReturnsMessagesThatWerePassed() throws Exception {
    start();
    send("other", 0, BACKLOG);
    send("wanted", 1000, 1010);
    Xid xid = xid(1);
    try (XAConnection connection = connectXa()) {
      XASession session = connection.createXASession();
      prepareBranch(
          session.getXAResource(),
          xid,
          () -> expect(session.createConsumer(QUEUE, WANTED), 1000, 1005));
    }
    broker.stop();
    broker.start();
    MessageConsumer consumer = consumer(10, WANTED);
    expect(consumer, 1005, 1010);

    try (XAConnection connection = connectXa()) {
      connection.createXASession().getXAResource().rollback(xid);
    }

    expect(consumer, 1000, 1005);
    assertOnlyLeft(0, BACKLOG);
  }

  private XAConnection connectXa() throws JMSException {
    return started(new ActiveMQXAConnectionFactory(broker.url()).createXAConnection());
  }

  private void holdDispatchOf(String type, CompletableFuture<Void> until) throws Exception {
    until.completeOnTimeout(null, TestBroker.LIMIT.toSeconds() + 5, TimeUnit.SECONDS);
    var chain = (MutableBrokerFilter) broker.service().getBroker();
    chain.setNext(
        new BrokerFilter(chain.getNext()) {
          @Override
          public void preProcessDispatch(MessageDispatch dispatch) {
            if (type.equals(dispatch.getMessage().getType())) {
              until.join();
            }
            super.preProcessDispatch(dispatch);
          }
        });
  }
}
