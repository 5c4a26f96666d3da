package io.levee.perf.baseline;

import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Message;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Threads that share one queue. Each sends a batch in one commit, then reads the oldest batch and
 * acknowledges it in another, so the backlog stays constant.
 *
 * @param threads the number of threads
 * @param batch messages per commit
 * @param waiting the backlog to add if the queue is empty
 */
record SendAndConsume(int threads, int batch, int waiting) {

  static final SendAndConsume TRANSACTIONS = new SendAndConsume(4, 100, 1_000);
  static final SendAndConsume LARGE_BODIES = new SendAndConsume(16, 1, 64);
  static final SendAndConsume ONE_CLIENT = new SendAndConsume(1, 1, 1_000);

  /** Returns messages per second. */
  double run(Path directory, Bodies bodies, Duration duration) throws Exception {
    try (QueueStore store = new QueueStore(directory, bodies)) {
      Destination queue = QueueStore.queue(0);
      if (store.store().declare(queue).messageCount() == 0) {
        store.load(queue, waiting);
      }
      DestinationInfo info = store.store().find(queue).orElseThrow();
      AtomicLong claimed = new AtomicLong(info.lastSequence() - info.messageCount());
      double rate =
          Clients.runFor(
              threads,
              duration,
              thread -> {
                Supplier<Message> producer = store.producer(thread);
                return () -> {
                  store.send(queue, producer, batch).commit();
                  store.consume(queue, claimed.getAndAdd(batch), batch, sequence -> false);
                  return batch;
                };
              });
      store.expectWaiting(info.messageCount());
      return rate;
    }
  }
}
