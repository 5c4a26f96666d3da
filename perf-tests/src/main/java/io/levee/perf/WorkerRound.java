package io.levee.perf;

import io.levee.perf.peer.Payload;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import java.util.concurrent.atomic.LongAdder;

/** Fills a queue and lets 16 workers drain it. */
final class WorkerRound {

  static final Destination JOBS = Destination.queue("jobs");

  private static final int WORKERS = 16;

  private WorkerRound() {}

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
