package io.levee.activemq.admin;

import static io.levee.BrokerSetups.compositeQueue;
import static io.levee.BrokerSetups.setVirtual;
import static io.levee.Jms.intsOf;
import static io.levee.Jms.receiveMessages;
import static io.levee.system.Setups.defaultPolicy;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.Pages;
import io.levee.activemq.FaultCase;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.limit.TemporaryLists;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.jmx.QueueViewMBean;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.MessageReferenceFilter;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.policy.FilePendingQueueMessageStoragePolicy;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.VMPendingQueueMessageStoragePolicy;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.management.CountStatisticImpl;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.usage.MemoryUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** An operation reaches each message once and counts right, wherever the message is. */
final class JmxOperationsTest extends FaultCase {

  /** Where the messages are when the operation begins. */
  enum Backlog {
    CACHED(false, 64),
    PARTLY_CACHED(false, 1),
    STORED(true, 64),
    BEYOND_THE_MEMORY(true, 1),
    /** Every tenth message is not persistent. */
    MIXED(false, 1),
    NON_PERSISTENT(false, 64),
    /** Also not persistent. An embedded broker can have KahaDB's temporary store. */
    KAHADB_TEMPORARY(false, 64),
    VM_CURSOR(false, 64),
    FILE_CURSOR(false, 1);

    final boolean restart;
    final long memoryBytes;

    Backlog(boolean restart, long memoryMebibytes) {
      this.restart = restart;
      this.memoryBytes = memoryMebibytes << 20;
    }
  }

  /** Several pages, and twice a mebibyte. */
  private static final int COUNT = 900;

  private static final ActiveMQQueue TARGET = new ActiveMQQueue("target");
  private static final ActiveMQQueue DEAD_LETTERS = new ActiveMQQueue("ActiveMQ.DLQ");

  private final List<String> ids = new ArrayList<>();
  private Backlog backlog;
  private boolean lookahead = true;
  private IntPredicate urgent = _ -> false;
  private volatile int refused = -1;
  private volatile int discarded = -1;

  /** Runs before the broker takes the message with that number. */
  private final Map<Integer, Callable<?>> beforeSend = new ConcurrentHashMap<>();

