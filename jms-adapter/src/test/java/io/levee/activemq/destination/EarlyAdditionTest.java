package io.levee.activemq.destination;

import static io.levee.activemq.AdapterInternals.handle;
import static io.levee.activemq.AdapterInternals.replaceAsyncCommits;
import static io.levee.activemq.StartedAdapter.CONTEXT;
import static io.levee.activemq.StartedAdapter.ack;
import static io.levee.activemq.StartedAdapter.message;
import static io.levee.activemq.StartedAdapter.sendAll;
import static io.levee.activemq.StartedAdapter.transaction;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.StoreTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.store.IndexListener.MessageContext;
import org.apache.activemq.store.MessageStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue hands out messages before they are stored; nobody else can tell. */
final class EarlyAdditionTest extends QueueCase {

  /** A connection that has come back after a failover. */
  private final ConnectionContext again = new ConnectionContext();

  @BeforeEach
  void open() throws Exception {
    again.setReconnect(true);
    queue = started.queue("orders");
    listen();
  }

  /** Sends as the broker does: the queue puts what it hears of into its cursor. */
  private Future<Object> send(ConnectionContext context, Message message) throws Exception {
    int heard = announced.size();
    Future<Object> answer = queue.asyncAddQueueMessage(context, message, false);
    for (MessageContext each : announced.subList(heard, announced.size())) {
      if (each.onCompletion != null) {
        each.onCompletion.run();
      }
    }
    return answer;
  }

  private void sendAndGoOn(Message message) throws Exception {
    assertThat(send(CONTEXT, message).isDone()).isFalse();
  }

  /** A client that acknowledges each message, and does not wait for an answer. */
  private void consume(Message message, TransactionId transaction) throws Exception {
    consume(message, transaction, false);
  }

  private void consume(Message message, TransactionId transaction, boolean waits) throws Exception {
    MessageAck ack = ack(QUEUE, message.getMessageId(), transaction);
    ack.setConsumerId(new ConsumerId("connection:1:1"));
    ack.setResponseRequired(waits);
    queue.removeAsyncMessage(CONTEXT, ack);
  }

  private long sequencesGiven() throws Exception {
    return handle(started.adapter())
        .gate()
        .call(store -> store.find(Destination.queue("orders")).orElseThrow().lastSequence());
  }

