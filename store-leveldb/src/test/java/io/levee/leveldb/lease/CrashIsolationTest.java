package io.levee.leveldb.lease;

import static io.levee.testkit.contract.Commits.put;
import static io.levee.testkit.contract.StoreContractCase.eventually;
import static io.levee.testkit.contract.StoreContractCase.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueHandler;
import io.levee.store.StoreException;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.DeliveryHandler;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Settlement;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicConsumer;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Jobs that are suspected of killing the process. Closing the store under a handler is a crash. */
class CrashIsolationTest {

  private static final Destination JOBS = Destination.queue("jobs");
  private static final Destination OTHERS = Destination.queue("others");
  private static final WorkQueueOptions OPTIONS =
      WorkQueueOptions.DEFAULT.withLeaseMillis(Long.MAX_VALUE).backingOff(List.of(0L, 1L));

  private final ManualClock clock = new ManualClock(Instant.ofEpochMilli(1_000_000));
  private final MemoryDisk disk = new MemoryDisk();
  private final AtomicInteger started = new AtomicInteger();
  private final AtomicInteger limitChecks = new AtomicInteger();
  private CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private MessageStore store = open();

  @AfterEach
  void close() {
    store.close();
    unblocked.complete(null);
  }

  @Test
  void closingWithATimeoutIsNoCrashEvenIfTheStoreClosesBeforeTheHandlerReturns() {
    send(JOBS, "long");

    for (int shutdown = 0; shutdown < 5; shutdown++) {
      assertThat(startBlocked().close(Duration.ZERO)).isFalse();
      restart();
    }

    assertThat(attemptOfNext()).isOne();
  }

  @Test
  void closingAGroupsConsumerWithATimeoutIsNoCrashEither() {
    append("long");

    for (int shutdown = 0; shutdown < 3; shutdown++) {
      started.set(0);
      TopicConsumer consumer = TopicConsumer.start(store, group("g"), 1, blockingDelivery());
      eventually().until(() -> started.get() == 1);
      assertThat(consumer.close(Duration.ZERO)).isFalse();
      restart();
    }

    assertThat(drain("g")).containsExactly("long");
  }

  @Test
  void aSuspectThatTheDiskReserveBlocksLetsOthersFreeSpace() {
    sendSuspect();
    send(OTHERS, "frees space");
    disk.setCapacityBytes(400 << 20);
    QueueHandler enqueues =
        (job, tx) -> {
          started.incrementAndGet();
          tx.enqueue(JOBS, message("more"));
          return Settlement.ACKNOWLEDGE;
        };

    try (QueueConsumer blocked = QueueConsumer.start(store, queue(JOBS), 1, enqueues)) {
      eventually().until(() -> started.get() > 0);
      consumeOthers();
      eventually().until(() -> count(OTHERS) == 0);
      assertThat(blocked.isRunning()).isTrue();
    }
  }

  @Test
  void aBlockedSuspectHoldsUpOthersOnlyOnce() {
    sendSuspect();
    Destination slow = Destination.queue("slow");
    store.declare(slow);
    send(slow, "runs for long");
    QueueConsumer.start(store, queue(slow), 1, blocking());
    eventually().until(() -> started.get() == 1);
    QueueConsumer.start(
        store,
        queue(JOBS),
        1,
        (job, tx) -> {
          started.incrementAndGet();
          throw new StoreException(StoreException.Code.DISK_RESERVE, "The disk is full.");
        });

    eventually()
        .until(() -> {
          clock.advance(Duration.ofMinutes(1));
          return started.get() > 1;
        });

    eventually().until(() -> started.get() > 3); // with the clock standing still
  }

  @Test
  void othersRunAfterTheLimitAndACrashThenOnlyLengthensIt() {
    sendSuspect();

    runBesideAnotherJobAfter(Duration.ofMinutes(1));
    restart();
    runBesideAnotherJobAfter(Duration.ofMinutes(4));
    restart();
    startBlocked();
    restart();

    assertThat(attemptOfNext()).as("only the last crash was alone").isEqualTo(2);
  }

