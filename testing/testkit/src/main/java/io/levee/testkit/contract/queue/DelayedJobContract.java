package io.levee.testkit.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.tuple;

import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.ContentWriter;
import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.DiskHolder;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.StoreTransaction.OnDuplicate;
import io.levee.store.topic.Settlement;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Jobs that join their queue at a later time. */
public abstract class DelayedJobContract extends WorkQueueContractCase {

  private static final MessageIdentity ID = MessageIdentity.of("reminder", 7);

  @Test
  void aJobIsOnlyCountedUntilItIsDue() {
    Outcome outcome = outcomeOf(tx -> tx.enqueueAt(ORDERS, named("abc"), clock.millis() + 1000));
    advance(999);
    store.flush();

    assertThat(outcome).isEqualTo(new Outcome(Status.APPLIED, Optional.empty()));
    assertThat(queue.receive(0)).isEmpty();
    assertThat(bodies(ORDERS)).isEmpty();
    assertThat(store.locate(ID)).isEmpty();
    assertThat(store.locate(ORDERS, ID)).isEmpty();
    assertThat(info(ORDERS))
        .returns(1L, DestinationInfo::delayedCount)
        .returns(4L, DestinationInfo::delayedBytes)
        .returns(0L, DestinationInfo::messageCount)
        .returns(0L, DestinationInfo::messageBytes)
        .returns(0L, DestinationInfo::lastSequence);
  }

  @Test
  void aJobBecomesAnOrdinaryMessageExactlyAtItsTime() {
    commit(tx -> tx.enqueueAt(ORDERS, named("abc"), clock.millis() + 1000));

    QueueDelivery job = receiveAfter(1000);

    assertThat(text(job)).isEqualTo("abc");
    assertThat(job.attempt()).isOne();
    assertThat(job.message().header()).isEqualTo(Bytes.utf8("h"));
    assertThat(store.locate(ORDERS, ID)).contains(job.position());
    assertThat(info(ORDERS))
        .returns(0L, DestinationInfo::delayedCount)
        .returns(0L, DestinationInfo::delayedBytes)
        .returns(1L, DestinationInfo::messageCount)
        .returns(4L, DestinationInfo::messageBytes);
  }

  @Test
  void aDelayStartsAtTheCommit() {
    StoreTransaction transaction = store.begin();
    transaction.enqueueAfter(ORDERS, message("a"), 1000);
    advance(5000);
    transaction.commit();

    assertThat(text(receiveAfter(1000))).isEqualTo("a");
  }

  @Test
  void aTimeThatHasPassedMeansNow() {
    Receipt receipt =
        commit(tx -> {
          tx.enqueueAt(ORDERS, message("now"), clock.millis());
          tx.enqueueAt(ORDERS, message("long ago"), 0);
          tx.enqueueAfter(ORDERS, message("no delay"), 0);
        });

    assertThat(receipt.outcomes()).allMatch(outcome -> outcome.position().isPresent());
    assertThat(bodies(ORDERS)).containsExactly("now", "long ago", "no delay");
    assertThat(info(ORDERS).delayedCount()).isZero();
  }

  @Test
  void theLongestDelayDoesNotOverflow() {
    delay(message("after"), Long.MAX_VALUE);
    commit(tx -> tx.enqueueAt(ORDERS, message("at"), Long.MAX_VALUE));
    delay(message("soon"), 1);
    reopen();
    advance(1L << 50);

    assertThat(receiveAll()).containsExactly("soon");
    assertThat(info(ORDERS).delayedCount()).isEqualTo(2);
  }

  @Test
  void jobsJoinTheEndOfTheQueueByDueTimeAndThenByCommit() {
    delay(message("30"), 30);
    delay(message("20 first"), 20);
    delay(message("10"), 10);
    delay(message("20 second"), 20);
    delay(message("31"), 31);
    put(ORDERS, "before");
    advance(30);
    put(ORDERS, "after");

    assertThat(bodies(ORDERS))
        .containsExactly("before", "10", "20 first", "20 second", "30", "after");
  }

