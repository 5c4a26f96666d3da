package io.levee.activemq.transaction;

import static io.levee.activemq.AdapterInternals.handle;
import static io.levee.activemq.StartedAdapter.CONTEXT;
import static io.levee.activemq.StartedAdapter.ack;
import static io.levee.activemq.StartedAdapter.id;
import static io.levee.activemq.StartedAdapter.message;
import static io.levee.activemq.StartedAdapter.sendAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.RecordingRecoveryListener;
import io.levee.activemq.StartedAdapter;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.schema.BrokerXid;
import io.levee.store.BranchId;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.store.MessageStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a broker relies on when transactions are distributed. */
final class XaContractTest extends TransactionCase {

  @BeforeEach
  void subscribe() throws Exception {
    topic.addSubscription(new SubscriptionInfo("client", "a"), false);
  }

  private static XATransactionId xid(int number) {
    XATransactionId xid = new XATransactionId();
    xid.setFormatId(55);
    xid.setGlobalTransactionId(new byte[] {(byte) number});
    xid.setBranchQualifier(new byte[] {(byte) 0xFF, 0});
    return xid;
  }

  /** As a transaction manager does it: in the store, then in the broker. */
  private void commit(TransactionId transaction) throws Exception {
    handle(started.adapter()).prepared().commit(BrokerXid.branch(transaction));
    transactions.commit(transaction, true, () -> {}, () -> events.add("after"));
  }

  private void rollback(TransactionId transaction) throws Exception {
    handle(started.adapter()).prepared().rollback(BrokerXid.branch(transaction));
    transactions.rollback(transaction);
  }

  private static List<Long> next(MessageStore store, int limit) throws Exception {
    RecordingRecoveryListener page = new RecordingRecoveryListener();
    store.recoverNextMessages(limit, page);
    return page.numbers();
  }

  private List<Long> pending() throws Exception {
    RecordingRecoveryListener page = new RecordingRecoveryListener();
    topic.recoverSubscription("client", "a", page);
    return page.numbers();
  }

  /** What a broker that starts is told, a line for each branch. */
  private List<String> recovered() throws Exception {
    List<String> told = new ArrayList<>();
    transactions.recover((xid, added, acks) ->
        told.add(
            xid.getGlobalTransactionId()[0]
                + " adds "
                + Arrays.stream(added).map(Message::getDestination).toList()
                + " takes "
                + Arrays.stream(acks).map(MessageAck::getLastMessageId).toList()
                + " for "
                + Arrays.stream(acks)
                    .map(ack -> ack.getDestination() + "/" + ack.getConsumerId())
                    .toList()));
    return told;
  }

  private void prepareAndRecover(TransactionId transaction) throws Exception {
    transactions.prepare(transaction);
    restart();
    assertThat(recovered()).hasSize(1);
  }

  @Test
  void whatIsPreparedIsSeenByNobodyUntilItsCommit() throws Exception {
    sendAll(queue, 1, 2);
    sendAll(topic, 11, 12);
    send(queue, 3, xid(1));
    send(topic, 13, xid(1));
    take(1, xid(1));
    settle(11, xid(1));
    transactions.prepare(xid(1));
    assertThat(next(queue, 10)).containsExactly(2L);
    assertThat(pending()).containsExactly(12L);
    assertThat(queue.getMessageCount()).isEqualTo(1);
    assertThat(topic.getMessageCount("client", "a")).isEqualTo(1);
    commit(xid(1));
    assertThat(next(queue, 10)).containsExactly(3L);
    assertThat(pending()).containsExactly(12L, 13L);
    assertThat(queue.getMessageCount()).isEqualTo(2);
    assertThat(events).containsExactly("after");
  }

  @Test
  void aBranchIsRecoveredWithWhatItAddsAndTakesAndForWhom() throws Exception {
    sendAll(queue, 1, 2);
    sendAll(topic, 11, 12);
    send(queue, 3, xid(1));
    take(1, xid(1));
    settle(12, xid(1));
    transactions.prepare(xid(1));
    send(queue, 4, xid(2));
    restart();
    assertThat(recovered())
        .containsExactly(
            "1 adds [queue://orders] takes [ID:sender-1:1:1:1, ID:sender-1:1:1:12] for"
                + " [queue://orders/null:0:0, topic://prices/6:client:a:0:0]");
    assertThat(queue.getMessageCount()).isEqualTo(1);
    assertThat(next(queue, 10)).containsExactly(2L);
    assertThat(pending()).containsExactly(11L);
  }

  @Test
  void aRecoveredBranchIsCommitted() throws Exception {
    sendAll(queue, 1, 2);
    take(1, xid(1));
    send(queue, 3, xid(1));
    prepareAndRecover(xid(1));
    commit(xid(1));
    assertThat(next(queue, 10)).containsExactly(2L, 3L);
    restart();
    assertThat(recovered()).isEmpty();
    assertThat(next(queue, 10)).containsExactly(2L, 3L);
  }

  @Test
  void whatARecoveredBranchGivesBackComesBeforeThePageThatHadPassedIt() throws Exception {
    sendAll(queue, 1, 6);
    take(2, xid(1));
    take(4, xid(1));
    take(6, xid(1));
    prepareAndRecover(xid(1));
    assertThat(next(queue, 2)).containsExactly(1L, 3L);
    rollback(xid(1));
    assertThat(queue.getMessageCount()).isEqualTo(6);
    assertThat(next(queue, 2)).containsExactly(2L, 4L);
    assertThat(next(queue, 10)).containsExactly(5L, 6L);
    assertThat(next(queue, 10)).isEmpty();
  }

