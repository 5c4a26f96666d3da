package io.levee.activemq.limit;

import static io.levee.Jms.nextMessage;
import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The caches and pages of queues, below and above the mark. */
final class MemoryBudgetTest extends MemoryCase {

  @Test
  void abandonedQueuesLeaveRoomForProducersAndOtherQueues() throws Exception {
    startBroker();
    List<ActiveMQQueue> queues = queues(10);

    for (ActiveMQQueue queue : queues) {
      publish(queue, 0, 40);
    }

    assertThat(memoryPercent()).isBetween(68, 72);
    assertFlows();
    for (ActiveMQQueue queue : queues) {
      assertDelivers(queue, 0, 40);
    }
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stalledConsumersGetTheirPrefetchAndLeaveRoomForOthers(boolean optimizedDispatch)
      throws Exception {
    policy.setOptimizedDispatch(optimizedDispatch);
    startBroker();
    List<ActiveMQQueue> queues = queues(10);
    List<MessageConsumer> consumers = new ArrayList<>();
    Session stalled = connect("stalled").createSession(Session.AUTO_ACKNOWLEDGE);
    for (ActiveMQQueue queue : queues) {
      publish(queue, 0, 30);
    }
    for (ActiveMQQueue queue : queues) {
      consumers.add(stalled.createConsumer(queue));
      until(() -> inFlight(queue) == 30);
    }
    until(() -> memoryPercent() < 80);
    assertFlows();

    for (int i = consumers.size() - 1; i >= 0; i--) {
      expect(consumers.get(i), 0, 30);
    }

    assertFlows();
    assertNothingIsLeft();
  }

  /** KahaDB would have cached the batch. */
  @Test
  void aBatchThatWasNotCachedIsDispatchedWhileTheMemoryIsFull() throws Exception {
    startBroker();
    occupy(75);
    publish(QUEUE, 0, 60);
    occupy(25);

    acknowledgeBatch(
        connect("batches").createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE), 0, 60);
  }

  @Test
  void aLocalBatchGoesOnWhenTheMemoryIsFreed() throws Exception {
    startBroker();
    occupy(85);
    publish(QUEUE, 0, 40);
    Session batches = connectLocally("batches").createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = batches.createConsumer(QUEUE);
    until(() -> inFlight(QUEUE) >= 3 && !region(QUEUE).iterate());
    assertThat(inFlight(QUEUE)).isLessThan(10);

    occupy(-85);

    expect(consumer, 0, 40);
    batches.commit();
    assertNothingIsLeft();
  }

  @Test
  void aStalledConsumerDoesNotStarveAnotherOfItsQueue() throws Exception {
    startBroker();
    stallConsumers();
    publish(QUEUE, 0, 60);
    connect("hung")
        .createSession(Session.AUTO_ACKNOWLEDGE)
        .createConsumer(new ActiveMQQueue(QUEUE.getQueueName() + "?consumer.prefetchSize=4"));
    until(() -> region(QUEUE).getDestinationStatistics().getInflight().getCount() == 4);

    assertDelivers(QUEUE, 4, 60);
  }

  @ParameterizedTest
  @CsvSource({"0, 6", "8, 4"})
  void aTransactionMayUseTheMemoryThatStalledConsumersLeave(int uncommitted, int batch)
      throws Exception {
    startBroker();
    stallConsumers();
    publish(QUEUE, 0, 12);
    for (int number = 0; number < uncommitted; number++) {
      send(new ActiveMQQueue("q0"), number, 0);
    }
    Session batches = connect("batches").createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = batches.createConsumer(QUEUE);

    for (int first = 0; first < 12; first += batch) {
      expect(consumer, first, first + batch);
      batches.commit();
    }

    until(() -> region(QUEUE).getMessageStore().getMessageCount() == 0);
  }

  @Test
  void aFirstBatchMayUseTheMemoryThatStalledConsumersLeave() throws Exception {
    startBroker();
    List<MessageConsumer> stalled = stallConsumers();
    publish(QUEUE, 0, 42);
    MessageConsumer consumer =
        connect("batches").createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE);

    for (int first = 0; first < 42; first += 14) {
      acknowledgeBatch(consumer, first, first + 14);
    }

