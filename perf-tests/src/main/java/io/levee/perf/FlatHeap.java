package io.levee.perf;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.perf.peer.Load;
import io.levee.perf.peer.Payload;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.StoredMessage;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Checks that the heap does not grow with the backlog. Runs in a process with a small heap. */
@Command(name = "flat-heap", description = "Measures heap use as a backlog grows.")
final class FlatHeap extends SmallHeapScenario {

  private static final Destination QUEUE = Destination.queue("orders");
  private static final double MUST_GROW_BY_LESS_MB = 8;

  @Option(names = "--messages", description = "Messages in the backlog.", defaultValue = "1000000")
  private long messages;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "1024")
  private int bodyBytes;

  @Override
  void measure(Workplace workplace) {
    print("Maximum heap: %,d MiB", Runtime.getRuntime().maxMemory() >> 20);
    Path directory = workplace.fresh("store");
    try (MessageStore store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT)) {
      Payload payload = new Payload(bodyBytes);
      double few = fillTo(messages / 10, store, payload);
      fillTo(messages / 2, store, payload);
      double all = fillTo(messages, store, payload);
      atMost("heap_growth", all - few, MUST_GROW_BY_LESS_MB, "MB");
      long begin = System.nanoTime();
      metric("drained", (double) drain(store), "messages");
      metric("drained_in", (System.nanoTime() - begin) / 1e9, "s");
      metric("heap_drained", usedHeapMb(), "MB");
    }
  }

  private double fillTo(long count, MessageStore store, Payload payload) {
    long stored = store.find(QUEUE).map(info -> info.messageCount()).orElse(0L);
    Load.fill(store, QUEUE, payload, count - stored);
    double used = usedHeapMb();
    metric("heap_at_" + count, used, "MB");
    return used;
  }

  private static long drain(MessageStore store) {
    long drained = 0;
    Load load = new Load(store, QUEUE, new Payload(0), 100);
    long after = 0;
    Page<StoredMessage> page;
    do {
      page = store.browse(QUEUE, PageRequest.after(after, 1_000));
      for (StoredMessage message : page.items()) {
        after = message.position().sequence();
        load.acknowledge(after);
        drained++;
      }
    } while (page.more());
    load.settle();
    return drained;
  }

  /** The heap in use after a garbage collection. */
  private static double usedHeapMb() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / 1e6;
  }
}
