package io.levee.leveldb.lease;

import static io.levee.testkit.contract.Commits.commit;
import static io.levee.testkit.contract.Commits.put;
import static io.levee.testkit.contract.StoreContractCase.eventually;
import static io.levee.testkit.contract.StoreContractCase.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.WorkQueue;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the contracts of delayed jobs leave open: cost, erasing, and a full disk. */
class DelayedJobTest {

  private static final Destination JOBS = Destination.queue("jobs");

  private final ManualClock clock = new ManualClock(Instant.ofEpochMilli(1_000_000));
  private final StoreOptions options =
      StoreOptions.DEFAULT.withHousekeepingIntervalMillis(0).withClock(clock);
  private final MemoryDisk disk = new MemoryDisk();
  private final AtomicInteger visited = new AtomicInteger();
  private Engine engine;

  @Test
  void aReadyJobReadsNoDelayedOneEvenAfterARestart() {
    try (MessageStore store = open(options)) {
      commit(store, tx -> times(5_000).forEach(i -> tx.enqueueAfter(JOBS, message("" + i), 1 + i)));
      commit(store, tx -> tx.enqueue(JOBS, message("ready")));
    }
    visited.set(0);

    try (MessageStore store = open(options)) {
      assertThat(receiveAll(store.workQueue(JOBS))).containsExactly("ready");
      clock.advance(Duration.ofMillis(2));
      assertThat(receiveAll(store.workQueue(JOBS))).containsExactly("0", "1");
    }

    assertThat(visited).hasValueLessThan(50);
  }

  /** More than one call's pages, and more than the dispatch index gives slots to. */
  @Test
  @Tag("slow")
  void manyWaitingRetriesHideNoJobAndEachReturnsOnce() {
    int retries = 12_000;
    try (MessageStore store = open(options)) {
      commit(store, tx -> times(retries).forEach(i -> tx.enqueue(JOBS, message("" + i))));
      WorkQueue queue = store.workQueue(JOBS);
      times(retries).forEach(i -> queue.retry(queue.receive(0).orElseThrow(), "failed"));
      commit(store, tx -> tx.enqueue(JOBS, message("ready")));
    }

    try (MessageStore store = open(options)) {
      WorkQueue queue = store.workQueue(JOBS);
      assertThat(receiveAll(queue)).containsExactly("ready");
      clock.advance(Duration.ofSeconds(1));
      assertThat(receiveAll(queue)).isEqualTo(times(retries).mapToObj(i -> "" + i).toList());
    }
  }

  @Test
  void aJobThatIsDueOnAFullDiskArrivesOnceThereIsSpace() {
    try (MessageStore store = open(options)) {
      commit(store, tx -> tx.enqueueAfter(JOBS, message("job"), 10));
      WorkQueue queue = store.workQueue(JOBS);
      disk.setCapacityBytes(1 << 20);
      clock.advance(Duration.ofMillis(10));
      assertThat(queue.receive(0)).isEmpty();

      disk.setCapacityBytes(400 << 20); // still below the reserve

      assertThat(receiveAll(queue)).containsExactly("job");
    }
  }

  @Test
  void dueRetryIsReceivedWhileItsBatchIsStillBeingPublished() throws Exception {
    Destination other = Destination.queue("other");
    CompletableFuture<Void> paused = new CompletableFuture<>();
    CompletableFuture<Void> resume = new CompletableFuture<>();
    InstantSource pausing =
        () -> {
          if (Thread.currentThread().getName().equals("paused receiver")) {
            paused.complete(null);
            resume.join();
          }
          return clock.instant();
        };
    try (MessageStore store = open(options.withClock(pausing))) {
      store.declare(other);
      commit(store, tx -> tx.enqueue(JOBS, message("job")));
      WorkQueue queue = store.workQueue(JOBS);
      WorkQueue otherQueue = store.workQueue(other);
      queue.retry(queue.receive(0).orElseThrow(), "failed", 60_000);
      assertThat(queue.receive(0)).isEmpty();
      clock.advance(Duration.ofMinutes(1));
      // A receiver reads the clock under its queue's lock, which stops the publisher at that queue.
      Thread receiver = new Thread(() -> otherQueue.receive(0), "paused receiver");
      Thread publisher = new Thread(() -> commit(store, tx -> tx.enqueue(other, message("x"))));
      try {
        receiver.start();
        paused.join();
        publisher.start();
        eventually().until(() -> store.find(other).orElseThrow().messageCount() == 1);

        assertThat(queue.receive(0)).isPresent();
      } finally {
        resume.complete(null);
        receiver.join();
        publisher.join();
      }
    }
  }