  @ParameterizedTest
  @EnumSource
  void copiesEachMessageOnce(Backlog kind) throws Exception {
    QueueViewMBean queue = fill(kind);

    assertThat(queue.copyMatchingMessagesTo("", "target")).isEqualTo(COUNT);
    assertThat(queue.copyMatchingMessagesTo("n % 2 = 0", "some", 400)).isEqualTo(400);
    assertThat(queue.copyMessageTo(ids.get(COUNT - 1), "last")).isTrue();

    assertDelivers(TARGET, n -> true);
    assertThat(receive(new ActiveMQQueue("some"), 400)).doesNotHaveDuplicates();
    assertDelivers(new ActiveMQQueue("last"), n -> n == COUNT - 1);
    assertDelivers(QUEUE, n -> true);
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @EnumSource
  void movesAndRemovesMatchesUpToTheEnd(Backlog kind) throws Exception {
    QueueViewMBean queue = fill(kind);

    assertThat(queue.moveMessageTo(ids.get(COUNT - 1), "target")).isTrue();
    assertThat(queue.moveMessageTo(ids.get(COUNT - 1), "target")).isFalse();
    assertThat(queue.removeMessage(ids.get(COUNT - 2))).isTrue();
    assertThat(queue.moveMatchingMessagesTo("n > 880", "late", 5)).isEqualTo(5);
    assertThat(queue.removeMatchingMessages("n > 880")).isEqualTo(12);
    assertThat(queue.moveMatchingMessagesTo("n % 20 = 0", "sparse")).isEqualTo(45);
    assertThat(queue.removeMatchingMessages("n % 2 = 1")).isEqualTo(440);

    assertDelivers(TARGET, n -> n == COUNT - 1);
    assertThat(receive(new ActiveMQQueue("late"), 5)).allMatch(n -> n > 880);
    assertDelivers(new ActiveMQQueue("sparse"), n -> n <= 880 && n % 20 == 0);
    assertDelivers(QUEUE, n -> n <= 880 && n % 2 == 0 && n % 20 != 0);
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @EnumSource
  void findsAndRetriesAnyDeadLetter(Backlog kind) throws Exception {
    fill(kind).moveMatchingMessagesTo("", DEAD_LETTERS.getQueueName());
    restartIfWanted();
    QueueViewMBean dead = view(DEAD_LETTERS);
    dead.setDLQ(true);

    for (int n : new int[] {COUNT - 1, COUNT - 10, 1}) {
      assertThat(dead.getMessage(ids.get(n)).get("JMSMessageID")).isEqualTo(ids.get(n));
      assertThat(dead.retryMessage(ids.get(n))).isTrue();
      assertThat(dead.getMessage(ids.get(n))).isNull();
      assertDelivers(QUEUE, each -> each == n);
    }
    assertThat(dead.retryMessages()).isEqualTo(COUNT - 3);

    assertDelivers(QUEUE, n -> n != COUNT - 1 && n != COUNT - 10 && n != 1);
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @EnumSource
  void aRefusedMoveFailsAndKeepsItsMessage(Backlog kind) throws Exception {
    QueueViewMBean queue = fill(kind);
    refused = COUNT - 2;

    assertThatThrownBy(() -> queue.moveMatchingMessagesTo("n > 895", "target"))
        .hasMessageContaining("refused");

    assertDelivers(TARGET, n -> n == 896 || n == 897);
    assertThat(receive(QUEUE, COUNT - 2)).doesNotHaveDuplicates().contains(898, 899);
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @EnumSource(names = {"CACHED", "PARTLY_CACHED", "STORED"})
  void aMoveThatFailsAtItsCommitKeepsTheOrder(Backlog kind) throws Exception {
    QueueViewMBean queue = fill(kind);
    Queue region = (Queue) broker.getDestination(QUEUE);
    Pages.pageIn(region, 20);

    for (int first : new int[] {2, 100, 800}) {
      failToMove(queue, first, first + 2, first + 4);
    }

    assertDelivers(QUEUE, n -> true);
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @EnumSource(names = {"CACHED", "STORED"})
  void aFailedMoveKeepsTheOrderOfAClosedConsumersMessages(Backlog kind) throws Exception {
    QueueViewMBean queue = fill(kind);
    inSession(session -> {
      var _ =
          session.createConsumer(
              new ActiveMQQueue(QUEUE.getQueueName() + "?consumer.prefetchSize=50"));
      await().until(() -> queue.getInFlightCount() == 50);
    });
    // The queue's counter falls before it has taken the messages back.
    await().until(() -> broker.getDestination(QUEUE).getConsumers().isEmpty());

    failToMove(queue, 2, 30, 52);

    assertDelivers(QUEUE, n -> true);
    assertNothingIsLeft();
  }

  @Test
  void aFailedMoveKeepsAnUrgentMessageFirst() throws Exception {
    urgent = n -> n == COUNT - 1;

    failToMove(fillAndPageIn(), COUNT - 1, 1);

    assertThat(receive(QUEUE, COUNT)).startsWith(COUNT - 1, 0, 1);
    assertNothingIsLeft();
  }

  @Test
  void aFailedMoveLetsNoMessageOvertakeUrgentOnes() throws Exception {
    urgent = n -> n > 2;

    failToMove(fillAndPageIn(), 0, 1);

    assertThat(receive(QUEUE, COUNT)).endsWith(0, 1, 2);
    assertNothingIsLeft();
  }

  @Test
  void aMoveAfterAFailedOneKeepsTheOrder() throws Exception {
    QueueViewMBean queue = fillAndPageIn();
    failToMove(queue, 2, 4);

    assertThat(queue.moveMatchingMessagesTo("", "target")).isEqualTo(COUNT);

    assertDelivers(TARGET, n -> true);
    assertNothingIsLeft();
  }

  @Test
  void aMoveAfterAFailedOneTakesTheUrgentMessageFirst() throws Exception {
    urgent = n -> n == COUNT - 1;
    QueueViewMBean queue = fillAndPageIn();
    failToMove(queue, 1, 2);

    assertThat(queue.moveMatchingMessagesTo("", "target", 1)).isOne();

    assertDelivers(TARGET, n -> n == COUNT - 1);
    assertDelivers(QUEUE, n -> n < COUNT - 1);
    assertNothingIsLeft();
  }

  /** Pages in more than a page, so that the next dispatch reads nothing. */
  private QueueViewMBean fillAndPageIn() throws Exception {
    QueueViewMBean queue = fill(Backlog.CACHED);
    Queue region = (Queue) broker.getDestination(QUEUE);
    Pages.pageIn(region, 100);
    return queue;
  }

  /** The target is removed before the commit, when the queue has already given the matches up. */
  private void failToMove(QueueViewMBean queue, int... numbers) {
    beforeSend.put(
        numbers[numbers.length - 1],
        () -> {
          broker.getAdminView().removeQueue("target");
          return null;
        });
    String selector = IntStream.of(numbers).mapToObj(n -> "n = " + n).collect(joining(" OR "));
    assertThatThrownBy(() -> queue.moveMatchingMessagesTo(selector, "target"))
        .hasStackTraceContaining("was removed");
  }

  @ParameterizedTest
  @EnumSource(names = {"CACHED", "STORED", "MIXED"})
  void aMoveNeitherDispatchesNorFillsTheMemory(Backlog kind) throws Exception {
    lookahead = false; // so that only the move could bring the consumer its messages
    QueueViewMBean queue = fill(kind);
    inSession(session -> {
      session.createConsumer(QUEUE, "n >= 800"); // it waits for the messages before those
      await().until(() -> queue.cursorSize() < COUNT);
      long before = queue.getMemoryUsageByteCount();

      assertThat(queue.moveMatchingMessagesTo("n >= 800", "target")).isEqualTo(100);

      assertThat(queue.getDispatchCount()).isZero();
      assertThat(queue.getMemoryUsageByteCount()).isLessThan(before + 10_000);
    });
    assertDelivers(TARGET, n -> n >= 800);
    assertDelivers(QUEUE, n -> n < 800);
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @EnumSource(mode = Mode.EXCLUDE, names = "MIXED")
  void aMoveTakesTheOldestInOrderWhileTheQueuePagesIn(Backlog kind) throws Exception {
    QueueViewMBean queue = fill(kind);
    Queue region = (Queue) broker.getDestination(QUEUE);
    Pages.pageIn(region, 100);
    for (int n : new int[] {50, 300, 500}) {
      beforeSend.put(n, Executors.callable(() -> Pages.pageIn(region, 100)));
    }

    assertThat(queue.moveMatchingMessagesTo("", "target", 700)).isEqualTo(700);

    assertDelivers(TARGET, n -> n < 700);
    assertDelivers(QUEUE, n -> n >= 700);
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @EnumSource
  void aMoveLeavesWhatAConsumerTakesMeanwhile(Backlog kind) throws Exception {
    QueueViewMBean queue = fill(kind);
    List<Integer> seen = new ArrayList<>();
    beforeSend.put(
        11,
        () ->
            seen.addAll(
                consume(
                    new ActiveMQQueue(QUEUE.getQueueName() + "?consumer.prefetchSize=0"), 200)));

    assertThat(queue.moveMatchingMessagesTo("", "target")).isEqualTo(COUNT - 200);

    seen.addAll(receive(TARGET, COUNT - 200));
    assertThat(seen).doesNotHaveDuplicates().hasSize(COUNT);
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @EnumSource(names = {"NON_PERSISTENT", "KAHADB_TEMPORARY"})
  void aMoveFindsTheMessagesThatSpillMeanwhile(Backlog kind) throws Exception {
    QueueViewMBean queue = fill(kind);
    beforeSend.put(
        10,
        () -> {
          broker.getSystemUsage().getMemoryUsage().setLimit(2 << 20);
          await().until(() -> queue.getMemoryUsageByteCount() < 10_000);
          return null;
        });

    assertThat(queue.moveMatchingMessagesTo("", "target")).isEqualTo(COUNT);

    assertDelivers(TARGET, n -> true);
    assertNothingIsLeft();
  }

  @Test
  void aMoveKeepsBothCopiesOfAMessageThatWasCopiedTwice() throws Exception {
    QueueViewMBean queue = fill(Backlog.NON_PERSISTENT);
    queue.copyMatchingMessagesTo("n = 0", "copies");
    queue.copyMatchingMessagesTo("", "copies");

    assertThat(view(new ActiveMQQueue("copies")).moveMatchingMessagesTo("", "target"))
        .isEqualTo(COUNT + 1);

    assertThat(receive(TARGET, COUNT + 1)).startsWith(0, 0, 1).endsWith(COUNT - 1);
  }

  @Test
  void manyMessagesShareACommitWhichAlsoRemovesThem() throws Exception {
    QueueViewMBean queue = fill(Backlog.CACHED);
    DestinationStore source = (DestinationStore) broker.getDestination(QUEUE).getMessageStore();
    MessageStore target = broker.getDestination(TARGET).getMessageStore();
    List<Integer> storedMeanwhile = new ArrayList<>();
    beforeSend.put(
        COUNT - 1,
        () -> storedMeanwhile.addAll(List.of(source.getMessageCount(), target.getMessageCount())));
    long before = source.read(store -> store.status().commitNumber());

    assertThat(queue.moveMatchingMessagesTo("", "target")).isEqualTo(COUNT);

    assertThat(storedMeanwhile).containsExactly(COUNT, 0);
    assertThat(source.read(store -> store.status().commitNumber()) - before).isLessThan(5);
    assertThat(List.of(source.getMessageCount(), target.getMessageCount()))
        .containsExactly(0, COUNT);
  }

  /** A producer for each copy would push the real ones out of the store's duplicate check. */
  @Test
  void manyCopiesShareACommitAndAProducerAndIncludeDispatchedMessages() throws Exception {
    QueueViewMBean queue = fill(Backlog.CACHED);
    DestinationStore source = (DestinationStore) broker.getDestination(QUEUE).getMessageStore();
    Queue target = (Queue) broker.getDestination(TARGET);
    inSession(session -> {
      session.createConsumer(new ActiveMQQueue("orders?consumer.prefetchSize=10"));
      await().until(() -> queue.getInFlightCount() == 10);
      long before = source.read(store -> store.status().commitNumber());

      assertThat(queue.copyMatchingMessagesTo("", "target")).isEqualTo(COUNT);

      assertThat(source.read(store -> store.status().commitNumber()) - before).isLessThan(10);
    });
    assertThat(
            Stream.of(target.browse()).map(copy -> copy.getMessageId().getProducerId()).distinct())
        .hasSizeBetween(1, 3);
    refused = 2;
    assertThatThrownBy(() -> queue.copyMatchingMessagesTo("", "some"))
        .hasMessageContaining("refused");

    assertDelivers(new ActiveMQQueue("some"), n -> n < 2);
    assertDelivers(TARGET, n -> true);
    assertDelivers(QUEUE, n -> true);
    assertNothingIsLeft();
  }

  @Test
  void aDroppedCopyLeavesItsOriginal() throws Exception {
    QueueViewMBean queue = fill(Backlog.MIXED);
    discarded = 5;

    assertThat(queue.copyMatchingMessagesTo("n < 3", "topic://unheard")).isEqualTo(3);
    assertThat(queue.moveMatchingMessagesTo("n < 20", "topic://unheard")).isZero();
    assertThat(queue.moveMatchingMessagesTo("n < 20", "topic://VirtualTopic.unread")).isZero();
    assertThat(queue.moveMatchingMessagesTo("n < 10", "target")).isEqualTo(9);
    inSession(session -> {
      MessageConsumer waiting = session.createConsumer(session.createTopic("heard"), "n > 10");
      assertThat(queue.moveMatchingMessagesTo("n < 12", "topic://heard")).isOne();
      assertThat(waiting.receive(30_000).getIntProperty("n")).isEqualTo(11);
    });

    assertDelivers(TARGET, n -> n < 10 && n != 5);
    assertDelivers(QUEUE, n -> n == 5 || n == 10 || n > 11);
  }

  @Test
  void aMoveLeavesWhatAConsumerCanStillProcess() throws Exception {
    QueueViewMBean queue = fill(Backlog.CACHED);
    inSession(session -> {
      session.createConsumer(new ActiveMQQueue("orders?consumer.prefetchSize=10"));
      await().until(() -> queue.getInFlightCount() == 10);

      assertThat(queue.moveMessageTo(ids.get(0), "target")).isFalse();
      assertThat(queue.moveMatchingMessagesTo("", "target")).isEqualTo(COUNT - 10);
    });
    assertDelivers(TARGET, n -> n >= 10);
    assertDelivers(QUEUE, n -> n < 10);
    assertNothingIsLeft();
  }

  @Test
  void aRefusedRetryDoesNotHoldBackTheOthers() throws Exception {
    fill(Backlog.MIXED).moveMatchingMessagesTo("", DEAD_LETTERS.getQueueName());
    view(DEAD_LETTERS).setDLQ(true);
    refused = 1;

    assertThatThrownBy(view(DEAD_LETTERS)::retryMessages).hasMessageContaining("refused");

    assertDelivers(DEAD_LETTERS, n -> n == 1);
    assertDelivers(QUEUE, n -> n != 1);
    assertNothingIsLeft();
  }

  @Test
  void aMoveIsForwardedAndARetryIsNot() throws Exception {
    CompositeQueue audited = compositeQueue("target", List.of(QUEUE));
    audited.setForwardOnly(false);
    setVirtual(broker, audited);
    QueueViewMBean queue = fill(Backlog.CACHED);

    assertThat(queue.moveMatchingMessagesTo("n < 3", "target")).isEqualTo(3);
    assertThat(view(TARGET).moveMatchingMessagesTo("", "ActiveMQ.DLQ")).isEqualTo(3);
    QueueViewMBean dead = view(DEAD_LETTERS);
    dead.setDLQ(true);
    assertThat(dead.retryMessage((String) dead.browse()[0].get("JMSMessageID"))).isTrue();
    assertThat(dead.retryMessages()).isEqualTo(2);

    assertDelivers(TARGET, n -> n < 3);
    assertThat(receive(QUEUE, COUNT)).doesNotHaveDuplicates().endsWith(0, 1, 2);
    assertNothingIsLeft();
  }

  @Test
  void copiesWithOneIdAreParkedTogetherAndReturnToTheirQueues() throws Exception {
    backlog = Backlog.CACHED;
    startBroker();
    inSession(session -> {
      Message message = session.createMessage();
      message.setIntProperty("n", 0);
      session.createProducer(session.createQueue("orders,target")).send(message);
    });

    assertThat(view(QUEUE).moveMatchingMessagesTo("", "ActiveMQ.DLQ")).isOne();
    assertThat(view(TARGET).moveMatchingMessagesTo("", "ActiveMQ.DLQ")).isOne();
    view(DEAD_LETTERS).setDLQ(true);
    assertThat(view(DEAD_LETTERS).retryMessages()).isEqualTo(2);

    assertDelivers(QUEUE, n -> n == 0);
    assertDelivers(TARGET, n -> n == 0);
    assertNothingIsLeft();
  }

  /** Millions of ids would exhaust the heap. */
  @ParameterizedTest
  @EnumSource(names = {"PARTLY_CACHED", "FILE_CURSOR"})
  void aRemovalKeepsNoIdOfWhatItHasRemoved(Backlog kind) throws Exception {
    fill(kind);
    List<WeakReference<MessageId>> removed = new ArrayList<>();
    MessageReferenceFilter all =
        (_, message) -> {
          int n = ((Message) message.getMessage()).getIntProperty("n");
          if (n >= 400 && n < 600) {
            removed.add(new WeakReference<>(message.getMessage().getMessageId()));
          } else if (n == COUNT - 1) {
            System.gc();
            assertThat(removed).isNotEmpty().allMatch(id -> id.refersTo(null));
          }
          return true;
        };

    assertThat(((Queue) broker.getDestination(QUEUE)).removeMatchingMessages(all, 0))
        .isEqualTo(COUNT);

    assertNothingIsLeft();
  }

  /** The broker does not count the matches that an operation has read and not yet sent. */
  @ParameterizedTest
  @EnumSource(names = {"BEYOND_THE_MEMORY", "FILE_CURSOR"})
  void aCopyOnAFullBrokerReadsFewMessagesAhead(Backlog kind) throws Exception {
    fill(kind);
    Queue source = (Queue) broker.getDestination(QUEUE);
    CountStatisticImpl sent =
        broker.getDestination(TARGET).getDestinationStatistics().getEnqueues();
    MemoryUsage memory = broker.getSystemUsage().getMemoryUsage();
    List<Long> ahead = new ArrayList<>();
    MessageReferenceFilter all = (_, _) -> ahead.add(ahead.size() - sent.getCount());
    memory.increaseUsage(2 * memory.getLimit());
    await().until(() -> source.getMemoryUsage().getUsage() < 100_000);

    assertThat(source.copyMatchingMessages(broker.getAdminConnectionContext(), all, TARGET, 0))
        .isEqualTo(COUNT);

    memory.decreaseUsage(2 * memory.getLimit());
    assertThat(ahead.subList(100, COUNT)).allMatch(count -> count < 10); // 2 % of the memory
    assertDelivers(TARGET, n -> true);
  }

  private QueueViewMBean fill(Backlog kind) throws Exception {
    backlog = kind;
    startBroker();
    try (Connection connection = new ActiveMQConnectionFactory(address()).createConnection()) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageProducer producer = session.createProducer(QUEUE);
      for (int n = 0; n < COUNT; n++) {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(new byte[1200]);
        message.setIntProperty("n", n);
        boolean persistent =
            switch (kind) {
              case MIXED -> n % 10 != 0;
              case NON_PERSISTENT, KAHADB_TEMPORARY -> false;
              default -> true;
            };
        producer.send(
            message,
            persistent ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT,
            urgent.test(n) ? 9 : 4,
            0);
        ids.add(message.getJMSMessageID());
        if (n % 10 == 9) {
          session.commit();
        }
      }
    }
    restartIfWanted();
    return view(QUEUE);
  }

  private void restartIfWanted() throws Exception {
    if (backlog.restart) {
      stop();
      startBroker();
    }
  }

  private void startBroker() throws Exception {
    adapter.setQueueLookahead(lookahead);
    PolicyEntry policy = defaultPolicy(broker);
    policy.setExpireMessagesPeriod(0);
    policy.setMaxPageSize(20);
    policy.setPrioritizedMessages(IntStream.range(0, COUNT).anyMatch(urgent));
    if (backlog == Backlog.VM_CURSOR) {
      policy.setPendingQueuePolicy(new VMPendingQueueMessageStoragePolicy());
    } else if (backlog == Backlog.FILE_CURSOR) {
      policy.setPendingQueuePolicy(new FilePendingQueueMessageStoragePolicy());
    }
    broker.setAdvisorySupport(false);
    broker.setUseJmx(true);
    broker.getManagementContext().setCreateConnector(false);
    if (backlog != Backlog.KAHADB_TEMPORARY) {
      broker.setPersistenceAdapter(adapter); // the next line chooses the temporary store
    }
    broker.getSystemUsage().getMemoryUsage().setLimit(backlog.memoryBytes);
    BrokerPlugin refusing =
        next ->
            new BrokerFilter(next) {
              @Override
              public void send(
                  ProducerBrokerExchange producer, org.apache.activemq.command.Message message)
                  throws Exception {
                if (message.getProperty("n").equals(refused)) {
                  throw new SecurityException("refused");
                }
                Callable<?> step = beforeSend.remove((Integer) message.getProperty("n"));
                if (step != null) {
                  step.call();
                }
                if (!message.getProperty("n").equals(discarded)) {
                  super.send(producer, message);
                }
              }
            };
    broker.setPlugins(new BrokerPlugin[] {refusing});
    start();
    assertThat(broker.getTempDataStore() instanceof TemporaryLists)
        .isEqualTo(backlog != Backlog.KAHADB_TEMPORARY);
  }

  private QueueViewMBean view(ActiveMQQueue queue) throws Exception {
    ObjectName name =
        new ObjectName(
            broker.getBrokerObjectName()
                + ",destinationType=Queue,destinationName="
                + queue.getQueueName());
    return (QueueViewMBean)
        broker.getManagementContext().newProxyInstance(name, QueueViewMBean.class, true);
  }

  /** The broker keeps no order between persistent and other messages. */
  private void assertDelivers(ActiveMQQueue queue, IntPredicate wanted) throws Exception {
    List<Integer> expected = IntStream.range(0, COUNT).filter(wanted).boxed().toList();
    List<Integer> received = receive(queue, expected.size());
    assertThat(backlog == Backlog.MIXED ? received.stream().sorted().toList() : received)
        .isEqualTo(expected);
  }

  private List<Integer> receive(ActiveMQQueue queue, int count) throws Exception {
    assertThat(view(queue).getQueueSize()).isEqualTo(count);
    return consume(queue, count);
  }

  private List<Integer> consume(ActiveMQQueue queue, int count) throws Exception {
    List<Integer> received = new ArrayList<>();
    inSession(session ->
        received.addAll(intsOf("n", receiveMessages(session.createConsumer(queue), count))));
    return received;
  }

  private void assertNothingIsLeft() throws Exception {
    for (Destination queue : broker.getBroker().getDestinationMap().values()) {
      await().until(() -> queue.getMessageStore().getMessageCount() == 0);
      QueueViewMBean view = view((ActiveMQQueue) queue.getActiveMQDestination());
      assertThat(view.getQueueSize()).isZero();
      assertThat(view.cursorSize()).isZero();
      assertThat(view.getMemoryUsageByteCount()).isZero();
    }
  }
}