  @Test
  void aGroupsKillerSparesItsNeighboursOtherGroupsAndQueues() {
    append("killer", "neighbour");
    send(JOBS, "bystander");
    for (int crash = 0; crash < 2; crash++) {
      startBlocked();
      TopicConsumer.start(store, group("killed"), 2, blockingDelivery());
      TopicConsumer.start(store, group("other"), 2, blockingDelivery());
      eventually().until(() -> started.get() == 5);
      restart();
    }

    started.set(0);
    TopicConsumer.start(store, group("killed"), 1, blockingDelivery());
    eventually().until(() -> started.get() == 1);
    TopicConsumer.start(store, group("killed"), 1, blockingDelivery());
    TopicConsumer.start(store, group("other"), 2, blockingDelivery());
    QueueConsumer.start(store, queue(JOBS), 1, blocking());
    eventually().until(() -> group("other").info().redelivered() == 4);
    awaitWaitingJob();
    assertThat(started).hasValue(1);
    restart();

    assertThat(drain("killed")).containsExactly("neighbour");
    assertThat(drain("other")).containsExactly("killer", "neighbour");
    assertThat(store.topics().get("dead").read(Seek.after(0), 10).messages())
        .extracting(letter -> letter.message().value().toUtf8())
        .containsExactly("killer");
    assertThat(attemptOfNext()).isOne();
  }

  @Test
  void aGroupsMessageThatWaitsBehindASuspectAtACloseKeepsItsAttempt() {
    sendSuspect();
    append("waits");
    startBlocked();
    TopicConsumer consumer = TopicConsumer.start(store, group("g"), 1, blockingDelivery());
    awaitWaitingJob();

    consumer.close();
    unblocked.complete(null);

    assertThat(drain("g")).containsExactly("waits");
  }

  @Test
  void aFailureAfterCrashesIsRetriedAtOnceWithinTheLimit() {
    append("fails once");
    group("g").alter(group("g").info().options().givingUpAfter(2));
    for (int crash = 0; crash < 2; crash++) {
      group("g").poll(1);
      restart();
    }

    TopicConsumer.start(
            store,
            group("g"),
            1,
            (delivery, _) -> delivery.deliveries() == 3 ? Settlement.RETRY : Settlement.ACKNOWLEDGE)
        .drain();

    assertThat(group("g").info().committed()).isOne();
    assertThat(group("g").info().givenUp()).isZero();
  }

  private void append(String... values) {
    store.topics().create("dead", TopicOptions.KEEP_ALL);
    Topic events = store.topics().create("events", TopicOptions.KEEP_ALL);
    List.of(values).forEach(value -> events.append(TopicMessage.of(Bytes.utf8(value))));
  }

  /** With a single attempt, one crash that counts is too many. */
  private ConsumerGroup group(String name) {
    GroupOptions options = GroupOptions.withAckDeadlineMillis(600_000).holding(2);
    return store
        .topics()
        .get("events")
        .createGroupIfAbsent(name, options.givingUpAfter(1).deadLetteringTo("dead"));
  }

  private DeliveryHandler blockingDelivery() {
    return (_, _) -> {
      CompletableFuture<Void> until = unblocked;
      started.incrementAndGet();
      until.join();
      return Settlement.ACKNOWLEDGE;
    };
  }

  private List<String> drain(String group) {
    List<String> handled = new CopyOnWriteArrayList<>();
    TopicConsumer.start(
            store,
            group(group),
            1,
            (delivery, _) -> {
              handled.add(delivery.message().message().value().toUtf8());
              return Settlement.ACKNOWLEDGE;
            })
        .drain();
    return handled;
  }

