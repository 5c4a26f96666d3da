package io.levee.testkit.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Receiving with a lease, and settling, retrying and dead-lettering a delivery. */
public abstract class LeaseContract extends WorkQueueContractCase {

  @Test
  void eachMessageIsLeasedOnceAndStaysUntilItIsAcknowledged() {
    putAll(ORDERS, "a", "b");
    QueueDelivery first = receive();

    assertThat(text(first)).isEqualTo("a");
    assertThat(first.attempt()).isOne();
    assertThat(text(store.workQueue(ORDERS).receive(0).orElseThrow())).isEqualTo("b");
    assertThat(queue.receive(1)).isEmpty();
    assertThat(bodies(ORDERS)).containsExactly("a", "b");
    assertThat(queue.acknowledge(first)).isTrue();
    assertThat(queue.acknowledge(first)).isFalse();
    assertThat(bodies(ORDERS)).containsExactly("b");
  }

  @Test
  void theLowestLaneComesFirstEvenIfItsMessageArrivesLater() {
    put(ORDERS, message("low 1").inLane(2));
    put(ORDERS, message("low 2").inLane(2));
    put(ORDERS, message("middle").inLane(1));
    assertThat(text(receive())).isEqualTo("middle");
    QueueDelivery released = receive();
    queue.release(released, 0);
    put(ORDERS, "high");

    assertThat(receiveAll()).containsExactly("high", "low 1", "low 2");
  }

  @Test
  void anAcknowledgementAfterATakeoverIsRefusedWithItsWholeTransaction() {
    put(ORDERS, "a");
    QueueDelivery slow = receive();
    QueueDelivery fast = receiveAfter(LEASE_MILLIS);

    assertThat(fast.attempt()).isEqualTo(2);
    assertThat(refusalOf(tx -> bill(tx, slow))).isEqualTo(Code.DELIVERY_LAPSED);
    assertThat(queue.acknowledge(slow)).isFalse();
    assertThat(queue.extend(slow, 1)).isFalse();
    assertThat(queue.release(slow, 0)).isFalse();
    assertThat(queue.retry(slow, "late")).isFalse();
    assertThat(queue.reject(slow, "late")).isFalse();
    assertThat(bodies(BILLS)).isEmpty();
    commit(tx -> bill(tx, fast));
    assertThat(bodies(BILLS)).containsExactly("attempt 2");
    assertThat(bodies(ORDERS)).isEmpty();
  }

  private static void bill(StoreTransaction transaction, QueueDelivery delivery) {
    transaction.enqueue(BILLS, message("attempt " + delivery.attempt()));
    transaction.acknowledge(delivery);
  }

  @Test
  void theLeaseIsCheckedAtTheCommit() {
    put(ORDERS, "a");
    StoreTransaction open = store.begin();
    bill(open, receive());
    receiveAfter(LEASE_MILLIS);

    assertThat(refusal(open::commit)).isEqualTo(Code.DELIVERY_LAPSED);
  }

  @Test
  void ofAnAcknowledgementAndATakeoverExactlyOneWins() {
    for (int round = 0; round < 100; round++) {
      put(ORDERS, "a");
      StoreTransaction slow = store.begin();
      slow.acknowledge(receive());
      advance(LEASE_MILLIS);

      CompletableFuture<Receipt> commit = slow.commitAsync(CommitDurability.SYNC);
      Optional<QueueDelivery> takeover = queue.receive(0);

      if (takeover.isPresent()) {
        assertThat(refusal(commit::join)).isEqualTo(Code.DELIVERY_LAPSED);
        assertThat(queue.acknowledge(takeover.get())).isTrue();
      } else {
        assertThat(commit.join().appliedCount()).isOne();
      }
    }
  }

  @Test
  void anExpiredLeaseIsValidUntilItIsTakenOver() {
    putAll(ORDERS, "a", "b");
    QueueDelivery first = receive();
    QueueDelivery second = receive();
    advance(2 * LEASE_MILLIS);

    assertThat(queue.acknowledge(first)).isTrue();
    assertThat(queue.extend(second, 700)).isTrue();
    assertThat(text(receiveAfter(700))).isEqualTo("b");
  }