    assertResume(stalled);
  }

  @Test
  void optimizedAcknowledgementsWorkBesideStalledConsumers() throws Exception {
    startBroker();
    List<MessageConsumer> stalled = stallConsumers();
    publish(QUEUE, 0, 24);
    ActiveMQConnection connection = (ActiveMQConnection) connect("batches");
    connection.setOptimizeAcknowledge(true);
    connection.setOptimizeAcknowledgeTimeOut(0);
    connection.getPrefetchPolicy().setQueuePrefetch(12); // acknowledges 8 at a time

    expect(connection.createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(QUEUE), 0, 24);

    assertResume(stalled);
  }

  @Test
  void belowTheMarkAQueueWithoutConsumersCachesEverything() throws Exception {
    startBroker();

    publish(QUEUE, 0, 66);

    assertThat(region(QUEUE).getMessages().isCacheEnabled()).isTrue();
    assertThat(memoryPercent()).isBetween(64, 69);
  }

  @Test
  void aBrokerWithoutStatisticsLeavesRoomToo() throws Exception {
    broker.setEnableStatistics(false);
    startBroker();
    List<ActiveMQQueue> queues = queues(5);

    for (ActiveMQQueue queue : queues) {
      publish(queue, 0, 40);
    }

    assertFlows();
    for (ActiveMQQueue queue : queues) {
      assertDelivers(queue, 0, 40);
    }
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @CsvSource({"false, 66", "true, 16", "true, 26", "false, 200"})
  void aPrioritizedQueueOrdersAllPrioritiesAtAnyDepth(boolean atTheMark, int count)
      throws Exception {
    startBroker();
    if (atTheMark) {
      reachTheMark();
    }
    policy.setPrioritizedMessages(true);
    policy.setMaxPageSize(2);
    MessageProducer producer = sender.createProducer(QUEUE);

    for (int number = 1; number <= count; number++) {
      producer.send(
          message(sender, number % count), DeliveryMode.PERSISTENT, 8 + number / count, 0);
      sender.commit();
    }

    assertThat(memoryPercent()).isLessThan(75);
    assertDelivers(QUEUE, 0, count);
    until(() -> region(QUEUE).getMemoryUsage().getUsage() == 0);
  }

  @Test
  void prioritizedBacklogsLeaveRoomToo() throws Exception {
    policy.setPrioritizedMessages(true);
    startBroker();

    for (ActiveMQQueue queue : queues(5)) {
      publish(queue, 0, 60);
    }

    assertFlows();
    assertDelivers(queues(5).get(4), 0, 60);
  }

  @Test
  void aLookupPagesNothingIn() throws Exception {
    policy.setUseCache(false);
    startBroker();
    publish(QUEUE, 0, 20);

    assertThat(region(QUEUE).getMessage("ID:absent:1:1:1:1")).isNull();

    assertThat(region(QUEUE).getMemoryUsage().getUsage()).isZero();
    assertDelivers(QUEUE, 0, 20);
  }

  @Test
  void anOperatorStillBrowsesAndPurgesAQueueThatCachesNothing() throws Exception {
    startBroker();
    reachTheMark();
    publish(QUEUE, 0, 20);
    assertThat(region(QUEUE).getMemoryUsage().getUsage()).isZero();

    assertThat(region(QUEUE).browse()).hasSize(20);
    publish(QUEUE, 20, 100);
    region(QUEUE).purge();

    assertThat(region(QUEUE).getMessageStore().getMessageCount()).isZero();
  }

  @Test
  void aRaisedHighWaterMarkCachesAsActiveMqDoes() throws Exception {
    policy.setCursorMemoryHighWaterMark(85);
    startBroker();

    publish(QUEUE, 0, 100);

    assertThat(memoryPercent()).isBetween(80, 86);
    assertDelivers(QUEUE, 0, 100);
  }

  @Test
  void theMemoryLimitOfAQueueStillHolds() throws Exception {
    policy.setMemoryLimit(MEMORY_BYTES / 8);
    startBroker();

    publish(QUEUE, 0, 40);

    assertThat(region(QUEUE).getMemoryUsage().getLimit()).isEqualTo(MEMORY_BYTES / 8);
    assertThat(region(QUEUE).getMemoryUsage().getPercentUsage()).isLessThan(80);
    assertDelivers(QUEUE, 0, 40);
  }

  @Test
  void aSmallMemoryLimitSpillsNonPersistentMessagesBesideOtherBacklogs() throws Exception {
    startBroker();
    reachTheMark();
    policy.setMemoryLimit(MEMORY_BYTES / 8);
    ActiveMQQueue prices = new ActiveMQQueue("prices");
    MessageProducer producer = sender.createProducer(prices);

    for (int number = 0; number < 100; number++) {
      producer.send(message(sender, number), DeliveryMode.NON_PERSISTENT, 4, 0);
      sender.commit();
    }

    assertFlows();
    assertDelivers(prices, 0, 100);
  }

  /** The cache goes off among sends that are dispatched before they are stored. */
  @Test
  void concurrentSendsArriveOnceAndInOrderWhenTheCacheGoesOff() throws Exception {
    startBroker();
    List<Future<Void>> producers = new ArrayList<>();
    for (int p = 0; p < 4; p++) {
      Session session = connect("producer" + p).createSession(Session.AUTO_ACKNOWLEDGE);
      int first = p * 100;
      FutureTask<Void> task =
          new FutureTask<>(() -> {
            MessageProducer producer = session.createProducer(QUEUE);
            for (int i = first; i < first + 50; i++) {
              producer.send(message(session, i));
            }
            return null;
          });
      producers.add(task);
      new Thread(task).start();
    }
    for (Future<Void> producer : producers) {
      producer.get();
    }

    MessageConsumer consumer =
        connect("consumer").createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(QUEUE);
    int[] next = {0, 100, 200, 300};
    for (int i = 0; i < 200; i++) {
      int number = receive(consumer);
      assertThat(number).isEqualTo(next[number / 100]++);
    }
    assertNothingIsLeft();
  }

  /** Their prefetches would fill 84 % of the memory. */
  private List<MessageConsumer> stallConsumers() throws Exception {
    Session stalled = connect("stalled").createSession(Session.AUTO_ACKNOWLEDGE);
    List<MessageConsumer> consumers = new ArrayList<>();
    for (ActiveMQQueue queue : queues(2)) {
      publish(queue, 0, 42);
      consumers.add(stalled.createConsumer(queue));
      until(() -> region(queue).getDestinationStatistics().getInflight().getCount() == 42);
    }
    return consumers;
  }

  private void assertResume(List<MessageConsumer> stalled) throws Exception {
    for (MessageConsumer consumer : stalled) {
      expect(consumer, 0, 42);
    }
    assertNothingIsLeft();
  }

  private static void acknowledgeBatch(MessageConsumer consumer, int from, int to)
      throws JMSException {
    expect(consumer, from, to - 1);
    BytesMessage last = (BytesMessage) nextMessage(consumer);
    assertThat(last.readInt()).isEqualTo(to - 1);
    last.acknowledge();
  }
}
