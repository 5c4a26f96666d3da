package io.levee.testkit.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.DelayedJob;
import io.levee.store.Delays;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Page;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.WaitingRetry;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Listing, cancelling, moving and running delayed jobs and waiting retries. */
public abstract class DelayEditContract extends WorkQueueContractCase {

  private static final MessageIdentity ID = MessageIdentity.of("reminder", 7);
  private static final BranchId BRANCH = new BranchId(1, Bytes.utf8("g"), Bytes.utf8("b"));

  @Test
  void jobsAndRetriesAreListedApartInOrderOfDueTime() {
    long now = clock.millis();
    Position late = waiting("late retry", 400);
    Position early = waiting("early retry", 200);
    commit(tx -> {
      tx.enqueueAfter(ORDERS, message("c").inLane(2).withIdentity(ID).expiringAt(now + 900), 300);
      tx.enqueueAfter(ORDERS, message("a"), 100);
      tx.enqueueAfter(ORDERS, message("b"), 100);
      tx.enqueueAfter(BILLS, message("other"), 100);
    });
    reopen();
    Delays delays = store.delays();

    Page<DelayedJob> first = delays.jobs(ORDERS, 2);
    DelayedJob.Key last = first.items().get(1).key();
    commit(tx -> tx.cancelJob(ORDERS, last));
    Page<DelayedJob> second = delays.jobsAfter(ORDERS, last, 2);
    DelayedJob job = delays.findJob(ORDERS, ID).orElseThrow();
    Page<WaitingRetry> retries = delays.retries(ORDERS, 1);

    assertThat(first.items())
        .map(each -> each.body().orElseThrow().toUtf8())
        .containsExactly("a", "b");
    assertThat(first.more()).isTrue();
    assertThat(second).isEqualTo(new Page<>(List.of(job), false));
    assertThat(job)
        .isEqualTo(
            new DelayedJob(
                new DelayedJob.Key(now + 300, job.key().number()),
                2,
                message("c").header(),
                Optional.of(Bytes.utf8("c")),
                1,
                Optional.of(ID),
                now + 900,
                now));
    assertThat(retries)
        .isEqualTo(new Page<>(List.of(new WaitingRetry(now + 200, stored(early))), true));
    assertThat(delays.retriesAfter(ORDERS, retries.items().get(0), 9))
        .isEqualTo(new Page<>(List.of(new WaitingRetry(now + 400, stored(late))), false));
    assertThat(delays.retryCount(ORDERS)).isEqualTo(2);
    assertThat(delays.retryDueAt(late)).hasValue(now + 400);
    assertThat(refusal(() -> delays.jobs(NEWS, 1))).isEqualTo(Code.UNKNOWN_DESTINATION);
    assertThatIllegalArgumentException().isThrownBy(() -> delays.retries(BILLS, 0));
  }

  @Test
  void aCancelledJobNeverRunsAndFreesItsIdentity() {
    DelayedJob.Key job = delay(message("a").withIdentity(ID));

    assertThat(statusOf(tx -> tx.cancelJob(ORDERS, job))).isEqualTo(Status.APPLIED);

    reopen();
    assertThat(info(ORDERS).delayedBytes()).isZero();
    assertJobIsAbsent(job);
    put(ORDERS, message("again").withIdentity(ID));
    advance(1000);
    assertThat(receiveAll()).containsExactly("again");
  }

  @Test
  void aJobThatIsRunNowWakesAWorkerAndRunsOnce() {
    DelayedJob.Key job = delay(message("a").inLane(1).withIdentity(ID));
    CompletableFuture<QueueDelivery> worker = blockedReceive();

    Receipt receipt =
        commit(tx -> {
          tx.runJobNow(ORDERS, job);
          tx.runJobNow(ORDERS, job);
        });

    QueueDelivery delivery = resultOf(worker);
    assertThat(receipt.outcomes())
        .containsExactly(
            new Outcome(Status.APPLIED, Optional.of(delivery.position())),
            new Outcome(Status.ABSENT, Optional.empty()));
    assertThat(delivery.position().lane()).isOne();
    assertThat(store.locate(ORDERS, ID)).contains(delivery.position());
    assertJobIsAbsent(job);
    assertThat(queue.acknowledge(delivery)).isTrue();
    advance(1000);
    reopen();
    assertThat(receiveAll()).isEmpty();
  }