  @Test
  void aReleaseDelaysTheMessageAndIsNoFailedAttempt() {
    put(ORDERS, "a");
    QueueDelivery released = receive();

    assertThat(queue.release(released, 250)).isTrue();

    assertThat(queue.acknowledge(released)).isFalse();
    assertThat(receiveAfter(250).attempt()).isOne();
  }

  @Test
  void retriesBackOffAndEndInTheDeadLetterChannel() {
    put(ORDERS, "a");
    queue.retry(receive(), "first");
    queue.retry(receiveAfter(100), "second");
    queue.retry(receiveAfter(500), "x".repeat(2_000));

    assertThat(bodies(ORDERS)).isEmpty();
    assertThat(deadLetters())
        .singleElement()
        .returns("x".repeat(1_024), DeadLetter::reason)
        .returns(ORDERS, DeadLetter::origin)
        .returns(3, DeadLetter::redeliveries);
  }

  @Test
  void aRestoredDeadLetterStartsWithItsFirstAttempt() {
    put(ORDERS, "a");
    store.remove(DEAD);
    assertThat(queue.reject(receive(), "invalid")).isTrue();

    commit(tx -> tx.restore(deadLetters().get(0).message().position(), Optional.empty()));

    assertThat(receive().attempt()).isOne();
  }

  @Test
  void expiredLeasesEndInTheDeadLetterChannel() {
    put(ORDERS, "a");
    receive();
    receiveAfter(LEASE_MILLIS);
    receiveAfter(LEASE_MILLIS);
    advance(LEASE_MILLIS);

    assertThat(queue.receive(0)).isEmpty();
    assertThat(deadLetters()).extracting(DeadLetter::reason).containsExactly("the lease expired");
  }

  @Test
  void withoutAChannelAFailingMessageIsNeitherLostNorRetriedAtOnce() {
    queue = store.workQueue(ORDERS, RETRYING);
    put(ORDERS, "a");

    queue.reject(receive(), "invalid");
    for (int attempt = 2; attempt < 10; attempt++) {
      QueueDelivery again = receiveAfter(500);
      assertThat(again.attempt()).isEqualTo(attempt);
      queue.retry(again, "failed");
    }

    assertThat(bodies(ORDERS)).containsExactly("a");
  }

  @Test
  void aRestartKeepsAttemptsAndBackoffsAndEndsLeases() {
    putAll(ORDERS, "failed", "leased");
    queue.retry(receive(), "failed");
    QueueDelivery before = receive();

    reopen();

    assertThat(receive()).returns("leased", LeaseContract::text).returns(1, QueueDelivery::attempt);
    assertThat(receiveAfter(100))
        .returns("failed", LeaseContract::text)
        .returns(2, QueueDelivery::attempt);
    assertThat(queue.acknowledge(before)).isFalse();
    assertThat(refusalOf(tx -> tx.acknowledge(before))).isEqualTo(Code.DELIVERY_LAPSED);
  }

  @Test
  void anAttemptThatIsRecordedInAdvanceCountsOnceAndSurvivesARestart() {
    Position position = put(ORDERS, "kills the process");
    QueueDelivery first = receive();
    commit(tx -> tx.recordRedelivery(position));
    queue.retry(first, "failed", 0);
    for (int attempt = 2; attempt <= 3; attempt++) {
      assertThat(receive().attempt()).isEqualTo(attempt);
      commit(tx -> tx.recordRedelivery(position));
      reopen();
    }

    assertThat(queue.receive(0)).isEmpty();
    assertThat(deadLetters())
        .extracting(DeadLetter::reason)
        .containsExactly("3 attempts failed or did not finish");
  }

  @Test
  void changesToWaitingMessagesAreSeen() {
    List<Position> at = putAll(ORDERS, "first", "acknowledged", "moved", "changed");
    receive();
    commit(tx -> {
      tx.acknowledge(at.get(1));
      tx.move(at.get(2), BILLS);
      tx.updateHeader(at.get(3), Bytes.utf8("new"));
      tx.recordRedelivery(at.get(3));
    });

    assertThat(receive().message()).isEqualTo(stored(at.get(3)));
    assertThat(queue.receive(0)).isEmpty();
  }

