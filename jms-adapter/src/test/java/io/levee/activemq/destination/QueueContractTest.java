package io.levee.activemq.destination;

import static io.levee.activemq.StartedAdapter.CONTEXT;
import static io.levee.activemq.StartedAdapter.ack;
import static io.levee.activemq.StartedAdapter.id;
import static io.levee.activemq.StartedAdapter.message;
import static io.levee.activemq.StartedAdapter.sendAll;
import static io.levee.activemq.StartedAdapter.sendWithPriority;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.RecordingRecoveryListener;
import io.levee.activemq.StartedAdapter;
import io.levee.store.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.MessageStoreStatistics;
import org.apache.activemq.store.TransactionStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a broker's queue relies on; much of it ActiveMQ's own tests do not notice. */
final class QueueContractTest extends QueueCase {

  private static List<Long> numbers(long from, long to) {
    return LongStream.rangeClosed(from, to).boxed().toList();
  }

  @Test
  void pagesHoldNoMoreThanWasAskedForAndFollowOneAnother() throws Exception {
    sendAll(queue, 1, 7);
    assertThat(next(3)).isEqualTo(numbers(1, 3));
    assertThat(next(3)).isEqualTo(numbers(4, 6));
    assertThat(next(3)).isEqualTo(numbers(7, 7));
    assertThat(next(3)).isEmpty();
  }

  @Test
  void aPageLargerThanTheStoreReadsAtOnceIsComplete() throws Exception {
    sendAll(queue, 1, 450);
    assertThat(next(1000)).isEqualTo(numbers(1, 450));
  }

  @Test
  void aPageEndsWhenTheListenerHasNoSpaceAndTheNextGoesOnBehindIt() throws Exception {
    sendAll(queue, 1, 5);
    RecordingRecoveryListener small = new RecordingRecoveryListener(any -> true, 2);
    queue.recoverNextMessages(4, small);
    assertThat(small.numbers()).isEqualTo(numbers(1, 2));
    assertThat(next(10)).isEqualTo(numbers(3, 5));
  }

  @Test
  void afterAResetPagesBeginAtTheHead() throws Exception {
    sendAll(queue, 1, 4);
    next(3);
    queue.resetBatching();
    assertThat(next(2)).isEqualTo(numbers(1, 2));
  }

  @Test
  void recoveringEverythingDoesNotMoveThePages() throws Exception {
    sendAll(queue, 1, 4);
    next(1);
    RecordingRecoveryListener all = new RecordingRecoveryListener();
    queue.recover(all);
    assertThat(all.numbers()).isEqualTo(numbers(1, 4));
    assertThat(next(1)).isEqualTo(numbers(2, 2));
  }

  @Test
  void handedOutMessagesCarryTheirSequence() throws Exception {
    sendAll(queue, 1, 3);
    RecordingRecoveryListener page = new RecordingRecoveryListener();
    queue.recoverNextMessages(3, page);
    assertThat(page.messages())
        .extracting(m -> (Long) m.getMessageId().getFutureOrSequenceLong())
        .isSorted()
        .doesNotHaveDuplicates();
  }

  @Test
  void aBatchThatWasSetIsFollowedByWhatComesAfterIt() throws Exception {
    listen();
    sendAll(queue, 1, 5);
    queue.setBatch(announced.get(2).message.getMessageId());
    assertThat(next(10)).isEqualTo(numbers(4, 5));
  }

  @Test
  void pagesDoNotBeginAnewBehindADuplicate() throws Exception {
    listen();
    sendAll(queue, 1, 4);
    next(2);
    Message duplicate = message(QUEUE, 1);
    queue.addMessage(CONTEXT, duplicate);
    queue.setBatch(duplicate.getMessageId());
    assertThat(next(10)).isEqualTo(numbers(3, 4));
  }

  /** The queue's cursor gets each new message from its send, and would then have it twice. */
  @Test
  void theQueueReadsOnlyWhatItHasLeftToTheStore() throws Exception {
    QueueStoreAdapter store = (QueueStoreAdapter) queue;
    sendAll(queue, 1, 2);
    store.startWithBacklog();
    listen();
    sendAll(queue, 3, 6);
    for (int index : List.of(3, 1)) {
      store.unread().add((Position) announced.get(index).message.getMessageId().getEntryLocator());
    }

    RecordingRecoveryListener read = new RecordingRecoveryListener();
    store.readUnread(10, store.beginScan(), _ -> true, read);

    assertThat(read.numbers()).containsExactly(1L, 2L, 4L, 6L);
    assertThat(store.unread().isEmpty()).isTrue();
  }

