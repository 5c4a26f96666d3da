package io.levee.perf;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.perf.peer.Payload;
import io.levee.perf.result.Spread;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.topic.Settlement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares queue workers with senders, and a deep queue with a shallow one. */
@Command(
    name = "work-queue",
    description = "Measures queue workers against senders, and on a deep queue.")
final class WorkQueueScenario extends Scenario {

  static final Destination JOBS = Destination.queue("jobs");
  private static final double MIN_WORKERS_TO_SENDERS = 0.7;
  private static final double MAX_DEEP_TO_SHALLOW = 1.3;
  private static final int SHALLOW = 1_000;

  /** Messages consumed between two refills, so the shallow queue holds 500 to 1,500. */
  private static final int SLICE = 1_000;

  @Option(names = "--threads", description = "Senders, and workers.", defaultValue = "16")
  private int threads;

  @Option(names = "--messages", description = "Messages per round.", defaultValue = "50000")
  private int messages;

  @Option(names = "--backlog", description = "Depth of the deep queue.", defaultValue = "1000000")
  private int backlog;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "1024")
  private int bodyBytes;

  @Option(names = "--rounds", description = "Rounds after one warm-up round.", defaultValue = "5")
  private int rounds;

  private Payload payload;
  private ExecutorService pool;

  @Override
  void measure(Workplace workplace) throws Exception {
    if (threads < 1 || messages < 1 || rounds < 1 || backlog < SHALLOW) {
      throw new IllegalArgumentException(
          "--threads, --messages and --rounds must be positive, and --backlog at least " + SHALLOW);
    }
    payload = new Payload(bodyBytes);
    pool = Executors.newFixedThreadPool(threads);
    try {
      compareWithSenders(workplace);
      compareDepths(workplace);
    } finally {
      pool.shutdownNow();
    }
  }

  private void compareWithSenders(Workplace workplace) throws Exception {
    print("%d senders, then %d workers, with one synced commit per message:", threads, threads);
    List<Double> sent = new ArrayList<>();
    List<Double> handled = new ArrayList<>();
    List<Double> ratio = new ArrayList<>();
    try (MessageStore store = open(workplace)) {
      for (int round = 0; round <= rounds; round++) {
        double sending = seconds(threads, messages, number -> send(store, number));
        double handling = secondsToDrain(store);
        if (round > 0) {
          sent.add(messages / sending);
          handled.add(messages / handling);
          ratio.add(sending / handling);
        }
      }
    }
    metric("queue_senders", Spread.over(sent).median(), "messages/s");
    metric("queue_workers", Spread.over(handled).median(), "messages/s");
    atLeast(
        "queue_workers_to_senders", Spread.over(ratio).median(), MIN_WORKERS_TO_SENDERS, "times");
  }

  private void send(MessageStore store, int number) {
    StoreTransaction transaction = store.begin();
    transaction.enqueue(JOBS, payload.message(number));
    transaction.commit();
  }

  private double secondsToDrain(MessageStore store) {
    long begin = System.nanoTime();
    QueueConsumer.start(
            store,
            JOBS,
            threads,
            (job, tx) ->
                job.readBody().size() == bodyBytes ? Settlement.ACKNOWLEDGE : Settlement.REJECT)
        .drain();
    double seconds = (System.nanoTime() - begin) / 1e9;
    if (depth(store) != 0) {
      throw new IllegalStateException("the workers left " + depth(store) + " messages");
    }
    return seconds;
  }

  private void compareDepths(Workplace workplace) throws Exception {
    print("Receive and acknowledge with %,d and %,d messages waiting:", SHALLOW, backlog);
    try (MessageStore shallow = open(workplace);
        MessageStore deep = open(workplace)) {
      enqueue(deep, payload, 0, backlog);
      double synced = compare(shallow, deep, threads, CommitDurability.SYNC);
      atMost("queue_deep_to_shallow", synced, MAX_DEEP_TO_SHALLOW, "times");
      print("The same with one worker and no fsync, which leaves the store's own work:");
      double buffered = compare(shallow, deep, 1, CommitDurability.BUFFERED);
      metric("queue_deep_to_shallow_buffered", buffered, "times");
    }
  }

  /** Alternates between the stores slice by slice, so that a drift of the machine affects both. */
  private double compare(
      MessageStore shallow, MessageStore deep, int workers, CommitDurability durability)
      throws Exception {
    List<Double> shallowMicros = new ArrayList<>();
    List<Double> deepMicros = new ArrayList<>();
    List<Double> ratio = new ArrayList<>();
    int slices = Math.max(1, messages / SLICE);
    for (int round = 0; round <= rounds; round++) {
      double shallowSeconds = 0;
      double deepSeconds = 0;
      for (int slice = 0; slice < slices; slice++) {
        shallowSeconds += consumeSlice(shallow, SHALLOW, workers, durability);
        deepSeconds += consumeSlice(deep, backlog, workers, durability);
      }
      if (round > 0) {
        shallowMicros.add(shallowSeconds * 1e6 / slices / SLICE);
        deepMicros.add(deepSeconds * 1e6 / slices / SLICE);
        ratio.add(deepSeconds / shallowSeconds);
      }
    }
    String suffix = durability == CommitDurability.SYNC ? "" : "_buffered";
    metric("queue_shallow" + suffix, Spread.over(shallowMicros).median(), "us/message");
    metric("queue_deep" + suffix, Spread.over(deepMicros).median(), "us/message");
    return Spread.over(ratio).median();
  }

  private double consumeSlice(
      MessageStore store, int depth, int workers, CommitDurability durability) throws Exception {
    enqueue(store, payload, depth(store), depth + SLICE / 2);
    WorkQueue queue = store.workQueue(JOBS);
    return seconds(
        workers,
        SLICE,
        number -> {
          QueueDelivery job = queue.receive(0).orElseThrow();
          job.readBody();
          StoreTransaction transaction = store.begin();
          transaction.acknowledge(job);
          transaction.commit(durability);
        });
  }

  /** Sends the jobs numbered from {@code first} up to {@code end}, and syncs once. */
  static void enqueue(MessageStore store, Payload payload, long first, long end) {
    for (long job = first; job < end; ) {
      StoreTransaction transaction = store.begin();
      while (job < end && transaction.size() < 100) {
        transaction.enqueue(JOBS, payload.message(job++));
      }
      transaction.commit(CommitDurability.BUFFERED);
    }
    store.flush();
  }

  /** Times {@code count} operations, shared between the threads. */
  private double seconds(int parallel, int count, IntConsumer operation) throws Exception {
    AtomicInteger next = new AtomicInteger();
    Runnable loop =
        () -> {
          for (int number = next.getAndIncrement();
              number < count;
              number = next.getAndIncrement()) {
            operation.accept(number);
          }
        };
    long begin = System.nanoTime();
    for (Future<Object> done :
        pool.invokeAll(Collections.nCopies(parallel, Executors.callable(loop)))) {
      done.get();
    }
    return (System.nanoTime() - begin) / 1e9;
  }

  private static long depth(MessageStore store) {
    return store.find(JOBS).orElseThrow().messageCount();
  }

  private static MessageStore open(Workplace workplace) {
    MessageStore store = LevelDbMessageStore.open(workplace.fresh("store"), StoreOptions.DEFAULT);
    store.declare(JOBS);
    return store;
  }
}
