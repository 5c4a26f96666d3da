package io.levee.perf;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.perf.peer.Payload;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.LongAdder;

/** Fills a queue and lets 16 workers drain it. Uses only the API of commit {@code 6d14cc1}. */
final class WorkerRound {

  static final Destination JOBS = Destination.queue("jobs");

  static final int WORKERS = 16;

  private WorkerRound() {}

  /**
   * Runs a round on the store in {@code args[0]} for each number of jobs on standard input, and
   * prints the workers' time in nanoseconds.
   */
  public static void main(String[] args) throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (MessageStore store = LevelDbMessageStore.open(Path.of(args[0]), StoreOptions.DEFAULT)) {
      store.declare(JOBS);
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        int jobs = Integer.parseInt(line);
        send(store, jobs, 1024);
        long begin = System.nanoTime();
        consume(store, jobs);
        System.out.println(System.nanoTime() - begin);
      }
    }
  }

  static void send(MessageStore store, int jobs, int bodyBytes) {
    Payload payload = new Payload(bodyBytes);
    for (int job = 0; job < jobs; ) {
      StoreTransaction transaction = store.begin();
      while (job < jobs && transaction.size() < 100) {
        transaction.enqueue(JOBS, payload.message(job++));
      }
      transaction.commit(CommitDurability.BUFFERED);
    }
    store.flush();
  }

  static void consume(MessageStore store, int jobs) {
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
}