  @Test
  void aJobKeepsItsLane() {
    delay(message("low").inLane(2), 10);
    delay(message("high").inLane(0), 20);
    put(ORDERS, message("middle").inLane(1));
    advance(20);

    assertThat(receiveAll()).containsExactly("high", "middle", "low");
  }

  @Test
  void aJobIsAppendedWithoutAReceiverOrACommit() {
    delay(message("a"), 1000);
    advance(1000);

    eventually().untilAsserted(() -> assertThat(bodies(ORDERS)).containsExactly("a"));
  }

  @Test
  void manyJobsThatAreDueTogetherAllArriveInOrder() {
    int count = 3000;
    commit(tx ->
        IntStream.range(0, count)
            .forEach(i -> tx.enqueueAfter(ORDERS, message("" + (count - i)), count - i)));
    advance(count);

    eventually().until(() -> info(ORDERS).delayedCount() == 0);
    assertThat(bodiesOf(store.browse(ORDERS, PageRequest.first(count + 1))))
        .isEqualTo(IntStream.rangeClosed(1, count).mapToObj(String::valueOf).toList());
  }

  @Test
  void aClockThatGoesBackHoldsUpNoNewJobAndReleasesNoneEarly() {
    delay(message("first"), 10);
    delay(message("last"), 20);
    queue.acknowledge(receiveAfter(10));
    advance(-1000);
    delay(message("second"), 10);

    assertThat(text(receiveAfter(10))).isEqualTo("second");
    assertThat(text(receiveAfter(1000))).isEqualTo("last");
  }

  @Test
  void aRestartKeepsTheDueTimeAndTheIdentity() {
    delay(named("a"), 1000);
    advance(400);
    reopen();

    assertThat(info(ORDERS).delayedCount()).isOne();
    assertThat(refusalOf(tx -> tx.enqueue(ORDERS, named("b")))).isEqualTo(Code.DUPLICATE_ID);
    assertThat(text(receiveAfter(600))).isEqualTo("a");
  }

  @Test
  void aJobThatComesDueWhileTheStoreIsClosedArrivesOnce() {
    delay(message("a"), 1000);
    store.close();
    advance(5000);
    reopen();
    assertThat(receiveAll()).containsExactly("a");

    reopen();

    assertThat(receiveAll()).containsExactly("a");
  }

  @Test
  void aJobReservesItsIdentityInItsQueue() {
    delay(named("first"), 1000);

    assertThat(store.lastProducerSequence(ID.producer())).hasValue(ID.sequence());
    assertThat(refusalOf(tx -> tx.enqueue(ORDERS, named("b")))).isEqualTo(Code.DUPLICATE_ID);
    assertThat(refusal(() -> delay(named("c"), 10))).isEqualTo(Code.DUPLICATE_ID);
    assertThat(outcomeOf(tx -> tx.enqueue(ORDERS, named("d"), OnDuplicate.KEEP_STORED)))
        .isEqualTo(new Outcome(Status.DUPLICATE, Optional.empty()));
    assertThat(statusOf(tx -> tx.enqueue(BILLS, named("e")))).isEqualTo(Status.APPLIED);
    assertThat(text(receiveAfter(1000))).isEqualTo("first");
  }

  @Test
  void aJobCannotTakeTheIdentityOfAMessageUntilThatIsAcknowledged() {
    put(ORDERS, named("this run"));
    assertThat(refusal(() -> delay(named("next run"), 10))).isEqualTo(Code.DUPLICATE_ID);

    QueueDelivery run = receive();
    commit(tx -> {
      tx.acknowledge(run);
      tx.enqueueAfter(ORDERS, named("next run"), 10);
    });

    assertThat(text(receiveAfter(10))).isEqualTo("next run");
  }

  @Test
  void aMovedMessageLosesAnIdentityThatAJobHasReserved() {
    delay(named("job"), 10);
    Position source = put(BILLS, named("moved"));

    Position moved = outcomeOf(tx -> tx.move(source, ORDERS)).position().orElseThrow();

    assertThat(stored(moved).identity()).isEmpty();
    assertThat(cancel()).isEqualTo(Status.APPLIED);
  }