  @Test
  void aJobThatBecameDueAfterItWasListedStaysInItsQueueOnce() {
    DelayedJob.Key job = delay(message("a").withIdentity(ID));
    advance(1000);

    assertJobIsAbsent(job);

    assertThat(receiveAll()).containsExactly("a");
  }

  @Test
  void aMovedJobKeepsItsDueTimeAndItsLargeBody() throws IOException {
    Bytes body = bytes(limits.inlineBodyBytes() + 1);
    DelayedJob.Key job = delay(Message.of(Bytes.EMPTY, body).inLane(2).withIdentity(ID));

    assertThat(statusOf(tx -> tx.moveJob(ORDERS, job, BILLS))).isEqualTo(Status.APPLIED);

    reopen();
    assertJobIsAbsent(job);
    DelayedJob moved = store.delays().findJob(BILLS, ID).orElseThrow();
    assertThat(moved.lane()).isZero();
    assertThat(moved.body()).isEmpty();
    try (InputStream in = store.delays().openBody(BILLS, moved.key()).orElseThrow()) {
      assertThat(in).hasBinaryContent(body.toArray());
    }
    assertThat(info(ORDERS).delayedBytes()).isZero();
    assertThat(info(BILLS).delayedBytes()).isEqualTo(body.size());
    put(ORDERS, message("the identity is free").withIdentity(ID));
    queue = store.workQueue(BILLS);
    assertThat(receiveAfter(1000).readBody()).isEqualTo(body);
  }

  @Test
  void aJobMovesOnlyToAQueueAndLosesAnIdentityThatIsTakenThere() {
    store.declare(NEWS);
    Position rival = put(BILLS, message("rival").withIdentity(ID));
    DelayedJob.Key job = delay(message("a").withIdentity(ID));

    assertThat(refusalOf(tx -> tx.moveJob(ORDERS, job, NEWS))).isEqualTo(Code.WRONG_KIND);
    commit(tx -> tx.moveJob(ORDERS, job, BILLS));

    advance(1000);
    store.flush();
    assertThat(bodies(BILLS)).containsExactly("rival", "a");
    assertThat(store.locate(ID)).containsExactly(rival);
  }

  @Test
  void aRetryThatIsRunNowWakesAWorkerAndKeepsItsAttempts() {
    Position position = waiting("a", 1000);
    CompletableFuture<QueueDelivery> worker = blockedReceive();

    assertThat(statusOf(tx -> tx.retryNow(position))).isEqualTo(Status.APPLIED);

    assertThat(resultOf(worker))
        .returns(position, QueueDelivery::position)
        .returns(2, QueueDelivery::attempt);
    reopen();
    assertThat(store.delays().retryCount(ORDERS)).isZero();
    assertThat(receiveAll()).containsExactly("a");
  }

  @Test
  void aCancelledRetryIsGone() {
    Position position = waiting("a", 1000);

    assertThat(statusOf(tx -> tx.cancelRetry(position))).isEqualTo(Status.APPLIED);

    assertRetryIsAbsent(position);
    advance(1000);
    assertThat(receiveAll()).isEmpty();
    assertThat(info(ORDERS).messageCount()).isZero();
  }

  @Test
  void aRetryThatIsDueOrLeasedIsLeftToTheWorker() {
    Position position = waiting("a", 1000);
    advance(1000);
    assertRetryIsAbsent(position);
    QueueDelivery delivery = receive();

    assertRetryIsAbsent(position);

    assertThat(queue.receive(0)).isEmpty();
    assertThat(queue.acknowledge(delivery)).isTrue();
    assertThat(deadLetters()).isEmpty();
  }

  @Test
  void aHeldRetryIsSkippedWithoutFailingTheOthers() {
    Position held = waiting("held", 1000);
    Position free = waiting("free", 1000);
    prepare(BRANCH, tx -> tx.acknowledge(held));
    assertThat(store.delays().retries(ORDERS, 9).items())
        .map(retry -> retry.message().position())
        .containsExactly(free);

    Receipt receipt =
        commit(tx -> {
          tx.cancelRetry(held);
          tx.retryNow(held);
          tx.retryNow(free);
        });

    assertThat(receipt.outcomes())
        .map(Outcome::status)
        .containsExactly(Status.ABSENT, Status.ABSENT, Status.APPLIED);
    store.dtx().rollback(BRANCH);
    assertThat(receiveAll()).containsExactly("free");
    assertThat(text(receiveAfter(1000))).isEqualTo("held");
  }

