package io.levee.leveldb.lease;

import static io.levee.testkit.contract.Commits.put;
import static io.levee.testkit.contract.StoreContractCase.eventually;
import static io.levee.testkit.contract.StoreContractCase.message;
import static io.levee.testkit.contract.StoreContractCase.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.StoreOptions;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Settlement;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.FaultyEngine;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the work queue contracts leave open: scale, wake-ups, failed and read-only stores. */
class WorkQueueTest {

  private static final Destination JOBS = Destination.queue("jobs");
  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);

  @Test
  @Tag("slow")
  void sixteenWorkersHandleEachOf100000JobsOnce(@TempDir Path directory) {
    int jobs = 100_000;
    AtomicIntegerArray handled = new AtomicIntegerArray(jobs);
    try (MessageStore store = LevelDbMessageStore.open(directory, OPTIONS)) {
      store.declare(JOBS, DestinationOptions.DEFAULT.withLanes(3));
      WorkQueue queue =
          store.workQueue(JOBS, WorkQueueOptions.DEFAULT.withLeaseMillis(Long.MAX_VALUE));
      QueueConsumer consumer =
          QueueConsumer.start(
              store,
              queue,
              16,
              (job, tx) -> {
                handled.incrementAndGet(Integer.parseInt(job.readBody().toUtf8()));
                return Settlement.ACKNOWLEDGE;
              });
      for (int first = 0; first < jobs; first += 100) {
        StoreTransaction send = store.begin();
        for (int job = first; job < first + 100; job++) {
          send.enqueue(JOBS, message(Integer.toString(job)).inLane(job % 3));
        }
        send.commit(CommitDurability.BUFFERED);
      }
      consumer.drain();

      assertThat(IntStream.range(0, jobs).filter(job -> handled.get(job) != 1)).isEmpty();
      assertThat(store.find(JOBS).orElseThrow().messageCount()).isZero();
    }
  }

  /** A thread's count of waits grows whenever it wakes up and waits again. */
  @Test
  void idleWorkersDoNotPollAndASendWakesOne() {
    Destination idle = Destination.queue("idle");
    try (MessageStore store = MemoryStores.open(new MemoryDisk(), OPTIONS)) {
      store.declare(idle);
      store.declare(JOBS);
      WorkQueue queue = store.workQueue(idle, WorkQueueOptions.DEFAULT.withLeaseMillis(3_600_000));
      try (QueueConsumer consumer =
          QueueConsumer.start(store, queue, 16, (job, tx) -> Settlement.ACKNOWLEDGE)) {
        List<Thread> workers = threadsNamed("levee-consumer " + idle);
        assertThat(workers).hasSize(16);
        List<Long> before = waitsOnceIdle(workers);

        send(store, JOBS);
        eventually().during(Duration.ofMillis(250)).until(consumer::isRunning);
        assertThat(waitsOnceIdle(workers)).isEqualTo(before);

        send(store, idle);
        eventually().until(() -> store.find(idle).orElseThrow().messageCount() == 0);
        List<Long> after = waitsOnceIdle(workers);
        assertThat(IntStream.range(0, 16).filter(i -> after.get(i) > before.get(i)).count())
            .as("the receiver, and a worker or two that take over watching its lease")
            .isBetween(1L, 4L);
      }
    }
  }

  private static List<Thread> threadsNamed(String name) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals(name))
        .toList();
  }

  private static List<Long> waitsOnceIdle(List<Thread> workers) {
    eventually()
        .until(() -> workers.stream().allMatch(w -> w.getState() == Thread.State.TIMED_WAITING));
    return workers.stream().map(WorkQueueTest::waits).toList();
  }

  @SuppressWarnings("deprecation") // threadId() needs Java 19
  private static long waits(Thread thread) {
    return ManagementFactory.getThreadMXBean().getThreadInfo(thread.getId()).getWaitedCount();
  }

  @Test
  void aFailedWriteWakesBlockedReceivers() {
    FaultyEngine engine = new FaultyEngine(MemoryEngine.open(new MemoryDisk()));
    try (MessageStore store = LevelDbMessageStore.open(engine, OPTIONS)) {
      store.declare(JOBS);
      WorkQueue queue = store.workQueue(JOBS);
      CompletableFuture<Code> woken = new CompletableFuture<>();
      Thread receiver =
          Thread.ofPlatform()
              .start(() -> woken.complete(refusal(() -> queue.receive(Long.MAX_VALUE))));
      waitsOnceIdle(List.of(receiver));

      engine.failBefore(1);
      assertThat(refusal(() -> send(store, JOBS))).isEqualTo(Code.STORE_FAILED);

      eventually().until(woken::isDone);
      assertThat(woken).isCompletedWithValue(Code.STORE_FAILED);
    }
  }

  @Test
  @Tag("slow")
  void aBlockedTopicWorkerSleepsUntilAWriteFails() {
    FaultyEngine engine = new FaultyEngine(MemoryEngine.open(new MemoryDisk()));
    try (MessageStore store = LevelDbMessageStore.open(engine, OPTIONS)) {
      store.declare(JOBS);
      ConsumerGroup group =
          store
              .topics()
              .create("events", TopicOptions.KEEP_ALL)
              .createGroup("g", GroupOptions.withAckDeadlineMillis(1));
      CompletableFuture<Code> woken = new CompletableFuture<>();
      Thread worker =
          new Thread(() -> woken.complete(refusal(() -> group.poll(1, Long.MAX_VALUE))));
      worker.start();
      List<Long> waits = waitsOnceIdle(List.of(worker));
      eventually().during(Duration.ofMillis(1_200)).until(worker::isAlive);
      assertThat(waitsOnceIdle(List.of(worker))).isEqualTo(waits);

      engine.failBefore(1);
      assertThat(refusal(() -> send(store, JOBS))).isEqualTo(Code.STORE_FAILED);

      eventually().until(woken::isDone);
      assertThat(woken).isCompletedWithValue(Code.STORE_FAILED);
    }
  }

  @Test
  void aRetryThatAFullDiskRefusesKeepsTheLease() {
    MemoryDisk disk = new MemoryDisk();
    try (MessageStore store = MemoryStores.open(disk, StoreOptions.DEFAULT)) {
      store.declare(JOBS);
      send(store, JOBS);
      WorkQueue queue = store.workQueue(JOBS);
      QueueDelivery job = queue.receive(0).orElseThrow();

      disk.setCapacityBytes(1 << 20);
      assertThat(refusal(() -> queue.retry(job, "failed", 0))).isEqualTo(Code.DISK_FULL);
      assertThat(queue.receive(0)).isEmpty();
      disk.setCapacityBytes(1L << 40);

      assertThat(queue.retry(job, "failed", 0)).isTrue();
      assertThat(queue.receive(0).orElseThrow().attempt()).isEqualTo(2);
    }
  }

  @Test
  void aReadOnlyStoreHasNoWorkQueues() {
    MemoryDisk disk = new MemoryDisk();
    try (MessageStore store = MemoryStores.open(disk, OPTIONS)) {
      store.declare(JOBS);
    }
    try (MessageStore store = LevelDbMessageStore.openReadOnly(MemoryEngine.open(disk), OPTIONS)) {
      assertThat(refusal(() -> store.workQueue(JOBS))).isEqualTo(Code.READ_ONLY);
    }
  }

  private static void send(MessageStore store, Destination queue) {
    put(store, queue, message("job"));
  }
}
