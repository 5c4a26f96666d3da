package io.levee.activemq.transaction;

import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.FaultCase;
import io.levee.activemq.StoredHeader;
import io.levee.activemq.TransactedClient;
import io.levee.activemq.TransactedClient.Kind;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.Destination;
import io.levee.store.DiskHolder;
import io.levee.store.PageRequest;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.MessageId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Transactions whose bodies are written ahead of the commit. */
final class LargeTransactionTest extends FaultCase {

  private long bodiesWrittenAhead() throws IOException {
    return handle(adapter).gate().call(store -> store.diskUse(100)).holders().stream()
        .filter(holder -> holder.kind() == DiskHolder.Kind.UNFINISHED_BODIES)
        .mapToLong(DiskHolder::count)
        .sum();
  }

  private int storedIn(ActiveMQQueue queue) throws IOException {
    return adapter.createQueueMessageStore(queue).getMessageCount();
  }

  @ParameterizedTest
  @CsvSource({
    "LOCAL, 3000, 1000, 0",
    "XA_TWO_PHASE, 3000, 1000, 0",
    "XA_ONE_PHASE, 40, 300000, 0",
    "LOCAL, 300, 0, 40000",
    "LOCAL, 4, 1500000, 900000"
  })
  void messagesAreWholeAndInOrderAfterARestart(Kind kind, int count, int body, int property)
      throws Exception {
    adapter.setMaxTransactionSize("8mb");
    start();
    try (TransactedClient client = new TransactedClient(address(), kind)) {
      client.begin();
      client.send(QUEUE, count, body, property);
      assertThat(bodiesWrittenAhead()).isPositive();
      assertThat(storedIn(QUEUE)).isZero();
      client.commit();
    }
    assertThat(bodiesWrittenAhead()).isZero();
    stop();
    start();

    assertThat(storedIn(QUEUE)).isEqualTo(count);
    inSession(
        session -> TransactedClient.expect(session.createConsumer(QUEUE), count, body, property));
  }

  @ParameterizedTest
  @EnumSource(names = {"LOCAL", "XA_TWO_PHASE"})
  void aRollbackAndAClosedConnectionReclaimTheBodies(Kind kind) throws Exception {
    start();
    try (TransactedClient client = new TransactedClient(address(), kind)) {
      client.begin();
      client.send(QUEUE, 3000, 2000, 0);
      client.rollback();
      assertThat(bodiesWrittenAhead()).isZero();

      client.begin();
      client.send(QUEUE, 30, 200_000, 0);
      assertThat(bodiesWrittenAhead()).isPositive();
    }
    await().until(() -> bodiesWrittenAhead() == 0);
    assertThat(storedIn(QUEUE)).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"LOCAL", "XA_TWO_PHASE"})
  void aQueueThatIsRemovedMeanwhileTakesOnlyItsOwnMessagesWithIt(Kind kind) throws Exception {
    ActiveMQQueue removed = new ActiveMQQueue("removed");
    start();
    try (TransactedClient client = new TransactedClient(address(), kind)) {
      client.begin();
      client.send(removed, 20, 200_000, 0);
      client.send(QUEUE, 3, 100, 0);
      broker.removeDestination(removed);
      client.commit();
    }
    assertThat(bodiesWrittenAhead()).isZero();
    assertThat(adapter.getDestinations()).containsExactly(QUEUE);
    inSession(session -> TransactedClient.expect(session.createConsumer(QUEUE), 3, 100, 0));
  }

  @ParameterizedTest
  @EnumSource(names = {"LOCAL", "XA_TWO_PHASE"})
  void delayedBodiesAreWrittenAheadOutsideTheStoreLimitAndReclaimed(Kind kind) throws Exception {
    broker.setSchedulerSupport(true);
    adapter.setMaxMessageSize("100kb"); // less than what is written ahead at once
    start();
    try (TransactedClient client = new TransactedClient(address(), kind)) {
      client.begin();
      client.send(QUEUE, 50, 90_000, 0, 1);
      assertThat(bodiesWrittenAhead()).isPositive();
      assertThat(adapter.size()).isLessThan(1_000_000);
      client.rollback();
      assertThat(bodiesWrittenAhead()).isZero();

      client.begin();
      client.send(QUEUE, 50, 90_000, 10, 1);
      client.commit();
    }
    assertThat(bodiesWrittenAhead()).isZero();
    assertThat(handle(adapter).transactions().writtenJobBytes()).isZero();
    inSession(session -> TransactedClient.expect(session.createConsumer(QUEUE), 50, 90_000, 10));
  }

  @Test
  void aSendCountsOnceAgainstTheStoreLimitBeforeAndAfterItsCommit() throws Exception {
    start();
    try (TransactedClient client = new TransactedClient(address(), Kind.LOCAL)) {
      client.send(QUEUE, 100, 4000, 0);
      assertThat(adapter.size()).isBetween(400_000L, 500_000L);
      client.rollback();
      assertThat(adapter.size()).isLessThan(10_000);

      client.send(QUEUE, 100, 4000, 0);
      client.commit();
      assertThat(adapter.size()).isBetween(400_000L, 500_000L);
    }
  }

  @Test
  void fanOutDoesNotCountAgainstTheLimit() throws Exception {
    adapter.setMaxTransactionSize("8mb");
    List<ActiveMQQueue> queues =
        IntStream.range(0, 10)
            .mapToObj(n -> new ActiveMQQueue("Consumer." + n + ".VirtualTopic.t"))
            .toList();
    broker.setDestinations(queues.toArray(ActiveMQDestination[]::new));
    start();
    try (TransactedClient client = new TransactedClient(address(), Kind.LOCAL)) {
      client.send(new ActiveMQTopic("VirtualTopic.t"), 40, 75_000, 0);
      client.commit();
    }
    for (ActiveMQQueue queue : queues) {
      assertThat(storedIn(queue)).isEqualTo(40);
    }
  }

  @Test
  void aHeaderThatWasWrittenAheadCanBeUpdatedAndStillNamesItsMessage() throws Exception {
    start();
    try (TransactedClient client = new TransactedClient(address(), Kind.LOCAL)) {
      client.send(QUEUE, 100, 100, 30_000);
      client.commit();
    }
    StoredMessage first =
        handle(adapter)
            .gate()
            .call(store ->
                store.browse(
                    Destination.queue("orders"),
                    PageRequest.first(1).inLane(PriorityBand.DEFAULT.lane())))
            .items()
            .get(0);
    MessageId id = JmsMessages.id(first);
    assertThat(first.header().size()).isLessThan(1000);
    assertThat(StoredHeader.messageId(first.header())).contains(id.toString());

    var queue = adapter.createQueueMessageStore(QUEUE);
    var message = queue.getMessage(id);
    message.setRedeliveryCounter(3);
    queue.updateMessage(message);
    stop();
    start();

    assertThat(adapter.createQueueMessageStore(QUEUE).getMessage(id).getRedeliveryCounter())
        .isEqualTo(3);
    inSession(session -> TransactedClient.expect(session.createConsumer(QUEUE), 100, 100, 30_000));
  }

  @Test
  void theLimitIsCheckedWhenItIsSet() {
    assertThatThrownBy(() -> adapter.setMaxTransactionSize("1gb"))
        .hasMessage("maxTransactionSize must be between 8mb and 512mb, not 1gb");
  }
}
