package io.levee.testkit.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.DeadLetter;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What wakes a blocked receive, and receiving in transactions and XA branches. */
public abstract class BlockingReceiveContract extends WorkQueueContractCase {

  private static final BranchId BRANCH = new BranchId(1, Bytes.utf8("global"), Bytes.utf8("b"));

  @Test
  void oneCommitFeedsAsManyBlockedReceiversAsItHasMessages() {
    List<CompletableFuture<QueueDelivery>> receivers =
        List.of(blockedReceive(), blockedReceive(), blockedReceive());

    commit(tx -> Stream.of("a", "b", "c").forEach(body -> tx.enqueue(ORDERS, message(body))));

    assertThat(receivers.stream().map(receiver -> text(resultOf(receiver))))
        .containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void theEndOfADelayWakesABlockedReceiver() {
    putAll(ORDERS, "a", "b");
    QueueDelivery first = receive();
    QueueDelivery second = receive();
    List<CompletableFuture<QueueDelivery>> receivers = List.of(blockedReceive(), blockedReceive());

    queue.release(first, 5);
    queue.extend(second, 10);
    advance(10);

    assertThat(receivers.stream().map(receiver -> text(resultOf(receiver))))
        .containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void aPurgeLeavesAReceiverWaiting() {
    put(ORDERS, "purged");
    receive();
    CompletableFuture<QueueDelivery> receiver = blockedReceive();

    store.purge(ORDERS);
    put(ORDERS, "new");

    assertThat(text(resultOf(receiver))).isEqualTo("new");
  }

  @Test
  void removingTheQueueFailsEveryBlockedReceive() {
    List<CompletableFuture<QueueDelivery>> receivers = List.of(blockedReceive(), blockedReceive());

    store.remove(ORDERS);

    assertThat(receivers)
        .allMatch(receiver -> refusal(() -> resultOf(receiver)) == Code.UNKNOWN_DESTINATION);
    store.declare(ORDERS);
    put(ORDERS, "in the new queue");
    assertThat(receiveAll()).containsExactly("in the new queue");
  }

  @Test
  void closingTheStoreFailsEveryBlockedReceive() {
    put(ORDERS, "a");
    QueueDelivery leased = receive();
    List<CompletableFuture<QueueDelivery>> receivers = List.of(blockedReceive(), blockedReceive());

    store.close();

    assertThat(receivers)
        .allMatch(receiver -> refusal(() -> resultOf(receiver)) == Code.STORE_CLOSED);
    assertThat(refusal(() -> queue.release(leased, 0))).isEqualTo(Code.STORE_CLOSED);
  }

  @Test
  void anInterruptEndsOneReceiveAndLeasesNothing() {
    CompletableFuture<QueueDelivery> interrupted = new CompletableFuture<>();
    Thread thread = startBlocked(interrupted);
    CompletableFuture<QueueDelivery> other = blockedReceive();

    thread.interrupt();

    assertThat(refusal(() -> resultOf(interrupted))).isEqualTo(Code.INTERRUPTED);
    put(ORDERS, "a");
    assertThat(resultOf(other).attempt()).isOne();
  }

  @Test
  void aRollbackIsAFailedAttemptAndBacksOff() {
    put(ORDERS, "a");
    acknowledging(receive()).rollback();
    acknowledging(receiveAfter(100)).rollback();
    acknowledging(receiveAfter(500)).rollback();
    advance(500);

    assertThat(queue.receive(0)).isEmpty();
    assertThat(deadLetters())
        .extracting(DeadLetter::reason)
        .containsExactly("the transaction was rolled back");
  }

  @Test
  void aWorkerCanStillSettleItsMessageAfterARollback() {
    put(ORDERS, "a");
    QueueDelivery delivery = receive();
    acknowledging(delivery).rollback();

    assertThat(queue.reject(delivery, "invalid")).isTrue();
    assertThat(deadLetters()).singleElement().returns(1, DeadLetter::redeliveries);
  }

  @Test
  void aPreparedBranchKeepsItsMessageBeyondTheLeaseAndARestart() {
    put(ORDERS, "a");
    QueueDelivery delivery = receive();
    store.dtx().prepare(BRANCH, acknowledging(delivery));

    advance(10 * LEASE_MILLIS);
    assertThat(queue.receive(0)).isEmpty();
    assertThat(queue.release(delivery, 0)).isFalse();
    assertThat(queue.reject(delivery, "held")).isFalse();
    reopen();
    assertThat(queue.receive(0)).isEmpty();
    store.dtx().commit(BRANCH);

    assertThat(queue.receive(0)).isEmpty();
    assertThat(info(ORDERS).messageCount()).isZero();
    assertThat(bodies(BILLS)).containsExactly("a");
  }

  @Test
  void rollingBackAPreparedBranchWakesAReceiverAndBacksOffWhenItIsRepeated() {
    put(ORDERS, "a");
    store.dtx().prepare(BRANCH, acknowledging(receive()));
    CompletableFuture<QueueDelivery> receiver = blockedReceive();

    store.dtx().rollback(BRANCH);

    assertThat(resultOf(receiver).attempt()).isEqualTo(2);
    store.dtx().prepare(BRANCH, acknowledging(resultOf(receiver)));
    store.dtx().rollback(BRANCH);
    assertThat(receiveAfter(500).attempt()).isEqualTo(3);
    assertThat(bodies(BILLS)).isEmpty();
  }

  @Test
  void rollingBackARecoveredBranchWakesAReceiver() {
    putAll(ORDERS, "in doubt", "later");
    store.dtx().prepare(BRANCH, acknowledging(receive()));
    reopen();
    assertThat(receiveAll()).containsExactly("later");
    CompletableFuture<QueueDelivery> receiver = blockedReceive();

    store.dtx().rollback(BRANCH);

    assertThat(text(resultOf(receiver))).isEqualTo("in doubt");
  }

  @Test
  void aPrepareAfterATakeoverIsRefused() {
    put(ORDERS, "a");
    StoreTransaction slow = acknowledging(receive());
    receiveAfter(LEASE_MILLIS);

    assertThat(refusal(() -> store.dtx().prepare(BRANCH, slow))).isEqualTo(Code.DELIVERY_LAPSED);
    assertThat(store.dtx().find(BRANCH)).isEmpty();
  }

  @Test
  void aMessageThatABranchConsumesWithoutALeaseIsSkippedUntilItsRollback() {
    List<Position> at = putAll(ORDERS, "first", "held", "last");
    receive();
    prepare(BRANCH, tx -> tx.consume(at.get(1)));

    assertThat(receiveAll()).containsExactly("last");
    store.dtx().rollback(BRANCH);
    assertThat(receiveAll()).containsExactly("held");
  }

  private StoreTransaction acknowledging(QueueDelivery delivery) {
    StoreTransaction transaction = store.begin();
    transaction.acknowledge(delivery);
    transaction.enqueue(BILLS, message(text(delivery)));
    return transaction;
  }
}