  @Test
  void aMessageThatIsConsumedInTimeIsNotStoredAndItsProducerIsKnown() throws Exception {
    Message message = message(QUEUE, 7);
    Future<Object> answer = send(CONTEXT, message);
    assertThat(announced).hasSize(1);
    assertThat(answer.isDone()).isFalse();

    consume(message, null);
    answer.get();

    assertThat(sequencesGiven()).isZero();
    assertThat(queue.getMessageCount()).isZero();
    started.restart();
    assertThat(started.adapter().getLastProducerSequenceId(message.getMessageId().getProducerId()))
        .isEqualTo(7);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sendFailsIfThereIsNoHeapToSubmitItsCommit(boolean consumed) throws Exception {
    OutOfMemoryError full = new OutOfMemoryError();
    replaceAsyncCommits(
        started.adapter(),
        () -> {
          throw full;
        });
    Message message = message(QUEUE, 1);
    Future<Object> answer = send(CONTEXT, message);
    if (consumed) {
      assertThatThrownBy(() -> consume(message, null)).isSameAs(full);
    }

    assertThatThrownBy(() -> answer.get(1, MINUTES)).cause().isSameAs(full);

    started.restart();
    open();
    send(CONTEXT, message(QUEUE, 1)).get();
    assertThat(next(100)).containsExactly(1L);
  }

  @Test
  void aMessageThatNobodyConsumesIsStoredBeforeItsProducerIsAnswered() throws Exception {
    send(CONTEXT, message(QUEUE, 1)).get();

    assertThat(sequencesGiven()).isEqualTo(1);
    started.restart();
    open();
    assertThat(next(100)).containsExactly(1L);
  }

  @Test
  void messagesAreStoredInTheOrderInWhichTheQueueHasThem() throws Exception {
    List<Future<Object>> answers = new ArrayList<>();
    for (long number = 1; number <= 5; number++) {
      answers.add(send(CONTEXT, message(QUEUE, number)));
    }
    answers.get(3).get();
    answers.get(4).get();

    assertThat(answers).allMatch(Future::isDone);
    assertThat(next(100)).containsExactly(1L, 2L, 3L, 4L, 5L);
  }

  @Test
  void whoeverReadsFindsWhatWasSentBefore() throws Exception {
    sendAndGoOn(message(QUEUE, 1));
    assertThat(queue.getMessageCount()).isEqualTo(1);
    sendAndGoOn(message(QUEUE, 2));
    assertThat(next(100)).containsExactly(1L, 2L);
  }

  @Test
  void whoeverReadsDoesNotFindWhatWasAcknowledgedBefore() throws Exception {
    sendAll(queue, 1, 200);
    for (int left = 199; left >= 0; left--) {
      consume(announced.get(left).message, null);
      assertThat(queue.getMessageCount()).isEqualTo(left);
    }
  }

  @Test
  void aMessageThatIsConsumedWhileItIsStoredIsTakenOutAgain() throws Exception {
    for (long number = 1; number <= 200; number++) {
      Message message = message(QUEUE, number);
      message.setResponseRequired(false); // so the store begins at once
      Future<Object> answer = send(CONTEXT, message);
      consume(message, null);
      answer.get();
    }
    assertThat(queue.getMessageCount()).isZero();
    assertThat(next(100)).isEmpty();
  }

  @Test
  void whoWaitsForItsAcknowledgementIsAnsweredWhenTheProducerIsKnown() throws Exception {
    Message message = message(QUEUE, 7);
    Future<Object> answer = send(CONTEXT, message);

    consume(message, null, true);

    assertThat(answer.isDone()).isTrue();
    assertThat(sequencesGiven()).isZero();
  }

  @Test
  void aTransactionTakesAMessageThatWasNotStoredYet() throws Exception {
    Message message = message(QUEUE, 1);
    sendAndGoOn(message);
    consume(message, transaction(1));
    assertThat(queue.getMessageCount()).isEqualTo(1);

    started.adapter().createTransactionStore().commit(transaction(1), false, null, null);

    assertThat(queue.getMessageCount()).isZero();
  }

  @Test
  void whatAClientMayHaveSentBeforeIsHandedOutOnlyOnceItIsKnownToBeNew() throws Exception {

    send(CONTEXT, message(QUEUE, 1)).get();

    assertThat(send(again, message(QUEUE, 1)).isDone()).isTrue();
    assertThat(announced.get(1).message.getMessageId().getFutureOrSequenceLong()).isEqualTo(-1L);
    assertThat(send(again, message(QUEUE, 2)).isDone()).isFalse();
    assertThat(queue.getMessageCount()).isEqualTo(2);
  }

  @Test
  void whatIsSentAgainWhileTheFirstIsNotStoredIsOneMessage() throws Exception {

    Future<Object> first = send(CONTEXT, message(QUEUE, 1));

    assertThat(send(again, message(QUEUE, 1)).isDone()).isTrue();

    first.get();
    assertThat(announced.get(1).message.getMessageId().getFutureOrSequenceLong()).isEqualTo(-1L);
    assertThat(queue.getMessageCount()).isEqualTo(1);
    assertThat(send(again, message(QUEUE, 2)).isDone()).isFalse();
  }

  @Test
  void whatWasHeldBackUntilItsConnectionHadEndedIsOneMessageWithWhatWasSentAgain()
      throws Exception {
    ConnectionContext lost = new ConnectionContext();
    lost.getStopping().set(true);
    send(CONTEXT, message(QUEUE, 1)).get();

    assertThat(send(lost, message(QUEUE, 1)).isDone()).isTrue();

    assertThat(announced.get(1).message.getMessageId().getFutureOrSequenceLong()).isEqualTo(-1L);
    assertThat(queue.getMessageCount()).isEqualTo(1);
  }

  @Test
  void whatAClientSendsAgainIsOneMessageAlsoWhenTheStoreHasForgottenItsProducer() throws Exception {

    Message message = message(QUEUE, 1);
    send(CONTEXT, message).get();
    handle(started.adapter()).gate().run(EarlyAdditionTest::rememberOtherProducers);
    assertThat(started.adapter().getLastProducerSequenceId(message.getMessageId().getProducerId()))
        .isNegative();

    assertThat(send(again, message(QUEUE, 1)).isDone()).isTrue();

    assertThat(announced.get(1).message.getMessageId().getFutureOrSequenceLong()).isEqualTo(-1L);
    assertThat(queue.getMessageCount()).isEqualTo(1);
  }

  private static void rememberOtherProducers(io.levee.store.MessageStore store) {
    StoreTransaction others = store.begin();
    for (int number = 0; number < StoreOptions.DEFAULT.maxProducers(); number++) {
      others.remember(new MessageIdentity(Bytes.utf8("other " + number), 1));
    }
    others.commit();
  }

  @Test
  void oneMessageInTwoQueuesIsTakenFromTheOneWhereItWasAcknowledged() throws Exception {
    Message message = message(QUEUE, 1);
    sendAndGoOn(message);
    MessageStore other = started.queue("copies");
    other.registerIndexListener(announced::add);
    other.asyncAddQueueMessage(CONTEXT, message, false).get();

    consume(message, null);

    assertThat(queue.getMessageCount()).isZero();
    assertThat(other.getMessageCount()).isEqualTo(1);
  }

  @Test
  void onRequestEveryMessageIsStoredFirst() throws Exception {
    started.adapter().stop();
    started.adapter().setConcurrentStoreAndDispatchQueues(false);
    started.adapter().start();
    open();

    assertThat(send(CONTEXT, message(QUEUE, 1)).isDone()).isTrue();
    assertThat(sequencesGiven()).isEqualTo(1);
  }

  @Test
  void aProducersLastSequenceIncludesItsPendingSendsAndTouchesNoOtherQueue() throws Exception {
    List<Future<Object>> others = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      MessageStore other = started.queue("other." + i);
      other.registerIndexListener(announced::add);
      Message foreign = message(other.getDestination(), i);
      foreign.setMessageId(new MessageId("ID:other-1:1:1:" + i));
      others.add(other.asyncAddQueueMessage(CONTEXT, foreign));
    }
    Message own = message(QUEUE, 7);
    Future<Object> answer = send(CONTEXT, own);

    assertThat(started.adapter().getLastProducerSequenceId(own.getMessageId().getProducerId()))
        .isEqualTo(7);

    assertThat(answer.isDone()).isTrue();
    assertThat(others.stream().filter(Future::isDone).count()).as("other queues flushed").isZero();
  }
}