  private void runBesideAnotherJobAfter(Duration limit) {
    send(OTHERS, "waits");
    startBlocked();
    consumeOthers();
    clock.advance(limit.minusMillis(1));
    awaitWaitingJob();
    assertThat(count(OTHERS)).isOne();
    clock.advance(Duration.ofMillis(1));
    eventually().until(() -> count(OTHERS) == 0);
  }

  @Test
  void aSuspectWaitsForARunningJobOnlyUpToTheLimit() {
    sendSuspect();
    send(OTHERS, "waits for the suspect");
    QueueConsumer.start(store, queue(OTHERS), 1, blocking());
    eventually().until(() -> started.get() == 1);
    QueueConsumer.start(store, queue(JOBS), 1, blocking());
    awaitWaitingJob();
    assertThat(started).hasValue(1);

    clock.advance(Duration.ofMinutes(1));

    eventually().until(() -> started.get() == 2);
    restart();
    assertThat(attemptOfNext()).isOne();
  }

  @Test
  void aKillerBehindManyRetriesIsFound() {
    for (int job = 0; job < 2 * CrashIsolation.MARKED_RUNS; job++) {
      send(JOBS, "fails");
    }
    send(JOBS, "kills");
    QueueHandler blocks = blocking();
    AtomicInteger attempt = new AtomicInteger();

    for (int crash = 0; crash < 5; crash++) {
      started.set(0);
      QueueConsumer.start(
          store,
          queue(JOBS),
          1,
          (job, tx) -> {
            if (job.readBody().toUtf8().equals("fails")) {
              return Settlement.retryAfterMillis(1);
            }
            attempt.set(job.attempt());
            return blocks.handle(job, tx);
          });
      eventually().until(() -> started.get() == 1);
      restart();
      clock.advance(Duration.ofMillis(1));
    }

    assertThat(attempt).hasValue(2);
  }

  /** Waits until a job has compared the current time with its limit, and has gone on waiting. */
  private void awaitWaitingJob() {
    int before = limitChecks.get();
    eventually().until(() -> limitChecks.get() >= before + 3);
  }

  private Instant readClock() {
    Instant now = clock.instant();
    String isolation = CrashIsolation.class.getName();
    if (StackWalker.getInstance()
        .walk(calls -> calls.anyMatch(call -> call.getClassName().equals(isolation)))) {
      limitChecks.incrementAndGet();
    }
    return now;
  }

  private void sendSuspect() {
    send(JOBS, "suspect");
    for (int crash = 0; crash < 2; crash++) {
      startBlocked();
      restart();
    }
    started.set(0);
  }

  private QueueConsumer startBlocked() {
    started.set(0);
    QueueConsumer consumer = QueueConsumer.start(store, queue(JOBS), 1, blocking());
    eventually().until(() -> started.get() == 1);
    return consumer;
  }

  /** Ignores interrupts. */
  private QueueHandler blocking() {
    return (job, tx) -> {
      CompletableFuture<Void> until = unblocked;
      started.incrementAndGet();
      until.join();
      return Settlement.ACKNOWLEDGE;
    };
  }

  private void consumeOthers() {
    QueueConsumer.start(store, queue(OTHERS), 1, (job, tx) -> Settlement.ACKNOWLEDGE);
  }

  private void restart() {
    close();
    unblocked = new CompletableFuture<>();
    store = open();
  }

  private int attemptOfNext() {
    return queue(JOBS).receive(0).orElseThrow().attempt();
  }

  private long count(Destination queue) {
    return store.find(queue).orElseThrow().messageCount();
  }

  private WorkQueue queue(Destination queue) {
    return store.workQueue(queue, OPTIONS);
  }

  private void send(Destination queue, String body) {
    put(store, queue, message(body));
  }

  private MessageStore open() {
    MessageStore opened = MemoryStores.open(disk, StoreOptions.DEFAULT.withClock(this::readClock));
    opened.declare(JOBS);
    opened.declare(OTHERS);
    return opened;
  }
}
