package io.levee.testkit.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Settlement;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The backoff of a retry and the delay of a release are stored with the message. */
public abstract class StoredBackoffContract extends WorkQueueContractCase {

  private static final BranchId BRANCH = new BranchId(1, Bytes.utf8("g"), Bytes.utf8("b"));

  @Test
  void everyBackoffEndsAtItsTimeAcrossRestarts() {
    put(ORDERS, "a");
    queue.retry(receive(), "failed");
    advance(40);
    reopen();
    queue.retry(receiveAfter(60), "failed again");
    reopen();
    advance(100);
    reopen();

    assertThat(receiveAfter(400).attempt()).isEqualTo(3);
  }

  @Test
  void theDelayOfAReleaseSurvivesARestartAndCountsNoAttempt() {
    Position position = put(ORDERS, "a");
    queue.release(receive(), 300);
    reopen();

    assertThat(receiveAfter(300).attempt()).isOne();
    assertThat(stored(position).redeliveries()).isZero();
  }

  @Test
  void aRejectWithoutAChannelWaitsForTheLastBackoffAcrossARestart() {
    queue = store.workQueue(ORDERS, RETRYING);
    put(ORDERS, "a");
    queue.reject(receive(), "invalid");
    reopen();

    assertThat(receiveAfter(500).attempt()).isEqualTo(2);
  }

  @Test
  void theBackoffsOfAConsumerSurviveARestart() {
    putAll(ORDERS, "throws", "asks for 300 ms");
    consume(
            2,
            (job, tx) -> {
              if (text(job).equals("throws")) {
                throw new IOException("no mail server");
              }
              return Settlement.retryAfterMillis(300);
            })
        .drain();
    reopen();

    assertThat(text(receiveAfter(100))).isEqualTo("throws");
    assertThat(text(receiveAfter(200))).isEqualTo("asks for 300 ms");
  }

  @Test
  void theLongestBackoffDoesNotOverflow() {
    putAll(ORDERS, "retried", "released");
    queue.retry(receive(), "failed", FOREVER);
    queue.release(receive(), FOREVER);
    reopen();
    advance(1L << 50);

    assertThat(queue.receive(0)).isEmpty();
  }

  @Test
  void aWaitingMessageIsNotADelayedJob() {
    MessageIdentity identity = MessageIdentity.of("p", 1);
    Position position = put(ORDERS, message("a").withIdentity(identity));
    queue.retry(receive(), "failed");
    reopen();

    assertThat(statusOf(tx -> tx.cancelDelayed(ORDERS, identity))).isEqualTo(Status.ABSENT);
    assertThat(bodies(ORDERS)).containsExactly("a");
    assertThat(store.locate(ORDERS, identity)).contains(position);
    assertThat(info(ORDERS))
        .returns(1L, DestinationInfo::messageCount)
        .returns(0L, DestinationInfo::delayedCount)
        .returns(0L, DestinationInfo::delayedBytes);
  }

  @Test
  void aMessageKeepsItsPlaceWhenItsBackoffEnds() {
    putAll(ORDERS, "first", "second", "third");
    queue.retry(receive(), "failed");
    reopen();
    assertThat(text(receive())).isEqualTo("second");
    advance(100);

    assertThat(receiveAll()).containsExactly("first", "third");
  }

  @Test
  void aBackoffThatEndsWhileTheStoreIsClosedIsOver() {
    put(ORDERS, "a");
    queue.retry(receive(), "failed");
    store.close();
    advance(100);
    reopen();

    assertThat(receive().attempt()).isEqualTo(2);
  }

  @Test
  void changingAWaitingMessageKeepsItsBackoff() {
    Position position = put(ORDERS, "a");
    queue.retry(receive(), "failed");
    commit(tx -> {
      tx.updateHeader(position, Bytes.utf8("new"));
      tx.recordRedelivery(position);
    });
    reopen();

    QueueDelivery delivery = receiveAfter(100);

    assertThat(delivery.message().header()).isEqualTo(Bytes.utf8("new"));
    assertThat(delivery.attempt()).isEqualTo(3);
  }

  @Test
  void aMessageThatLeavesItsPlaceLeavesItsBackoff() {
    List<Position> at = putAll(ORDERS, "acknowledged", "moved", "restored");
    at.forEach(each -> queue.retry(receive(), "failed"));

    commit(tx -> tx.acknowledge(at.get(0)));
    commit(tx -> tx.move(at.get(1), ORDERS));
    Position dead =
        outcomeOf(tx -> tx.deadLetter(at.get(2), DEAD.name(), "by hand")).position().orElseThrow();
    commit(tx -> tx.restore(dead, Optional.empty()));
    reopen();

    assertThat(receiveAll()).containsExactly("moved", "restored");
    advance(100);
    assertThat(receiveAll()).isEmpty();
  }

  @Test
  void aPurgeCountsAWaitingMessageOnceAndForgetsItsBackoff() {
    put(ORDERS, "purged");
    queue.retry(receive(), "failed");

    assertThat(store.purge(ORDERS)).isOne();

    put(ORDERS, "new");
    queue.retry(receive(), "failed", 300);
    reopen();
    assertThat(text(receiveAfter(300))).isEqualTo("new");
    assertThat(receiveAll()).isEmpty();
  }

  @Test
  void aWaitingMessageCanExpire() {
    put(ORDERS, message("a").expiringAt(clock.millis() + 50));
    queue.retry(receive(), "failed");
    advance(50);

    eventually().until(() -> info(ORDERS).messageCount() == 0);
    advance(50);
    assertThat(queue.receive(0)).isEmpty();
  }

  @Test
  void aBranchThatHoldsWaitingMessagesNeitherShortensNorLosesTheirBackoff() {
    List<Position> at = putAll(ORDERS, "short", "long");
    queue.retry(receive(), "failed", 100);
    queue.retry(receive(), "failed", 300);
    StoreTransaction work = store.begin();
    at.forEach(work::consume);
    store.dtx().prepare(BRANCH, work);
    advance(100);
    assertThat(queue.receive(0)).isEmpty();

    store.dtx().rollback(BRANCH);

    assertThat(receiveAll()).containsExactly("short");
    assertThat(text(receiveAfter(200))).isEqualTo("long");
  }

  @Test
  void aBlockedReceiverWakesWhenABackoffEnds() {
    reopenWithSystemClock();
    put(ORDERS, "a");
    QueueDelivery first = receive();
    CompletableFuture<QueueDelivery> receiver = blockedReceive();
    CompletableFuture<Long> receivedAt = receiver.thenApply(job -> System.currentTimeMillis());
    long failedAt = System.currentTimeMillis();

    queue.retry(first, "failed");

    assertThat(resultOf(receiver).attempt()).isEqualTo(2);
    assertThat(resultOf(receivedAt)).isGreaterThanOrEqualTo(failedAt + 100);
  }
}
