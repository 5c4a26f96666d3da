package io.levee.perf;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.perf.peer.Payload;
import io.levee.perf.result.Spread;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares ready jobs in a queue with many delayed jobs and in a queue with none. */
@Command(
    name = "delayed-jobs",
    description = "Measures the heap that delayed jobs need, and what they cost ready jobs.")
final class DelayedJobsScenario extends Scenario {

  private static final Destination JOBS = WorkQueueScenario.JOBS;
  private static final int WORKERS = 16;
  private static final double MAX_SLOWDOWN = 1.2;
  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

  @Option(names = "--heap", description = "Maximum heap of the child JVM.", defaultValue = "256m")
  private String heap;

  @Option(names = "--here", description = "Measures in this JVM instead of a child JVM.")
  private boolean here;

  @Option(names = "--delayed", description = "Delayed jobs.", defaultValue = "5000000")
  private int delayed;

  @Option(names = "--retries", description = "Jobs that wait for a retry.", defaultValue = "200000")
  private int retries;

  @Option(names = "--messages", description = "Ready jobs per round.", defaultValue = "10000")
  private int messages;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "200")
  private int bodyBytes;

  @Option(names = "--rounds", description = "Rounds after as many to warm up.", defaultValue = "15")
  private int rounds;

  private volatile long clockAheadMillis;

  /** Repeats the command line in a child JVM with a limited heap. */
  @Override
  public Integer call() throws Exception {
    if (here) {
      return super.call();
    }
    Workplace.below(directory()).close(); // an unusable --dir is a failure, not a missed limit
    List<String> arguments = new ArrayList<>(commandLine());
    arguments.add(1, "--here");
    return runInChild(heap, arguments) == 0 ? 0 : NOT_HELD;
  }

  @Override
  void measure(Workplace workplace) {
    require(
        delayed >= 0 && retries >= 0 && messages > 0 && rounds > 0,
        "--messages and --rounds must be positive, and --delayed and --retries not negative");
    Path directory = workplace.fresh("delayed");
    try (MessageStore store = open(directory)) {
      long begin = System.nanoTime();
      delay(store);
      metric("delayed_enqueue", delayed / secondsSince(begin), "jobs/s");
    }
    try (MessageStore full = open(directory);
        MessageStore empty = open(workplace.fresh("empty"))) {
      print("Send and consume ready jobs beside %,d delayed ones, against none:", delayed);
      atMost("delayed_slowdown", slowdown(full, empty), MAX_SLOWDOWN, "times");
      metric("delayed_heap", heapMebibytes(), "MiB");
      postpone(full);
      print("The same with %,d more that wait for a retry:", retries);
      metric("retries_slowdown", slowdown(full, empty), "times");
      metric("retries_heap", heapMebibytes(), "MiB");
      admitAll(full);
    }
  }

  /** Random due times, so that the keys are not written in order. */
  private void delay(MessageStore store) {
    Payload payload = new Payload(bodyBytes);
    SplittableRandom random = new SplittableRandom(1);
    for (int job = 0; job < delayed; ) {
      StoreTransaction transaction = store.begin();
      while (job < delayed && transaction.size() < 1_000) {
        long delayMillis = DAY_MILLIS + random.nextLong(DAY_MILLIS);
        transaction.enqueueAfter(JOBS, payload.message(job++), delayMillis);
      }
      transaction.commit(CommitDurability.BUFFERED);
    }
  }

  private void postpone(MessageStore store) {
    WorkQueueScenario.enqueue(store, new Payload(bodyBytes), 0, retries);
    WorkQueue queue = store.workQueue(JOBS);
    for (int job = 0; job < retries; job++) {
      queue.retry(queue.receive(0).orElseThrow(), "postponed", DAY_MILLIS);
    }
  }

  /** Alternates between the stores, so that a drift of the machine affects both. */
  private double slowdown(MessageStore full, MessageStore empty) {
    List<Double> ratios = new ArrayList<>();
    for (int round = -rounds; round < rounds; round++) {
      boolean fullFirst = round % 2 == 0;
      double first = seconds(fullFirst ? full : empty);
      double second = seconds(fullFirst ? empty : full);
      if (round >= 0) {
        ratios.add(fullFirst ? first / second : second / first);
      }
    }
    Spread spread = Spread.over(ratios);
    print("  rounds from %.2f to %.2f", spread.min(), spread.max());
    return spread.median();
  }

  private double seconds(MessageStore store) {
    long begin = System.nanoTime();
    WorkQueueScenario.enqueue(store, new Payload(bodyBytes), 0, messages);
    consume(store, messages);
    return secondsSince(begin);
  }

  private static void consume(MessageStore store, int jobs) {
    LongAdder handled = new LongAdder();
    WorkQueueOptions options = WorkQueueOptions.DEFAULT.deadLetteringTo("failed", 3);
    QueueConsumer.start(
            store,
            store.workQueue(JOBS, options),
            WORKERS,
            (job, tx) -> {
              job.readBody();
              handled.increment();
              return Settlement.ACKNOWLEDGE;
            })
        .drain();
    if (handled.sum() != jobs) {
      throw new IllegalStateException("the workers handled " + handled + " of " + jobs + " jobs");
    }
  }

  private void admitAll(MessageStore store) {
    print("All of them are due at once:");
    WorkQueue queue = store.workQueue(JOBS);
    clockAheadMillis = 3 * DAY_MILLIS;
    long begin = System.nanoTime();
    queue.receive(0).ifPresent(job -> queue.release(job, 0));
    metric("due_first_receive", secondsSince(begin) * 1e3, "ms");
    while (store.find(JOBS).orElseThrow().delayedCount() > 0) {
      store.begin().commit(CommitDurability.BUFFERED);
    }
    long queued = store.find(JOBS).orElseThrow().messageCount();
    if (queued != (long) delayed + retries) {
      throw new IllegalStateException("the queue has " + queued + " jobs after all were due");
    }
    metric("due_admitted", queued / secondsSince(begin), "jobs/s");
    metric("due_heap", heapMebibytes(), "MiB");
  }

  private static double heapMebibytes() {
    System.gc();
    return (Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory()) / 1048576.0;
  }

  private static double secondsSince(long beginNanos) {
    return (System.nanoTime() - beginNanos) / 1e9;
  }

  private MessageStore open(Path directory) {
    StoreOptions options =
        StoreOptions.DEFAULT.withClock(() -> Instant.now().plusMillis(clockAheadMillis));
    MessageStore store = LevelDbMessageStore.open(directory, options);
    store.declare(JOBS);
    return store;
  }
}