  @Test
  void aPurgeLeavesNothingToListOrRun() {
    Position position = waiting("retry", 1000);
    DelayedJob.Key job = delay(message("job").withIdentity(ID));

    store.purge(ORDERS);

    assertJobIsAbsent(job);
    assertRetryIsAbsent(position);
    assertThat(receiveAll()).isEmpty();
  }

  @Test
  void aBranchCannotEditThem() {
    Position position = waiting("retry", 1000);
    DelayedJob.Key job = delay(message("job"));
    List<Consumer<StoreTransaction>> edits =
        List.of(
            tx -> tx.cancelJob(ORDERS, job),
            tx -> tx.runJobNow(ORDERS, job),
            tx -> tx.moveJob(ORDERS, job, BILLS),
            tx -> tx.cancelRetry(position),
            tx -> tx.retryNow(position));

    for (Consumer<StoreTransaction> edit : edits) {
      StoreTransaction work = store.begin();
      edit.accept(work);
      assertThat(refusal(() -> store.dtx().prepare(BRANCH, work))).isEqualTo(Code.NOT_IN_BRANCH);
    }
  }

  /** Holds for every interleaving. */
  @Test
  void whatRacesWithAWorkerIsEitherCancelledOrRunOnce() {
    int count = 10;
    Map<String, Consumer<StoreTransaction>> cancels = new HashMap<>();
    List<Consumer<StoreTransaction>> runs = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      Position position = waiting("retry " + i, i);
      cancels.put("retry " + i, tx -> tx.cancelRetry(position));
      runs.add(tx -> tx.retryNow(position));
    }
    commit(tx ->
        IntStream.rangeClosed(1, count)
            .forEach(i -> tx.enqueueAfter(ORDERS, message("job " + i), i)));
    for (DelayedJob job : store.delays().jobs(ORDERS, count).items()) {
      cancels.put(job.body().orElseThrow().toUtf8(), tx -> tx.cancelJob(ORDERS, job.key()));
      runs.add(tx -> tx.runJobNow(ORDERS, job.key()));
    }

    CompletableFuture<Void> runner =
        CompletableFuture.runAsync(() -> runs.forEach(this::commit), NEW_THREAD);
    CompletableFuture<List<String>> cancelled =
        CompletableFuture.supplyAsync(
            () ->
                cancels.keySet().stream()
                    .filter(name -> statusOf(cancels.get(name)) == Status.APPLIED)
                    .toList(),
            NEW_THREAD);
    List<String> ended = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      advance(1);
      store.flush();
      ended.addAll(receiveAll());
    }
    runner.join();
    ended.addAll(cancelled.join());
    ended.addAll(receiveAll());

    assertThat(ended).containsExactlyInAnyOrderElementsOf(cancels.keySet());
  }

  private DelayedJob.Key delay(Message message) {
    commit(tx -> tx.enqueueAfter(ORDERS, message, 1000));
    return store.delays().jobs(ORDERS, 1).items().get(0).key();
  }

  private Position waiting(String body, long delayMillis) {
    Position position = put(ORDERS, body);
    assertThat(queue.retry(receive(), "busy", delayMillis)).isTrue();
    return position;
  }

  private void assertJobIsAbsent(DelayedJob.Key job) {
    Receipt receipt =
        commit(tx -> {
          tx.cancelJob(ORDERS, job);
          tx.runJobNow(ORDERS, job);
          tx.moveJob(ORDERS, job, BILLS);
        });
    assertThat(receipt.outcomes()).map(Outcome::status).containsOnly(Status.ABSENT);
    assertThat(store.delays().jobs(ORDERS, 1).items()).isEmpty();
    assertThat(store.delays().findJob(ORDERS, ID)).isEmpty();
    assertThat(store.delays().openBody(ORDERS, job)).isEmpty();
  }

  private void assertRetryIsAbsent(Position position) {
    Receipt receipt =
        commit(tx -> {
          tx.cancelRetry(position);
          tx.retryNow(position);
        });
    assertThat(receipt.outcomes()).map(Outcome::status).containsOnly(Status.ABSENT);
    assertThat(store.delays().retries(ORDERS, 1).items()).isEmpty();
    assertThat(store.delays().retryDueAt(position)).isEmpty();
  }
}