  @Test
  void aRecoveredBranchThatAddsNothingNewHasNothingReadAgain() throws Exception {
    send(queue, 1, xid(1));
    prepareAndRecover(xid(1));
    send(queue, 1, null);
    assertThat(next(queue, 10)).containsExactly(1L);
    commit(xid(1));
    Message behind = message(QUEUE, 2);
    queue.addMessage(CONTEXT, behind);

    queue.setBatch(behind.getMessageId());

    assertThat(next(queue, 10)).isEmpty();
  }

  @Test
  void whatCameBackIsReadOnceWhenTheCursorWasResetMeanwhile() throws Exception {
    sendAll(queue, 1, 3);
    take(1, xid(1));
    prepareAndRecover(xid(1));
    assertThat(next(queue, 10)).containsExactly(2L, 3L);
    rollback(xid(1));
    queue.resetBatching();
    assertThat(next(queue, 10)).containsExactly(1L, 2L, 3L);
    assertThat(next(queue, 10)).isEmpty();
  }

  /** The store failed after it had written the branch, and was opened again under the broker. */
  @Test
  void aBranchWhosePrepareWasNotAnsweredGivesBackWhatItHolds() throws Exception {
    sendAll(queue, 1, 1);
    BranchId branch = BrokerXid.branch(xid(1));
    Position taken = ((DestinationStore) queue).locate(id(1)).orElseThrow();
    handle(started.adapter())
        .gate()
        .run(store -> {
          StoreTransaction work = store.begin();
          work.acknowledge(taken);
          store.dtx().prepare(branch, work);
        });
    assertThat(queue.getMessageCount()).isZero();

    rollback(xid(1));
    assertThat(queue.getMessageCount()).isOne();
  }

  @Test
  void aBranchWithNothingToStoreIsNotRememberedAndItsCommitRunsItsCallbacks() throws Exception {
    take(99, xid(1));
    transactions.prepare(xid(1));
    transactions.prepare(xid(2));
    commit(xid(1));
    commit(xid(2));
    assertThat(events).containsExactly("after", "after");
    assertThat(recovered()).isEmpty();
  }

  @Test
  void whatAClientSendsAgainAfterThePrepareIsPassedOver() throws Exception {
    send(queue, 1, xid(1));
    transactions.prepare(xid(1));
    send(queue, 1, xid(1));
    commit(xid(1));
    assertThat(next(queue, 10)).containsExactly(1L);
  }

  @Test
  void anXidThatNamesNothingIsRefused() {
    XATransactionId empty = xid(1);
    empty.setGlobalTransactionId(new byte[0]);
    assertThatThrownBy(() -> send(queue, 1, empty))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("Invalid XID");
  }

  @Test
  void aMessageThatWasSentBeforeIsAnnouncedAsADuplicateByTheCommitOfABranch() throws Exception {
    sendAll(queue, 1, 1);
    queue.registerIndexListener(
        added -> events.add(added.message.getMessageId().getFutureOrSequenceLong()));
    send(queue, 1, xid(1));
    send(queue, 2, xid(1));
    transactions.prepare(xid(1));
    assertThat(events).isEmpty();
    commit(xid(1));
    assertThat(events).containsExactly(-1L, 2L, "after");
    assertThat(queue.getMessageCount()).isEqualTo(2);
  }

  @Test
  void aCommitThatComesWhileTheBrokerStopsIsNotAnsweredAsDoneWhenItIsNot() throws Exception {
    send(queue, 1, xid(1));
    transactions.prepare(xid(1));
    send(queue, 2, StartedAdapter.transaction(1));
    transactions.stop();
    transactions.commit(StartedAdapter.transaction(1), false, null, null);
    commit(xid(1));
    restart();
    assertThat(next(queue, 10)).containsExactly(2L, 1L);
  }

  @Test
  void allIsDeletedButWhatABranchNeeds() throws Exception {
    MessageStore other = sendAll(started.queue("zeros"), 21, 22);
    sendAll(queue, 1, 2);
    take(1, xid(1));
    transactions.prepare(xid(1));
    assertThatThrownBy(() -> started.adapter().deleteAllMessages())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("BRANCH_IN_DOUBT: Cannot remove or purge queue://orders");
    assertThat(other.getMessageCount()).isZero();
    assertThat(next(queue, 10)).containsExactly(2L);
  }

  @Test
  void aDestinationThatABranchNeedsIsNotRemoved() throws Exception {
    sendAll(queue, 1, 1);
    take(1, xid(1));
    transactions.prepare(xid(1));
    assertThatThrownBy(() -> queue.removeAllMessages(CONTEXT))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("BRANCH_IN_DOUBT");
    rollback(xid(1));
    assertThat(next(queue, 10)).containsExactly(1L);
  }

  @ParameterizedTest
  @CsvSource({"commit, 2", "Rollback, 1"})
  void whatIsInDoubtIsEndedAtTheStartWhenConfiguredSo(String outcome, long left) throws Exception {
    sendAll(queue, 1, 1);
    take(1, xid(1));
    send(queue, 2, xid(1));
    transactions.prepare(xid(1));
    started.adapter().setInDoubtAtStart(outcome);
    restart();
    assertThat(recovered()).isEmpty();
    assertThat(next(queue, 10)).containsExactly(left);
  }

  @Test
  void anUnknownOutcomeForWhatIsInDoubtIsRefusedWithTheChoices() {
    assertThatThrownBy(() -> started.adapter().setInDoubtAtStart("never"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("inDoubtAtStart must be one of keep, commit, rollback, not 'never'");
  }
}
