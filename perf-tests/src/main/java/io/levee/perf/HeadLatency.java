package io.levee.perf;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.perf.peer.Load;
import io.levee.perf.peer.Payload;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import java.nio.file.Path;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the time to find the head of a queue after many acknowledgements. Without a low
 * watermark, an LSM tree would scan their tombstones.
 */
@Command(
    name = "head-latency",
    description = "Measures reading the head of a queue after many acknowledgements.")
final class HeadLatency extends Scenario {

  private static final Destination QUEUE = Destination.queue("orders");
  private static final double MUST_BE_WITHIN_MILLIS = 1;

  @Option(
      names = "--pairs",
      description = "Messages sent and acknowledged.",
      defaultValue = "1000000")
  private long pairs;

  @Option(names = "--depth", description = "Queue depth.", defaultValue = "100")
  private int depth;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "1024")
  private int bodyBytes;

  @Option(names = "--reads", description = "Reads of the head per phase.", defaultValue = "20000")
  private int reads;

  @Override
  void measure(Workplace workplace) throws Exception {
    Path directory = workplace.fresh("store");
    print(
        "Head read latency after %,d sends and acknowledgements at queue depth %d:", pairs, depth);
    try (MessageStore store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT)) {
      report("head_during", work(store));
      Histogram after = readHead(store);
      report("head_after", after);
      atMost("head_after_p99", millis(after, 99), MUST_BE_WITHIN_MILLIS, "ms");
    }
    try (MessageStore store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT)) {
      long begin = System.nanoTime();
      store.browse(QUEUE, PageRequest.first(1));
      metric("head_first_read_after_reopen", (System.nanoTime() - begin) / 1e6, "ms");
      Histogram reopened = readHead(store);
      report("head_reopened", reopened);
      atMost("head_reopened_p99", millis(reopened, 99), MUST_BE_WITHIN_MILLIS, "ms");
    }
  }

  /** Sends and acknowledges messages, and periodically times a read of the head. */
  private Histogram work(MessageStore store) {
    Histogram nanos = new Histogram(3);
    Load load = new Load(store, QUEUE, new Payload(bodyBytes), 20);
    long every = Math.max(1, pairs / reads);
    for (long number = 1; number <= pairs; number++) {
      long sequence = load.send();
      if (sequence > depth) {
        load.acknowledge(sequence - depth);
      }
      if (number > depth && number % every == 0) {
        timeHead(store, nanos);
      }
    }
    load.settle();
    return nanos;
  }

  private Histogram readHead(MessageStore store) {
    Histogram nanos = new Histogram(3);
    for (int i = 0; i < reads; i++) {
      timeHead(store, nanos);
    }
    return nanos;
  }

  private static void timeHead(MessageStore store, Histogram nanos) {
    long begin = System.nanoTime();
    int found = store.browse(QUEUE, PageRequest.first(1)).items().size();
    nanos.recordValue(System.nanoTime() - begin);
    if (found > 1) {
      throw new IllegalStateException("requested one message, got " + found);
    }
  }

  private void report(String name, Histogram nanos) {
    print(
        "  %-20s p50 %.4f  p99 %.4f  p99.9 %.4f  max %.3f ms, %d reads",
        name,
        millis(nanos, 50),
        millis(nanos, 99),
        millis(nanos, 99.9),
        millis(nanos, 100),
        nanos.getTotalCount());
    metric(name + "_p50", millis(nanos, 50), "ms");
    metric(name + "_max", millis(nanos, 100), "ms");
  }

  private static double millis(Histogram nanos, double percentile) {
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }
}
