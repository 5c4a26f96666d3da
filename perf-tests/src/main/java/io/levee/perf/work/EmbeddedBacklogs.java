package io.levee.perf.work;

import io.levee.perf.process.ProcessActivity;
import io.levee.perf.result.Setting;
import io.levee.store.Destination;
import io.levee.store.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Fills {@code queues} with {@code messages}, one per synced commit; that is the reported rate.
 * Then it reopens the store and drains one queue; with {@code cold}, from an empty page cache.
 */
class EmbeddedBacklogs extends EmbeddedWork {
  /** Rounded up, so that all threads send the same number. */
  final long messages;

  private final int threads;
  private final List<Destination> queues;

  EmbeddedBacklogs(String peer, Path directory, Setting setting) {
    super(peer, directory, setting);
    threads = setting.get("threads");
    messages = (setting.get("messages") + threads - 1L) / threads * threads;
    queues = IntStream.range(0, setting.get("queues", 1)).mapToObj(QueueStore::queue).toList();
  }

  @Override
  public Done turn(double seconds) throws Exception {
    // Opening and closing count too, or preallocated and deferred writes would be free.
    long before = ProcessActivity.bytesWritten();
    Done filled = fill();
    double written = (double) (ProcessActivity.bytesWritten() - before);
    return filled
        .with("written_per_body_byte", written / filled.payloadBytes())
        .with("allocated_mb", StoredFiles.allocatedMegabytes(directory))
        .with("drained_per_second", setting.get("cold", 0) > 0 ? drainCold() : drain());
  }

  /** Spreads the messages over the queues in turn, and closes the store when it is idle. */
  final Done fill() throws Exception {
    try (QueueStore store = open()) {
      queues.forEach(store.store()::declare);
      AtomicLong next = new AtomicLong();
      List<Clients.Client> clients = new ArrayList<>();
      for (int thread = 0; thread < threads; thread++) {
        Supplier<Message> producer = store.producer(thread);
        clients.add(() -> {
          Destination queue = queues.get((int) (next.getAndIncrement() % queues.size()));
          store.send(queue, producer, 1).commit();
          return 1;
        });
      }
      long begin = System.nanoTime();
      Done done =
          Clients.run(clients, Plan.messages(messages), bodyBytes).lasting(secondsSince(begin));
      store.expectWaiting(messages);
      settle(messages);
      return done;
    }
  }

  /** Returns messages per second, excluding the open and any background work that it starts. */
  private double drain() throws IOException, InterruptedException {
    try (QueueStore store = open()) {
      settle(messages);
      return drain(store, System.nanoTime());
    }
  }

  private double drain(QueueStore store, long begin) {
    long drained = store.drain(queues.get(queues.size() / 2), sequence -> false);
    double rate = drained / secondsSince(begin);
    store.expectWaiting(messages - drained);
    return rate;
  }

  /** Returns messages per second, including the open. */
  private double drainCold() throws IOException {
    StoredFiles.evict(directory);
    long begin = System.nanoTime();
    try (QueueStore store = open()) {
      return drain(store, begin);
    }
  }
}