  @Test
  void aPurgeOrMoveEndsLeasesAndDelays() {
    putAll(ORDERS, "moved", "leased", "delayed", "waiting");
    QueueDelivery moved = receive();
    QueueDelivery leased = receive();
    queue.release(receive(), 10);

    commit(tx -> tx.move(moved.position(), BILLS));
    store.purge(ORDERS);
    put(ORDERS, "new");

    assertThat(queue.retry(moved, "failed")).isFalse();
    assertThat(queue.extend(leased, 1)).isFalse();
    assertThat(refusalOf(tx -> bill(tx, leased))).isEqualTo(Code.DELIVERY_LAPSED);
    advance(LEASE_MILLIS);
    assertThat(receiveAll()).containsExactly("new");
  }

  @Test
  void anExpiredMessageIsNotDelivered() {
    put(ORDERS, message("leased").expiringAt(clock.millis() + 10));
    put(ORDERS, message("waiting").expiringAt(clock.millis() + 10));
    put(ORDERS, "lasting");
    QueueDelivery leased = receive();
    advance(10);

    assertThat(receiveAll()).containsExactly("lasting");
    store.expire(clock.millis(), 10);
    assertThat(queue.acknowledge(leased)).isFalse();
  }

  @Test
  void aMoveAfterTheAcknowledgementReplacesTheRemoval() {
    putAll(ORDERS, "moved", "dead");
    QueueDelivery moved = receive();
    QueueDelivery dead = receive();

    Receipt receipt =
        commit(tx -> {
          tx.acknowledge(moved);
          tx.acknowledge(dead);
          tx.acknowledge(dead);
          tx.move(moved.position(), BILLS);
          tx.deadLetter(dead.position(), DEAD.name(), "invalid");
        });

    assertThat(receipt.outcomes()).hasSize(4);
    assertThat(bodies(BILLS)).containsExactly("moved");
    assertThat(bodies(DEAD)).containsExactly("dead");
  }

  @Test
  void aBodyOfAnySizeIsReadWhole() {
    for (int size : List.of(0, limits.inlineBodyBytes(), limits.inlineBodyBytes() + 1, 5_000)) {
      Position position = put(ORDERS, Message.of(Bytes.EMPTY, bytes(size)));

      assertThat(store.readBody(stored(position))).isEqualTo(bytes(size));
      assertThat(receive().readBody()).isEqualTo(bytes(size));
    }
  }

  @Test
  void aLargeBodyCannotBeReadAfterItsMessageIsGone() {
    put(ORDERS, Message.of(Bytes.EMPTY, bytes(5_000)));
    QueueDelivery delivery = receive();
    queue.acknowledge(delivery);

    assertThat(refusal(delivery::readBody)).isEqualTo(Code.MESSAGE_GONE);
  }

  @Test
  void badArgumentsAreRefused() {
    put(ORDERS, "a");
    QueueDelivery delivery = receive();

    assertThat(refusal(() -> store.workQueue(DEAD))).isEqualTo(Code.WRONG_KIND);
    assertThat(refusal(() -> store.workQueue(Destination.queue("missing"))))
        .isEqualTo(Code.UNKNOWN_DESTINATION);
    assertThatIllegalArgumentException().isThrownBy(() -> queue.receive(-1));
    assertThatIllegalArgumentException().isThrownBy(() -> queue.extend(delivery, -1));
    assertThatIllegalArgumentException().isThrownBy(() -> queue.release(delivery, -1));
    assertThatIllegalArgumentException().isThrownBy(() -> queue.retry(delivery, "why", -1));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> store.workQueue(BILLS).acknowledge(delivery));
    assertThatIllegalArgumentException().isThrownBy(() -> RETRYING.withLeaseMillis(0));
    assertThatIllegalArgumentException().isThrownBy(() -> RETRYING.backingOff(List.of()));
    assertThatIllegalArgumentException().isThrownBy(() -> RETRYING.backingOff(List.of(5L, 0L)));
    assertThatIllegalArgumentException().isThrownBy(() -> RETRYING.deadLetteringTo("dead", 0));
    assertThat(queue.extend(delivery, FOREVER)).isTrue();
    assertThat(queue.receive(0)).isEmpty();
  }
}
