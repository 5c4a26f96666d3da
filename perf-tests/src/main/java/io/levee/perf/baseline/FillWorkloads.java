package io.levee.perf.baseline;

import io.levee.leveldb.StoreOptions;
import io.levee.perf.peer.Payload;
import io.levee.perf.peer.StorePeer;
import io.levee.perf.peer.StorePeers;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DtxStore;
import io.levee.store.Message;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Workloads in which 16 threads only send, one message per synced commit. */
final class FillWorkloads {

  private static final int THREADS = 16;

  private FillWorkloads() {}

  static Map<Metric, Double> queues(Path directory, Bodies bodies, int queueCount, long messages)
      throws Exception {
    // Opening and closing count too, or preallocated and deferred writes would be free.
    long before = ProcessActivity.bytesWritten();
    double rate;
    try (QueueStore store = new QueueStore(directory, bodies)) {
      rate = send(store, queueCount, messages);
      store.expectWaiting(messages);
      ProcessActivity.settle();
    }
    double written = (double) (ProcessActivity.bytesWritten() - before);
    return Map.of(
        Metric.MESSAGES_PER_SECOND,
        rate,
        Metric.WRITE_AMPLIFICATION,
        written / messages / Bodies.SMALL_BYTES,
        Metric.DISK_MEGABYTES,
        StoreFiles.allocatedMegabytes(directory));
  }

  /** Spreads the messages over the queues in turn and returns messages per second. */
  static double send(QueueStore store, int queueCount, long messages) throws Exception {
    List<Destination> queues = IntStream.range(0, queueCount).mapToObj(QueueStore::queue).toList();
    queues.forEach(store.store()::declare);
    AtomicLong next = new AtomicLong();
    return Clients.runSteps(
        THREADS,
        messages,
        thread -> {
          Supplier<Message> producer = store.producer(thread);
          return () -> {
            store
                .send(queues.get((int) (next.getAndIncrement() % queueCount)), producer, 1)
                .commit();
            return 1;
          };
        });
  }

  /** Appends records of the same size to a group-committed file: the limit that the disk sets. */
  static double plainFile(Path directory, long messages) throws Exception {
    int payloadHeader = new Payload(Bodies.SMALL_BYTES).marshalled(0).length - Bodies.SMALL_BYTES;
    Payload payload = new Payload(Bodies.HEADER_BYTES + Bodies.SMALL_BYTES - payloadHeader);
    try (StorePeer file = StorePeers.open("raw-log", directory, payload, StoreOptions.DEFAULT)) {
      return Clients.runSteps(THREADS, messages, thread -> file.producer(thread)::send);
    }
  }

  /** Each message is an XA branch, which is prepared and then committed. */
  static double xa(Path directory, Bodies bodies, Duration duration) throws Exception {
    try (QueueStore store = new QueueStore(directory, bodies)) {
      Destination queue = QueueStore.queue(0);
      store.store().declare(queue);
      DtxStore dtx = store.store().dtx();
      AtomicLong branches = new AtomicLong();
      double rate =
          Clients.runFor(
              THREADS,
              duration,
              thread -> {
                Supplier<Message> producer = store.producer(thread);
                return () -> {
                  String global = "0:ffff7f000001:a7c5:674bf09e:" + branches.incrementAndGet();
                  BranchId branch =
                      new BranchId(131_077, Bytes.utf8(global), Bytes.utf8(global + ":1"));
                  dtx.prepare(branch, store.send(queue, producer, 1));
                  dtx.commit(branch);
                  return 1;
                };
              });
      store.expectWaiting(branches.get());
      return rate;
    }
  }
}
