package io.levee.testkit.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.DeadLetter;
import io.levee.store.Position;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueHandler;
import io.levee.store.WorkQueue;
import io.levee.store.topic.Settlement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A job that kills the process is dead-lettered, and its neighbours are not. Closing the store
 * under a running handler stands in for the crash.
 */
public abstract class CrashingJobContract extends WorkQueueContractCase {

  private static final String KILLER = "killer";
  private static final int WORKERS = 4;

  private final AtomicInteger kills = new AtomicInteger();

  @Test
  void onlyTheJobThatCrashesAloneIsDeadLettered() {
    putAll(ORDERS, "a", KILLER, "b", "c");
    crashWhileRunning(4);
    crashWhileRunning(4);

    runUntilDeadLettered();

    assertThat(kills).hasValue(THREE_ATTEMPTS.maxAttempts());
    assertThat(bodies(DEAD)).containsExactly(KILLER);
    assertThat(deadLetters())
        .singleElement()
        .returns(3, DeadLetter::redeliveries)
        .returns("the process ended while no other queue job was running", DeadLetter::reason);
    assertThat(bodies(BILLS)).containsExactlyInAnyOrder("a in 1", "b in 1", "c in 1");
    assertThat(bodies(ORDERS)).isEmpty();
  }

  @Test
  void neighboursSurviveEvenWithASingleAttempt() {
    queue = store.workQueue(ORDERS, RETRYING.deadLetteringTo(DEAD.name(), 1));
    putAll(ORDERS, KILLER, "a", "b");
    crashWhileRunning(3);
    crashWhileRunning(3);

    runUntilDeadLettered();

    assertThat(kills).hasValue(1);
    assertThat(bodies(DEAD)).containsExactly(KILLER);
    assertThat(bodies(BILLS)).containsExactlyInAnyOrder("a in 1", "b in 1");
  }

  @Test
  void aKillerAfterManyHealthyJobsIsFoundWithAtMostThreeExtraCrashes() {
    commit(tx -> IntStream.range(0, 100).forEach(i -> tx.enqueue(ORDERS, message("job " + i))));
    putAll(ORDERS, KILLER, "last");

    runUntilDeadLettered();

    assertThat(kills).hasValueBetween(3 + 2, 3 + 3);
    assertThat(bodies(DEAD)).containsExactly(KILLER);
    assertThat(bodies(BILLS)).hasSize(101).doesNotHaveDuplicates();
  }

  @Test
  void eachCrashOfAnIsolatedJobIsAnAttemptWithABackoff() {
    queue = store.workQueue(ORDERS, RETRYING);
    Position position = put(ORDERS, KILLER);
    crashWhileRunning(1);
    crashWhileRunning(1);
    crashWhileRunning(1);
    assertThat(queue.receive(0)).isEmpty();
    assertThat(stored(position).redeliveries()).isOne();
    advance(100);

    crashWhileRunning(1);

    assertThat(queue.receive(0)).isEmpty();
    reopen();
    assertThat(receiveAfter(500).attempt()).isEqualTo(3);
  }

  @Test
  void aSuspectWaitsForRunningJobsOfOtherQueuesAndThenRunsAlone() throws InterruptedException {
    put(ORDERS, "suspect");
    crashWhileRunning(1);
    crashWhileRunning(1);
    WorkQueue bills = store.workQueue(BILLS);
    List<String> started = new CopyOnWriteArrayList<>();
    Semaphore mayEnd = new Semaphore(0);
    QueueHandler handler =
        (job, tx) -> {
          started.add(text(job));
          mayEnd.acquire();
          return Settlement.ACKNOWLEDGE;
        };
    put(BILLS, "earlier");

    QueueConsumer other = QueueConsumer.start(store, bills, 2, handler);
    eventually().until(() -> !started.isEmpty());
    QueueConsumer own = consume(2, handler);
    try (other;
        own) {
      try {
        Thread.sleep(100); // time to start by mistake
        assertThat(started).containsExactly("earlier");
        mayEnd.release();
        eventually().until(() -> started.contains("suspect"));
        put(BILLS, "later");
        Thread.sleep(100);
        assertThat(started).containsExactly("earlier", "suspect");
      } finally {
        mayEnd.release(3);
      }
      eventually().until(() -> started.contains("later"));
    }

    assertThat(store.destinations()).allMatch(info -> info.messageCount() == 0);
  }

  @Test
  void aRunThatEndsWithAResultClearsTheSuspicion() {
    putAll(ORDERS, "a", "b");
    crashWhileRunning(2);
    crashWhileRunning(2);
    consume(WORKERS, (job, tx) -> Settlement.RETRY).drain();
    advance(100);

    crashWhileRunning(2); // needs both at once, so neither is isolated

    assertThat(receive().attempt()).isEqualTo(2);
    assertThat(receive().attempt()).isEqualTo(2);
  }

  @Test
  void closingTheConsumerFirstIsNoCrash() {
    put(ORDERS, "slow");
    for (int restart = 0; restart < 4; restart++) {
      CompletableFuture<Integer> attempt = new CompletableFuture<>();
      QueueConsumer consumer =
          consume(
              1,
              (job, tx) -> {
                attempt.complete(job.attempt());
                TimeUnit.MINUTES.sleep(1);
                return Settlement.ACKNOWLEDGE;
              });
      assertThat(resultOf(attempt)).isOne();
      consumer.close(Duration.ZERO);
      consumer.close();
      reopen();
    }

    assertThat(receive().attempt()).isOne();
  }

  @Test
  void restartsDoNotCountAgainstAnExplicitReceive() {
    put(ORDERS, "a");
    for (int restart = 0; restart < 5; restart++) {
      assertThat(receive().attempt()).isOne();
      reopen();
    }
  }

  /** Waits until that many handlers run at once, closes the store under them, and reopens it. */
  private void crashWhileRunning(int jobs) {
    AtomicInteger running = new AtomicInteger();
    CountDownLatch crashed = new CountDownLatch(1);
    QueueConsumer consumer =
        consume(
            WORKERS,
            (job, tx) -> {
              running.incrementAndGet();
              crashed.await();
              return Settlement.ACKNOWLEDGE;
            });
    try (consumer) {
      try {
        eventually().until(() -> running.get() == jobs);
        store.close();
      } finally {
        crashed.countDown();
      }
    }
    reopen();
  }

  /** Drains the queue, and restarts after each crash, until there is a dead letter. */
  private void runUntilDeadLettered() {
    for (int start = 0; start < 20 && deadLetters().isEmpty(); start++) {
      drain();
      reopen();
      advance(500);
    }
    drain(); // the neighbours may still be left
  }

  private void drain() {
    consume(
            WORKERS,
            (job, tx) -> {
              if (text(job).equals(KILLER)) {
                kills.incrementAndGet();
                store.close();
              }
              tx.enqueue(BILLS, message(text(job) + " in " + job.attempt()));
              return Settlement.ACKNOWLEDGE;
            })
        .drain();
  }
}