  @Test
  void aMessageIsAnnouncedWithItsSequenceBeforeItIsSent() throws Exception {
    listen();
    Message sent = message(QUEUE, 1);
    queue.addMessage(CONTEXT, sent);
    assertThat(announced).hasSize(1);
    assertThat(announced.get(0).message).isSameAs(sent);
    assertThat(announced.get(0).context).isSameAs(CONTEXT);
    assertThat(sent.getMessageId().getFutureOrSequenceLong()).isEqualTo(1L);
  }

  @Test
  void aDuplicateIsKeptOnceAndAnnouncedAsOne() throws Exception {
    listen();
    queue.addMessage(CONTEXT, message(QUEUE, 1));
    Message again = message(QUEUE, 1);
    queue.addMessage(CONTEXT, again);
    assertThat(queue.getMessageCount()).isEqualTo(1);
    assertThat(announced).hasSize(2);
    assertThat(again.getMessageId().getFutureOrSequenceLong()).isEqualTo(-1L);
  }

  @Test
  void announcementsOfConcurrentSendersComeInTheOrderOfTheSequences() throws Exception {
    listen();
    List<Callable<MessageStore>> senders = new ArrayList<>();
    for (int sender = 0; sender < 8; sender++) {
      int from = 1 + sender * 50;
      senders.add(() -> sendAll(queue, from, from + 49));
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(senders.size())) {
      for (Future<MessageStore> sent : threads.invokeAll(senders)) {
        sent.get();
      }
    }
    assertThat(announced)
        .extracting(added -> (Long) added.message.getMessageId().getFutureOrSequenceLong())
        .isEqualTo(numbers(1, 400));
  }

  @Test
  void anAcknowledgedMessageIsGoneWhetherItsPlaceIsKnownOrNot() throws Exception {
    Message known = message(QUEUE, 1);
    queue.addMessage(CONTEXT, known);
    sendAll(queue, 2, 3);
    queue.removeMessage(CONTEXT, ack(QUEUE, known.getMessageId(), null));
    queue.removeMessage(CONTEXT, ack(QUEUE, id(3), null));
    queue.removeMessage(CONTEXT, ack(QUEUE, id(99), null));
    assertThat(next(10)).containsExactly(2L);
  }

  @Test
  void aPlaceInAnotherQueueIsNotBelieved() throws Exception {
    MessageStore other = started.queue("copies");
    Message original = message(QUEUE, 1);
    queue.addMessage(CONTEXT, original);
    sendAll(other, 1, 1);
    MessageId withPlaceInOrders = original.getMessageId().copy();
    other.removeMessage(CONTEXT, ack(new ActiveMQQueue("copies"), withPlaceInOrders, null));
    assertThat(other.getMessageCount()).isZero();
    assertThat(queue.getMessageCount()).isEqualTo(1);
  }

  @Test
  void aMessageIsFoundByItsIdAndAnUnknownOneIsNull() throws Exception {
    sendAll(queue, 1, 2);
    assertThat(((ActiveMQTextMessage) queue.getMessage(id(2))).getText()).isEqualTo("text 2");
    assertThat(queue.getMessage(id(3))).isNull();
  }

  @Test
  void countAndSizeAreExactAfterARestart() throws Exception {
    sendAll(queue, 1, 5);
    queue.removeMessage(CONTEXT, ack(QUEUE, id(2), null));
    long size = queue.getMessageSize();
    started.restart();
    MessageStore reopened = started.queue("orders");
    assertThat(reopened.getMessageCount()).isEqualTo(4);
    assertThat(reopened.getMessageSize()).isEqualTo(size).isPositive();
    assertThat(reopened.getMessageStoreStatistics().getMessageCount().getCount()).isEqualTo(4);
    assertThat(reopened.getMessageStoreStatistics().getMessageSize().getTotalSize())
        .isEqualTo(size);
  }

  @Test
  void statisticsStayAsTheyWereSeenWhenTheStoreIsClosed() throws Exception {
    sendAll(queue, 1, 3);
    MessageStoreStatistics held = queue.getMessageStoreStatistics();
    assertThat(held.getMessageCount().getCount()).isEqualTo(3);
    assertThat(held.getMessageSize().getAverageSize()).isEqualTo(queue.getMessageSize() / 3.0);

    started.adapter().stop();

    assertThat(held.getMessageCount().getCount()).isEqualTo(3);
  }