  @Test
  void restoredRetryTimeIsExactWhileTheClockRuns() {
    InstantSource ticking =
        () -> {
          clock.advance(Duration.ofMillis(1));
          return clock.instant();
        };
    try (LevelDbMessageStore store = MemoryStores.open(disk, options.withClock(ticking))) {
      store.declare(JOBS);
      Position job = put(store, JOBS, message("job"));

      store.delayedJobs().setRetryAt(job, 5_000_000);

      assertThat(store.delays().retryDueAt(job)).hasValue(5_000_000);
    }
  }

  @Test
  void theHousekeeperAdmitsJobsWithoutAReceiver() {
    try (MessageStore store = open(options.withHousekeepingIntervalMillis(10))) {
      commit(store, tx -> tx.enqueueAfter(JOBS, message("job"), 10));
      clock.advance(Duration.ofMillis(10));

      eventually().until(() -> store.find(JOBS).orElseThrow().messageCount() == 1);
    }
  }

  @Test
  void erasingPurgedJobsSparesALaterJobWithTheSameIdentity() {
    try (MessageStore store = open(options)) {
      commit(store, tx -> times(2_500).forEach(i -> tx.enqueueAfter(JOBS, job(i), 10)));
      assertThat(store.purge(JOBS)).isEqualTo(2_500);
      commit(store, tx -> tx.enqueueAfter(JOBS, job(0), 10));
    }

    try (MessageStore store = open(options.withHousekeepingIntervalMillis(10))) {
      eventually().until(() -> keys(KeyFamily.DELAYED_ENTRY) == 1);
      assertThat(keys(KeyFamily.IDENTITY)).isOne();
      assertThat(keys(KeyFamily.CHUNK)).isOne();

      store.remove(JOBS);

      eventually().until(() -> keys(KeyFamily.COUNTERS) == 0);
      assertThat(Stream.of(KeyFamily.DELAYED_ENTRY, KeyFamily.IDENTITY, KeyFamily.CHUNK))
          .allMatch(family -> keys(family) == 0);
    }
  }

  private static Message job(int number) {
    Bytes body = Bytes.wrap(new byte[number % 100 == 0 ? 5_000 : 5]);
    return Message.of(Bytes.EMPTY, body).withIdentity(MessageIdentity.of("p", number));
  }

  private int keys(KeyFamily family) {
    AtomicInteger count = new AtomicInteger();
    engine.scan(Keys.family(family), (key, value) -> count.incrementAndGet() > 0);
    return count.get();
  }

  private static IntStream times(int count) {
    return IntStream.range(0, count);
  }

  private static List<String> receiveAll(WorkQueue queue) {
    return Stream.generate(() -> queue.receive(0))
        .takeWhile(Optional::isPresent)
        .map(job -> job.orElseThrow().readBody().toUtf8())
        .toList();
  }

  private MessageStore open(StoreOptions chosen) {
    engine = MemoryEngine.open(disk);
    Engine counting =
        new ForwardingEngine(engine) {
          @Override
          public boolean scan(KeyRange range, ScanVisitor visitor) {
            return super.scan(
                range, (key, value) -> visited.incrementAndGet() > 0 && visitor.visit(key, value));
          }
        };
    MessageStore store = LevelDbMessageStore.open(counting, chosen);
    store.declare(JOBS);
    return store;
  }
}