  @Test
  void aCancelledJobNeverArrivesAndFreesItsIdentity() {
    delay(named("cancelled"), 10);
    delay(message("kept"), 10);
    reopen();

    assertThat(statusOf(tx -> tx.cancelDelayed(BILLS, ID))).isEqualTo(Status.ABSENT);
    assertThat(cancel()).isEqualTo(Status.APPLIED);
    assertThat(cancel()).isEqualTo(Status.ABSENT);
    assertThat(info(ORDERS).delayedBytes()).isEqualTo(5);
    put(ORDERS, named("again"));
    advance(10);
    assertThat(receiveAll()).containsExactly("again", "kept");
  }

  @Test
  void aJobThatIsDueCannotBeCancelled() {
    delay(named("a"), 10);
    advance(10);

    assertThat(cancel()).isEqualTo(Status.ABSENT);
    assertThat(receiveAll()).containsExactly("a");
  }

  @Test
  void oneTransactionCanRescheduleAJobRepeatedly() {
    delay(named("original"), 100);

    commit(tx -> {
      tx.cancelDelayed(ORDERS, ID);
      tx.enqueueAfter(ORDERS, named("earlier"), 10);
      tx.cancelDelayed(ORDERS, ID);
      tx.enqueueAfter(ORDERS, named("later"), 500);
    });

    assertThat(info(ORDERS).delayedCount()).isOne();
    assertThat(text(receiveAfter(500))).isEqualTo("later");
    assertThat(receiveAll()).isEmpty();
  }

  @Test
  void aRolledBackOrRefusedTransactionNeitherDelaysNorCancels() {
    delay(named("kept"), 20);
    StoreTransaction rolledBack = store.begin();
    StoreTransaction refused = store.begin();
    for (StoreTransaction transaction : List.of(rolledBack, refused)) {
      transaction.cancelDelayed(ORDERS, ID);
      transaction.enqueueAfter(ORDERS, named("dropped"), 10);
    }
    refused.enqueue(Destination.queue("unknown"), message("refused"));

    rolledBack.rollback();

    assertThat(refusal(refused::commit)).isEqualTo(Code.UNKNOWN_DESTINATION);
    assertThat(text(receiveAfter(20))).isEqualTo("kept");
    assertThat(receiveAll()).isEmpty();
  }

  @Test
  void aPurgeRemovesAndCountsJobsAndFreesTheirIdentities() {
    put(ORDERS, "ready");
    delay(named("purged"), 10);
    delay(Message.of(Bytes.EMPTY, largeBody()), 10);

    assertThat(store.purge(ORDERS)).isEqualTo(3);

    assertThat(info(ORDERS))
        .returns(0L, DestinationInfo::delayedCount)
        .returns(0L, DestinationInfo::delayedBytes);
    assertThat(cancel()).isEqualTo(Status.ABSENT);
    delay(named("new"), 20);
    reopen();
    assertThat(text(receiveAfter(20))).isEqualTo("new");
    assertThat(store.locate(ID)).hasSize(1);
    assertThat(receiveAll()).isEmpty();
  }

  @Test
  void aQueueThatIsDeclaredAgainHasNoneOfTheRemovedJobs() {
    delay(named("removed"), 10);
    delay(Message.of(Bytes.EMPTY, largeBody()), 10);

    store.remove(ORDERS);
    store.declare(ORDERS);

    assertThat(info(ORDERS).delayedCount()).isZero();
    delay(named("new"), 20);
    reopen();
    assertThat(text(receiveAfter(20))).isEqualTo("new");
    assertThat(receiveAll()).isEmpty();
  }