  @Test
  void anUpdateKeepsPlaceAndBodyAndSurvivesARestart() throws Exception {
    sendAll(queue, 1, 2);
    Message redelivered = queue.getMessage(id(1));
    redelivered.setRedeliveryCounter(3);
    queue.updateMessage(redelivered);
    started.restart();
    RecordingRecoveryListener page = new RecordingRecoveryListener();
    started.queue("orders").recoverNextMessages(10, page);
    assertThat(page.numbers()).isEqualTo(numbers(1, 2));
    assertThat(page.messages().get(0).getRedeliveryCounter()).isEqualTo(3);
    assertThat(((ActiveMQTextMessage) page.messages().get(0)).getText()).isEqualTo("text 1");
  }

  @Test
  void anUpdateOfAMessageThatIsNotStoredStoresIt() throws Exception {
    Message message = message(QUEUE, 1);
    message.setTransactionId(StartedAdapter.transaction(1));
    queue.updateMessage(message);
    assertThat(next(10)).containsExactly(1L);
  }

  /** The broker tells of a delivery when the message leaves it, and somebody may have purged it. */
  @Test
  void anUpdateOfAMessageThatWasRemovedDoesNotBringItBack() throws Exception {
    Message message = message(QUEUE, 1);
    queue.addMessage(CONTEXT, message);
    queue.removeMessage(CONTEXT, ack(QUEUE, message.getMessageId(), null));

    queue.updateMessage(message);

    assertThat(queue.getMessageCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a text of another length", "text X", ""})
  void anUpdateMayChangeTheContent(String text) throws Exception {
    sendAll(queue, 1, 2);
    ActiveMQTextMessage changed = message(QUEUE, 1);
    changed.setText(text);
    queue.updateMessage(changed);
    started.restart();
    queue = started.queue("orders");
    Message redelivered = queue.getMessage(id(1));
    redelivered.setRedeliveryCounter(3);
    queue.updateMessage(redelivered);
    RecordingRecoveryListener page = new RecordingRecoveryListener();
    queue.recoverNextMessages(10, page);
    assertThat(page.numbers()).isEqualTo(numbers(1, 2));
    assertThat(((ActiveMQTextMessage) page.messages().get(0)).getText()).isEqualTo(text);
    assertThat(page.messages().get(0).getRedeliveryCounter()).isEqualTo(3);
  }

  @Test
  void anUpdateMayTakeTheContentAwayAndGiveItBack() throws Exception {
    String large = "x".repeat(100_000);
    ActiveMQTextMessage message = message(QUEUE, 1);
    message.setText(large);
    queue.addMessage(CONTEXT, message);
    long size = queue.getMessageSize();
    message.setText(null);
    queue.updateMessage(message);
    assertThat(((ActiveMQTextMessage) queue.getMessage(id(1))).getText()).isNull();
    message.setText(large);
    queue.updateMessage(message);
    assertThat(((ActiveMQTextMessage) queue.getMessage(id(1))).getText()).isEqualTo(large);
    assertThat(queue.getMessageSize()).isEqualTo(size);
  }

  @Test
  void urgentMessagesAreServedFirstAlsoWhenTheyComeLate() throws Exception {
    queue.setPrioritizedMessages(true);
    queue.start();
    sendWithPriority(queue, 1, 4);
    sendWithPriority(queue, 2, 1);
    sendWithPriority(queue, 3, 7);
    sendWithPriority(queue, 4, 9);
    assertThat(next(3)).containsExactly(3L, 4L, 1L);
    sendWithPriority(queue, 5, 8);
    assertThat(next(3)).containsExactly(5L, 2L);
  }

  @Test
  void messagesStoredWithPriorityAreServedAfterItIsSwitchedOff() throws Exception {
    queue.setPrioritizedMessages(true);
    queue.start();
    sendWithPriority(queue, 1, 9);
    sendWithPriority(queue, 2, 0);
    started.restart();
    queue = started.queue("orders");
    sendWithPriority(queue, 3, 9);
    assertThat(next(10)).containsExactly(1L, 3L, 2L);
  }

  @Test
  void whatABranchStoresWithPriorityIsServedAfterItIsSwitchedOff() throws Exception {
    queue.setPrioritizedMessages(true);
    queue.start();
    XATransactionId branch = new XATransactionId();
    branch.setFormatId(7);
    branch.setGlobalTransactionId(new byte[] {1});
    branch.setBranchQualifier(new byte[] {2});
    Message urgent = message(QUEUE, 1);
    urgent.setPriority((byte) 9);
    urgent.setTransactionId(branch);
    queue.addMessage(CONTEXT, urgent);
    started.adapter().createTransactionStore().prepare(branch);
    started.restart();
    TransactionStore transactions = started.adapter().createTransactionStore();
    transactions.recover((id, messages, acks) -> {}); // as a broker does before its queues start
    queue = started.queue("orders");

    transactions.commit(branch, true, null, null);

    assertThat(next(10)).containsExactly(1L);
  }
}