  @Test
  void largeAndStreamedBodiesWaitAcrossARestart() {
    delay(Message.of(Bytes.EMPTY, largeBody()), 10);
    delay(Message.of(Bytes.EMPTY, streamed()), 20);
    reopen();

    assertThat(info(ORDERS).delayedBytes()).isEqualTo(2 * limits.maxBodyBytes());
    assertThat(receiveAfter(10).readBody()).isEqualTo(largeBody());
    assertThat(receiveAfter(10).readBody()).isEqualTo(largeBody());
  }

  @Test
  void aJobOwnsItsStreamedBodyUntilItIsCancelled() {
    Content body = streamed();
    delay(Message.of(Bytes.EMPTY, body).withIdentity(ID), 10);

    assertThat(refusal(() -> delay(Message.of(Bytes.EMPTY, body), 10)))
        .isEqualTo(Code.CONTENT_NOT_READY);
    assertThat(diskHolders())
        .extracting(DiskHolder::destination, DiskHolder::count, DiskHolder::bytes)
        .containsExactly(tuple(Optional.of(ORDERS), 1L, body.size()));
    cancel();
    assertThat(diskHolders()).isEmpty();
  }

  @Test
  void aJobThatExpiresBeforeItIsDueIsTreatedAsExpiredAtItsTime() {
    Destination offers = Destination.queue("offers");
    store.declare(offers, DestinationOptions.DEFAULT.deadLetteringExpiredTo(DEAD.name()));
    queue = store.workQueue(offers);
    long now = clock.millis();
    commit(tx -> {
      tx.enqueueAfter(offers, message("expired").expiringAt(now + 10), 20);
      tx.enqueueAfter(offers, message("valid").expiringAt(now + 21), 20);
    });
    advance(19);
    assertThat(store.expire(clock.millis(), 10)).isZero();
    assertThat(info(offers).delayedCount()).isEqualTo(2);
    advance(1);

    assertThat(receiveAll()).containsExactly("valid");
    eventually().untilAsserted(() -> assertThat(bodies(DEAD)).containsExactly("expired"));
    assertThat(deadLetters()).extracting(DeadLetter::reason).containsExactly("expired");
  }

  @Test
  void aJobIsCheckedAtItsCommitLikeAnyMessage() {
    store.declare(NEWS);
    Destination unknown = Destination.queue("unknown");
    Message tooLarge = Message.of(bytes(limits.maxHeaderBytes() + 1), Bytes.EMPTY);

    assertThat(refusalOf(tx -> tx.enqueueAfter(unknown, message("a"), 10)))
        .isEqualTo(Code.UNKNOWN_DESTINATION);
    assertThat(refusalOf(tx -> tx.cancelDelayed(unknown, ID))).isEqualTo(Code.UNKNOWN_DESTINATION);
    assertThat(refusalOf(tx -> tx.enqueueAfter(NEWS, message("a"), 10))).isEqualTo(Code.WRONG_KIND);
    assertThat(refusalOf(tx -> tx.enqueueAt(NEWS, message("a"), 0))).isEqualTo(Code.WRONG_KIND);
    assertThat(refusalOf(tx -> tx.enqueueAfter(DEAD, message("a"), 10))).isEqualTo(Code.WRONG_KIND);
    assertThat(refusal(() -> delay(message("a").inLane(3), 10))).isEqualTo(Code.UNKNOWN_LANE);
    assertThat(refusal(() -> delay(tooLarge, 10))).isEqualTo(Code.MESSAGE_TOO_LARGE);
    assertThat(refusal(() -> delay(message("a").expiringAt(clock.millis()), 10)))
        .isEqualTo(Code.ALREADY_EXPIRED);
    assertThat(store.destinations()).allMatch(info -> info.delayedCount() == 0);
  }

  @Test
  void jobsCountTowardsTheSizeOfTheirTransaction() {
    Message large = Message.of(Bytes.EMPTY, largeBody());
    int tooMany = (int) (limits.maxTransactionBytes() / limits.maxBodyBytes()) + 1;

    assertThat(
            refusalOf(
                tx -> IntStream.range(0, tooMany).forEach(i -> tx.enqueueAfter(ORDERS, large, 1))))
        .isEqualTo(Code.TRANSACTION_TOO_LARGE);
  }

  @Test
  void badArgumentsAreRefusedAtOnceAndAddNoOperation() {
    StoreTransaction tx = store.begin();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> tx.enqueueAt(ORDERS, message("a"), -1))
        .withMessageContainingAll("dueAtMillis", "-1");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> tx.enqueueAfter(ORDERS, message("a"), -5))
        .withMessageContainingAll("delayMillis", "-5");
    assertThatNullPointerException().isThrownBy(() -> tx.enqueueAt(null, message("a"), 1));
    assertThatNullPointerException().isThrownBy(() -> tx.enqueueAfter(ORDERS, null, 1));
    assertThatNullPointerException().isThrownBy(() -> tx.cancelDelayed(ORDERS, null));
    assertThat(tx.commit().outcomes()).isEmpty();
    assertThat(refusal(() -> tx.enqueueAfter(ORDERS, message("a"), 1)))
        .isEqualTo(Code.TRANSACTION_ENDED);
    assertThat(refusal(() -> tx.cancelDelayed(ORDERS, ID))).isEqualTo(Code.TRANSACTION_ENDED);
  }

  @Test
  void aBlockedReceiverWakesForAJobThatIsDueBeforeTheOneItWaitsFor() {
    reopenWithSystemClock();
    delay(message("in an hour"), 3_600_000);
    CompletableFuture<QueueDelivery> receiver = blockedReceive();
    CompletableFuture<Long> receivedAt = receiver.thenApply(job -> System.currentTimeMillis());
    long dueAtMillis = System.currentTimeMillis() + 100;

    commit(tx -> tx.enqueueAt(ORDERS, message("soon"), dueAtMillis));

    assertThat(text(resultOf(receiver))).isEqualTo("soon");
    assertThat(resultOf(receivedAt)).isGreaterThanOrEqualTo(dueAtMillis);
  }

  @Test
  void aConsumerRunsAJobThatSchedulesItsNextRun() {
    reopenWithSystemClock();
    List<Long> startedAt = new CopyOnWriteArrayList<>();
    put(ORDERS, named("tick"));

    QueueConsumer consumer =
        consume(
            2,
            (job, tx) -> {
              startedAt.add(System.currentTimeMillis());
              if (startedAt.size() < 3) {
                tx.enqueueAfter(ORDERS, named("tick"), 50);
              }
              return Settlement.ACKNOWLEDGE;
            });
    try (consumer) {
      eventually().until(() -> startedAt.size() == 3);
    }

    assertThat(startedAt.get(1) - startedAt.get(0)).isGreaterThanOrEqualTo(50);
    assertThat(startedAt.get(2) - startedAt.get(1)).isGreaterThanOrEqualTo(50);
    assertThat(store.purge(ORDERS)).isZero();
  }

  @Test
  void aDrainRunsTheDueJobsAndLeavesTheOthers() {
    List<String> handled = new CopyOnWriteArrayList<>();
    delay(message("due"), 10);
    delay(message("later"), 11);
    advance(10);

    consume(
            2,
            (job, tx) -> {
              handled.add(text(job));
              return Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(handled).containsExactly("due");
    assertThat(info(ORDERS).delayedCount()).isOne();
  }

  private static Message named(String body) {
    return message(body).withIdentity(ID);
  }

  private void delay(Message message, long delayMillis) {
    commit(tx -> tx.enqueueAfter(ORDERS, message, delayMillis));
  }

  private Status cancel() {
    return statusOf(tx -> tx.cancelDelayed(ORDERS, ID));
  }

  private Bytes largeBody() {
    return bytes((int) limits.maxBodyBytes());
  }

  private Content streamed() {
    ContentWriter writer = store.newContent();
    byte[] body = largeBody().toArray();
    writer.write(body, 0, body.length);
    return writer.finish();
  }

  private List<DiskHolder> diskHolders() {
    return store.diskUse(10).holders().stream()
        .filter(holder -> holder.kind() != DiskHolder.Kind.DEAD_SPACE)
        .toList();
  }
}
